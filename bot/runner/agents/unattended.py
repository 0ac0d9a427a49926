"""Turns off the tools with which Kilo and OpenCode would wait for a person, where no client of ACP can answer.

Every ACP agent gets these variables, since a profile may start either program under any name. Others ignore them.
"""

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from fnmatch import fnmatchcase
from itertools import product, takewhile
from typing import NamedTuple

from bot.basics.errors import Misconfigured
from bot.text.jsonc import blank_jsonc_extras

_OPENCODE_RULES = "OPENCODE_PERMISSION"
_OPENCODE_SETTINGS = "OPENCODE_CONFIG_CONTENT"
_TOOLS_FOR_PEOPLE = ("question", "suggest", "plan_enter", "plan_exit")
_SUBAGENT_TOOL = "task"
_DENY = "deny"


class _Rule(NamedTuple):
    """One rule for permissions. The last one that fits a call counts."""

    tool: str
    action: object
    pattern: str | None = None
    """The paths or commands that it is for, or ``None`` if it is for the whole tool."""

    def fits(self, tool: str, argument: str) -> bool:
        return _matches(tool, self.tool) and _matches(argument, self.pattern or "*")


def build_unattended_variables(own_variables: Mapping[str, str]) -> dict[str, str]:
    """Return the variables that turn those tools off. They keep the other rules of the user's ``own_variables``.

    Raises Misconfigured if something of a variable would be lost, since it cannot be read or the other overrules it.
    """
    settings = _parse_settings(own_variables.get(_OPENCODE_SETTINGS, ""))
    settings_rules = [*_list_rules(settings.pop("permission", {})), *_list_rules(settings.pop("permissions", []))]
    variable_rules = _parse_rules(_OPENCODE_RULES, own_variables)
    opencode_rules = _build_rules(variable_rules, settings_rules)
    if variable_rules and settings_rules:
        _refuse_lifted_denial(_OPENCODE_RULES, variable_rules, [*_list_rules(opencode_rules)])
        _refuse_lifted_denial(_OPENCODE_SETTINGS, settings_rules, [*_list_rules(opencode_rules)])
    return {
        "KILO_PERMISSION": json.dumps(_build_rules(_parse_rules("KILO_PERMISSION", own_variables))),
        # Kilo sets this itself, but only after it has chosen its tools. It holds even where a rule allows them again.
        "KILO_CLIENT": "acp",
        # OpenCode 2 reads only the second. Version 1 lays the first over it, so both must have the same rules.
        _OPENCODE_RULES: json.dumps(opencode_rules),
        _OPENCODE_SETTINGS: json.dumps(settings | {"permission": opencode_rules}),
    }


def _build_rules(own_rules: Sequence[_Rule], settings_rules: Sequence[_Rule] = ()) -> dict[str, object]:
    """Return the user's rules of both variables, followed by the denials of ecos.

    What one variable allows comes before the denials of the other, as far as the order of its own rules permits.
    """
    grants = [*takewhile(lambda rule: rule.action != _DENY, own_rules)]
    last_denials = [*takewhile(lambda rule: rule.action == _DENY, reversed(settings_rules))]
    rules = [*grants, *settings_rules, *own_rules[len(grants) :], *reversed(last_denials)]
    # A subagent's request for a permission never reaches the client. A user's own rule for that tool stays.
    if all(rule.tool != _SUBAGENT_TOOL for rule in own_rules):
        rules.append(_Rule(_SUBAGENT_TOOL, _DENY))
    return _group_by_tool([*rules, *(_Rule(tool, _DENY) for tool in _TOOLS_FOR_PEOPLE)])


def _refuse_lifted_denial(variable: str, own_rules: Sequence[_Rule], merged_rules: Sequence[_Rule]) -> None:
    """Raise Misconfigured if ``merged_rules`` let a call pass that the ``own_rules`` of ``variable`` deny."""
    denials = [rule for rule in own_rules if rule.action == _DENY]
    grants = [rule for rule in merged_rules if rule.action != _DENY]
    for denial, grant in product(denials, grants):
        tools = _list_common_examples(denial.tool, grant.tool)
        arguments = _list_common_examples(denial.pattern or "*", grant.pattern or "*")
        for tool, argument in product(tools, arguments):
            if _is_denied(tool, argument, own_rules) and not _is_denied(tool, argument, merged_rules):
                raise Misconfigured(
                    f"{variable} denies {tool} `{argument}`, which OpenCode's other variable would allow again: "
                    f"put all rules into {_OPENCODE_RULES}, in the order in which they count"
                )


def _list_common_examples(first: str, second: str) -> list[str]:
    """Return texts that both patterns match. They are made by putting one in place of a star of the other."""
    examples = [first, second]
    for outer, inner in ((first, second), (second, first)):
        examples += (outer[:index] + inner + outer[index + 1 :] for index, sign in enumerate(outer) if sign == "*")
    return [text for text in dict.fromkeys(examples) if _matches(text, first) and _matches(text, second)]


def _is_denied(tool: str, argument: str, rules: Sequence[_Rule]) -> bool:
    return next((rule.action for rule in reversed(rules) if rule.fits(tool, argument)), None) == _DENY


def _matches(text: str, pattern: str) -> bool:
    """Return whether ``text`` fits a pattern of OpenCode, in which only ``*`` and ``?`` are special."""
    return fnmatchcase(text, pattern.replace("[", "[[]"))


def _group_by_tool(rules: Iterable[_Rule]) -> dict[str, object]:
    """Return ``rules`` as both programs write them: for each tool an action, or one for each pattern."""
    grouped: dict[str, object] = {}
    for tool, action, pattern in rules:
        earlier = grouped.pop(tool, {})
        if pattern is not None:
            patterns = earlier if isinstance(earlier, dict) else {"*": earlier}
            patterns.pop(pattern, None)
            grouped[tool] = patterns | {pattern: action}
        else:
            grouped[tool] = action
        if action == _DENY and pattern in (None, "*"):
            # A later rule moves its tool to the end, which must not bring back what this one has overruled.
            grouped |= {name: _DENY for name in grouped if fnmatchcase(name, tool)}
    return grouped


def _list_rules(permissions: object) -> Iterator[_Rule]:
    """Yield the rules of ``permissions``, in the format of either version of OpenCode."""
    match permissions:
        case str():
            yield _Rule("*", permissions)
        case list():
            for row in permissions:
                if isinstance(row, dict) and row.keys() >= {"action", "resource", "effect"}:
                    pattern = None if row["resource"] == "*" else str(row["resource"])
                    yield _Rule(str(row["action"]), row["effect"], pattern)
        case dict():
            for tool, rule in permissions.items():
                actions_by_pattern = rule if isinstance(rule, dict) else {None: rule}
                yield from (_Rule(tool, action, pattern) for pattern, action in actions_by_pattern.items())
        case _:
            pass


def _parse_rules(variable: str, own_variables: Mapping[str, str]) -> list[_Rule]:
    """Return the rules in ``variable``. Both programs skip a text that is not JSON, which must not cost a denial."""
    text = own_variables.get(variable, "")
    rules = [*_list_rules(_parse_json(text))]
    if _DENY in text and not rules:
        example = '{"bash": "deny"}'
        raise Misconfigured(f"{variable} cannot be read, so its denials would not hold: write JSON such as {example}")
    return rules


def _parse_settings(text: str) -> dict[str, object]:
    settings = _parse_json(text.strip() or "{}")
    if not isinstance(settings, dict):
        raise Misconfigured(
            f"{_OPENCODE_SETTINGS} is no JSON object, so ecos cannot add its rules: "
            "fix it, or move those settings into a file that OPENCODE_CONFIG names"
        )
    return settings


def _parse_json(text: str) -> object:
    """Return the value of ``text``, which may have comments, or ``None`` if it is not JSON."""
    try:
        return json.loads(blank_jsonc_extras(text))
    except ValueError:
        return None
