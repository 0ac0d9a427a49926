"""The operator of a whole group: adds, removes and restarts members, and moves the lead, at any member.

Disks are lost and states diverge here too, since that must happen only while the group can recover from it.
"""

from collections import Counter
from collections.abc import Awaitable, Callable
from contextlib import suppress
from functools import partial

from bot.basics.errors import Outage, UserMistake
from bot.consensus.quorum import NodeId
from bot.lab.simulation.checks import Violated
from bot.lab.simulation.dice import Dice
from bot.lab.simulation.ecos.fleet import Fleet
from bot.lab.simulation.ecos.pipeline import Pipeline, Setup, SharedParts
from bot.lab.simulation.options import SMALLEST
from bot.lab.simulation.timeline import SECOND
from bot.record.group import GroupMemberSeat
from bot.record.policy import Policy

_TWO = 0.3
"""The share of changes that come together with another one."""


class Admin:
    """``policy``: the file that members get. ``leaving``: removals without a definite answer, and who was asked."""

    def __init__(self, shared: SharedParts, fleet: Fleet) -> None:
        self.policy: Policy | None = None
        self.leaving: dict[GroupMemberSeat, Pipeline | None] = {}
        self._world, self._census, self._fleet = shared.world, shared.census, fleet
        self._dice = Dice(shared.world.options.seed, "admin")
        self._issued: Counter[NodeId] = Counter()
        self._installed: set[str] = set()
        self._calm = False

    @property
    def members(self) -> list[NodeId]:
        """Their hosts."""
        return [_host(one) for one in self._census.seats.values() if one.serial in self._installed]

    @property
    def steady(self) -> bool:
        """Whether all members vote and know it, and no other one votes or is about to leave."""
        census, disks = self._census, self._world.checks.disks
        voters = census.electorate.incoming
        heads = (self._fleet.replicas[name].disk.get_head().index for name in self.members)
        return (
            not (self.leaving or census.electorate.learners)
            and voters == census.joined
            and len(voters) == len(census.seats)
            and all(disks[one] is not None for one in voters)
            and min(heads) >= census.changed
        )

    @property
    def diverged(self) -> bool:
        return any(one.process and one.process.diverged for one in self._fleet.replicas.values())

    def issue(self, name: NodeId) -> GroupMemberSeat:
        self._issued[name] += 1
        return GroupMemberSeat(f"{name}", f"{name}", f"{name}.{self._issued[name]}")

    def begin(self) -> None:
        options = self._world.options
        self._tend()
        for rate, act in (
            (options.load.changes / 2, self._change),
            (options.load.transfers, self.transfer),
            (options.load.restarts, self._restart),
            (options.disks.losses * 2, self._lose),
            (options.machines.divergences, self._diverge),
        ):
            if rate:
                self._later(int(60 * SECOND / rate), act)

    def calm(self) -> None:
        self._calm = True

    def bring(self, policy: Policy) -> None:
        """Give all hosts this file, and restart one member."""
        self.policy = policy
        for setup in self._fleet.setups.values():
            setup.policy = policy
        self._stop(self._dice.choice(self.members), "to read a new policy")

    def finish(self) -> None:
        """Stop what is no member any more."""
        fleet = self._fleet
        for name in [one for one in fleet.replicas if one not in self.members and self.steady]:
            fleet.retire(name)

    def transfer(self) -> None:
        name = f"{self._dice.choice(self.members)}"
        self._world.counts["transfers asked for"] += 1
        self._ask(f"transfer {name}", lambda at: at.changes.transfer_leadership(name))

    def _later(self, mean: int, act: Callable[[], None]) -> None:
        def due() -> None:
            if not self._calm:
                act()
                self._later(mean, act)

        self._world.timeline.after(self._dice.between(0, 2 * mean), due)

    def _tend(self) -> None:
        """Start the members that were added, and repeat the removals that got no answer."""
        self._world.timeline.after(SECOND, self._tend)
        census = self._census
        for seat in [one for one in census.seats.values() if one.serial not in self._installed]:
            self._installed.add(seat.serial)
            self._fleet.install(_host(seat), Setup(seat.serial, self.policy))
        for seat, at in [*self.leaving.items()]:
            if at is not None and not at.ended:
                continue
            if seat.serial in census.seats:
                self._remove(seat)
            else:
                del self.leaving[seat]

    def _change(self) -> None:
        census, dice, disks = self._census, self._dice, self._world.checks.disks
        lost = any(disks[one] is None for one in census.electorate.incoming)
        for _ in range(1 + dice.chance(_TWO)):
            seats = [one for one in census.seats.values() if one not in self.leaving]
            if dice.chance(0.8 if len(seats) < self._world.options.replicas else 0.3):
                self._add()
            elif seats and not (lost or self.diverged):
                leading = [one for one in seats if _host(one) == self._fleet.leader]
                self._remove(dice.choice(dice.choice((seats, seats[-1:], leading or seats))))

    def _add(self) -> None:
        """A new host, or one that was removed."""
        former = sorted(self._fleet.idle - {*map(_host, self.leaving)})
        seat = self.issue(self._dice.choice([*former, NodeId(max(self._issued) + 1)]))

        async def add(at: Pipeline) -> None:
            await at.changes.add_member(seat)
            if seat.serial not in {*self._census.seats, *self._census.removed}:
                raise Violated("addition", f"{seat.serial} is said to be added, and is no member")

        self._ask(f"add {seat.serial}", add)

    def _remove(self, seat: GroupMemberSeat) -> None:
        async def remove(at: Pipeline) -> None:
            try:
                await at.changes.remove_member(seat.name)
            except Outage:
                at.do(partial(self.leaving.update, {seat: None}))
                return
            except UserMistake:
                pass
            else:
                if at.name != _host(seat):
                    at.do(partial(self._census.dismiss, seat.serial))
            if not at.ended:
                del self.leaving[seat]

        self.leaving[seat] = self._ask(f"remove {seat.serial}", remove)

    def _ask(self, what: str, work: Callable[[Pipeline], Awaitable[None]]) -> Pipeline | None:
        if not (serving := self._fleet.serving):
            return None
        at = self._dice.choice(serving)
        self._world.trace.note(f"{at.name} is asked to {what}")

        async def asked() -> None:
            with suppress(Outage, UserMistake):
                await work(at)

        at.start(asked)
        return at

    def _restart(self) -> None:
        """Stop one member, without waiting for the last one to come back."""
        self._stop(self._dice.choice(self.members), "for a restart")

    def _stop(self, name: NodeId, why: str) -> None:
        if (process := self._fleet.replicas[name].process) is not None:
            process.start(partial(process.stop, why))

    def _lose(self) -> None:
        if self.steady and len(self.members) >= SMALLEST:
            self._fleet.lose_disk(self._dice.choice(self.members))

    def _diverge(self) -> None:
        process = self._fleet.replicas[self._dice.choice(self.members)].running
        if process and self.steady and len(self.members) >= SMALLEST and not self.diverged:
            self._world.trace.note(f"the state of {process.name} is damaged")
            process.diverge()


def _host(seat: GroupMemberSeat) -> NodeId:
    return NodeId(int(seat.address))
