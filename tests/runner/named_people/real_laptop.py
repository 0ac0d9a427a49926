"""A bot and a runner with real git and processes. Each command on the runner logs the markers that it gets."""

import asyncio
import json
from contextlib import asynccontextmanager, nullcontext
from copy import replace
from unittest.mock import patch

from msgspec import structs

from bot.features.agents.runs.operations import PREVIEW
from bot.lab.demo.polling import PollAs
from bot.lab.demo.rest import asleep
from bot.lab.demo.run import GLANCE_S, Variant
from bot.lab.runs.lab import PROFILE, USER
from bot.lab.sandbox import acts
from bot.orchestrator.jobs.board import CHECK_INTERVAL
from bot.record.clients import AgentAttemptEnding
from bot.record.previews import COPY_PROFILE
from bot.runner.agents.profiles import load_profiles, load_script
from bot.runner.jobs.loop import JobLoop
from bot.runner.jobs.offered_profiles import offer_profile
from bot.runner.named_people import fetch_named_people
from bot.runner.slots import AgentRunner
from bot.runner_api.jobs import TakeJob
from bot.runner_api.operations import ENROLL, NEXT
from bot.runner_api.preflight.jobs import BASE_TEST_KIND, PREFLIGHT_KIND
from bot.runner_api.runs import Enroll, Next
from bot.system.tasks import cancel_and_wait
from tests.features.agents.claims.harness import find_operation
from tests.runner.machine import open_machine
from tests.runner.named_people.oracle import MARKER_PATTERN, WORK_MARKER, Run, find_markers
from tests.runner.named_people.setting import API
from tests.runner.named_people.team import PLAN_QUOTE, SCRIPT
from tests.runner.planning_harness import build_answer, build_issue
from tests.runner_calls import EVERYBODY

COMMAND = f"""
records=$(dirname "$0")
kind=$1
test -d ecos-input && kind=planner
case "$ECOS_ITEM" in *#0) kind=trial ;; esac
record=$(mktemp "$records/runs/$kind.XXXXXX")
echo "$ECOS_ITEM" > "$record"
grep -rho --exclude-dir=.git '{MARKER_PATTERN}' . >> "$record"
case $kind in agent | planner) cat >> "$record" ;; esac
case $kind in
planner)
    markers=$(grep -rho '{MARKER_PATTERN}' ecos-input | tr '\\n' ' ')
    sed "s/MARKERS/$markers/" "$records/answer.json" > ecos-answer.json ;;
agent)
    if rm "$records/asks" 2> /dev/null
    then printf 'BEGIN SUMMARY\\nQUESTION: Which cards?\\nEND SUMMARY\\n'
    else echo "{WORK_MARKER} = '${{record##*/}}'" >> "work-${{ECOS_ITEM##*#}}.py"
    fi ;;
script | trial) echo policy > policy.py ;;
esac
"""
"""What the runner runs as agent, planner, script, set-up and test."""


class RealLaptop:
    has_git = True

    def __init__(self, machine, setting, folder):
        self.setting = setting
        self.works_for = setting.works_for
        self.machine = machine
        self.lab = machine.lab
        self.world = self.lab.stage.world
        self.act = self.lab.act
        self._copies = []
        """The attempts of the built-in copy, which runs no command that could log it."""
        self._folder = folder
        self._job_loop = JobLoop(machine.parts.bot, self, TakeJob(runner="laptop"), machine.notices.append)
        self._board = self.lab.stage.run.bot.calls.ports.job_board
        self._board.wake_runner = self._job_loop.wake  # As with `ecos up`, a job waits a minute for the runner.
        (folder / "runs").mkdir(parents=True)
        (folder / "ecos").mkdir()
        (folder / "command.sh").write_text(COMMAND, "utf-8")
        (folder / "answer.json").write_text(
            build_answer(build_issue(words="Store MARKERS.", quote=PLAN_QUOTE)), "utf-8"
        )

    @property
    def now(self):
        return self.lab.stage.clock()

    @property
    def state(self):
        return self.lab.stage.run.bot.state

    @property
    def agent_asks(self):
        return (self._folder / "asks").exists()

    @agent_asks.setter
    def agent_asks(self, asks):
        if asks:
            (self._folder / "asks").touch()

    def _load_profiles(self):
        """Load the profiles from a file in which only the agent names people."""
        command = ["sh", (self._folder / "command.sh").as_posix()]
        agent = {"command": [*command, "agent"], "setup": [*command, "set-up"], "test": [*command, "test"]}
        agent |= {"works_for": [*self.works_for]} if self.works_for else {}
        profiles = {PROFILE: agent, SCRIPT: {"script": True, "command": [*command, "script"]}}
        (self._folder / "ecos/profiles.yml").write_text(json.dumps(profiles), "utf-8")
        environment = {"XDG_CONFIG_HOME": str(self._folder), "ECOS_AGENT": PROFILE, "ECOS_BUBBLEWRAP": "no"}
        scripts = {name: load_script(name, environment) for name in (SCRIPT, COPY_PROFILE)}
        self._profiles = {PROFILE: load_profiles(None, environment)[PROFILE], **scripts}

    def _get_parts(self, profile):
        return replace(self.machine.parts, profile=self._profiles[profile])

    async def list_offered_profiles(self, waiting):
        account = await self.machine.parts.pulls.fetch_own_account()
        return [offer_profile(profile, account) for profile in self._profiles.values()]

    def open_parts(self, profile):
        return nullcontext(self._get_parts(profile))

    async def call_as_operator(self, arguments):
        await self.machine.parts.bot.call(find_operation(arguments), arguments)

    async def _settle(self):
        """Wait until the bot rests or waits for the runner. The lab would skip the time in which a posted job waits."""
        stage = self.lab.stage
        resting = asyncio.create_task(stage.rest())
        while not (resting.done() or self._board.posted):
            await asyncio.wait([resting], timeout=GLANCE_S)
        if resting.done():
            resting.result()
            return
        await cancel_and_wait(resting)
        while not self._is_waiting_for_runner():  # noqa: ASYNC110 nothing signals that
            await asyncio.sleep(GLANCE_S)

    def _is_waiting_for_runner(self):
        # The bot stays awake while it waits for the runner's part of a preflight.
        is_checking = any(posted.job.kind in (PREFLIGHT_KIND, BASE_TEST_KIND) for posted in self._board.posted)
        return is_checking or asleep(self.lab.stage.bot, self.lab.stage.box)

    async def let_time_pass(self, milliseconds=140_000):
        await self._settle()
        self.lab.skip(milliseconds)
        await self._settle()

    async def work(self):
        """Do all jobs and attempts that the bot hands out, and return what has run."""
        self._load_profiles()
        await self._settle()
        self.lab.skip(40_000)
        while await self._stay_connected():
            pass
        await self._settle()
        self.lab.skip(130_000)
        return self._take_runs()

    async def _stay_connected(self):
        """Ask for work long enough for the bot to say what waits. Return whether there was any."""
        has_worked = False
        for _ in range(4):
            has_worked |= await self._job_loop.run_until_idle()
            for profile in self._profiles:
                has_worked |= await self._make_attempts(profile)
            self.lab.skip(CHECK_INTERVAL)
            await self._settle()
        return has_worked

    async def _make_attempts(self, profile):
        parts = self._get_parts(profile)
        request = Next(profile, "laptop", EVERYBODY, is_script=profile != PROFILE)
        # Starting a runner costs more than asking whether it would get anything.
        named = structs.replace(request, works_for=await fetch_named_people(parts))
        is_due = bool((await parts.bot.call(PREVIEW, named)).jobs)
        events = []
        if is_due:
            await AgentRunner(replace(parts, report=events.append), request, once=True).run()
        if profile == COPY_PROFILE:
            endings = {event.ending for event in events} - {None, AgentAttemptEnding.STOPPED}
            self._copies += [Run("copy", frozenset())] if endings else []
        await parts.bot.call(NEXT, structs.replace(named, slot=9))
        return any(event.ending for event in events)

    def _take_runs(self):
        runs, self._copies = self._copies, []
        for record in sorted((self._folder / "runs").iterdir(), key=lambda path: path.stat().st_mtime_ns):
            item, _, text = record.read_text("utf-8").partition("\n")
            is_attempt = record.stem in ("agent", "script")
            runs.append(Run(record.stem, find_markers(text), item if is_attempt else ""))
            record.unlink()
        return runs


@asynccontextmanager
async def open_real_laptop(folder, setting):
    variant = Variant(poll=PollAs.TOKEN if setting.polls else None, planning_profile=PROFILE)
    async with open_machine(folder, setting.build_story(), variant) as machine:
        for profile in (SCRIPT, COPY_PROFILE):
            await machine.parts.bot.call(ENROLL, Enroll(profile))
        machine.lab.act(acts.WriteFile(USER, API, "base.py", "0"))
        # The test lets the time pass for which a runner with --once would wait.
        with patch("bot.runner.jobs.loop.MAX_WAIT_FOR_COMING_JOB_SECONDS", 0):
            yield RealLaptop(machine, setting, folder / "commands")
