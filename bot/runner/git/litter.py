"""Tells the files that are no work: caches, installed packages, and what coding agents write for themselves."""

import os
import re
from collections.abc import Iterable, Iterator
from itertools import islice
from pathlib import Path

_GENERATED = re.compile(
    r"""(?:^|/)(?:
        (?: __pycache__ | node_modules | bower_components | site-packages | htmlcov | [^/]+\.egg-info
          | \.(?:venv|tox|nox|eggs|hypothesis|cache|gradle|terraform|next|nuxt|turbo|svelte-kit|parcel-cache|npm)
          | \.(?:pnpm-store|nyc_output|dart_tool|ipynb_checkpoints) | \.\w+_cache | \.aider\.tags[^/]* | \.crush
        )/
      | (?: [^/]+\.(?:py[co]|tsbuildinfo|swp) | \.coverage | \.eslintcache | \.DS_Store | Thumbs\.db | (?i:nul) )$
    )""",
    re.VERBOSE,
)
_OF_AGENTS = re.compile(
    r"""\.aider\.\w+\.history(?:\.md)? | [^/]*\.traj\.json | \.claude/settings\.local\.json | opencode\.jsonc?
      | \.(?:kilo|kilocode|opencode)/(?:[^/]+\.jsonc? | bun\.lock | \.gitignore)""",
    re.VERBOSE,
)
_MARKS = ("pyvenv.cfg", "CACHEDIR.TAG")
"""The files by which an environment of Python and a cache show what their folder is."""
_SOURCE = re.compile(
    r"\.(?:py|[cm]?[jt]sx?|vue|svelte|go|rs|java|kt|swift|cs|c|cc|cpp|h|hpp|rb|php"
    r"|sh|psm?1|sql|html|s?css|md|ya?ml|json|toml)$"
)
_BUILT = re.compile(r"(?:^|/)(?:dist|target|obj|coverage)/")
MOST_VISITED = 2_000
"""The most files of one ignored folder that are looked at."""


def is_agents_own(path: str) -> bool:
    """Whether an agent writes or rewrites this file for itself, whatever its task."""
    return bool(_OF_AGENTS.fullmatch(path))


def find_litter(new_files: Iterable[str]) -> dict[str, str]:
    """Map each of ``new_files`` that is no work to what should be ignored for it: its folder, or the file itself."""
    paths = [*new_files]
    parts = (path.rpartition("/") for path in paths)
    marked = [f"{folder}/" for folder, _, name in parts if folder and name in _MARKS]
    litter = {}
    for path in paths:
        if folder := next(filter(path.startswith, marked), ""):
            litter[path] = folder
        elif generated := _GENERATED.search(path):
            litter[path] = path[: generated.end()]
        elif is_agents_own(path):
            litter[path] = path
    return litter


def find_source_files(root: Path, ignored: Iterable[str]) -> tuple[str, ...]:
    """Find the files that look written by hand among the ``ignored`` files and folders."""
    paths = [path for entry in ignored for path in islice(_list_files(root, entry), MOST_VISITED)]
    litter = find_litter(paths)
    return tuple(sorted({path for path in paths if _SOURCE.search(path) and path not in litter}))


def _list_files(root: Path, entry: str) -> Iterator[str]:
    if _GENERATED.search(entry) or _BUILT.search(entry):
        return
    yield entry
    if not entry.endswith("/"):
        return
    for folder, _, names in os.walk(root / entry):
        yield from (Path(folder, name).relative_to(root).as_posix() for name in names)
