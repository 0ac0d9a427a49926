"""Keeps accepted commands with their repository when it is renamed or transferred, or another takes its name.

``tests.yml`` has only names. A file beside it remembers the id that each of them had when it was first seen.
"""

import asyncio
import json
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import closing, suppress
from functools import cache
from pathlib import Path

import msgspec

from bot.basics.errors import EcosError, Misconfigured, Outage
from bot.basics.vocabulary import RepoId
from bot.config.settings import read_settings
from bot.messaging.jsonrpc import Nothing
from bot.runner.agents.accepted_tests import rename_accepted_commands, write_atomically
from bot.runner.agents.profiles import load_accepted_tests, locate_accepted_tests
from bot.runner.connection import BotConnection
from bot.runner_api.operations import REPOSITORY_NAMES
from bot.runner_api.repository_names import RepositoryNames
from bot.system.locks import FileLock

POLL_INTERVAL_SECONDS = 30
_IdsByHost = dict[str, dict[str, RepoId]]


def choose_new_names(ids: Mapping[str, RepoId], names: RepositoryNames) -> dict[str, str]:
    """Return the new name of each entry that needs one. ``ids`` says whose commands an entry has.

    An entry whose name another repository has taken, and that has nowhere to go, gets a name that matches none.
    """
    names_by_id = {repo: name for name, repo in names.current.items()}
    misnamed = {name: repo for name, repo in ids.items() if names.current.get(name) != repo}
    taken = ids.keys() - misnamed.keys()
    renames = {}
    for name, repo in misnamed.items():
        new_name = names_by_id.get(repo)
        if new_name and new_name not in taken:
            renames[name] = new_name
            taken.add(new_name)
        elif name in names.current:
            renames[name] = f"{name}.former-{repo}"
    return renames


def follow_renames(names: RepositoryNames, environment: Mapping[str, str]) -> list[str]:
    """Move the accepted commands to the current ``names``. Return a sentence for each move, or for its failure."""
    file = locate_accepted_tests(environment)
    if file is None or not file.exists():
        return []
    ids_file = file.with_name("repository-ids.json")
    # Each GitHub has its own ids, also a simulated one.
    host = read_settings({**environment, "ECOS_ECOSYSTEM": ""}, complete=False).github_api_url
    renames: dict[str, str] = {}
    try:
        accepted = load_accepted_tests(environment)
        known = _read_ids(ids_file).get(host, {})
        ids = _identify_entries(accepted, known, names)
        renames = choose_new_names(ids, names)
        if renames or ids != known:
            with closing(FileLock(ids_file.with_suffix(".lock"), wait=True)):
                # Another runner may have been quicker.
                accepted = load_accepted_tests(environment)
                ids_by_host = _read_ids(ids_file)
                ids = _identify_entries(accepted, ids_by_host.get(host, {}), names)
                renames = choose_new_names(ids, names)
                rename_accepted_commands(renames, environment)
                ids_by_host[host] = {renames.get(name, name): repo for name, repo in ids.items()}
                write_atomically(ids_file, json.dumps(ids_by_host, indent=2))
    except (EcosError, OSError) as error:  # A runner in a container may only read its settings.
        return [f"Change {old} to {new} in {file}, which ecos could not do: {error}" for old, new in renames.items()]
    return [*_describe_renames(renames, names, file)]


async def follow_renames_of_bot(
    bot: BotConnection, environment: Mapping[str, str], tell: Callable[[str], None]
) -> None:
    """Move the accepted commands to the names that ``bot`` knows. One that is down changes nothing."""
    try:
        if not await asyncio.to_thread(load_accepted_tests, environment):
            return
    except Misconfigured:  # Whoever loads a profile reports that.
        return
    try:
        names = await bot.call(REPOSITORY_NAMES, Nothing())
    except Outage:  # The connection reports that.
        return
    except EcosError as error:
        tell(f"Accepted commands cannot follow renamed repositories until the bot gives their names: {error}")
        return
    for sentence in await asyncio.to_thread(follow_renames, names, environment):
        tell(sentence)


async def keep_following_renames(
    bot: BotConnection, environment: Mapping[str, str], tell: Callable[[str], None]
) -> None:
    """Follow renames until this is cancelled, since a merge needs the commands too. Tell each sentence once."""
    tell_once = cache(tell)
    while True:
        await follow_renames_of_bot(bot, environment, tell_once)
        await asyncio.sleep(POLL_INTERVAL_SECONDS)


def _identify_entries(
    accepted: Collection[str], known: Mapping[str, RepoId], names: RepositoryNames
) -> dict[str, RepoId]:
    """Return the id of each entry's repository: the ``known`` one, or else of the one that has or had its name."""
    ids = {**names.former, **names.current, **known}
    return {name: ids[name] for name in accepted if name in ids}


def _read_ids(file: Path) -> _IdsByHost:
    with suppress(FileNotFoundError, msgspec.DecodeError):
        return msgspec.json.decode(file.read_bytes(), type=_IdsByHost)
    return {}


def _describe_renames(renames: Mapping[str, str], names: RepositoryNames, file: Path) -> Iterator[str]:
    for old, new in renames.items():
        if new in names.current:
            yield f"{old} is now {new}, and its accepted commands have followed it."
        else:
            yield (
                f"{old} is another repository than the one whose commands you accepted, so it does not get them. "
                f"They are kept as {new} in {file}. `ecos run tests {old} --ask-agent` lets your agent find others."
            )
