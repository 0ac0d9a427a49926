"""Recognizes litter: files that are not part of the work, such as caches, installed packages, and the files
that coding agents write for themselves.
"""

import os
import re
from collections.abc import Iterable, Iterator
from itertools import islice
from pathlib import Path

from bot.toolchains.table import TOOLCHAINS

_INSTALLED_FOLDERS = "|".join(re.escape(folder) for row in TOOLCHAINS for folder in row.installed_folders)
_GENERATED_PATH_PATTERN = re.compile(
    rf"""(?:^|/)(?:
        (?: __pycache__ | {_INSTALLED_FOLDERS} | bower_components | htmlcov | [^/]+\.egg-info
          | \.(?:tox|nox|eggs|hypothesis|cache|gradle|terraform|next|nuxt|turbo|svelte-kit|parcel-cache)
          | \.(?:nyc_output|dart_tool|ipynb_checkpoints) | \.\w+_cache | \.aider\.tags[^/]* | \.crush
        )/
      | (?: [^/]+\.(?:py[co]|tsbuildinfo|swp) | \.coverage | \.eslintcache | \.DS_Store | Thumbs\.db | (?i:nul) )$
    )""",
    re.VERBOSE,
)
_AGENT_FILE_PATTERN = re.compile(
    r"""\.aider\.\w+\.history(?:\.md)? | [^/]*\.traj\.json | \.claude/settings\.local\.json | opencode\.jsonc?
      | \.(?:kilo|kilocode|opencode)/(?:[^/]+\.jsonc? | bun\.lock | \.gitignore)""",
    re.VERBOSE,
)
_LITTER_FOLDER_MARKERS = ("pyvenv.cfg", "CACHEDIR.TAG")
"""The names of the files that mark their folder as a Python environment or as a cache."""
_SOURCE_FILE_PATTERN = re.compile(
    r"\.(?:py|[cm]?[jt]sx?|vue|svelte|go|rs|java|kt|swift|cs|c|cc|cpp|h|hpp|rb|php"
    r"|sh|psm?1|sql|html|s?css|md|ya?ml|json|toml)$"
)
_BUILD_FOLDER_PATTERN = re.compile(r"(?:^|/)(?:dist|target|obj|coverage)/")
MAX_FILES_PER_IGNORED_FOLDER = 2_000
"""The largest number of files that are inspected in one folder that git ignores."""


def is_agent_state_file(path: str) -> bool:
    """Return whether a coding agent writes or rewrites the file ``path`` for itself, whatever its task is."""
    return bool(_AGENT_FILE_PATTERN.fullmatch(path))


def find_litter(new_files: Iterable[str]) -> dict[str, str]:
    """Find those of ``new_files`` that are caches, installed packages or an agent's own files.

    Each is mapped to the path that git should ignore for it: its folder, or the file itself.
    """
    paths = [*new_files]
    parts = (path.rpartition("/") for path in paths)
    marked_folders = [f"{folder}/" for folder, _, name in parts if folder and name in _LITTER_FOLDER_MARKERS]
    litter = {}
    for path in paths:
        if folder := next(filter(path.startswith, marked_folders), ""):
            litter[path] = folder
        elif match := _GENERATED_PATH_PATTERN.search(path):
            litter[path] = path[: match.end()]
        elif is_agent_state_file(path):
            litter[path] = path
    return litter


def find_source_files(root: Path, ignored: Iterable[str]) -> tuple[str, ...]:
    """Find the files that look written by hand among the ``ignored`` files and folders."""
    paths = [
        path for entry in ignored for path in islice(_list_candidate_files(root, entry), MAX_FILES_PER_IGNORED_FOLDER)
    ]
    litter = find_litter(paths)
    return tuple(sorted({path for path in paths if _SOURCE_FILE_PATTERN.search(path) and path not in litter}))


def _list_candidate_files(root: Path, entry: str) -> Iterator[str]:
    """Yield ``entry`` and, if it is a folder, the files in it. Yield nothing if it is generated or build output."""
    if _GENERATED_PATH_PATTERN.search(entry) or _BUILD_FOLDER_PATTERN.search(entry):
        return
    yield entry
    if not entry.endswith("/"):
        return
    for folder, _, names in os.walk(root / entry):
        yield from (Path(folder, name).relative_to(root).as_posix() for name in names)
