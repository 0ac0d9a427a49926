"""The table of operations."""

import subprocess
import sys
from typing import Annotated

import click
import pytest

from bot.api.arguments import Arguments, CommandLineOption
from bot.api.operation import CallerRight, Tool
from bot.app.operations import OPERATIONS
from bot.cli.operations import build_click_parameters
from bot.features.agents.runs.service.bindings import bind_runner_operations
from tests.features.agents.claims.harness import AgentHarness

HANDLERS = ("bot.api.handlers", "bot.api.calls", "bot.features.feature_list", "bot.state.model")


@pytest.mark.slow
def test_importing_operations_table_loads_no_handler_module() -> None:
    code = "import sys, bot.app.operations; print(*sys.modules)"

    loaded = subprocess.check_output([sys.executable, "-c", code], text=True).split()

    assert "bot.features.plans.links.operations" in loaded
    assert [name for name in loaded if name in HANDLERS or name.endswith(".service")] == []


def test_agents_may_call_only_operations_that_are_tools() -> None:
    for operation in OPERATIONS.values():
        assert (operation.right is CallerRight.AGENT) == isinstance(operation, Tool), operation.name


def test_each_operation_has_either_its_own_handler_or_one_binding() -> None:
    harness = AgentHarness()

    bound = [operation.name for operation, _ in bind_runner_operations(harness._services.runs, harness.claims)]

    assert sorted(bound) == sorted(name for name, operation in OPERATIONS.items() if operation.handler is None)


class Sample(Arguments, frozen=True):
    note: Annotated[str, CommandLineOption()] = ""
    times: Annotated[int, CommandLineOption("How often.")] = 1


def test_cli_option_requires_a_value_and_accepts_leading_dash() -> None:
    command = click.Command("sample", params=[*build_click_parameters(Sample)])

    context = command.make_context("sample", ["--note", "- a list", "--times=-1"])

    assert context.params == {"note": "- a list", "times": -1}
    assert "--times INTEGER  How often.\n" in context.get_help()
    with pytest.raises(click.UsageError, match="requires an argument"):
        command.make_context("sample", ["--note"])
