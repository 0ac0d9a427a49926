"""The scenarios that a group goes through while commands come in. Each returns a line for the test's summary."""

import asyncio
from collections import Counter
from collections.abc import Mapping, Sequence
from contextlib import AsyncExitStack
from dataclasses import dataclass
from random import Random

from tests.faults.faults import FAULTS_WITHOUT_FAILOVER, Fault
from tests.faults.github import GroupSandbox
from tests.faults.processes import ProcessGroup

MAX_PENDING_BEFORE_FAULT = 50
"""The next fault waits until less work than this is pending.

Otherwise a slow machine would do most of the work after the last fault.
"""


@dataclass
class Scenarios:
    """Plays scenarios on a group. Each public method is a scenario, which a test's plan selects by name."""

    group: ProcessGroup
    github: GroupSandbox
    known: Mapping[str, Fault]
    """The available faults, by name."""
    commands: int
    dice: Random

    async def faults(self, *kinds: str) -> str:
        """Inject the faults ``kinds`` in random order while commands come in.

        Each kind hits the leader the first time. In a group of five, two members may have a fault at once.
        """
        done, at_leader = Counter[str](), set[str]()
        further = [fault_name for fault_name in kinds if fault_name not in FAULTS_WITHOUT_FAILOVER]
        for position, kind in enumerate(self.dice.sample(kinds, len(kinds))):
            share = (self.commands - self.github.said.total()) // (len(kinds) - position)
            both = len(self.group.members) >= 5 and kind in further and self.dice.random() < 0.7
            now = [kind, self.dice.choice(further)] if both else [kind]
            await self._inject_during_commands(now, share, leader=kind not in at_leader or self.dice.random() < 0.5)
            at_leader.add(kind)
            done.update(now)
        return ", ".join(f"{kind}: {times}" for kind, times in sorted(done.items()))

    async def _inject_during_commands(self, kinds: Sequence[str], commands: int, *, leader: bool) -> None:
        """Inject the faults ``kinds`` at once, post commands before, during and after them, and wait for the
        recovery.
        """
        group, third = self.group, commands // 3
        await group.until(lambda: group.seen("a").pending < MAX_PENDING_BEFORE_FAULT)
        await self.github.post_commands(third)
        async with asyncio.TaskGroup() as tasks, AsyncExitStack() as faults:
            during = tasks.create_task(self.github.post_commands(third))
            for kind in kinds:
                dice, name = Random(self.dice.random()), await group.wait_for_acting_leader()
                if not leader:
                    name = dice.choice(
                        [member_name for member_name in group.members_without_fault if member_name != name]
                    )
                print(f"{kind} at {name}, entry {group.seen(name).applied}", flush=True)
                group.troubled.add(name)
                await faults.enter_async_context(self.known[kind](group, name, dice))
            await during
            if not FAULTS_WITHOUT_FAILOVER.intersection(kinds):
                await group.wait_for_acting_leader()
            await group.wait_for_new_decision()
        await self.github.post_commands(commands - 2 * third)
        await self._wait_for_recovery()

    async def _wait_for_recovery(self) -> None:
        group = self.group
        head = max(member.seen.applied for member in group.members.values())
        await group.until(lambda: all(member.seen.applied > head for member in group.members.values()))
        await group.wait_until_all_healthy()
        group.troubled.clear()

    async def frozen(self, moment: str, wakes: str) -> str:
        """Freeze the leader while it has replies to write, and assert that it finishes at most the request in flight.

        ``wakes`` is ``soon`` to thaw it when another member has written its reply but has not checked that
        yet, or ``late`` to thaw it when all work is done. The leader is cut off, so that no member tells it
        about the new leader.
        """
        group, github, machines = self.group, self.github, self.group.machines
        assert machines is not None
        name = await self._freeze_leader_with_pending_writes(moment)
        pending = max(member.seen.pending for member in group.members.values())
        group.troubled.add(name)
        machines.cut(name, group.members_without_fault, group.members_without_fault)
        await group.wait_for_acting_leader()
        if wakes == "soon":
            github.awaited = group.seen(name).frozen_at
            await group.until(lambda: github.count_comments_with_marker(github.awaited))
        else:
            await group.until(
                lambda: not any(group.seen(member_name).pending for member_name in group.members_without_fault)
            )
        before = github.writes[name]
        group.members[name].thaw()
        await group.until(lambda: not group.seen(name).acts)
        github.woken.set()
        late = github.writes[name] - before
        assert late <= (moment == "leaving"), f"{late} writes by a former leader"
        machines.connect(name)
        await self._wait_for_recovery()
        return f"frozen with {pending} pending, it made {late} more writes"

    async def _freeze_leader_with_pending_writes(self, moment: str) -> str:
        """Let writes pile up by giving no member a token, then freeze the leader at ``moment`` and return its name."""
        group, github = self.group, self.github
        github.tokens.clear()
        await github.post_commands(self.commands, pause=0)
        await group.until(lambda: group.seen("a").pending >= self.commands)
        await group.until(lambda: any(group.seen(member_name).acts for member_name in github.waiting))
        name = await group.wait_for_acting_leader()
        if moment == "token":
            group.members[name].freeze()
            github.tokens.set()
        else:
            await group.ask(name, "freeze_at", moment)
            github.tokens.set()
            await group.until(lambda: group.seen(name).frozen_at)
        return name
