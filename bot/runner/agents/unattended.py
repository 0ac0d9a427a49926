"""Turns off the tools with which Kilo and OpenCode would wait for a person, where no client of ACP can answer.

Every ACP agent gets these variables, since a profile may start either program under any name. Others ignore them.
"""

import json
from collections.abc import Mapping
from contextlib import suppress

_PERMISSION_VARIABLES = ("KILO_PERMISSION", "OPENCODE_PERMISSION")
_TOOLS_FOR_PEOPLE = ("question", "suggest", "plan_enter", "plan_exit")
_SUBAGENT_TOOL = "task"


def build_unattended_variables(own_variables: Mapping[str, str]) -> dict[str, str]:
    """Return the variables that turn those tools off. They keep the other rules of the user's ``own_variables``."""
    permissions = {name: _deny_waiting_tools(own_variables.get(name, "")) for name in _PERMISSION_VARIABLES}
    # Kilo sets this itself, but only after it has chosen its tools. It holds even where a rule allows them again.
    return permissions | {"KILO_CLIENT": "acp"}


def _deny_waiting_tools(own_rules: str) -> str:
    """Return the JSON text ``own_rules``, followed by the denials. The last rule that fits a tool counts."""
    rules = {tool: rule for tool, rule in _parse_rules(own_rules).items() if tool not in _TOOLS_FOR_PEOPLE}
    # A subagent's request for a permission never reaches the client. A user's own rule for that tool stays.
    rules.setdefault(_SUBAGENT_TOOL, "deny")
    return json.dumps(rules | dict.fromkeys(_TOOLS_FOR_PEOPLE, "deny"))


def _parse_rules(text: str) -> dict[str, object]:
    """Return the rule for each pattern of tools. Both programs skip a text that is not JSON."""
    with suppress(ValueError):
        match json.loads(text):
            case dict(rules):
                return rules
            case str(action):
                return {"*": action}
            case _:
                pass
    return {}
