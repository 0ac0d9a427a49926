"""What happens to a group while commands come in. Each scenario returns a line for the tally."""

import asyncio
import json
import math
from collections import Counter
from collections.abc import Mapping, Sequence
from contextlib import AsyncExitStack
from dataclasses import dataclass
from random import Random
from signal import SIGTERM

from bot.orchestrator.rules.ruleset import RULES_VERSION
from bot.record.entry import Entry
from tests.faults.builds import NEW_KIND
from tests.faults.checks import log_of
from tests.faults.faults import MAY_LEAD_ON, Fault
from tests.faults.github import GitHub
from tests.faults.processes import Group

BACKLOG = 50
"""The next fault waits until less is pending. Else a slow machine would do most of the work after the last one."""


@dataclass
class Scenarios:
    group: Group
    github: GitHub
    known: Mapping[str, Fault]
    commands: int
    dice: Random

    async def faults(self, *kinds: str) -> str:
        """In random order. Each kind hits the leader the first time. Of five members, two may have a fault at once."""
        done, at_leader = Counter[str](), set[str]()
        further = [one for one in kinds if one not in MAY_LEAD_ON]
        for nth, kind in enumerate(self.dice.sample(kinds, len(kinds))):
            share = (self.commands - self.github.said.total()) // (len(kinds) - nth)
            both = len(self.group.members) >= 5 and kind in further and self.dice.random() < 0.7
            now = [kind, self.dice.choice(further)] if both else [kind]
            await self._strike(now, share, leader=kind not in at_leader or self.dice.random() < 0.5)
            at_leader.add(kind)
            done.update(now)
        return ", ".join(f"{kind}: {times}" for kind, times in sorted(done.items()))

    async def _strike(self, kinds: Sequence[str], commands: int, *, leader: bool) -> None:
        group, third = self.group, commands // 3
        await group.until(lambda: group.seen("a").pending < BACKLOG)
        await self.github.say(third)
        async with asyncio.TaskGroup() as tasks, AsyncExitStack() as faults:
            during = tasks.create_task(self.github.say(third))
            for kind in kinds:
                dice, name = Random(self.dice.random()), await group.leader()
                if not leader:
                    name = dice.choice([one for one in group.well if one != name])
                print(f"{kind} at {name}, entry {group.seen(name).applied}", flush=True)
                group.troubled.add(name)
                await faults.enter_async_context(self.known[kind](group, name, dice))
            await during
            if not MAY_LEAD_ON.intersection(kinds):
                await group.leader()
            await group.goes_on()
        await self.github.say(commands - 2 * third)
        await self._recovered()

    async def _recovered(self) -> None:
        group = self.group
        head = max(one.seen.applied for one in group.members.values())
        await group.until(lambda: all(one.seen.applied > head for one in group.members.values()))
        await group.healthy()
        group.troubled.clear()

    async def frozen(self, moment: str, wakes: str) -> str:
        """The leader wakes ``soon``, when another has written its reply and not checked it yet, or ``late``, when all
        work is done. It is cut off, so that nobody tells it.
        """
        group, github, machines = self.group, self.github, self.group.machines
        assert machines is not None
        name = await self._freeze_writer(moment)
        pending = max(one.seen.pending for one in group.members.values())
        group.troubled.add(name)
        machines.cut(name, group.well, group.well)
        await group.leader()
        if wakes == "soon":
            github.awaited = group.seen(name).frozen_at
            await group.until(lambda: github.shows(github.awaited))
        else:
            await group.until(lambda: not any(group.seen(one).pending for one in group.well))
        before = github.writes[name]
        group.members[name].thaw()
        await group.until(lambda: not group.seen(name).acts)
        github.woken.set()
        late = github.writes[name] - before
        assert late <= (moment == "leaving"), f"{late} writes by a former leader"
        machines.connect(name)
        await self._recovered()
        return f"frozen with {pending} pending, it made {late} more writes"

    async def _freeze_writer(self, moment: str) -> str:
        """Writes pile up while no member gets a token."""
        group, github = self.group, self.github
        github.tokens.clear()
        await github.say(self.commands, pause=0)
        await group.until(lambda: group.seen("a").pending >= self.commands)
        await group.until(lambda: any(group.seen(one).acts for one in github.waiting))
        name = await group.leader()
        if moment == "token":
            group.members[name].freeze()
            github.tokens.set()
        else:
            await group.ask(name, "freeze_at", moment)
            github.tokens.set()
            await group.until(lambda: group.seen(name).frozen_at)
        return name

    async def upgrade(self, *newer: str) -> str:
        """``newer``: the patches that make the next release."""
        group = self.group
        first, *others, last = group.members
        steps = [(first, newer), *((one, newer) for one in others)]
        steps += [(last, ()), (first, ()), (first, newer), (last, newer)]
        share = self.commands // (len(steps) + 1)
        for name, build in steps:
            before = group.seen(name).applied
            await self._replace(name, build, share)
        assert await group.members[first].end(SIGTERM) == 0
        older = await group.start(first)
        older.may_end = True
        await group.until(lambda: older.ended.done() or older.seen.replica)
        assert "newer ecos" in older.said, "the older ecos starts after the upgrade"
        await group.start(first, *newer)
        await self.github.say(self.commands - self.github.said.total())
        await self._recovered()
        return self._versions(before)

    async def _replace(self, name: str, build: Sequence[str], commands: int) -> None:
        group, member = self.group, self.group.members[name]
        print(f"{name} gets {build}, entry {member.seen.applied}", flush=True)
        async with asyncio.TaskGroup() as tasks:
            tasks.create_task(self.github.say(commands, pause=0.1))
            group.troubled.add(name)
            assert await member.end(SIGTERM) == 0, member.said
            await group.until(lambda: any(group.seen(one).elected for one in group.well))
            await group.start(name, *build)
        await self._recovered()
        await group.goes_on()
        wrong = _rules(log_of(group, name)).keys() - {(False, 0), (True, 1)}
        assert not wrong, "decisions by the wrong rules"

    def _versions(self, before: int) -> str:
        """``before``: an entry that the last older member had applied."""
        log = log_of(self.group, "a")
        agreed, rules = _agreed(log), _rules(log)
        assert agreed > before, "the version was raised while an older member ran"
        assert rules.keys() == {(False, 0), (True, 1)}, f"decisions by the wrong rules: {rules}"
        used = [one.index for one in log if NEW_KIND.encode() in one.payload]
        assert used[0] == agreed < used[-1], "the new kind must begin at the agreed entry"
        return f"{rules[False, 0]} decisions by the old rules, then {rules[True, 1]} by the new"


def _agreed(log: Sequence[Entry]) -> float:
    """The entry from which the newer version holds."""
    changes = {one.index: json.loads(one.payload) for one in log if one.kind == "group-changed"}
    rules = {at: one["agreed"]["rules"] for at, one in changes.items() if one.get("agreed")}
    return min((at for at in rules if rules[at] > RULES_VERSION), default=math.inf)


def _rules(log: Sequence[Entry]) -> Counter[tuple[bool, int]]:
    """Decisions, by whether they follow that entry, and by how much newer their rules are."""
    agreed = _agreed(log)
    return Counter(
        (one.index > agreed, json.loads(one.payload)["rules"] - RULES_VERSION)
        for one in log
        if one.kind == "decided"
    )
