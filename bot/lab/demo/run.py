"""A demo run: a sandbox, the bot as its GitHub App, and a story played on them act by act.

HTTP, signatures and the ledger are real. Only the time is the story's, so the machine's speed changes nothing. The
result is checked elsewhere.
"""

import asyncio
import errno
import time
from collections.abc import AsyncIterator, Callable
from contextlib import AbstractAsyncContextManager, AsyncExitStack, asynccontextmanager
from copy import replace
from dataclasses import dataclass, field
from functools import partial
from itertools import chain
from pathlib import Path

import click

from bot.api.rpc.caller import BotAddress
from bot.api.rpc.client import HttpxRpcClient
from bot.app.adapters import ReplicaAdapters, ReplicaTimeouts
from bot.app.lifecycle import Running
from bot.basics.vocabulary import Duration, Instant
from bot.config.folder import find_ledger_to_read
from bot.config.policy import parse_policy
from bot.config.research import build_sandbox_research_settings
from bot.config.settings import Settings
from bot.crews.settings import EXTRACTIVE, CrewSettings
from bot.features.agents.claims.expiry import find_next_deadline
from bot.features.plans.drafts.table import OPEN_DRAFTS, DraftStage, compute_draft_progress
from bot.github.app_permissions import MERGE_PERMISSIONS
from bot.lab.demo.chaos import FASTER, Chaos
from bot.lab.demo.chaos import TIMEOUTS as CHAOS_TIMEOUTS
from bot.lab.demo.clock import Clock
from bot.lab.demo.crashable_bot import CrashableBot, never
from bot.lab.demo.crashable_group import CrashableGroup
from bot.lab.demo.dashboard import with_dashboard
from bot.lab.demo.invitation import invitation
from bot.lab.demo.machine import Machine
from bot.lab.demo.pbft_group import PbftGroup
from bot.lab.demo.polling import INTERVAL, PACE, PollAs, Polled
from bot.lab.demo.rest import Bots, asleep, at_rest, missed
from bot.lab.demo.sabotage import Sabotage
from bot.lab.demo.timeouts import APP_ID, SECRET, TIMEOUTS
from bot.lab.git_hosting.git_server import GitServer, serve_git
from bot.lab.sandbox import shell
from bot.lab.sandbox.faults import NO_FAULTS
from bot.lab.sandbox.limits import Limits
from bot.lab.sandbox.stage import Names, play
from bot.lab.sandbox.stories.seed import Identity, new_key, public_half, seed
from bot.lab.sandbox.stories.story import Story, StoryAct
from bot.lab.sandbox.world import World
from bot.messaging.jsonrpc import MAX_DEADLINE_MS
from bot.record.policy import Policy
from bot.state.feature_tables.claims import CLAIMS

GLANCE_S = 0.005
SILENCE_S = 0.2
"""Seconds after which the sandbox ends a call that gets no answer."""
STILL_S = 60.0
"""Seconds without any progress after which the play says what it waits for."""
MODEL_NOTICE_S = 1.0
"""Seconds without any progress after which the play says that it waits for the model, if it does."""
PORTS_TRIED = 50
LATE_LISTING = Duration(15_000)
"""The most by which a delivery is listed late under chaos. Up to three looks of the bot pass over it."""


Box = Callable[[int], AbstractAsyncContextManager[shell.Sandbox]]
"""A sandbox on a port. Raises OSError where the port is taken."""


@dataclass(slots=True)
class DemoRun:
    """All running parts. ``names``: what the labels of the acts played so far stand for."""

    world: World
    box: shell.Sandbox
    bot: Bots
    clock: Clock
    chaos: Chaos | None = None
    polled: Polled | None = None
    git: GitServer | None = None
    names: Names = field(default_factory=dict)
    _clients: dict[BotAddress, HttpxRpcClient] = field(default_factory=dict)

    @property
    def run(self) -> Running:
        """The bot since its last start."""
        return self.bot.run

    @property
    def has_model(self) -> bool:
        crews = self.bot.settings.crews
        return crews is not None and crews.model.name != EXTRACTIVE

    @property
    def group(self) -> CrashableGroup | PbftGroup | None:
        return None if isinstance(self.bot, CrashableBot) else self.bot

    def client(self, token: str) -> HttpxRpcClient:
        """For requests to the bot, which has another port after each start."""
        address = BotAddress(self.bot.url, token)
        if address not in self._clients:
            self._clients[address] = HttpxRpcClient(address, MAX_DEADLINE_MS)
        return self._clients[address]

    async def close_clients(self) -> None:
        for client in self._clients.values():
            await client.aclose()

    def perform(self, act: StoryAct) -> None:
        """Play one act at its date. Raises UserMistake if the story does not fit the sandbox."""
        self.clock.leap(act.at)
        self.names, _ = play(self.world, act, self.names, self.clock())
        if self.polled is not None:  # the next poll is then known to come after the act
            self.clock.leap(Instant(self.clock() + 1))
        self.box.touched()
        self.run.bot.shell.run_due_timers()  # timers are due after the leap, also if the act sent no webhook

    async def approach(self, at: Instant) -> None:
        """Stop at each time before ``at`` when a claim changes: if ecos polls, it extends one that it is late for."""
        while self.polled is not None:
            times = map(find_next_deadline, CLAIMS.of(self.run.bot.state).values())
            due = min((t for t in times if t and self.clock() < t < at), default=None)
            if due is None:
                return
            self.clock.leap(due)
            self.run.bot.shell.run_due_timers()
            await self.rest()

    async def rest(self) -> None:
        """Wait until everything that was started has ended. Raises the error that ended the bot."""
        seen, since = self._progress(), time.monotonic()
        last_notice = ""
        while not (rests := at_rest(self.bot, self.box)) or self._goes_on():
            if asleep(self.bot, self.box):
                self._hurry(rests=rests)
            await asyncio.sleep(GLANCE_S)
            await self.bot.mind()
            if self._progress() != seen:
                seen, since = self._progress(), time.monotonic()
            elif time.monotonic() > since + STILL_S:
                since = time.monotonic()
                click.echo(self._describe_model_wait() or self._still(), err=True)
            elif time.monotonic() > since + MODEL_NOTICE_S and (notice := self._describe_model_wait()):
                if notice != last_notice:
                    click.echo(notice, err=True)
                last_notice = notice

    def open(self) -> str:
        """Follow real time, for visitors. Returns the text that invites them."""
        self.clock.run()
        settings = self.bot.settings
        return invitation(self.world, settings.policy or Policy(), self.box.url, settings.data_dir)

    def _goes_on(self) -> bool:
        """Whether the bot has still to find changes or missed webhooks, or a kill is overdue, which happens now."""
        if self.polled is not None:
            behind = self.polled.is_behind(self.run.bot)
        else:
            faulty = self.chaos is not None or self.group is not None
            behind = faulty and missed(self.run.bot, self.world, APP_ID)
        if behind or self.chaos is None or not isinstance(self.bot, CrashableBot):
            return behind
        death = self.chaos.overdue()
        if death is not None:
            self.bot.kill(death)
        return death is not None

    def _hurry(self, *, rests: bool) -> None:
        """Jump to when the bot or the sandbox next does something without being asked.

        If it ``rests``, only polls are left: then to when all of them are due.
        """
        if rests and self.polled is not None:
            self.clock.leap(Instant(self.clock() + INTERVAL))
        else:
            wakes = (self.run.bot.shell.sleeps_until, self.world.next_due())
            self.clock.leap(min((at for at in wakes if at is not None), default=self.clock()))
        self.box.touched()
        self.run.bot.shell.run_due_timers()

    def _progress(self) -> tuple[int, int]:
        return self.run.bot.state.applied_index, len(self.world.journal)

    def _describe_model_wait(self) -> str:
        """Say which draft waits for CrewAI or the model. The text is empty if none does."""
        drafts = OPEN_DRAFTS.of(self.run.bot.state).values()
        draft = next((draft for draft in drafts if draft.body is None), None)
        if draft is None or not self.has_model:
            return ""
        name = f"{self.world.store.repositories[draft.item.repo].name}#{draft.item.number}"
        progress = compute_draft_progress(draft)
        if progress.stage is DraftStage.STARTING:
            return f"Waiting for CrewAI to start, for a draft in {name}…"
        return f"Waiting for the model, for a draft in {name} (call {progress.calls})…"

    def _still(self) -> str:
        state = self.run.bot.state
        return (
            f"nothing has happened for {STILL_S:.0f} s: {len(state.waiting_causes)} causes wait, "
            f"{len(state.outbox)} actions are not done, {len(OPEN_DRAFTS.of(state))} drafts are open, "
            f"the bot is {'idle' if self.run.bot.shell.idle else 'busy'}, and the sandbox is "
            f"{'idle' if self.box.idle() else 'busy'}"
        )


@dataclass(frozen=True, slots=True)
class Variant:
    """``sabotage``, ``chaos`` and ``poll`` work with one replica only.

    ``timeouts`` and ``allowance`` replace the demo's own for the bot, and the sandbox's rate limits. ``crews``: the
    user's own model. ``git``: the repositories are real ones, which needs git.
    """

    sabotage: Sabotage | None = None
    chaos: Chaos | None = None
    replicas: int = 1
    dashboard: bool = False
    pbft: bool = False
    poll: PollAs | None = None
    timeouts: ReplicaTimeouts | None = None
    allowance: Limits | None = None
    crews: CrewSettings | None = None
    git: bool = False
    planning_profile: str = ""
    """The profile whose agent plans a split that a comment asks for."""
    may_planner_write_drafts: bool = False


@asynccontextmanager
async def demo_run(story: Story, folder: Path, port: int, variant: Variant = Variant()) -> AsyncIterator[DemoRun]:
    """A sandbox with the bot; their files are in ``folder``. Raises UserMistake if names do not fit together."""
    key, sabotage, chaos = new_key(), variant.sabotage, variant.chaos
    clock = Clock(story.starts)
    faults = chaos.faults if chaos else NO_FAULTS
    allowance = variant.allowance or Limits().faster(FASTER)
    policy = policy_of(story)
    identity = Identity(APP_ID, public_half(key), SECRET)
    if policy.merge:
        identity = replace(identity, permissions={**identity.permissions, **MERGE_PERMISSIONS})
    world = World(seed(story, identity), faults, allowance)
    if chaos:
        world.list_deliveries_late(LATE_LISTING)
    async with AsyncExitStack() as stack:
        box = await open_sandbox(stack, partial(shell.running, world, None, journal_of(folder), clock), port)
        box.silence = SILENCE_S
        git = serve_git(box, folder / "github") if variant.git else None
        settings = Settings(
            app_id=APP_ID,
            private_key=key,
            webhook_secrets=(SECRET,),
            github_api_url=box.api_url,
            data_dir=folder,
            host="127.0.0.1",
            port=0,
            policy=policy,
            crews=variant.crews or CrewSettings(python=None),
            planning_profile=variant.planning_profile,
            may_planner_write_drafts=variant.may_planner_write_drafts,
            research=build_sandbox_research_settings(box.url),
        )
        polled = Polled.begin(world, variant.poll) if variant.poll else None
        settings = polled.configured(settings) if polled else settings
        adapters = ReplicaAdapters(clock, steady=None)
        if variant.dashboard:
            settings, adapters = with_dashboard(stack, settings, adapters, world.store, port)
        if sabotage is not None:
            adapters = replace(adapters, agreement=sabotage.agreement, github=sabotage.github)
        timeouts = variant.timeouts or replace(CHAOS_TIMEOUTS if chaos else TIMEOUTS, polling=PACE)
        machine, moment = _machine(folder, chaos, sabotage), chaos.moment if chaos else never
        bot: Bots
        if variant.pbft:
            bot = PbftGroup(settings, timeouts, adapters, box)
        elif variant.replicas > 1:
            bot = CrashableGroup(settings, timeouts, adapters, box, variant.replicas)
        else:
            moved = partial(_moved, box, hooked=polled is None)
            bot = CrashableBot(settings, timeouts, adapters, moved, moment, machine)
        stack.push_async_callback(bot.end)
        await bot.begin()
        box.kill = bot.kill
        stage = DemoRun(world, box, bot, clock, chaos, polled, git)
        stack.push_async_callback(stage.close_clients)
        yield stage


def _machine(folder: Path, chaos: Chaos | None, sabotage: Sabotage | None) -> Machine | None:
    """Only under chaos can the power go."""
    if chaos is None:
        return None
    machine = Machine(ledger_of(folder), chaos.seed)
    return machine if sabotage is None else sabotage.machine(machine)


def _moved(box: shell.Sandbox, url: str, *, hooked: bool) -> None:
    box.webhook_url = f"{url}/webhooks" if hooked else None


def journal_of(folder: Path) -> Path:
    return folder / "journal.jsonl"


def ledger_of(folder: Path) -> Path:
    return find_ledger_to_read(folder)


def policy_of(story: Story) -> Policy:
    """The story's policy; without one, a policy with its owners. Raises Misconfigured."""
    if story.policy is not None:
        return parse_policy(story.policy)
    owners = tuple(owner.login for owner in story.ecosystem.owners)
    return Policy(owners, adopted=owners)


async def open_sandbox(stack: AsyncExitStack, box: Box, port: int) -> shell.Sandbox:
    """On ``port``, on the next free one, or on any."""
    for number in chain(range(port, min(port + PORTS_TRIED, 65_536)), (0,)):
        try:
            return await stack.enter_async_context(box(number))
        except OSError as taken:
            if taken.errno not in (errno.EADDRINUSE, errno.EACCES):
                raise
    raise AssertionError("any port is a port")
