"""Supports a group that runs on one machine. Its members share a data folder, an address and the terminal's token."""

import socket
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from secrets import randbelow

from bot.basics.errors import Misconfigured
from bot.cluster.group.founding import GroupFolder
from bot.config.folder import LEADER_LINK_NAME
from bot.record.group import GroupMemberSeat

LOOPBACK = "127.0.0.1"
_MEMBER_PORTS = range(20_000, 32_000)
"""The ports that members may get.

They lie below the ports that the system hands out, so that a port stays free while its member is down.
"""


@dataclass(frozen=True, slots=True)
class LocalGroup:
    """The folder of a group that runs on one machine. Its methods raise OSError."""

    path: Path

    @property
    def group_folder(self) -> GroupFolder:
        """The folder that holds the group's configuration files."""
        return GroupFolder(self.path / "files")

    def get_member_folder(self, name: str) -> Path:
        """Return the data folder of the member ``name``."""
        return self.path / "members" / name

    def list_member_names(self) -> list[str]:
        """Return the sorted names of the members that have a data folder."""
        return sorted(folder.name for folder in self.path.glob("members/*") if folder.is_dir())

    def update_leader_symlink(self, name: str) -> None:
        """Point the leader symlink at the folder of the member ``name``, so that the terminal reads its ledger."""
        new_link = self.path / f"{LEADER_LINK_NAME}.new"
        new_link.unlink(missing_ok=True)
        new_link.symlink_to(self.get_member_folder(name).relative_to(self.path))
        new_link.replace(self.path / LEADER_LINK_NAME)


def allocate_local_seats(names: Iterable[str], taken_addresses: Iterable[str] = ()) -> list[GroupMemberSeat]:
    """Return a seat for each name, with a free port on the loopback address.

    ``taken_addresses`` are the addresses of other members, which must not be used again.
    """
    used_addresses = set(taken_addresses)

    def reserve_free_address() -> str:
        start_offset = randbelow(len(_MEMBER_PORTS))
        for port in (*_MEMBER_PORTS[start_offset:], *_MEMBER_PORTS[:start_offset]):
            if (candidate := f"{LOOPBACK}:{port}") not in used_addresses:
                with suppress(OSError), socket.create_server((LOOPBACK, port)):
                    used_addresses.add(candidate)
                    return candidate
        raise Misconfigured(f"cannot listen on {LOOPBACK}: the members need a port there")

    return [GroupMemberSeat(name, reserve_free_address(), "", (name,)) for name in names]
