"""Runners, the leader and agents are killed at random: nothing is done twice, left running, lost or overspent.

The seed fixes the order of the kills and the pauses; what they hit depends on timing. ``KILL_SEEDS=16`` runs more.
"""

import asyncio
import math
import os
import signal
import sys
import time
from collections import Counter
from collections.abc import Callable, Mapping
from contextlib import AsyncExitStack, suppress
from dataclasses import dataclass, field
from pathlib import Path
from random import Random
from typing import Any

import pytest

from bot.cli.client import local_bot
from bot.lab.demo.polling import PollAs
from bot.lab.demo.run import Variant
from bot.lab.runs.lab import PROFILE, Event, Lab, Runner, run_lab
from bot.runner_api import runs
from bot.runner_api.operations import ENROLL, SET
from bot.runner_api.run_listing import Set
from bot.system.tasks import cancel_and_wait
from tests.runner.kills import agent
from tests.runner.kills.bots import run_bots_in_processes
from tests.runner.kills.checks import (
    find_limit_violations,
    find_lost_work,
    find_processes_in_folder,
    read_agent_processes,
)

pytestmark = [pytest.mark.anyio, pytest.mark.skipif(sys.platform != "linux", reason="finds processes in /proc")]
BOTS = {"group": Variant(replicas=3), "single": Variant(), "polling": Variant(poll=PollAs.TOKEN)}
USUAL: dict[str, float] = {"attempts": 4, "slots_per_repository": 2}
LIMITS = {
    "usual": USUAL,
    "money": USUAL | {"minutes": 1, "dollars": 0.4, "daily_dollars": 2.5},
    "reviews": USUAL | {"open_pull_requests": 5},
    "day": USUAL | {"minutes": 0.25, "daily_attempts": 12, "daily_minutes": 1.5},
}
PROBES = [("group", "usual"), ("single", "money"), ("polling", "day"), ("group", "reviews")]
PROBES += [("polling", "usual"), ("group", "money"), ("single", "day"), ("polling", "money")]
SEEDS = range(int(os.environ.get("KILL_SEEDS", "4")))
VICTIMS = ["runner"] * 5 + ["agent"] * 3 + ["leader"] * 2


@dataclass
class Probe:
    """One test run with random kills, in which two runners share a machine and each is restarted when it ends."""

    lab: Lab
    journal: Path
    kill_leader: Callable[[], object]
    runners: dict[int, Runner] = field(default_factory=dict)
    events: list[Event] = field(default_factory=list)
    kills: Counter[str] = field(default_factory=Counter)
    faults: list[str] = field(default_factory=list)
    killing: bool = True

    async def keep_runner(self, nth: int) -> None:
        """Restart runner ``nth`` whenever it ends. Once the kills are over, return after its first run that
        finds no work.
        """
        while True:
            once = () if self.killing else ("--once",)
            async with self.lab.runner("--slots", "2", *once) as runner:
                self.runners[nth] = runner
                await self.wait(lambda: runner.ended)
            code, said = runner.process.returncode, runner.errors.read_text("utf-8")
            if not runner.events and "`ecos serve`" in said:
                continue  # it was started while the bot was down
            if code not in (0, -signal.SIGKILL):
                self.faults.append(f"a runner ended with {code}: {said[-2000:]} {runner.events}")
            if once and not any(event.get("item") for event in runner.events):
                return

    async def wait(self, condition: Callable[[], object], seconds: float = math.inf) -> bool:
        end = time.monotonic() + seconds
        while not (held := condition()) and time.monotonic() < end:
            assert self.faults == []
            self.lab.person.act()
            await asyncio.sleep(0.05)
        return bool(held)

    def note(self, event: Event) -> None:
        self.events.append(event)
        print(*event.values())

    def agents(self) -> list[int]:
        running = find_processes_in_folder(self.lab.folder).items()
        return [pid for pid, words in running if agent.__file__ in words and "keeper" not in words]

    async def kill_at_random(self, dice: Random) -> None:
        for victim in dice.sample(VICTIMS, len(VICTIMS)):
            pause, nth = dice.uniform(0, 2.5), dice.randrange(2)
            await self.wait(lambda: any(runner.events and not runner.ended for runner in self.runners.values()))
            await self.wait(self.agents, 3)
            await self.wait(lambda: False, pause)
            print(time.time_ns() // 10**6, "kill", victim)
            if victim == "runner":
                working = [runner for runner in self.runners.values() if runner.events and not runner.ended]
                (working or self.runners)[nth if working[1:] else 0].process.kill()
                self.kills[victim] += 1
            elif victim == "leader":
                self.kills[victim] += self.kill_leader() is not False
            elif await self.wait(self.agents, 2):
                with suppress(ProcessLookupError, IndexError):
                    os.kill(self.agents()[-nth], signal.SIGKILL)
                    self.kills[victim] += 1

    async def run(self, dice: Random) -> None:
        self.lab.seen = self.note
        keeping = [asyncio.create_task(self.keep_runner(nth)) for nth in range(2)]
        try:
            await self.wait(self.agents)
            await self.kill_at_random(dice)
            self.killing = False
            for runner in self.runners.values():
                runner.process.kill()
            await asyncio.gather(*keeping)
        finally:
            await cancel_and_wait(*keeping, repeat_seconds=60)


async def set_limits(lab: Lab, limits: Mapping[str, Any]) -> None:
    """Set the profile's limits through the bot's API, as a person would. A profile's file accepts only whole
    minutes.
    """
    client = lab.stage.client(local_bot.read_terminal_token(lab.environment()))
    await client.call(ENROLL, runs.Enroll(PROFILE))
    await client.call(SET, Set(PROFILE, runs.ProfileLimits(**limits)))


def open_issues(lab: Lab, kind: str) -> tuple[list[str], list[str]]:
    """Open the probe's issues. Return those that an agent can finish, and those on which only a limit stops
    the work.
    """
    endless = [lab.open("api", "A HOPELESS one")]
    endless += [lab.open("web", "An ENDLESS one")] if "minutes" in LIMITS[kind] else []
    items = [lab.open("api", f"Change the SHARED file, {nth}") for nth in range(2)]
    lab.person.waits[items[0]] = items[1]
    items += [lab.open(("web", "api")[nth % 2], f"Add part {nth}") for nth in range(4)]
    lab.person.reviews[items[2]] = "Add more."
    items += [lab.open("web", "Build on it", f"Depends-On: {item}") for item in items[3:]]
    return items, endless


@pytest.mark.long
@pytest.mark.parametrize("seed", SEEDS)
async def test_random_kills_lose_no_work_leak_no_process_and_exceed_no_limit(tmp_path: Path, seed: int) -> None:
    bots, kind = PROBES[seed % len(PROBES)]
    journal, limits = tmp_path / "agents.jsonl", LIMITS[kind]
    journal.touch()
    async with run_lab(tmp_path, variant=BOTS[bots]) as lab, AsyncExitStack() as stack:
        command = [sys.executable, "-I", "-S", agent.__file__, str(journal), "{dollars}"]
        lab.profiles[PROFILE] |= {"command": command}
        await set_limits(lab, limits)
        probe = Probe(lab, journal, lab.stage.bot.kill)
        if bots != "polling":
            processes = await stack.enter_async_context(run_bots_in_processes(lab))
            probe.kill_leader, probe.faults = processes.kill_leader, processes.faults
        items, endless = open_issues(lab, kind)
        lab.person.merges = kind != "reviews"
        await probe.run(Random(seed))
        await probe.wait(lambda: not find_processes_in_folder(tmp_path / "runner"), 20)

        starts = read_agent_processes(journal)
        endings = Counter(event["ending"] for event in probe.events if event.get("ending"))
        merged = [item for item in items if lab.is_closed(item)]
        print(bots, kind, dict(probe.kills), dict(endings), len(starts), "starts", merged)
        assert probe.faults + lab.faults() == []
        assert find_processes_in_folder(tmp_path / "runner") == {}
        assert [*find_limit_violations(starts, limits)] == []
        assert [*find_lost_work(lab, starts, tmp_path / "runner/work")] == []
        assert not lab.is_closed(endless[0])
        assert min(probe.kills["runner"], probe.kills["leader"]) > 0
        if kind == "usual":
            assert merged == items
        if kind == "reviews":
            assert len(lab.pulls()) == limits["open_pull_requests"]
