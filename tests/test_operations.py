"""The table of operations."""

import subprocess
import sys

from bot.api.operation import Right, Tool
from bot.operations import OPERATIONS

HANDLERS = ("bot.api.handlers", "bot.api.calls", "bot.feature_list", "bot.state.model")


def test_it_imports_no_handler() -> None:
    code = "import sys, bot.operations; print(*sys.modules)"

    loaded = subprocess.check_output([sys.executable, "-c", code], text=True).split()

    assert "bot.features.links.operations" in loaded
    assert [name for name in loaded if name in HANDLERS or name.endswith(".service")] == []


def test_agents_may_call_the_tools_and_nothing_else() -> None:
    for operation in OPERATIONS.values():
        assert (operation.right is Right.AGENT) == isinstance(operation, Tool), operation.name
