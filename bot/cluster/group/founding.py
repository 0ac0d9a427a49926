"""Creates a group: its files, and its first log entries, which go into the ledger of the first member."""

import uuid
from collections.abc import Sequence
from copy import replace
from dataclasses import dataclass
from pathlib import Path
from secrets import token_hex
from typing import Any

import yaml

from bot import __version__
from bot.basics.record import replace as changed
from bot.basics.vocabulary import Index, Instant, ReplicaId, Term
from bot.cluster.etcd.founding import upload_log
from bot.cluster.group.ownership import assign_ledger_owner, generate_replica_id
from bot.cluster.group.roster import GROUP_ENTRY_KEY
from bot.cluster.mesh.certificates import CertificateAuthority, TlsCredentials
from bot.config.group import AUTHORITY_NAME, EtcdAddress, read_group_file
from bot.config.plain_text import read_text
from bot.log.history import Change, History, LogSlot
from bot.log.port import TERM_STARTED
from bot.record import codec
from bot.record.entry import Proposal
from bot.record.group import GroupMemberSeat, ReplicaGroupChanged
from bot.system.clock import wall_clock
from bot.system.private_files import write_private_file


@dataclass(frozen=True, slots=True)
class GroupFolder:
    """The folder with ``NAME.yml`` and ``NAME.pem`` for each member and for the certificate authority.

    Its methods raise OSError.
    """

    path: Path

    def get_config_path(self, name: str) -> Path:
        return self.path / f"{name}.yml"

    def get_certificate_path(self, name: str) -> Path:
        return self.path / f"{name}.pem"

    def write_group_files(
        self, seats: Sequence[GroupMemberSeat], founder: ReplicaId, founding_index: int, etcd: EtcdAddress | None = None
    ) -> ReplicaGroupChanged:
        """Write all files of a new group, and return the entry that founds it, which belongs at ``founding_index``."""
        group = f"group-{token_hex(6)}"
        shared_config = {"group": group, "founder": founder, "founded": founding_index}
        write_private_file(self.get_certificate_path(AUTHORITY_NAME), CertificateAuthority.generate(group).pem)
        write_private_file(
            self.get_config_path(AUTHORITY_NAME),
            yaml.safe_dump(shared_config | _build_etcd_config(etcd), sort_keys=False),
        )
        issued_seats = tuple(map(self.issue_member_files, seats))
        return ReplicaGroupChanged(group, issued_seats, ((issued_seats[0].serial, founder),), release=__version__)

    def issue_member_files(self, seat: GroupMemberSeat) -> GroupMemberSeat:
        """Write the certificate and the configuration of ``seat``, and return the seat with its certificate's
        serial.
        """
        certificate = self.get_certificate_path(seat.name)
        write_private_file(
            certificate,
            CertificateAuthority.read(self.get_certificate_path(AUTHORITY_NAME)).issue_certificate(seat.name),
        )
        member_config = yaml.safe_dump({"certificate": certificate.name, "listen": seat.address})
        write_private_file(
            self.get_config_path(seat.name), member_config + read_text(self.get_config_path(AUTHORITY_NAME))
        )
        return changed(seat, serial=TlsCredentials.read(certificate).serial)

    def delete_files(self, *names: str) -> None:
        """Delete the configuration and the certificate of each of ``names``, if they exist."""
        for name in names:
            self.get_config_path(name).unlink(missing_ok=True)
            self.get_certificate_path(name).unlink(missing_ok=True)


async def create_group(
    history: History,
    folder: GroupFolder,
    seats: Sequence[GroupMemberSeat],
    etcd: EtcdAddress | None = None,
    tokens: Sequence[Proposal] = (),
) -> None:
    """Found a new group, in which ``history`` becomes the ledger of the first of ``seats``.

    The serials of the seats, and the group of ``etcd``, are set here. If it fails, ``folder`` is empty again
    and the ledger can be used as before.
    """
    founder = generate_replica_id()
    try:
        founding_change = folder.write_group_files(seats, founder, history.get_tip().index + len(tokens) + 2, etcd)
        timestamp = history.get_head().recorded_at or wall_clock()  # GitHub is not asked for the time here
        history.write(build_founding_write(history, founding_change, str(uuid.uuid4()), timestamp, tokens))
        if address := read_group_file(folder.get_config_path(seats[0].name)).etcd:
            await upload_log(history, address)
        assign_ledger_owner(history, founding_change.group, seats[0].name, founder)
    except BaseException:
        folder.delete_files(AUTHORITY_NAME, *(seat.name for seat in seats))
        raise


def build_founding_write(
    history: History, founding_change: ReplicaGroupChanged, key: str, now: Instant, tokens: Sequence[Proposal] = ()
) -> Change:
    """Return the write that starts a new term, and appends ``tokens`` and ``founding_change``.

    It also commits all earlier slots, since an earlier group may have acknowledged them.
    """
    tip, proposals = (
        history.get_tip(),
        (Proposal(TERM_STARTED, key, b""), *tokens, codec.encode_as_proposal(founding_change, GROUP_ENTRY_KEY)),
    )
    term = Term(max(history.get_vote().term, tip.term) + 1)
    slots = tuple(
        LogSlot(Index(index), term, proposal.kind, proposal.key, proposal.payload, now)
        for index, proposal in enumerate(proposals, tip.index + 1)
    )
    return Change(replace(history.get_vote(), term=term), slots=slots, commit_to=slots[-1].index)


def _build_etcd_config(etcd: EtcdAddress | None) -> dict[str, Any]:
    """Return the ``etcd`` section of a group's configuration file, which is empty if the group does not use etcd."""
    if etcd is None:
        return {}
    files = {"ca": etcd.ca, "certificate": etcd.certificate, "key": etcd.key}
    file_paths = {key: str(path.absolute()) for key, path in files.items() if path}
    return {"etcd": {"endpoints": [*etcd.endpoints], **file_paths}}
