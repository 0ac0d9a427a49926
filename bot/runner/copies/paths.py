"""Decides which paths may be copied, and what is in their way in a repository. Pure."""

import re
from collections.abc import Collection, Iterable, Mapping

from bot.runner.copies.errors import Obstacle, RefusalReason
from bot.runner.git.diff import SUBMODULE_MODE
from bot.runner.git.disk_limits.mode_rules import EXECUTABLE_MODE, FILE_MODE, LINK_MODE
from bot.runner.git.disk_limits.name_rules import list_prefixes

REGULAR_MODES = (FILE_MODE, EXECUTABLE_MODE)
_REASONS_BY_MODE = {LINK_MODE: RefusalReason.LINK, SUBMODULE_MODE: RefusalReason.SUBMODULE}
_UNSAFE_NAME_PATTERN = re.compile(r"[. ]*|(?:\.git|git~1)[. ]*(?::.*)?|.*[\x00-\x1f\\].*", re.IGNORECASE | re.DOTALL)
"""Matches a name that leaves its folder or means ``.git``, also as Windows reads it."""


def tidy_path(typed_path: str) -> str:
    """Return ``typed_path`` as git writes it: with slashes, and without ``./`` before or a slash after it."""
    return typed_path.replace("\\", "/").removeprefix("./").removesuffix("/")


def is_safe_path(path: str) -> bool:
    """Return whether ``path`` names something inside a checkout, and outside of its ``.git``."""
    return not any(map(_UNSAFE_NAME_PATTERN.fullmatch, path.split("/")))


def is_at_or_below(path: str, root: str) -> bool:
    return f"{path}/".startswith(f"{root}/")


def list_folders(paths: Iterable[str]) -> set[str]:
    """List the folders that have one of ``paths``, at any depth."""
    return {folder for path in paths for folder in list_prefixes(path)[:-1]}


def find_obstacle(paths: Collection[str], modes: Mapping[str, str]) -> Obstacle | None:
    """Find what keeps files from being written at ``paths``. ``modes`` has the mode of each file of the repository."""
    folders = list_folders(modes)
    spellings = {path.lower(): path for path in (*folders, *modes)}
    for path in paths:
        for prefix in list_prefixes(path):
            if reason := _REASONS_BY_MODE.get(modes.get(prefix, "")):
                return Obstacle(reason, prefix)
            if prefix != path and prefix in modes:
                return Obstacle(RefusalReason.FILE, prefix)
            if prefix == path and prefix in folders:
                return Obstacle(RefusalReason.FOLDER, prefix)
            if prefix not in folders and prefix not in modes and prefix.lower() in spellings:
                # Windows and macOS would write over the other file.
                return Obstacle(RefusalReason.SPELLING, prefix, spelling=spellings[prefix.lower()])
    return None
