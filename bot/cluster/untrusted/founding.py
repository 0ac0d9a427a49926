"""Makes the files of a PBFT group, and ties a ledger to one of its members."""

import secrets
from collections.abc import Callable, Sequence
from pathlib import Path

import yaml

from bot.cluster.group.founding import GroupFolder
from bot.cluster.group.ownership import assign, enrolled
from bot.cluster.mesh.certificates import Authority, Credentials
from bot.cluster.pbft.requests import replica_of
from bot.config.folder import get_ledger_path
from bot.config.pbft import (
    EXECUTOR_NAME,
    PbftFile,
    PbftMember,
    compute_group_name,
    read_member_file,
)
from bot.consensus.pbft.committee import EXECUTOR, LARGEST, SMALLEST
from bot.consensus.pbft.ed25519 import KEY_BYTES, public_key
from bot.errors import Misconfigured
from bot.log.history import Change, Head, History
from bot.record.group import Seat
from bot.system.private_files import write_private_file


def check_replicas(names: Sequence[str]) -> None:
    """Raises Misconfigured."""
    if EXECUTOR_NAME in names:
        raise Misconfigured(
            f"the name {EXECUTOR_NAME} is reserved for the process with the App's key: give the replica another one"
        )
    if not SMALLEST <= len(names) <= LARGEST:
        raise Misconfigured(
            f"PBFT needs {SMALLEST} to {LARGEST} replicas besides the executor, not {len(names)}: "
            f"give {'more' if len(names) < SMALLEST else 'fewer'} names"
        )


def found(
    history: History, folder: GroupFolder, seats: Sequence[Seat], copy_to: Callable[[Path], None]
) -> None:
    """``history`` becomes the executor's ledger. If it has entries, ``folder`` gets a copy for the replicas.

    All of them are committed: an earlier group may have acknowledged them. If this fails, ``folder`` is empty again.
    """
    try:
        if last := history.get_tip().index:
            history.write(Change(commit_to=last))
            copy_to(get_ledger_path(folder.path))
        write_files(folder, seats, history.get_head())
        group = read_member_file(folder.file(EXECUTOR_NAME)).group
        assign(history, group, EXECUTOR_NAME, replica_of(EXECUTOR))
    except BaseException:
        folder.discard(*(seat.name for seat in seats))
        get_ledger_path(folder.path).unlink(missing_ok=True)
        raise


def write_files(folder: GroupFolder, seats: Sequence[Seat], founded: Head) -> None:
    """``seats``: the executor, then the replicas. ``founded``: the end of the log that all start with.

    The key of the certificate authority is not kept: the members never change. Raises OSError.
    """
    keys = [secrets.token_bytes(KEY_BYTES) for _ in seats]
    members = [
        PbftMember(one.name, one.address, public_key(key))
        for one, key in zip(seats, keys, strict=True)
    ]
    group = compute_group_name(members, founded.index, founded.hash)
    authority = Authority.new(group)
    listed = [
        {"name": one.name, "address": one.address, "public_key": one.public_key.hex()}
        for one in members
    ]
    for seat, key in zip(seats, keys, strict=True):
        write_private_file(folder.certificate(seat.name), authority.issue(seat.name))
        rows = {
            "group": group,
            "name": seat.name,
            "certificate": folder.certificate(seat.name).name,
            "signing_key": key.hex(),
            "listen": seat.address,
            "founded": founded.index,
            "founded_hash": founded.hash.hex(),
            "members": listed,
        }
        write_private_file(folder.file(seat.name), yaml.safe_dump(rows, sort_keys=False))


def credentials_of(file: PbftFile) -> Credentials:
    """Raises Misconfigured."""
    credentials = Credentials.read(file.certificate)
    if credentials.name != file.name:
        raise Misconfigured(
            f"{file.certificate} is not that of {file.name}: copy {file.name}.pem again"
        )
    return credentials


def check_start(file: PbftFile, head: Head, path: Path) -> None:
    """At the first start, the ledger at ``path`` must be the one that the group began with. Raises Misconfigured."""
    if (head.index, head.hash) != (file.founded, file.founded_hash):
        advice = (
            f"with a log of {file.founded} entries: put the ledger.sqlite from `ecos group init` in its place. "
            "If no member has kept it, make a new group from a backup (docs/machines.md#pbft)"
            if file.founded
            else "with an empty log: give this member a folder of its own in ECOS_DATA_DIR"
        )
        raise Misconfigured(f"{path} has {head.index} entries, but the group began {advice}")


def enrol(history: History, file: PbftFile, path: Path) -> None:
    """Tie the ledger at ``path`` to this member, unless it is. Raises Misconfigured."""
    if history.get_vote().group is None:
        check_start(file, Head(history.get_tip().index, history.get_head().hash), path)
        assign(history, file.group, file.name, replica_of(file.me))
    enrolled(history, file.group, file.name, path)
