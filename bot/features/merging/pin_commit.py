"""Checks that a commit which no person has reviewed moves pins, and does nothing else.

It compares the two trees, since GitHub's own comparison hides modes and cuts its lists without saying so.
Whatever cannot be read in full counts against the commit.
"""

from collections.abc import Collection, Mapping, Sequence
from functools import partial

from bot.features.merging.remote_repository import RemoteRepository
from bot.frozen import dataclass
from bot.github.files.git_objects import TreeEntry
from bot.orchestrator.runtime.context import run_in_thread
from bot.toolchains.encoding import decode_manifest
from bot.toolchains.table import TOOLCHAINS, is_manifest
from bot.toolchains.toolchain import ProjectFiles, Toolchain

MAX_CHANGED_PATHS = 100
"""The most files and submodules that the commit may change. Each file takes two requests."""
MAX_MANIFEST_BYTES = 10_000_000
"""The greatest size of the changed manifests and lock files of one toolchain, in each of the two commits."""
_SUBMODULES = "submodules"
"""The name of the toolchain whose packages are the paths of submodules."""


@dataclass(frozen=True, slots=True)
class _Versions:
    """One file or submodule in the parent and in the commit."""

    before: TreeEntry | None
    """It is ``None`` for a new file, which only a toolchain that writes one accepts."""
    after: TreeEntry

    @property
    def is_changed(self) -> bool:
        return self.before is None or self.before.sha != self.after.sha


async def moves_only_pins(
    remote: RemoteRepository, parent: str, commit: str, packages: Mapping[str, Collection[str]]
) -> bool:
    """Return whether ``commit`` has only the parent ``parent``, and moves only pins of ``packages``. Raises Outage.

    ``packages`` has the names of packages, or the paths of submodules, by the name of their toolchain.
    A commit that changes nothing moves no pin.
    """
    if await remote.fetch_parents(commit) != [parent]:
        return False
    entries = await _fetch_versions(remote, parent, commit)
    if entries is None:
        return False
    changes = [entry for entry in entries if entry.is_changed]
    if not 0 < len(changes) <= MAX_CHANGED_PATHS:
        return False
    files_by_toolchain = _assign_changes(changes, packages)
    if files_by_toolchain is None:
        return False
    for toolchain, files in files_by_toolchain.items():
        has_moved_submodule = any(file.after.is_submodule for file in files)
        sources = [entry for entry in entries if entry.after.path == ".gitmodules"]
        needed = [*files, *sources] if has_moved_submodule else files
        if not await _ask_toolchain(remote, toolchain, needed, packages[toolchain.name]):
            return False
    return True


async def _fetch_versions(remote: RemoteRepository, parent: str, commit: str) -> list[_Versions] | None:
    """Fetch both versions of each file and submodule. Raises Outage.

    Return ``None`` unless both trees can be read, and each path of the parent is still there with its mode.
    """
    before = await remote.fetch_tree_entries(parent)
    after = await remote.fetch_tree_entries(commit)
    if before is None or after is None:
        return None
    if not {(old.path, old.mode) for old in before} <= {(new.path, new.mode) for new in after}:
        return None
    old_by_path = {old.path: old for old in before}
    return [_Versions(old_by_path.get(new.path), new) for new in after if not new.is_folder]


def _assign_changes(
    changes: Sequence[_Versions], packages: Mapping[str, Collection[str]]
) -> dict[Toolchain, list[_Versions]] | None:
    """Return the changes that each named toolchain must judge, or ``None`` if one of them concerns none."""
    named = [toolchain for toolchain in TOOLCHAINS if toolchain.name in packages]
    assigned: dict[Toolchain, list[_Versions]] = {}
    for change in changes:
        judges = [toolchain for toolchain in named if _may_hold_pin(change.after, toolchain, packages[toolchain.name])]
        if not judges:
            return None
        for toolchain in judges:
            assigned.setdefault(toolchain, []).append(change)
    return assigned


def _may_hold_pin(entry: TreeEntry, toolchain: Toolchain, packages: Collection[str]) -> bool:
    if entry.is_submodule:
        return toolchain.name == _SUBMODULES and entry.path in packages
    return entry.is_regular_file and is_manifest(entry.path, [toolchain])


async def _ask_toolchain(
    remote: RemoteRepository, toolchain: Toolchain, files: Sequence[_Versions], packages: Collection[str]
) -> bool:
    """Return whether ``toolchain`` finds only moved pins of ``packages`` in ``files``. Raises Outage."""
    before = await _fetch_files(remote, [file.before for file in files if file.before])
    after = await _fetch_files(remote, [file.after for file in files])
    if before is None or after is None:
        return False
    # Parsing a large lock file takes seconds.
    return await run_in_thread(partial(toolchain.moves_only_pins, before, after, packages))


async def _fetch_files(remote: RemoteRepository, entries: Sequence[TreeEntry]) -> ProjectFiles | None:
    """Fetch the texts of ``entries``. Return ``None`` if they are too large, or one is no text. Raises Outage."""
    if sum(entry.size for entry in entries) > MAX_MANIFEST_BYTES:
        return None
    texts: dict[str, str] = {}
    submodules: dict[str, str] = {}
    for entry in entries:
        if entry.is_submodule:
            submodules[entry.path] = entry.sha
            continue
        content = await remote.fetch_blob(entry.sha) if entry.is_regular_file else None
        if content is None:
            return None
        texts[entry.path] = decode_manifest(entry.path, content)
        try:
            texts[entry.path].encode()
        except UnicodeEncodeError:  # It has bytes that are no text.
            return None
    return ProjectFiles(texts=texts, submodules=submodules)
