"""The story ``night``: ``ecos run`` works through outages, and no person gives a command."""

import asyncio
import json
import sys
import time
from asyncio.subprocess import PIPE
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field

from bot.basics.vocabulary import HOUR, Instant
from bot.features.agents.runs.bookings.limits import DEFAULT_LIMITS, list_running_bookings
from bot.lab.audit.teamwork import ref_named
from bot.lab.runs.check import BROKEN
from bot.lab.runs.ci import UNTIDY, ScriptedCi
from bot.lab.runs.lab import PROFILE, USER, Event, Lab, Runner
from bot.lab.runs.scripts import Step
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.records import Issue
from bot.state.feature_tables.accounts import get_profile_account
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.holds import QUESTIONS
from bot.state.model import State

SCRIPTED = "The agents and CI are scripted, GitHub is simulated, and waits are skipped. ecos and `ecos run` are real."
MINUTE = 60_000
MOST_STARTS = 10
"""Of an agent, for each slot, during an hour of outage."""
WORK_SECONDS = 0.3
IDLE_SECONDS = 1.0
"""While no agent runs, a minute of the story passes in this time."""
GLANCE_SECONDS = 0.2
"""Between two polls of GitHub, which take time from the bot."""
BRIEF_TRIES = 20
_PAUSED = "fails even on a trivial task"
_RED_BASE = "base branch"
_NO_CI = "CI does not start"
_CAUSES = (_PAUSED, _RED_BASE, _NO_CI)
_REPAIR = "Its pull request needs repair"


@dataclass(frozen=True, slots=True)
class Size:
    issues: int = 30
    slots: int = 3
    outage_minutes: tuple[int, int] = (60, 10)
    """Of the gateway."""


@dataclass(slots=True)
class Night:
    """The first repository of the lab has the main branch that fails."""

    lab: Lab
    tell: Callable[[str], None]
    size: Size = Size()
    _issues: list[str] = field(default_factory=list)
    _starts: list[int] = field(default_factory=list)
    """Of the agent, during each outage of the gateway."""
    _pulls: dict[str, list[Issue]] = field(default_factory=dict)
    """By issue, at the last poll."""
    _failures: list[str] = field(default_factory=list)
    _ci: ScriptedCi = field(init=False)
    _runner: Runner = field(init=False)

    @property
    def _hard(self) -> list[str]:
        return self._issues[-2:]

    @property
    def _untidy(self) -> str:
        """The issue whose pull request really fails its check."""
        return self._issues[1]

    @property
    def _state(self) -> State:
        return self.lab.stage.run.bot.state

    async def play(self) -> tuple[str, ...]:
        """Returns what went otherwise than it must. Raises Outage if the work stops."""
        lab = self.lab
        lab.person.merges = False
        lab.seen = self._tell_event
        self._ci = ScriptedCi(lab)
        self._open_issues()
        self._ci.slow.add(self._untidy)
        self._write_to_main("style.cfg", UNTIDY)
        self._ci.run_jobs()
        await lab.stage.rest()
        async with lab.runner("--slots", str(self.size.slots)) as self._runner:
            await self._work_until(lambda: self._pulls.keys() >= {*self._issues[:2]})
            self._write_to_main("calendar.txt", BROKEN)
            await self._take_gateway_down(self.size.outage_minutes[0])
            await self._stop_ci()
            await self._take_gateway_down(self.size.outage_minutes[1])
            await self._sleep()
            await self._fix_main()
            await self._work_until(lambda: all(map(self._is_finished, self._issues)), skips_waits=True)
            await self._expect_brief("in the morning")
        await lab.stage.rest()
        self._failures += (*lab.faults(), *self._check_issues())
        if not self._failures:
            green = sum(map(self._is_green, self._issues))
            self.tell(f"{green} issues have a green pull request, and 2 have a question.")
        return tuple(self._failures)

    def figures(self) -> dict[str, object]:
        return {
            "agents": "scripted",
            "green": sum(map(self._is_green, self._issues)),
            "questions": sum(map(self._has_question, self._issues)),
            "starts_during_outages": self._starts,
        }

    def _open_issues(self) -> None:
        """Deal the issues out to the repositories in turn. The last two are too hard."""
        store = self.lab.stage.world.store
        names = [store.full_name(repo).name for repo in store.repositories.values()]
        for number in range(self.size.issues):
            self.lab.skip(1_000)  # Issues start in the order of their age.
            item = self.lab.open(names[number % len(names)], f"Chore {number + 1}")
            self.lab.scripts.set(item, Step(seconds=WORK_SECONDS))
            self._issues.append(item)
        first, repair = (Step(write={"notes.txt": text}) for text in (UNTIDY, "Tidy"))
        self.lab.scripts.set(self._untidy, first, repair)
        self.lab.scripts.set(self._hard[0], Step(write={}))
        self.lab.scripts.set(self._hard[1], Step(write={"proof.txt": BROKEN}))

    def _write_to_main(self, path: str, text: str | None) -> None:
        repo = ref_named(self._issues[0]).repo
        self.tell(f"{USER} {'breaks' if text else 'fixes'} {path} on main of {repo}")
        self.lab.act(acts.WriteFile(USER, repo, path, text))

    async def _take_gateway_down(self, minutes: int) -> None:
        lab, clock = self.lab, self.lab.stage.clock
        before = lab.scripts.count_refused_starts()
        self.tell(f"The gateway goes down for {minutes} minutes")
        lab.scripts.set_gateway(is_up=False)
        lab.scripts.pause_agents(is_paused=False)
        end = clock() + minutes * MINUTE
        await self._work_until(self._find_next_try)
        await self._expect_brief("while the gateway is down", _PAUSED, _RED_BASE, maybe=_NO_CI)
        while (next_try := self._find_next_try() or clock()) < end:
            self.lab.skip(next_try - clock())
            await self._work_until(self._find_next_try)
        self.lab.skip(end - clock())
        lab.scripts.pause_agents(is_paused=True)
        lab.scripts.set_gateway(is_up=True)
        self.tell("The gateway is back")
        self._starts.append(lab.scripts.count_refused_starts() - before)
        if self._starts[-1] > MOST_STARTS * self.size.slots:
            self._failures.append(f"an outage cost {self._starts[-1]} starts of the agent")
        self.lab.skip(next_try - clock())

    def _find_next_try(self) -> Instant | None:
        """Return the end of the profile's pause, once no attempt runs any more."""
        account = get_profile_account(PROFILE, self._state)
        pause = account.pause
        if pause is None or pause.only or account.running:
            return None
        return pause.until if pause.is_in_force(self.lab.stage.clock()) else None

    async def _stop_ci(self) -> None:
        self.tell("CI starts no more jobs")
        self._ci.starts_jobs = False
        await self._work_on(2)
        await self._expect_brief("while CI does not start", _NO_CI, _RED_BASE)
        self.tell("CI starts jobs again")
        self._ci.starts_jobs = True

    async def _sleep(self) -> None:
        """An agent is at work when the laptop falls asleep, and a check fails meanwhile."""
        await self._work_until(lambda: any(booking.time for booking in list_running_bookings(self._state)))
        self.tell("The laptop sleeps for two hours")
        self._ci.slow.clear()
        self._ci.run_jobs()
        self.lab.stage.clock.leap(Instant(self.lab.stage.clock() + 2 * HOUR))
        self.lab.stage.run.bot.shell.handle_clock_correction()

    async def _fix_main(self) -> None:
        """First all else is finished, so that the brief has no other outage."""
        self.lab.scripts.pause_agents(is_paused=False)
        elsewhere = [item for item in self._issues if not self._is_on_red_main(item)]
        await self._work_until(lambda: all(map(self._is_finished, elsewhere)), skips_waits=True)
        await self._expect_brief("while main is red", _RED_BASE)
        self._write_to_main("calendar.txt", None)
        self._write_to_main("style.cfg", None)

    def _is_on_red_main(self, item: str) -> bool:
        return ref_named(item).repo == ref_named(self._issues[0]).repo

    async def _work_on(self, pulls: int) -> None:
        """Let the agents open so many more pull requests, and then keep them busy."""
        wanted = len(self.lab.pulls()) + pulls
        self.lab.scripts.pause_agents(is_paused=False)
        await self._work_until(lambda: len(self._pulls) >= wanted)
        self.lab.scripts.pause_agents(is_paused=True)

    async def _work_until(self, condition: Callable[[], object], *, skips_waits: bool = False) -> None:
        last_work = time.monotonic()

        def is_met() -> object:
            nonlocal last_work
            self._pulls = self.lab.pulls()
            self._ci.run_jobs()
            if list_running_bookings(self._state):
                last_work = time.monotonic()
            elif skips_waits and time.monotonic() > last_work + IDLE_SECONDS:
                last_work = time.monotonic()
                self.lab.skip(MINUTE)
            return condition()

        await self.lab.until(is_met, self._runner, glance=GLANCE_SECONDS)

    async def _expect_brief(self, when: str, *causes: str, maybe: str = "") -> None:
        """Check that ``ecos brief`` comes to have one line for each of ``causes``, and none for another outage."""
        expected = {cause: int(cause in causes) for cause in _CAUSES}
        for _ in range(BRIEF_TRIES):
            self._ci.run_jobs()
            lines = await self._read_brief()
            found = {cause: sum(cause in line for line in lines) for cause in _CAUSES}
            if found in (expected, expected | {maybe: 1}):
                self.tell("\n  ".join((f"ecos brief, {when}:", *lines)))
                return
        self._failures.append(f"{when}, the brief has these lines: {lines}")

    async def _read_brief(self) -> list[str]:
        command = (sys.executable, "-m", "bot", "brief", "--all", "--json")
        process = await asyncio.create_subprocess_exec(*command, env=self.lab.environment(), stdout=PIPE)
        output, _ = await process.communicate()
        return [line["text"] for line in json.loads(output)["lines"]]

    def _is_finished(self, item: str) -> bool:
        return self._is_green(item) or self._has_question(item)

    def _is_green(self, item: str) -> bool:
        heads = [pull.branch.head for pull in self._pulls.get(item, ()) if pull.branch]
        return [self._ci.results.get(head) for head in heads] == ["success"]

    def _has_question(self, item: str) -> bool:
        return self.lab.issue(item).at in QUESTIONS.of(self._state)

    def _check_issues(self) -> Iterator[str]:
        for item in self._issues:
            is_hard = item in self._hard
            run = AGENT_RUNS.of(self._state)[self.lab.issue(item).at]
            if self._has_question(item) != is_hard:
                yield f"{item} has {'no' if is_hard else 'a'} question"
            if run.total.attempts != (DEFAULT_LIMITS["attempts"] if is_hard else 1):
                yield f"{item} has used {run.total.attempts} attempts"
            repairs = [start for start in self.lab.scripts.starts(item) if _REPAIR in start.prompt]
            if bool(repairs) != (item == self._untidy):
                yield f"{len(repairs)} agents were started to repair {item}"
        if "notes.txt is untidy" not in self.lab.scripts.starts(self._untidy)[-1].prompt:
            yield f"the repair of {self._untidy} did not get the log of its job"

    def _tell_event(self, event: Event) -> None:
        if event["event"] == "ended":
            self.tell(f"slot {event['slot']} ends {event['item']}: {event['detail']}")
        elif event["event"] == "notice":
            self.tell(event["detail"])
