"""What an operator changes in a running group, at any member. Each function raises UserMistake or Outage."""

import asyncio
from collections.abc import Callable, Collection
from contextlib import suppress

from bot.cluster.group.member import ROUND, Member
from bot.config.values import quote_for_error
from bot.errors import Outage, UserMistake
from bot.messaging.peers import MemberIdentity
from bot.record.group import GroupChanged, Seat
from bot.vocabulary import ReplicaId

RAFT_MEMBERS = 7
ETCD_MEMBERS = 32
"""Each member is connected to each other one."""
ROUNDS = 100
"""How long a change is waited for."""
_TRANSFER = "transfer"


def check_seats(seats: Collection[Seat], *, etcd: bool) -> None:
    most = ETCD_MEMBERS if etcd else RAFT_MEMBERS
    if len(seats) > most:
        raise UserMistake(f"this group can have {most} members at most: see docs/machines.md#etcd")
    for values in ([one.name for one in seats], [one.address for one in seats]):
        for value in values:
            if values.count(value) > 1:
                raise UserMistake(f"two members cannot share {value}: give each its own")


class Changes:
    def __init__(self, member: Member) -> None:
        self._member = member
        self._roster = member.roster
        member.peers.register_message_handler(_TRANSFER, self._asked_to_transfer)

    async def add(self, seat: Seat) -> None:
        """Adding the same one again is harmless."""
        await self._member.catch_up()
        etcd = self._member.engine.electorate is None
        check_seats({*self._roster.seats.values(), seat}, etcd=etcd)
        await self._member.change(GroupChanged(self._roster.group, added=(seat,)))
        if self._roster.seats.get(seat.name) != seat:
            raise UserMistake(f"{seat.name} was added or removed meanwhile: try again")

    async def remove(self, name: str) -> None:
        member, seat = self._member, await self._seat(name)
        replica, electorate = self._roster.replicas.get(seat.serial), member.engine.electorate
        left = {one for one in self._roster.joined if one != replica}
        left &= electorate.voters if electorate else left
        if len(left & member.reports.current.keys()) <= (len(left) // 2 if electorate else 0):
            raise UserMistake(
                f"without {name}, too few members would be up: first start or remove those that are down, or add one"
            )
        await member.change(GroupChanged(self._roster.group, removed=(seat.serial,)))
        if seat.serial not in self._roster.revoked:
            raise UserMistake(f"{name} is the last member now")
        if replica == member.peers.me.replica:
            return  # this member stops before it could see the end
        if not await _soon(lambda: not member.needs(seat.serial)):
            raise Outage(f"{name} is removed, but still votes: leave it running until it stops")

    async def transfer(self, name: str) -> None:
        member = self._member
        to = self._roster.replicas.get((await self._seat(name)).serial)
        if to is None or to not in member.successors():
            raise UserMistake(f"{name} cannot lead now: `ecos group status` says why")

        def leads() -> bool:
            if member.leader is not None and member.leader != to:
                member.engine.transfer_leadership(to)
                member.peers.send_message(member.leader, _TRANSFER, to.encode())
            return member.leader == to

        if not await _soon(leads):
            raise Outage(f"{name} did not take the lead: see `ecos group status`")

    def _asked_to_transfer(self, _: MemberIdentity, to: bytes) -> None:
        self._member.engine.transfer_leadership(ReplicaId(to.decode()))

    async def _seat(self, name: str) -> Seat:
        await self._member.catch_up()
        with suppress(KeyError):
            return self._roster.seats[name.lower()]
        names = ", ".join(self._roster.seats)
        raise UserMistake(f"there is no member {quote_for_error(name)}; the members are {names}")


async def _soon(done: Callable[[], bool]) -> bool:
    for _ in range(ROUNDS):
        if done():
            return True
        await asyncio.sleep(ROUND)
    return False
