"""The list of tools, as a client gets it."""

import subprocess

import pytest

from bot.api.arguments import build_failure
from bot.api.mcp_server import dump_compact_json
from bot.api.mcp_tools import describe_tool
from bot.app.operations import TOOLS
from bot.basics.errors import UserMistake
from tests.api.mcp_stage import build_output_validator, require_mcp_client_path

LISTED = [*map(describe_tool, TOOLS.values())]
COUNT = """
const encoding = require("js-tiktoken").getEncoding("o200k_base");
console.log(encoding.encode(require("fs").readFileSync(0, "utf8")).length);
"""


def test_each_tool_has_a_title_and_a_typed_result() -> None:
    assert [name for name, tool in TOOLS.items() if not tool.title] == []
    assert [tool["name"] for tool in LISTED if len(tool["outputSchema"]["properties"]) < 4] == []
    assert "$ref" not in dump_compact_json(LISTED)


def test_tool_output_schema_allows_errors_and_extra_fields_but_no_wrong_type() -> None:
    for tool in TOOLS.values():
        build_output_validator(tool).validate({**build_failure(UserMistake("no")), "newer": 1})
    assert not build_output_validator(TOOLS["ready"]).is_valid({"ok": True, "ready": [{"title": 1}]})


def test_only_mcp_tools_that_close_or_erase_need_user_approval() -> None:
    """By the rule of Codex, the strictest client known."""
    hints = {tool["name"]: tool["annotations"] for tool in LISTED}
    asked = {
        name
        for name, hint in hints.items()
        if hint["destructiveHint"] or (hint["openWorldHint"] and not hint["readOnlyHint"])
    }
    assert asked == {"done", "session_erase", "session_close"}


@pytest.mark.long
def test_mcp_tool_list_takes_fewer_than_2500_tokens() -> None:
    read = [
        {key: value for key, value in tool.items() if key not in ("outputSchema", "annotations")} for tool in LISTED
    ]
    command = ["node", "--eval", COUNT]
    tokens = int(
        subprocess.check_output(command, input=dump_compact_json(read).encode(), cwd=require_mcp_client_path())
    )
    print(f"{len(read)} tools take {tokens} tokens")
    assert tokens < 2_500
