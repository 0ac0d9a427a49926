"""Makes a group: its files, and its first entries, which go into the ledger of the first member."""

import uuid
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from secrets import token_hex
from typing import Any

import yaml

from bot.cluster.etcd.founding import upload
from bot.cluster.group.ownership import assign, new_replica
from bot.cluster.group.roster import KEY
from bot.cluster.group.versions import own_version
from bot.cluster.mesh.certificates import Authority, Credentials
from bot.config.group import AUTHORITY_NAME, EtcdAddress, read_group_file
from bot.config.plain_text import read_text
from bot.frozen import replace as changed
from bot.log.history import Change, History, Slot
from bot.log.port import TERM_STARTED
from bot.record import codec
from bot.record.entry import Proposal
from bot.record.group import GroupChanged, Seat
from bot.system.clock import wall_clock
from bot.system.private_files import write_private_file
from bot.vocabulary import Index, Instant, ReplicaId, Term


@dataclass(frozen=True, slots=True)
class GroupFolder:
    """Has ``NAME.yml`` and ``NAME.pem`` for each member and for the authority. Methods raise OSError."""

    path: Path

    def file(self, name: str) -> Path:
        return self.path / f"{name}.yml"

    def certificate(self, name: str) -> Path:
        return self.path / f"{name}.pem"

    def fill(
        self, seats: Sequence[Seat], founder: ReplicaId, at: int, etcd: EtcdAddress | None = None
    ) -> GroupChanged:
        """Write all files of a new group. Returns the entry that founds it, which belongs at index ``at``."""
        group = f"group-{token_hex(6)}"
        shared = {"group": group, "founder": founder, "founded": at}
        write_private_file(self.certificate(AUTHORITY_NAME), Authority.new(group).pem)
        write_private_file(
            self.file(AUTHORITY_NAME), yaml.safe_dump(shared | _keys(etcd), sort_keys=False)
        )
        issued = tuple(map(self.issue, seats))
        return GroupChanged(group, issued, ((issued[0].serial, founder),), agreed=own_version())

    def issue(self, seat: Seat) -> Seat:
        """Write the files of ``seat``, and return it with its serial."""
        certificate = self.certificate(seat.name)
        write_private_file(
            certificate, Authority.read(self.certificate(AUTHORITY_NAME)).issue(seat.name)
        )
        own = yaml.safe_dump({"certificate": certificate.name, "listen": seat.address})
        write_private_file(self.file(seat.name), own + read_text(self.file(AUTHORITY_NAME)))
        return changed(seat, serial=Credentials.read(certificate).serial)

    def discard(self, *names: str) -> None:
        for name in names:
            self.file(name).unlink(missing_ok=True)
            self.certificate(name).unlink(missing_ok=True)


async def found(
    history: History,
    folder: GroupFolder,
    seats: Sequence[Seat],
    etcd: EtcdAddress | None = None,
    tokens: Sequence[Proposal] = (),
) -> None:
    """``history`` becomes the ledger of the first of ``seats``. The serials, and the group of ``etcd``, are set here.

    If it fails, ``folder`` is empty again and the ledger can be used as before.
    """
    founder = new_replica()
    try:
        first = folder.fill(seats, founder, history.get_tip().index + len(tokens) + 2, etcd)
        at = history.get_head().recorded_at or wall_clock()  # GitHub is not asked for the time here
        history.write(opening(history, first, str(uuid.uuid4()), at, tokens))
        if address := read_group_file(folder.file(seats[0].name)).etcd:
            await upload(history, address)
        assign(history, first.group, seats[0].name, founder)
    except BaseException:
        folder.discard(AUTHORITY_NAME, *(seat.name for seat in seats))
        raise


def opening(
    history: History, first: GroupChanged, key: str, now: Instant, tokens: Sequence[Proposal] = ()
) -> Change:
    """A new term, ``tokens`` and ``first``. This commits all before: an earlier group may have acknowledged them."""
    tip, proposals = (
        history.get_tip(),
        (Proposal(TERM_STARTED, key, b""), *tokens, codec.encode(first, KEY)),
    )
    term = Term(max(history.get_vote().term, tip.term) + 1)
    slots = tuple(
        Slot(Index(index), term, one.kind, one.key, one.payload, now)
        for index, one in enumerate(proposals, tip.index + 1)
    )
    return Change(replace(history.get_vote(), term=term), slots=slots, commit_to=slots[-1].index)


def _keys(etcd: EtcdAddress | None) -> dict[str, Any]:
    if etcd is None:
        return {}
    files = {"ca": etcd.ca, "certificate": etcd.certificate, "key": etcd.key}
    named = {key: str(path.absolute()) for key, path in files.items() if path}
    return {"etcd": {"endpoints": [*etcd.endpoints], **named}}
