"""Tells, among the files that git ignores, an agent's work from caches, packages and the output of builds."""

import os
import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from itertools import islice
from pathlib import Path

from bot.record.proof import UnpublishedReason
from bot.runner.git.litter import find_litter, has_same_settings, is_agent_settings_file
from bot.runner.git.unpublished_ledger import Reasons
from bot.system.files import is_link

MAX_FILES_PER_IGNORED_FOLDER = 2_000
"""The largest number of files that are inspected in one folder that git ignores."""
_MAX_EMPTY_SETTINGS_BYTES = 1_000
_SOURCE_FILE_PATTERN = re.compile(
    r"\.(?:pyi?|[cm]?[jt]sx?|vue|svelte|go|rs|java|kt|swift|cs|c|cc|cpp|h|hpp|rb|php|dart|exs?|lua|scala|tf|proto"
    r"|sh|bat|cmd|psm?1|sql|html|s?css|md|rst|txt|ipynb|ya?ml|json[cl]?|toml|xml|ini|cfg|conf|properties|spec"
    r"|example|sample|template|[ct]sv|pot?|svg|png|jpe?g)$|(?:^|/)(?:Makefile|Dockerfile)$"
)
_OUTPUT_PATTERN = re.compile(
    r"""(?:^|/)(?:
        (?: dist | target | obj | coverage | _build | test-results | playwright-report | CMakeFiles
          | bin/(?:Debug|Release) | build/(?:lib|classes|generated|reports|resources|static|tmp) )/
      | (?: [^/]+\.(?:log|tmp|pid|o|class|map) | \.?coverage\.(?:xml|json|out) | junit\.xml )$
    )""",
    re.VERBOSE,
)
_GENERATED_SOURCES = ("package-lock.json", "pnpm-lock.yaml", "_version.py", "next-env.d.ts")
_TEST_DATA_PATTERN = re.compile(r"(?:^|/)_*(?:fixtures?|test_?data)_*/(?!.*(?:__pycache__|_cache)/)")


def judge_ignored_files(root: Path, ignored: Iterable[str]) -> Reasons:
    """Return those files among the ``ignored`` files and folders that are worth naming."""
    paths = {path for entry in ignored for path in islice(_list_files(root, entry), MAX_FILES_PER_IGNORED_FOLDER)}
    litter = find_litter(paths)
    return {path: reason for path in paths if (reason := _judge_file(root, path, litter.get(path, "")))}


def find_changed_products(root: Path, installed: Iterable[str], since_ns: int) -> Reasons:
    """Find what was written among the files that the set-up has ``installed``, apart from packages and caches."""
    changed = {}
    for path in judge_ignored_files(root, installed):
        with suppress(OSError):
            if (root / path).lstat().st_mtime_ns > since_ns:
                changed[path] = UnpublishedReason.BY_PRODUCT
    return changed


def is_written_by_tool(path: str) -> bool:
    """Return whether ``path`` is named like a cache, packages or the output of a build. A folder's ends in a slash."""
    return bool(find_litter([path]) or _OUTPUT_PATTERN.search(path) or f"/{path}".endswith("/.git/"))


def _judge_file(root: Path, path: str, litter_path: str) -> UnpublishedReason | None:
    if is_agent_settings_file(path):
        return None if _has_no_settings(root / path) else UnpublishedReason.AGENT_SETTINGS
    is_source = _SOURCE_FILE_PATTERN.search(path) and path.rpartition("/")[2] not in _GENERATED_SOURCES
    if litter_path:
        return UnpublishedReason.LIKE_PACKAGES if is_source and _TEST_DATA_PATTERN.search(litter_path) else None
    if _TEST_DATA_PATTERN.search(path):
        return UnpublishedReason.IGNORED
    if _OUTPUT_PATTERN.search(path):
        return None
    return UnpublishedReason.IGNORED if is_source else UnpublishedReason.BY_PRODUCT


def _has_no_settings(file: Path) -> bool:
    with suppress(OSError):
        if file.is_file() and not is_link(file) and file.stat().st_size < _MAX_EMPTY_SETTINGS_BYTES:
            return any(has_same_settings(empty, file.read_bytes()) for empty in (b"", b"{}", b'{"mcpServers":{}}'))
    return False


def _list_files(root: Path, entry: str) -> Iterator[str]:
    """Yield the file ``entry``, or the files in that folder. Folders that tools have filled are not entered."""
    if not entry.endswith("/"):
        yield entry
        return
    for folder, subfolders, names in os.walk(root / entry):
        prefix = f"{Path(folder).relative_to(root).as_posix()}/"
        if is_written_by_tool(prefix) and not _TEST_DATA_PATTERN.search(prefix):
            subfolders.clear()
        else:
            yield from (prefix + name for name in names)
