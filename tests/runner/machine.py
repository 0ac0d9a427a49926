"""A test harness for the agent runner. Its attempts run in the test's process, which keeps them quick."""

import asyncio
import secrets
from collections.abc import AsyncIterator
from contextlib import aclosing, asynccontextmanager, nullcontext
from copy import replace
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from bot.api.rpc.caller import BotAddress
from bot.basics.errors import Outage
from bot.basics.vocabulary import Duration
from bot.cli.client import remote
from bot.config.user_token import build_user_auth
from bot.lab.demo.run import Variant
from bot.lab.runs.lab import PROFILE, REVIEWER, TOKEN, Lab, run_lab, shop
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.attempt.executor import AttemptExecutor
from bot.runner.connection import BotConnection
from bot.runner.folder import Folder
from bot.runner.git.workspaces import WorkspaceStore
from bot.runner.github.pulls import PullRequestClient
from bot.runner.github.sender import RunnerGitHub
from bot.runner.jobs.loop import JobLoop
from bot.runner.jobs.offered_profiles import ALL_KINDS, offer_profile
from bot.runner.parts import RunnerParts
from bot.runner.slots import AgentRunner
from bot.runner_api import runs
from bot.runner_api.jobs import TakeJob
from bot.runner_api.operations import ENROLL, NEXT
from bot.toolchains.project_command import ProjectCommand, place_in_root
from tests.runner_calls import EVERYBODY, VisitingRunner

CODE_SHARING_POLICY = {"share_code": [["shop/api", "shop/web"]]}
"""The policy that lets the repositories ``shop/api`` and ``shop/web`` share their code."""


@dataclass
class _OneProfile:
    parts: RunnerParts
    kinds: tuple[str, ...]

    async def list_offered_profiles(self, waiting):
        return [offer_profile(self.parts.profile, await self.parts.pulls.fetch_own_account(), self.kinds)]

    def open_parts(self, profile):
        return nullcontext(self.parts)


@dataclass
class RunnerMachine:
    """The parts of an agent runner, connected to a lab with a bot and a simulated GitHub."""

    lab: Lab
    parts: RunnerParts
    offline: asyncio.Event
    """Once this event is set, the runner cannot reach the bot."""
    events: list = field(default_factory=list)
    """The events that the runner reported during the last ``run_once``."""
    notices: list = field(default_factory=list)
    """What has kept the jobs of ``do_jobs`` from their end."""

    async def claim_issue(self, agent: str, test: str = "true", slot=1) -> AttemptExecutor:
        """Claim the next ready issue, and return an attempt that has not started yet.

        ``agent`` and ``test`` are shell scripts. The agent's ``$0`` is its budget in dollars.
        """
        request = runs.Next(PROFILE, "laptop", EVERYBODY, slot, limits=runs.ProfileLimits(slots=slot, dollars=2))
        job = (await self.parts.bot.call(NEXT, request)).job
        assert job
        command = ("sh", "-c", agent, "{dollars}")
        profile = AgentLaunchProfile(PROFILE, command, output="claude", test=place_in_root(("sh", "-c", test)))
        return AttemptExecutor(replace(self.parts, profile=profile), slot, job, lambda _: None)

    def configure(self, **keys):
        """Replace the given fields of the runner's profile. A tuple of words is a command in the root."""
        for key in keys.keys() & {"setup", "test"}:
            keys[key] = tuple(ProjectCommand(row) if isinstance(row, tuple) else row for row in keys[key])
        self.parts = replace(self.parts, profile=replace(self.parts.profile, **keys))

    @property
    def visitor(self):
        """A runner with this machine's bot, for tests that look at a job or make up its result."""
        return VisitingRunner(self.parts.bot.call)

    def build_job_loop(self, *kinds, only=(), stays=False):
        profiles = _OneProfile(self.parts, kinds or ALL_KINDS)
        request = TakeJob(runner=secrets.token_hex(4), only=tuple(only), stays=stays)
        return JobLoop(self.parts.bot, profiles, request, self.notices.append)

    async def do_jobs(self, *kinds, only=()):
        """Try each due job of ``kinds``, or of any kind, as a runner does that has not tried it before."""
        loop = self.build_job_loop(*kinds, only=only)
        await loop.run_until_idle()
        await loop.sign_off()

    async def run_once(self, agent, test="true", issue=None, **limits):
        """Work as ``ecos run --once`` does, with shell scripts as agent and test, and return how each attempt ended.

        ``test`` may also be the words of a command, or a list of commands.
        """
        await self.lab.stage.rest()
        test_command = ("sh", "-c", test) if isinstance(test, str) else test
        self.configure(command=("sh", "-c", agent), test=test if isinstance(test, list) else (test_command,))
        events = self.events = []
        request = runs.Next(PROFILE, "laptop", EVERYBODY, issue=issue, limits=runs.ProfileLimits(**limits))
        await AgentRunner(replace(self.parts, report=events.append), request, once=True).run()
        await self.lab.stage.rest()
        return [event.ending for event in events if event.ending]


@pytest.fixture
async def machine(tmp_path: Path) -> AsyncIterator[RunnerMachine]:
    """Yield a runner for the repositories ``shop/api`` and ``shop/web``, with one ready issue."""
    async with open_machine(tmp_path, shop("api", "web", policy={"trust": []})) as opened:
        opened.lab.open("api", "Add a table")
        await opened.lab.stage.rest()
        yield opened


@asynccontextmanager
async def open_machine(tmp_path: Path, story, variant=Variant()) -> AsyncIterator[RunnerMachine]:
    """Start a lab with ``story``, enroll a profile with its bot, and yield a runner that is connected to both."""
    async with run_lab(tmp_path, story, variant) as lab:
        environment = lab.environment()
        offline = asyncio.Event()

        def find_bot() -> BotAddress:
            if offline.is_set():
                raise Outage("no bot runs")
            return remote.resolve_address(environment)

        bot = BotConnection(find_bot, Duration(60_000))
        api_url = lab.stage.box.api_url
        auth = build_user_auth("127.0.0.1", environment, lambda _: None, "a test")
        async with aclosing(bot), RunnerGitHub(api_url, auth) as github:
            await bot.call(ENROLL, runs.Enroll(PROFILE))
            folder = Folder(tmp_path / "runner")
            pulls = PullRequestClient(github, api_url, lambda: TOKEN, bot.fetch_configured_base)
            parts = RunnerParts(
                profile=AgentLaunchProfile(PROFILE, works_for=(REVIEWER,)),
                bot=bot,
                folder=folder,
                pulls=pulls,
                limit_gate=github.limit_gate,
                workspaces=WorkspaceStore(folder.work_folder, pulls, environment),
                environment=environment,
                report=lambda _: None,
                settings=environment,
            )
            with folder.reserve_runner_name(PROFILE):
                yield RunnerMachine(lab, parts, offline)
