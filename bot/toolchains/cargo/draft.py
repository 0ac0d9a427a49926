"""Drafts a lock file for cargo to complete. ``cargo update --precise`` could move only one crate at a time."""

from collections.abc import Mapping, Sequence
from copy import replace

from msgspec.structs import asdict

from bot.toolchains.cargo.lock import LOCK_FILE, LockEntry, list_entries
from bot.toolchains.cargo.workspace import map_crates
from bot.toolchains.project_command import Command
from bot.toolchains.toml_writing import format_toml
from bot.toolchains.toolchain import MoveRequest, MoveTarget
from bot.toolchains.unchecked import parse_toml

_PLACEHOLDER = "ecos-moved-pins"
"""An entry that depends on all crates from registries. Its update drops it, and raises them only as needed."""


def draft_lock(request: MoveRequest, releases: Mapping[str, str]) -> tuple[str, Command]:
    """Return the draft, and the command that completes it. ``releases`` has the new version of each released crate."""
    text = request.files.texts[LOCK_FILE]
    entries = list_entries(text)
    if tried := list_entries(request.tried_locks.get(LOCK_FILE, "")):
        entries = _adopt_tried_entries(entries, tried, request.targets)
    for target in request.targets:
        entries = [_move_entry(entry, target) if _follows_target(entry, target) else entry for entry in entries]
    # cargo prefers the highest drafted version, from the registry that the manifest names.
    registries = sorted({entry.source for entry in entries if entry.is_from_registry})
    released = [LockEntry(name, version, registry) for name, version in releases.items() for registry in registries]
    entries_by_id = {entry.id: entry for entry in (*released, *entries)}
    tables = [{key: value for key, value in asdict(entry).items() if value} for entry in entries_by_id.values()]
    if registries:
        loosened = [entry.id for entry in entries_by_id.values() if entry.is_from_registry]
        tables.append({"name": _PLACEHOLDER, "version": "0.0.0", "source": registries[0], "dependencies": loosened})
    scope = ("--package", _PLACEHOLDER) if registries else ("--workspace",)
    return format_toml({**parse_toml(text), "package": tables}), ("cargo", "update", *scope)


def _adopt_tried_entries(
    current: Sequence[LockEntry], tried: Sequence[LockEntry], targets: Sequence[MoveTarget]
) -> list[LockEntry]:
    """Return the entries with the versions of a test install, but without its local builds and scratch commits."""
    resolved = {entry.name for entry in tried if entry.is_from_registry}
    resolved -= {entry.name for entry in tried if not entry.source}
    entries = [entry for entry in current if not (entry.is_from_registry and entry.name in resolved)]
    known_sources = {entry.requested_source for entry in current}
    for entry in tried:
        is_library = any(entry.is_from_repository(target.library.repository) for target in targets)
        will_move = any(_follows_target(entry, target) for target in targets)
        is_new_from_git = entry.is_from_git and entry.requested_source not in known_sources
        if entry.is_from_registry or will_move or (is_new_from_git and not is_library):
            entries.append(entry)
    return entries


def _follows_target(entry: LockEntry, target: MoveTarget) -> bool:
    return target.follows_branch and entry.is_from_repository(target.library.repository) and entry.ref == target.pin.ref


def _move_entry(entry: LockEntry, target: MoveTarget) -> LockEntry:
    # Left to itself, cargo would ask GitHub's API for the tip of the branch, and not git.
    crate = map_crates(target.library.files).get(entry.name)
    version = crate.version if crate else entry.version
    return replace(entry, version=version, source=f"{entry.requested_source}#{target.target}")
