"""Carries out an operator's changes to a running group, at any member. Each function raises UserMistake or Outage."""

import asyncio
from collections.abc import Callable, Collection
from contextlib import suppress

from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import ReplicaId
from bot.cluster.group.member import REPORT_INTERVAL_SECONDS, GroupMember
from bot.config.values import quote_for_error
from bot.messaging.peers import MemberIdentity
from bot.record.group import GroupMemberSeat, ReplicaGroupChanged

MAX_RAFT_MEMBERS = 7
MAX_ETCD_MEMBERS = 32
"""The most members of a group that uses etcd. There is a limit since each member is connected to every other one."""
MAX_POLLS = 100
"""How many times to check whether a change has taken effect before giving up."""
_TRANSFER_TOPIC = "transfer"


def validate_seats(seats: Collection[GroupMemberSeat], *, etcd: bool) -> None:
    """Raise UserMistake if a group would have too many members, or if two would share a name or an address."""
    max_members = MAX_ETCD_MEMBERS if etcd else MAX_RAFT_MEMBERS
    if len(seats) > max_members:
        raise UserMistake(f"this group can have {max_members} members at most: see docs/reference/machines.md#etcd")
    for values in ([seat.name for seat in seats], [seat.address for seat in seats]):
        for value in values:
            if values.count(value) > 1:
                raise UserMistake(f"two members cannot share {value}: give each its own")


class GroupAdmin:
    """Adds and removes the members of a running group, and transfers its leadership."""

    def __init__(self, member: GroupMember) -> None:
        self._member = member
        self._roster = member.roster
        member.peers.register_message_handler(_TRANSFER_TOPIC, self._handle_transfer_request)

    async def add_member(self, seat: GroupMemberSeat) -> None:
        """Add ``seat`` to the group as a new member. Adding the same one again is harmless."""
        await self._member.catch_up()
        etcd = self._member.engine.electorate is None
        validate_seats({*self._roster.seats.values(), seat}, etcd=etcd)
        await self._member.commit_group_change(ReplicaGroupChanged(self._roster.group, added=(seat,)))
        if self._roster.seats.get(seat.name) != seat:
            raise UserMistake(f"{seat.name} was added or removed meanwhile: try again")

    async def remove_member(self, name: str) -> None:
        """Remove the member ``name``, unless too few members would be up, and wait until it no longer votes."""
        member, seat = self._member, await self._find_seat(name)
        replica, electorate = self._roster.replicas.get(seat.serial), member.engine.electorate
        remaining = {joined_replica for joined_replica in self._roster.joined if joined_replica != replica}
        remaining &= electorate.voters if electorate else remaining
        if len(remaining & member.reports.current.keys()) <= (len(remaining) // 2 if electorate else 0):
            raise UserMistake(
                f"without {name}, too few members would be up: first start or remove those that are down, or add one"
            )
        await member.commit_group_change(ReplicaGroupChanged(self._roster.group, removed=(seat.serial,)))
        if seat.serial not in self._roster.revoked:
            raise UserMistake(f"{name} is the last member now")
        if replica == member.peers.me.replica:
            return  # this member stops before it could see the end
        if not await _poll_until(lambda: not member.needs_removed_member(seat.serial)):
            raise Outage(f"{name} is removed, but still votes: leave it running until it stops")

    async def transfer_leadership(self, name: str) -> None:
        """Make the member ``name`` the leader, and wait until it leads."""
        member = self._member
        successor = self._roster.replicas.get((await self._find_seat(name)).serial)
        if successor is None or successor not in member.list_successors():
            raise UserMistake(f"{name} cannot lead now: `ecos group status` says why")

        def try_transfer() -> bool:
            """Ask the current leader to hand over, and return whether the successor leads already."""
            if member.leader is not None and member.leader != successor:
                member.engine.transfer_leadership(successor)
                member.peers.send_message(member.leader, _TRANSFER_TOPIC, successor.encode())
            return member.leader == successor

        if not await _poll_until(try_transfer):
            raise Outage(f"{name} did not take the lead: see `ecos group status`")

    def _handle_transfer_request(self, _: MemberIdentity, successor: bytes) -> None:
        self._member.engine.transfer_leadership(ReplicaId(successor.decode()))

    async def _find_seat(self, name: str) -> GroupMemberSeat:
        """Catch up with the group, and return the seat of the member ``name``. Raises UserMistake if there is none."""
        await self._member.catch_up()
        with suppress(KeyError):
            return self._roster.seats[name.lower()]
        names = ", ".join(self._roster.seats)
        raise UserMistake(f"there is no member {quote_for_error(name)}; the members are {names}")


async def _poll_until(is_done: Callable[[], bool]) -> bool:
    """Call ``is_done`` once in each tick until it is true, and return False if the ticks run out first."""
    for _ in range(MAX_POLLS):
        if is_done():
            return True
        await asyncio.sleep(REPORT_INTERVAL_SECONDS)
    return False
