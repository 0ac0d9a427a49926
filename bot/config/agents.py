"""``agents`` and ``people`` in the server's ``ecosystem.yml``: who may take work, and with whose rights."""

from collections.abc import Sequence

from bot.config import profiles
from bot.config.document import Entry
from bot.config.file_keys import FileKeys, known_key
from bot.config.values import quoted
from bot.record.policy import AGENT_NAME_PATTERN, LOGIN_PATTERN, Agent, Profile

FIELDS = ("repositories", "as", "bot", *profiles.FIELDS)
_SUCH_AS = "{repositories: [gerivdb/WAZAA], as: anna}"
_PERSON = "{skills: [python, docs], capacity: 2}"
_BOT = "[bot]"


def agents_in(keys: FileKeys) -> tuple[Agent, ...]:
    """Mistakes are added to those of ``keys``."""
    found: list[Agent] = []
    with keys.caught():
        for name, entry in keys.table["agents"].named(f"builder: {_SUCH_AS}"):
            with keys.caught():
                found.append(_agent(name, entry, keys, found))
    return tuple(found)


def profiles_in(keys: FileKeys, agents: Sequence[Agent]) -> tuple[Profile, ...]:
    """Of the people, and of those ``agents`` that have one."""
    found: dict[str, Profile] = {}
    entries = dict(keys.table["agents"].named(_SUCH_AS)) if agents else {}
    for agent in agents:
        row = _row(entries[agent.name], FIELDS, _SUCH_AS)
        if row.keys() & profiles.FIELDS:
            with keys.caught():
                found[agent.name] = profiles.profile_in(agent.name, row)
    with keys.caught():
        for login, entry in keys.table["people"].named(f"anna: {_PERSON}"):
            with keys.caught():
                name = f"@{login.removeprefix('@').lower()}"
                if not LOGIN_PATTERN.fullmatch(name[1:]) or name.endswith(_BOT) or name in found:
                    raise entry.misplaced("write each person's login on GitHub once, such as anna")
                found[name] = profiles.profile_in(name, _row(entry, profiles.FIELDS, _PERSON))
    return tuple(found.values())


def _row(entry: Entry, fields: Sequence[str], such_as: str) -> dict[str, Entry]:
    return {known_key(key, value, fields): value for key, value in entry.named(such_as)}


def _agent(name: str, entry: Entry, keys: FileKeys, others: Sequence[Agent]) -> Agent:
    if not AGENT_NAME_PATTERN.fullmatch(name):
        raise entry.misplaced(
            "an agent's name has at most 39 lower-case letters, digits and '-', begins with a letter, "
            "and is neither terminal nor stop: choose another"
        )
    row = _row(entry, FIELDS, _SUCH_AS)
    listed = row["repositories"].rows("[gerivdb/WAZAA]") if "repositories" in row else ()
    repositories = tuple(keys.repository(one.text(), one) for one in listed)
    # For an agent with `as`, an empty list would mean all repositories.
    if "repositories" in row and not repositories:
        raise row["repositories"].misplaced("is empty: list some, such as [gerivdb/WAZAA]")
    if "as" in row and "bot" in row:
        raise row["bot"].misplaced("an agent has either `as` or `bot`: remove one")
    if "as" in row:
        return Agent(name, repositories, user=_person(row["as"]))
    if not repositories:
        raise entry.misplaced("say where it may work, such as repositories: [gerivdb/WAZAA]")
    return Agent(name, repositories, bot=_bot(row["bot"], others) if "bot" in row else None)


def _person(entry: Entry) -> str:
    login = _login(entry)
    if login.endswith(_BOT):
        raise entry.mistake(f"{login} is not a person: write `bot` instead of `as`")
    return login


def _bot(entry: Entry, others: Sequence[Agent]) -> str:
    login = _login(entry)
    for other in others:
        if other.bot and other.bot.casefold() == login.casefold():
            raise entry.mistake(f"{login} is the agent {other.name} already: keep one of the two")
    return login


def _login(entry: Entry) -> str:
    login = entry.text().removeprefix("@")
    if not LOGIN_PATTERN.fullmatch(login):
        raise entry.mistake(
            f'{quoted(login)} is not a login on GitHub: write one such as anna or "renovate[bot]"'
        )
    return login
