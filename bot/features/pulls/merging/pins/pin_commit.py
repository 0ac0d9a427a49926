"""Reads which packages a commit changes that no person has reviewed, and checks that it does nothing else.

It compares the two trees, since GitHub's own comparison hides modes and cuts its lists without saying so.
Whatever cannot be read in full counts against the commit.
"""

from collections.abc import Collection, Sequence
from functools import partial

from bot.basics.record import Record
from bot.features.pulls.merging.remote.base_merge import merges_only_base
from bot.features.pulls.merging.remote.remote_repository import RemoteRepository
from bot.github.files.git_objects import TreeEntry
from bot.orchestrator.runtime.context import run_in_thread
from bot.record.pins import PackageChange
from bot.toolchains.encoding import decode_manifest
from bot.toolchains.package_changes import changes_only_packages, list_package_changes
from bot.toolchains.table import is_manifest
from bot.toolchains.toolchain import ProjectFiles

MAX_CHANGED_PATHS = 100
"""The most files and submodules that the commit may change. Each file takes two requests."""
MAX_MANIFEST_BYTES = 10_000_000
"""The greatest size of the changed manifests and lock files, in each of the two commits."""


class _Versions(Record):
    """One file or submodule in the parent and in the commit."""

    before: TreeEntry | None
    """It is ``None`` for a new file, which only a toolchain that writes one accepts."""
    after: TreeEntry

    @property
    def is_changed(self) -> bool:
        return self.before is None or self.before.sha != self.after.sha


async def fetch_package_changes(
    remote: RemoteRepository, head: str, commit: str, pins: Collection[tuple[str, str]], base: str
) -> set[PackageChange] | None:
    """Fetch what ``commit`` changes, if it only moves ``pins``. Raises Outage.

    Its only parent must be ``head``, or a clean merge of the branch ``base`` into that.
    Each pin is the name of its toolchain and of its package. A commit that changes nothing moves no pin.
    """
    parents = await remote.fetch_parents(commit) or []
    if len(parents) != 1:
        return None
    [parent] = parents
    if parent != head and not await merges_only_base(remote, head, parent, base):
        return None
    changes = [entry for entry in await _fetch_versions(remote, parent, commit) or () if entry.is_changed]
    may_have_pins = all(change.after.is_submodule or is_manifest(change.after.path) for change in changes)
    if not (may_have_pins and 0 < len(changes) <= MAX_CHANGED_PATHS):
        return None
    before = await _fetch_files(remote, [change.before for change in changes if change.before])
    after = await _fetch_files(remote, [change.after for change in changes])
    if before is None or after is None:
        return None
    # Parsing a large lock file takes seconds.
    paths = [change.after.path for change in changes]
    if not await run_in_thread(partial(changes_only_packages, before, after, paths, pins)):
        return None
    return await run_in_thread(partial(list_package_changes, before, after))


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
