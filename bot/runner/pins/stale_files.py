"""Finds the files that still name an old pin after its move, such as a Dockerfile or another tool's lock file."""

import re
from collections.abc import Iterable

from bot.basics.vocabulary import PinKind
from bot.record.proof import clean_record
from bot.runner.git.program import Git, split_nul_separated
from bot.runner.git.project_files import read_project_files
from bot.runner.pins.goals import PinGoal
from bot.runner_api.pins import MAX_STALE_FILES
from bot.toolchains.table import is_manifest
from bot.toolchains.toolchain import Pin

_HISTORY_PATTERN = re.compile(r"(^|/)((changelog|changes|history|news)(\.md|\.rst|\.txt)?|go\.sum)$", re.IGNORECASE)
"""Matches the files that are meant to name earlier versions."""
_SHORT_COMMIT_LENGTH = 7
_END_OF_VERSION = r"(?![\w+]|\.\d)"


async def find_stale_files(git: Git, commit: str, moved: Iterable[PinGoal]) -> tuple[str, ...]:
    """List the files of ``commit`` that name the old version of a ``moved`` pin. Raises Outage."""
    stale = set[str]()
    for goal in moved:
        pin = goal.pin
        old_commit = await goal.history.find_commit(pin) if pin.kind is PinKind.COMMIT else ""
        names = [pin.current] if pin.kind is PinKind.RELEASE else await goal.history.list_tags_at(old_commit)
        words = [*filter(None, (old_commit[:_SHORT_COMMIT_LENGTH], *names))]
        if not words or pin.is_indirect:
            continue
        options = [f"-e{word}" for word in words]
        found = await git("grep", "-z", "-l", "-I", "--fixed-strings", *options, commit, ok=(0, 1))
        paths = {name.removeprefix(f"{commit}:") for name in split_nul_separated(found)}
        pattern = build_old_pin_pattern(pin, goal.history.repository.name, old_commit, names)
        stale.update(await _search_files(git, commit, paths, pattern))
    return tuple(clean_record(path, str) for path in sorted(stale)[:MAX_STALE_FILES])


async def _search_files(git: Git, commit: str, paths: set[str], pattern: re.Pattern[str]) -> list[str]:
    # Git takes a manifest in UTF-16, as PowerShell writes it, for a binary file.
    files = await read_project_files(git, commit, lambda path: path in paths or is_manifest(path))
    return [path for path, text in files.texts.items() if pattern.search(text) and not _HISTORY_PATTERN.search(path)]


def build_old_pin_pattern(pin: Pin, repository: str, commit: str, names: Iterable[str]) -> re.Pattern[str]:
    """Return what matches the old ``commit``, or the library with one of its old tags or exact versions ``names``."""
    spellings = ("[-_.]".join(map(re.escape, re.split("[-_.]", name))) for name in (pin.package, repository))
    library = rf"(?<![\w-])(?:{'|'.join(spellings)})(?:\.git|\[[\w, -]*\])?"
    separator = r"""(?:[\s"':=@#?/,{-]|version|tags?|rev|refs?|archive){1,40}v?"""
    versions = [re.escape(name) + _END_OF_VERSION for name in names]
    if not commit:
        return re.compile(f"{library}{separator}(?:{'|'.join(versions)})", re.IGNORECASE)
    versions.append(commit[:_SHORT_COMMIT_LENGTH])
    return re.compile(f"{commit[:12]}|{library}{separator}(?:{'|'.join(versions)})", re.IGNORECASE)
