"""Parses ``agent_rules`` in the server's ``ecosystem.yml``, which says what agents may take and finish."""

from typing import Any

from bot.basics.record import replace
from bot.config.document import Entry
from bot.config.file_keys import ConfigFileReader, require_known_key
from bot.config.key_table import MAX_LABEL_LENGTH, MAX_RELEASES_LIMIT, RULE_KEYS
from bot.record.policy import AgentRules


def parse_agent_rules(reader: ConfigFileReader) -> AgentRules:
    """Return the ``agent_rules`` of the server's file. Mistakes are collected in ``reader`` and not raised."""
    rules = AgentRules()
    with reader.collect_mistake():
        for key, entry in reader.table["agent_rules"].iter_mapping("{label: agent-ready}"):
            with reader.collect_mistake():
                require_known_key(key, entry, RULE_KEYS)
                if entry.value is not None:
                    rules = _apply_rule(rules, key, entry)
    return rules


def _apply_rule(rules: AgentRules, key: str, entry: Entry) -> AgentRules:
    """Return a copy of ``rules`` in which the rule ``key`` has the value of ``entry``."""
    if key == "label":
        return replace(rules, label=_parse_label(entry))
    if key == "max_releases":
        return replace(rules, max_releases=_parse_max_releases(entry))
    flag: dict[str, Any] = {key: entry.parse_boolean()}
    return replace(rules, **flag)


def _parse_label(entry: Entry) -> str:
    """Return the label's name, or an empty string for ``false``."""
    if entry.is_boolean():
        if entry.parse_boolean():
            raise entry.build_mistake("write the label's name, such as agent-ready, or false if no agent needs one")
        return ""
    if len(name := entry.parse_name()) > MAX_LABEL_LENGTH:
        raise entry.build_mistake(f"GitHub takes at most {MAX_LABEL_LENGTH} characters")
    return name


def _parse_max_releases(entry: Entry) -> int:
    text = entry.parse_name()
    if text not in map(str, range(1, MAX_RELEASES_LIMIT + 1)):
        raise entry.build_mistake(f"write a number from 1 to {MAX_RELEASES_LIMIT}, or remove the line")
    return int(text)
