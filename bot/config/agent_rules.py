"""``agent_rules`` in the server's ``ecosystem.yml``: what agents may take and finish."""

from dataclasses import fields
from typing import Any

from bot.config.document import Entry
from bot.config.file_keys import LONGEST_LABEL, FileKeys, known_key
from bot.frozen import replace
from bot.record.policy import AgentRules

FIELDS = tuple(field.name for field in fields(AgentRules))
MOST_RELEASES = 100


def agent_rules_in(keys: FileKeys) -> AgentRules:
    """Mistakes are added to those of ``keys``."""
    rules = AgentRules()
    with keys.caught():
        for key, entry in keys.table["agent_rules"].named("{label: agent-ready}"):
            with keys.caught():
                known_key(key, entry, FIELDS)
                if entry.value is not None:
                    rules = _with(rules, key, entry)
    return rules


def _with(rules: AgentRules, key: str, entry: Entry) -> AgentRules:
    if key == "label":
        return replace(rules, label=_label(entry))
    if key == "max_releases":
        return replace(rules, max_releases=_releases(entry))
    flag: dict[str, Any] = {key: entry.flag()}
    return replace(rules, **flag)


def _label(entry: Entry) -> str:
    if entry.is_flag():
        raise entry.mistake("write the label's name, such as agent-ready, or remove the line")
    if len(name := entry.text()) > LONGEST_LABEL:
        raise entry.mistake(f"GitHub takes at most {LONGEST_LABEL} characters")
    return name


def _releases(entry: Entry) -> int:
    written = entry.text()
    if written not in map(str, range(1, MOST_RELEASES + 1)):
        raise entry.mistake(f"write a number from 1 to {MOST_RELEASES}, or remove the line")
    return int(written)
