"""Checks who may read the files that contain people's texts or a secret."""

import os
from collections.abc import Iterator, Mapping
from pathlib import Path
from shlex import join, quote

from bot.cli.checkup.finding import Finding, ok, warn
from bot.config.crews import KEY_FILE
from bot.config.folder import private_files
from bot.config.variables import KEY_PATH, data_dir


def files(environment: Mapping[str, str]) -> Iterator[Finding]:
    """Files that other users may read, with the command that prevents it."""
    named = [environment.get(name, "").strip() for name in (KEY_PATH, KEY_FILE)]
    keys = [Path(path) for path in named if os.path.isfile(path)]  # noqa: PTH113 false for a key given as its path
    try:
        ledger = private_files(data_dir(environment))
        user = ledger[0].stat().st_uid if ledger else os.geteuid()
        found = [*_ledger(ledger), *(one for key in keys for one in _key(key, user))]
    except OSError as error:
        yield warn("files", f"not all could be checked ({error.strerror}): run this as ecos's user")
        return
    yield from found
    if not found and (ledger or keys):
        seen = ["the ledger"] * bool(ledger) + [*map(str, keys)]
        yield ok("files", f"no other user may read {' or '.join(seen)}")


def _ledger(files: list[Path]) -> Iterator[Finding]:
    readable = [str(path) for path in files if path.stat().st_mode & 0o077]
    if readable:
        yield _readable(", ".join(readable), f"chmod 600 {join(readable)}")


def _key(path: Path, user: int) -> Iterator[Finding]:
    """``user``: the owner of the ledger. A key that belongs to somebody else may be readable for a group."""
    found, name = path.stat(), quote(str(path))
    if found.st_uid == user and found.st_mode & 0o077:
        yield _readable(str(path), f"chmod 600 {name}")
    elif found.st_mode & 0o007:
        yield _readable(str(path), f"sudo chown {user} {name} && sudo chmod 600 {name}")


def _readable(named: str, mend: str) -> Finding:
    return warn("files", f"other users may read {named}: run `{mend}`")
