"""Recognizes litter: files that are not part of the work, such as caches, installed packages, and the files
that coding agents write for themselves.
"""

import re
from collections.abc import Iterable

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
_AGENT_STATE_PATTERN = re.compile(
    r"""\.aider\.\w+\.history(?:\.md)? | [^/]*\.traj\.json
      | \.(?:kilo|kilocode|opencode)/(?:package(?:-lock)?\.json | bun\.lock | \.gitignore)""",
    re.VERBOSE,
)
AGENT_SETTINGS_PATTERN = re.compile(
    r"\.claude/settings\.local\.json|opencode\.jsonc?|\.(?:kilo|kilocode|opencode)/[\w.-]+\.jsonc?"
)
"""Matches the settings that a coding agent may write for itself, and that may as well be the task."""
_SCHEMA_OR_LAYOUT_PATTERN = re.compile(rb'"\$schema"\s*:\s*"[^"]*"|("(?:\\.|[^"\\])*")|[\s,]')
_LITTER_FOLDER_MARKERS = ("pyvenv.cfg", "CACHEDIR.TAG")
"""The names of the files that mark their folder as a Python environment or as a cache."""


def is_agent_state_file(path: str) -> bool:
    """Return whether a coding agent writes or rewrites the file ``path`` for itself, whatever its task is."""
    return bool(_AGENT_STATE_PATTERN.fullmatch(path))


def is_agent_settings_file(path: str) -> bool:
    return bool(AGENT_SETTINGS_PATTERN.fullmatch(path)) and not is_agent_state_file(path)


def has_same_settings(old: bytes, new: bytes) -> bool:
    """Return whether two files of settings differ only in layout and ``$schema``, which agents change at each start."""
    return _SCHEMA_OR_LAYOUT_PATTERN.sub(rb"\1", old) == _SCHEMA_OR_LAYOUT_PATTERN.sub(rb"\1", new)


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
        elif is_agent_state_file(path) or is_agent_settings_file(path):
            litter[path] = path
    return litter
