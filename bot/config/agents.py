"""Parses ``agents`` and ``people`` in the server's ``ecosystem.yml``: who may take work, and with whose rights."""

from collections.abc import Sequence

from bot.config import profiles
from bot.config.document import Entry
from bot.config.file_keys import ConfigFileReader, require_known_key
from bot.config.key_table import AGENT_KEYS, PROFILE_KEYS, Keys
from bot.config.values import quote_for_error
from bot.record.policy import AGENT_NAME_PATTERN, LOGIN_PATTERN, Agent, WorkerSkillProfile

_AGENT_EXAMPLE = "{repositories: [acme/api], as: anna}"
_PERSON_EXAMPLE = "{skills: [python, docs], capacity: 2}"
_BOT_SUFFIX = "[bot]"


def parse_agents(reader: ConfigFileReader) -> tuple[Agent, ...]:
    """Return the agents that the server's file lists. Mistakes are collected in ``reader`` and not raised."""
    agents: list[Agent] = []
    with reader.collect_mistake():
        for name, entry in reader.table["agents"].iter_mapping(f"builder: {_AGENT_EXAMPLE}"):
            with reader.collect_mistake():
                agents.append(_parse_agent(name, entry, reader, agents))
    return tuple(agents)


def parse_profiles(reader: ConfigFileReader, agents: Sequence[Agent]) -> tuple[WorkerSkillProfile, ...]:
    """Return the profiles (skills and capacity) of the listed people, and of those ``agents`` that have one."""
    profile_by_name: dict[str, WorkerSkillProfile] = {}
    entries = dict(reader.table["agents"].iter_mapping(_AGENT_EXAMPLE)) if agents else {}
    for agent in agents:
        agent_fields = _parse_fields(entries[agent.name], AGENT_KEYS, _AGENT_EXAMPLE)
        if agent_fields.keys() & PROFILE_KEYS:
            with reader.collect_mistake():
                profile_by_name[agent.name] = profiles.parse_profile(agent.name, agent_fields)
    with reader.collect_mistake():
        for login, entry in reader.table["people"].iter_mapping(f"anna: {_PERSON_EXAMPLE}"):
            with reader.collect_mistake():
                name = f"@{login.removeprefix('@').lower()}"
                if not LOGIN_PATTERN.fullmatch(name[1:]) or name.endswith(_BOT_SUFFIX) or name in profile_by_name:
                    raise entry.build_key_mistake("write each person's login on GitHub once, such as anna")
                profile_by_name[name] = profiles.parse_profile(
                    name, _parse_fields(entry, PROFILE_KEYS, _PERSON_EXAMPLE)
                )
    return tuple(profile_by_name.values())


def _parse_fields(entry: Entry, allowed_keys: Keys, example: str) -> dict[str, Entry]:
    """Return the values of the mapping ``entry`` by key. Raises ConfigMistake for a key that is not allowed."""
    return {require_known_key(key, value, allowed_keys): value for key, value in entry.iter_mapping(example)}


def _parse_agent(name: str, entry: Entry, reader: ConfigFileReader, other_agents: Sequence[Agent]) -> Agent:
    if not AGENT_NAME_PATTERN.fullmatch(name):
        raise entry.build_key_mistake(
            "an agent's name has at most 39 lower-case letters, digits and '-', begins with a letter, "
            "and is neither terminal nor stop: choose another"
        )
    agent_fields = _parse_fields(entry, AGENT_KEYS, _AGENT_EXAMPLE)
    repository_entries = agent_fields["repositories"].iter_list("[acme/api]") if "repositories" in agent_fields else ()
    repositories = tuple(
        reader.parse_repository(repository_entry.parse_name(), repository_entry)
        for repository_entry in repository_entries
    )
    # For an agent with `as`, an empty list would mean all repositories.
    if "repositories" in agent_fields and not repositories:
        raise agent_fields["repositories"].build_key_mistake("is empty: list some, such as [acme/api]")
    if "as" in agent_fields and "bot" in agent_fields:
        raise agent_fields["bot"].build_key_mistake("an agent has either `as` or `bot`: remove one")
    if "as" in agent_fields:
        return Agent(name, repositories, user=_parse_person_login(agent_fields["as"]))
    if not repositories:
        raise entry.build_key_mistake("say where it may work, such as repositories: [acme/api]")
    return Agent(
        name, repositories, bot=_parse_bot_login(agent_fields["bot"], other_agents) if "bot" in agent_fields else None
    )


def _parse_person_login(entry: Entry) -> str:
    login = _parse_login(entry)
    if login.endswith(_BOT_SUFFIX):
        raise entry.build_mistake(f"{login} is not a person: write `bot` instead of `as`")
    return login


def _parse_bot_login(entry: Entry, other_agents: Sequence[Agent]) -> str:
    """Return the login of an agent's bot account. Raises ConfigMistake if another agent has it already."""
    login = _parse_login(entry)
    for agent in other_agents:
        if agent.bot and agent.bot.casefold() == login.casefold():
            raise entry.build_mistake(f"{login} is the agent {agent.name} already: keep one of the two")
    return login


def _parse_login(entry: Entry) -> str:
    login = entry.parse_name().removeprefix("@")
    if not LOGIN_PATTERN.fullmatch(login):
        raise entry.build_mistake(
            f'{quote_for_error(login)} is not a login on GitHub: write one such as anna or "renovate[bot]"'
        )
    return login
