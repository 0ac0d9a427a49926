"""Removes the clones that only repeat what GitHub has, so that the disk does not grow with the repositories."""

import asyncio
from contextlib import closing, suppress

from bot.runner.git.clone import ORIGIN_REF_PREFIX, BareClone
from bot.runner.git.clone_leases import is_leased
from bot.runner.git.record import WorkspaceRecord, read_record, write_record
from bot.system.files import remove_tree, replace_file
from bot.system.locks import FileLock

KEPT_CLONES = 10
"""So many of the clones that were used last stay in any case, which saves cloning them again."""


async def remove_clone_if_idle(clone: BareClone) -> None:
    """Remove ``clone``, unless it is in use or may have unpublished work. Raises Outage and OSError."""
    trash = clone.path.with_suffix(".old")
    with suppress(BlockingIOError), closing(FileLock(clone.folder / "git.lock")):
        if _is_in_use(clone):
            return
        await asyncio.to_thread(remove_tree, trash)
        own_refs = {ref for ref in await clone.read_refs() if not ref.startswith((ORIGIN_REF_PREFIX, "refs/tags/"))}
        records = {path: read_record(path) for path in clone.folder.glob("*.json") if path.stem.isdigit()}
        published = {path: record for path, record in records.items() if record and _is_published(record)}
        own_refs -= {f"refs/heads/{record.branch}" for record in published.values() if record.commit}
        if own_refs or published != records or _is_in_use(clone):
            return
        # GitHub may lose the commits that a record names. So a repair starts from its branch, as on another machine.
        for path, record in published.items():
            write_record(path, WorkspaceRecord(record.ref, record.remote, record.branch))
        replace_file(clone.path, trash)
        await asyncio.to_thread(remove_tree, trash)


def _is_in_use(clone: BareClone) -> bool:
    """Return whether ``clone`` is leased, or a working tree borrows its objects, even one that was set aside."""
    return is_leased(clone.folder) or any(path.is_dir() for path in clone.folder.glob("[w0-9]*"))


def _is_published(record: WorkspaceRecord) -> bool:
    return record.commit == record.pushed and not record.sent
