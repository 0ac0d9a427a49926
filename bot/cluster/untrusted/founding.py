"""Creates the files of a PBFT group, and ties a ledger to one of its members."""

import secrets
from collections.abc import Callable, Sequence
from pathlib import Path

import yaml

from bot.basics.errors import Misconfigured
from bot.cluster.group.founding import GroupFolder
from bot.cluster.group.ownership import assign_ledger_owner, ensure_ledger_owner
from bot.cluster.mesh.certificates import CertificateAuthority, TlsCredentials
from bot.cluster.pbft.requests import to_pbft_replica_id
from bot.config.folder import get_ledger_path
from bot.config.pbft import EXECUTOR_NAME, PbftFile, PbftMember, compute_group_name, read_member_file
from bot.consensus.pbft.committee import EXECUTOR, MAX_REPLICAS, MIN_REPLICAS
from bot.consensus.pbft.ed25519 import KEY_BYTES, derive_public_key
from bot.log.history import Change, CommittedHead, History
from bot.record.group import GroupMemberSeat
from bot.system.private_files import write_private_file


def validate_replica_names(names: Sequence[str]) -> None:
    """Raise Misconfigured if there are too few or too many names, or if one is the executor's reserved name."""
    if EXECUTOR_NAME in names:
        raise Misconfigured(
            f"the name {EXECUTOR_NAME} is reserved for the process with the App's key: give the replica another one"
        )
    if not MIN_REPLICAS <= len(names) <= MAX_REPLICAS:
        raise Misconfigured(
            f"PBFT needs {MIN_REPLICAS} to {MAX_REPLICAS} replicas besides the executor, not {len(names)}: "
            f"give {'more' if len(names) < MIN_REPLICAS else 'fewer'} names"
        )


def create_pbft_group(
    history: History, folder: GroupFolder, seats: Sequence[GroupMemberSeat], copy_to: Callable[[Path], None]
) -> None:
    """Write the files of a new PBFT group into ``folder``, and make ``history`` the executor's ledger.

    If the ledger has entries, ``folder`` gets a copy of it for the replicas. All of its entries are committed
    first, since an earlier group may have acknowledged them. If anything fails, ``folder`` is empty again.
    """
    try:
        if last := history.get_tip().index:
            history.write(Change(commit_to=last))
            copy_to(get_ledger_path(folder.path))
        write_member_files(folder, seats, history.get_head())
        group = read_member_file(folder.get_config_path(EXECUTOR_NAME)).group
        assign_ledger_owner(history, group, EXECUTOR_NAME, to_pbft_replica_id(EXECUTOR))
    except BaseException:
        folder.delete_files(*(seat.name for seat in seats))
        get_ledger_path(folder.path).unlink(missing_ok=True)
        raise


def write_member_files(folder: GroupFolder, seats: Sequence[GroupMemberSeat], founded: CommittedHead) -> None:
    """Write the configuration file and the certificate of each member. Raises OSError.

    ``seats`` lists the executor first, then the replicas. ``founded`` is the end of the log that all members
    start with. The key of the certificate authority is not kept, since the members never change.
    """
    keys = [secrets.token_bytes(KEY_BYTES) for _ in seats]
    members = [
        PbftMember(member.name, member.address, derive_public_key(key)) for member, key in zip(seats, keys, strict=True)
    ]
    group = compute_group_name(members, founded.index, founded.hash)
    authority = CertificateAuthority.generate(group)
    member_rows = [
        {"name": member.name, "address": member.address, "public_key": member.public_key.hex()} for member in members
    ]
    for seat, key in zip(seats, keys, strict=True):
        write_private_file(folder.get_certificate_path(seat.name), authority.issue_certificate(seat.name))
        file_contents = {
            "group": group,
            "name": seat.name,
            "certificate": folder.get_certificate_path(seat.name).name,
            "signing_key": key.hex(),
            "listen": seat.address,
            "founded": founded.index,
            "founded_hash": founded.hash.hex(),
            "members": member_rows,
        }
        write_private_file(folder.get_config_path(seat.name), yaml.safe_dump(file_contents, sort_keys=False))


def load_member_credentials(file: PbftFile) -> TlsCredentials:
    """Load the TLS credentials that ``file`` names. Raises Misconfigured if they are unreadable or another member's."""
    credentials = TlsCredentials.read(file.certificate)
    if credentials.name != file.name:
        raise Misconfigured(f"{file.certificate} is not that of {file.name}: copy {file.name}.pem again")
    return credentials


def validate_initial_ledger(file: PbftFile, head: CommittedHead, path: Path) -> None:
    """Raise Misconfigured unless the ledger at ``path`` is the one that the group began with.

    This is required at a member's first start.
    """
    if (head.index, head.hash) != (file.founded, file.founded_hash):
        advice = (
            f"with a log of {file.founded} entries: put the ledger.sqlite from `ecos group init` in its place. "
            "If no member has kept it, make a new group from a backup (docs/reference/machines.md#pbft)"
            if file.founded
            else "with an empty log: give this member a folder of its own in ECOS_DATA_DIR"
        )
        raise Misconfigured(f"{path} has {head.index} entries, but the group began {advice}")


def enrol_ledger(history: History, file: PbftFile, path: Path) -> None:
    """Tie the ledger at ``path`` to this member, unless that is already done. Raises Misconfigured."""
    if history.get_vote().group is None:
        validate_initial_ledger(file, CommittedHead(history.get_tip().index, history.get_head().hash), path)
        assign_ledger_owner(history, file.group, file.name, to_pbft_replica_id(file.me))
    ensure_ledger_owner(history, file.group, file.name, path)
