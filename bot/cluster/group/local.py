"""A group on one machine: its members share a data folder, an address, and the terminal's token."""

import socket
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from secrets import randbelow

from bot.cluster.group.founding import GroupFolder
from bot.config.folder import LEADER_LINK_NAME
from bot.errors import Misconfigured
from bot.record.group import Seat

LOOPBACK = "127.0.0.1"
_PORTS = range(20_000, 32_000)
"""Below those that the system hands out, so that a port stays free while its member is down."""


@dataclass(frozen=True, slots=True)
class LocalGroup:
    """The folder of such a group. Methods raise OSError."""

    path: Path

    @property
    def files(self) -> GroupFolder:
        return GroupFolder(self.path / "files")

    def folder(self, name: str) -> Path:
        """The data folder of a member."""
        return self.path / "members" / name

    def names(self) -> list[str]:
        """The members that have a data folder."""
        return sorted(one.name for one in self.path.glob("members/*") if one.is_dir())

    def lead(self, name: str) -> None:
        """From now on, the terminal reads the ledger of this member."""
        new = self.path / f"{LEADER_LINK_NAME}.new"
        new.unlink(missing_ok=True)
        new.symlink_to(self.folder(name).relative_to(self.path))
        new.replace(self.path / LEADER_LINK_NAME)


def local_seats(names: Iterable[str], taken: Iterable[str] = ()) -> list[Seat]:
    """Each with a free port. ``taken``: the addresses of other members."""
    used = set(taken)

    def address() -> str:
        first = randbelow(len(_PORTS))
        for port in (*_PORTS[first:], *_PORTS[:first]):
            if (found := f"{LOOPBACK}:{port}") not in used:
                with suppress(OSError), socket.create_server((LOOPBACK, port)):
                    used.add(found)
                    return found
        raise Misconfigured(f"cannot listen on {LOOPBACK}: the members need a port there")

    return [Seat(name, address(), "", (name,)) for name in names]
