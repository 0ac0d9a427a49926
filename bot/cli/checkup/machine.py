"""Checks this machine: the settings of this terminal, the ledger with its log, the disk, who may read files with
people's texts or a secret, and whether the bot runs."""

import os
import shutil
from collections.abc import Callable, Collection, Iterator, Mapping
from pathlib import Path

from bot.cli.checkup.finding import Finding, ok, warn, wrong
from bot.cli.client.loopback import ready
from bot.cli.output.formatting import counted
from bot.config.crews import KEY_FILE_VARIABLE
from bot.config.folder import find_ledger_to_read, list_private_files
from bot.config.settings import find_misspelt_variables, read_settings
from bot.config.variables import (
    PRIVATE_KEY_PATH_VARIABLE,
    PRIVATE_KEY_VARIABLE,
    VARIABLES,
    get_data_dir,
)
from bot.errors import Misconfigured, Outage
from bot.github.app_auth import load_private_key
from bot.log.reader import LedgerReader
from bot.orchestrator.say.log_text import format_timestamp
from bot.state.model import State
from bot.state.views import list_parked_causes
from bot.system.private_files import (
    format_restrict_command,
    format_restrict_key_command,
    is_exposed,
)

MB = 1_000_000
FULL = 10 * MB
LOW = 500 * MB
"""With less free space the next writes fail; with less than the second, they soon may."""
_SOUND = {"ECOS_APP_ID": "1", PRIVATE_KEY_VARIABLE: "a key", "ECOS_WEBHOOK_SECRET": "a secret"}
"""Valid settings, to test one variable at a time."""


def settings(
    environment: Mapping[str, str],
    running: bool,
    *,
    keyless: bool = False,
    unused: Collection[str] = (),
) -> Iterator[Finding]:
    """One line for each setting. A running bot has its own settings, so missing ones are only a warning then.

    ``keyless``: for a PBFT replica. ``unused``: the variables that the bot does without.
    """
    say = warn if running else wrong
    for name in (
        row.name for row in VARIABLES if row.name not in (PRIVATE_KEY_PATH_VARIABLE, *unused)
    ):
        if name.startswith(("ECOS_DASHBOARD_", "ECOS_CLIENT_")):
            continue  # see dashboard.py
        given = (
            (PRIVATE_KEY_VARIABLE, PRIVATE_KEY_PATH_VARIABLE)
            if name == PRIVATE_KEY_VARIABLE
            else (name,)
        )
        has = [one for one in given if environment.get(one, "").strip()]
        fault = _fault(environment, given)
        if keyless and name == PRIVATE_KEY_VARIABLE:
            only = "only the executor may have the App's key"
            yield (
                wrong(has[0], f"{only}: unset it here")
                if has
                else ok(PRIVATE_KEY_VARIABLE, f"not set: {only}")
            )
        elif fault is None:
            yield ok(name, "set" if has else "default")
        else:
            elsewhere = " (on this terminal; the running bot has its own)" if running else ""
            about, _, words = fault.partition(" ")
            yield say(about.removesuffix(":"), f"{words}{elsewhere}")
    yield from (warn(name, advice) for name, advice in find_misspelt_variables(environment))


def _fault(environment: Mapping[str, str], given: tuple[str, ...]) -> str | None:
    sound = {name: value for name, value in _SOUND.items() if name not in given}
    tried = {name: environment[name] for name in given if name in environment}
    try:
        read = read_settings(sound | tried)
        if PRIVATE_KEY_VARIABLE in given:
            load_private_key(read.private_key, read.key_variable)
    except Misconfigured as wrong_:
        return str(wrong_)
    return None


def replica(environment: Mapping[str, str]) -> Iterator[Finding]:
    """Whether the bot runs, and the results of its own checks."""
    try:
        checks = ready(environment)
    except (Misconfigured, Outage) as error:
        yield wrong("replica", f"{error}; so GitHub was not asked")
        return
    for name, check in checks.items():
        say: Callable[[str, str], Finding] = ok if check.get("ok") is True else wrong
        yield say(f"replica, {name}", str(check.get("detail", "")))
    if not all(check.get("ok") is True for check in checks.values()):
        yield warn("GitHub", "not asked, since the bot is not ready")


def ledger(history: LedgerReader, state: State) -> Iterator[Finding]:
    head = history.head()
    verdict = history.verify()
    if not verdict.holds:
        yield wrong(
            "log",
            f"entry {verdict.bad} is damaged: {verdict.reason}; restore the ledger from a backup",
        )
    elif head.recorded_at is None:
        yield warn("log", "empty: nothing was received yet")
    else:
        yield ok(
            "log",
            f"{verdict.checked} entries, all intact, the last at {format_timestamp(head.recorded_at)}",
        )
    stuck = list_parked_causes(state)
    if stuck:
        yield warn(
            "parked",
            f"{counted(len(stuck), 'event')} could not be handled: `ecos parked` lists them",
        )
    else:
        yield ok("parked", "nothing")


def disk(environment: Mapping[str, str]) -> Finding:
    """The free space where the ledger is, or will be. A backup needs as much as the ledger takes."""
    path = find_ledger_to_read(get_data_dir(environment)).absolute()
    there = next(filter(os.path.exists, (path, *path.parents)))
    try:
        free = shutil.disk_usage(there).free
        taken = path.stat().st_size if there == path else 0
    except OSError as error:
        return warn("disk", f"cannot be checked: {there}: {error.strerror}")
    words = f"{free // MB:,} MB free for {path.parent}, where the ledger takes {taken // MB:,} MB"
    if free >= max(LOW, taken):
        return ok("disk", words)
    say = wrong if free < FULL else warn
    return say("disk", f"only {words}: make room, since ecos stops when the disk is full")


def files(environment: Mapping[str, str]) -> Iterator[Finding]:
    """Files that other users may read, with the command that prevents it."""
    named = [
        environment.get(name, "").strip() for name in (PRIVATE_KEY_PATH_VARIABLE, KEY_FILE_VARIABLE)
    ]
    keys = [Path(path) for path in named if os.path.isfile(path)]  # noqa: PTH113 false for a key given as its path
    try:
        ledger = list_private_files(get_data_dir(environment))
        exposed = [*filter(is_exposed, ledger)]
        found = (
            [_readable(", ".join(map(str, exposed)), format_restrict_command(*exposed))]
            if exposed
            else []
        )
        commands = {key: format_restrict_key_command(key, next(iter(ledger), None)) for key in keys}
        found += [_readable(str(key), command) for key, command in commands.items() if command]
    except OSError as error:
        yield warn("files", f"not all could be checked ({error.strerror}): run this as ecos's user")
        return
    yield from found
    if not found and (ledger or keys):
        seen = ["the ledger"] * bool(ledger) + [*map(str, keys)]
        yield ok("files", f"no other user may read {' or '.join(seen)}")


def _readable(named: str, mend: str) -> Finding:
    return warn("files", f"other users may read {named}: run `{mend}`")
