"""The composition root: the only file that builds the production objects and connects them. It makes no decisions.

``running`` runs one replica.
"""

import asyncio
import os
from collections.abc import AsyncIterator, Callable, Mapping
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import asdict, dataclass, field, replace
from functools import partial
from pathlib import Path
from typing import Any

import apsw
import structlog
from prometheus_client import CollectorRegistry
from starlette.applications import Starlette
from starlette.routing import Route

from bot.agents.calls import Calls
from bot.agents.desk import Desk
from bot.agents.mcp_route import McpEndpoint
from bot.agents.registry import Registry
from bot.cluster.collector import resting_collector
from bot.cluster.ledger import Ledger
from bot.cluster.port import Agreement, Role
from bot.cluster.private import write_private
from bot.cluster.schema import damage
from bot.cluster.snapshots import keep_snapshots
from bot.cluster.solo import Solo
from bot.config.clock import wall_clock
from bot.config.folder import address_in, make_folder, operator_token, refuse_emptied, replica_id
from bot.config.messaging import CREWS, IMPORTS
from bot.config.settings import Settings
from bot.crews.port import Crews
from bot.crews.settings import CrewSettings
from bot.crews.shell import CrewPool
from bot.crews.title_matcher import TitleMatcher
from bot.errors import Misconfigured
from bot.github.app_auth import AppAuth, load_key
from bot.github.client import GithubkitClient
from bot.github.limits import Limits as GitHubLimits
from bot.github.pacer import Pacer
from bot.github.port import GitHub
from bot.messaging.access import Access
from bot.messaging.bus.choice import open_bus
from bot.messaging.bus.port import Bus
from bot.messaging.bus.queue import Terms
from bot.messaging.jobs.crews import QueuedCrews, performer
from bot.messaging.jobs.pages import QueuedPages
from bot.messaging.jobs.worker import Perform
from bot.messaging.routes import messaging_routes
from bot.messaging.service import Messaging
from bot.operator_acts import OperatorActs
from bot.orchestrator.limits import Limits as LoopLimits
from bot.orchestrator.ports import Ports
from bot.orchestrator.recovery import refuse_newer, snapshot_of
from bot.record import codec
from bot.record.text import LEAD_BYTES, SALT_BYTES, fresh_salt
from bot.replica import ONCE_KINDS, App, Replica
from bot.state.model import State
from bot.vocabulary import Instant
from bot.webhooks.door import Hook
from bot.webhooks.health import Check, Health
from bot.webhooks.meters import Meters
from bot.webhooks.operator import Operator
from bot.webhooks.routes import Front, routes
from bot.webhooks.server import Server, listen, url_of

log = structlog.get_logger()


@dataclass(frozen=True, slots=True)
class Tempo:
    """Time limits and rates of a replica. The defaults suit GitHub; a demo and its sandbox share a faster clock.

    ``hook`` makes the settings of the webhook endpoint, its time limits among them.
    """

    client_timeout: float = 10.0
    hook: Callable[[int, tuple[bytes, ...]], Hook] = Hook
    github: GitHubLimits = field(default_factory=GitHubLimits)
    loop: LoopLimits = field(default_factory=LoopLimits)
    jobs: Terms = Terms()


def open_ledger(path: Path, vfs: str | None = None) -> Ledger:
    """``vfs``: the name of another SQLite VFS, to simulate a disk in tests."""
    return Ledger(path, ONCE_KINDS, vfs, erases=codec.erased_by)


@dataclass(frozen=True, slots=True)
class Ground:
    """The clock and the ledger of a replica, and wrappers around the log and GitHub, for tests."""

    now: Callable[[], Instant] = wall_clock
    ledger: Callable[[Path], Ledger] = open_ledger
    agreement: Callable[[Agreement], Agreement] = lambda real: real
    github: Callable[[GitHub], GitHub] = lambda real: real


def salt() -> bytes:
    return fresh_salt(wall_clock(), os.urandom(SALT_BYTES - LEAD_BYTES))


def _bounded(limits: LoopLimits, crews: CrewSettings | None) -> LoopLimits:
    """``limits`` with the budgets for language models from the settings."""
    return limits if crews is None else replace(limits, run=crews.run, day=crews.day)


class Bot:
    """The parts of one replica, connected."""

    def __init__(
        self, settings: Settings, ledger: Ledger, bus: Bus, tempo: Tempo, ground: Ground
    ) -> None:
        self.settings = settings
        self.ledger = ledger
        self._hook = tempo.hook
        auth = AppAuth(
            str(settings.app_id), load_key(settings.private_key, settings.key_variable), ground.now
        )
        self.github = GithubkitClient(settings.github_api_url, auth, timeout=tempo.client_timeout)
        self.agreement = ground.agreement(Solo(ledger, replica_id(settings.data_dir), ground.now))
        access = Access(lambda: self.state, self.github, wall_clock)
        self.messaging = Messaging(settings.data_dir, bus, ledger, access, tempo.jobs)
        queues = self.messaging.dispatchers
        pages = QueuedPages(self.github, settings.github_api_url, queues[IMPORTS], ground.now)
        self.performers: dict[str, Perform] = {IMPORTS: pages.perform}
        self.crews: Crews = TitleMatcher()
        queued: Crews = self.crews
        if settings.crews is not None:
            self.crews, queued = CrewPool(settings.crews), QueuedCrews(queues[CREWS], access.state)
            self.performers[CREWS] = performer(self.crews, settings.crews.model)
        github, folded = ground.github(pages), self.messaging.feed.folded
        self._ports = Ports(ground.now, ledger, self.agreement, github, queued, folded=folded)
        self.replica = Replica(
            App(settings.app_id, settings.pages, settings.github_host),
            self._ports,
            salt,
            Pacer(tempo.github),
            _bounded(tempo.loop, settings.crews),
        )
        self.shell = self.replica.shell
        calls = Calls(self.replica, self._ports, salt)
        self.desk = Desk(calls, access, self.messaging.feed)
        self._agents = Registry(calls, access, self.messaging.tokens)
        self.registry = CollectorRegistry()
        self.meters = Meters(self.registry)
        self.meters.missing(lambda: len(self.state.missed))
        self.registry.register(self.replica.meters())
        self.registry.register(self.messaging)

    @property
    def state(self) -> State:
        return self.replica.state

    def recover(self) -> None:
        """Restore the state and the waiting causes from the ledger."""
        try:
            refuse_newer(self.ledger.newest_fold(), self.ledger.newest("decided"))
            with resting_collector():
                self.replica.recover()
        except apsw.Error as error:
            raise Misconfigured(f"{self.ledger.path}: {damage(error)}") from error

    async def claim(self) -> None:
        """Become the leader, and adopt the policy if it changed. The HTTP server starts only after that."""
        fence = await self.agreement.claim()
        await self.replica.adopt(self.settings.policy)
        await self.replica.upgrade(self.ledger.newest("decided"))
        self.shell.lead(fence, await self.agreement.barrier())

    def web(self, token: str) -> tuple[Front, Callable[[], None]]:
        """All routes, and a function that ends the requests that wait for news."""
        secrets = tuple(secret.encode() for secret in self.settings.webhook_secrets)
        door = self.replica.door(self._hook(self.settings.app_id, secrets), self.meters.webhook)
        health = Health({"log": self._log_check, "leader": self._leader_check}, self.registry)
        acts = OperatorActs(self.replica, self._ports, self.settings.pages, self._report)
        operator = Operator(token, acts.speak)
        methods = (*self.desk.handlers(), *self._agents.handlers())
        further, close = messaging_routes(self.messaging, operator, methods)
        mcp = McpEndpoint(self.desk.call, self.messaging.tokens, operator, self.settings.mcp)
        further.append(Route("/mcp", mcp))
        return Front(door, Starlette(routes=routes(health, operator) + further)), close

    def _report(self) -> Mapping[str, Any]:
        more = {"signatures": asdict(self.meters.signatures), "messaging": self.messaging.report()}
        return {"running": True, **more, **self.replica.report()}

    def _log_check(self) -> Check:
        status = self.agreement.status()
        return Check(status.role is not Role.STOPPED, status.fault or f"index {status.committed}")

    def _leader_check(self) -> Check:
        return Check(self.shell.leading, f"term {self.agreement.status().term}")


@asynccontextmanager
async def running(
    settings: Settings, tempo: Tempo | None = None, ground: Ground | None = None
) -> AsyncIterator["Running"]:
    """Run one replica. On exit, writes that are under way finish first, then the log closes.

    Raises Misconfigured if this machine refuses the folder or the address.
    """
    make_folder(settings.data_dir)
    refuse_emptied(settings.data_dir)
    async with AsyncExitStack() as stack:
        ledger = (ground or Ground()).ledger(settings.ledger)
        stack.callback(ledger.close)
        listening = listen(settings.host, settings.port)
        stack.callback(listening.close)
        bus = await open_bus(settings.redis_url, settings.data_dir)
        stack.push_async_callback(bus.close)
        bot = Bot(settings, ledger, bus, tempo or Tempo(), ground or Ground())
        bot.recover()
        await stack.enter_async_context(bot.github)
        stack.push_async_callback(bot.agreement.close)
        stack.push_async_callback(bot.crews.close)
        after = bot.state.applied
        await bot.claim()
        bot.messaging.start(bot.performers, settings.local_queues)
        stack.push_async_callback(bot.messaging.close)
        leading = asyncio.create_task(bot.shell.run(after))
        ending = asyncio.Event()
        keep = keep_snapshots(bot.ledger, lambda: bot.state, snapshot_of, ending)
        keeping = asyncio.create_task(keep)
        stack.push_async_callback(_ended, bot, leading, ending, keeping)
        front, end_requests = bot.web(operator_token(settings.data_dir))
        server = Server(front, bot.meters.connection)
        serving = asyncio.create_task(server.serve(sockets=[listening]))
        stack.push_async_callback(_stopped, server, serving)
        stack.callback(end_requests)
        url = url_of(listening)
        address = address_in(settings.data_dir)
        write_private(address, f"{url}\n")
        stack.callback(address.unlink, missing_ok=True)
        yield Running(bot, url, leading, serving, partial(_kill, bot, server, keeping))


@dataclass(frozen=True, slots=True)
class Running:
    """A running replica. :meth:`broken` waits until it ends by itself, and raises the error that ended it.

    ``kill`` ends it as SIGKILL would: work in progress stays undone. Leaving the context then only cleans up.
    """

    bot: Bot
    url: str
    leading: "asyncio.Task[None]"
    serving: "asyncio.Task[None]"
    kill: Callable[[], None]

    async def broken(self) -> None:
        await asyncio.wait({self.leading, self.serving}, return_when=asyncio.FIRST_COMPLETED)
        for task in (self.leading, self.serving):
            if task.done():
                task.result()


def _kill(bot: Bot, server: Server, keeping: "asyncio.Task[None]") -> None:
    bot.shell.halt()
    server.force_exit = True
    keeping.cancel()


async def _ended(
    bot: Bot,
    leading: "asyncio.Task[None]",
    ending: asyncio.Event,
    keeping: "asyncio.Task[None]",
) -> None:
    await bot.shell.stop()
    await asyncio.wait({leading})
    ending.set()
    await asyncio.wait({keeping})
    if not leading.cancelled() and leading.exception() is not None:
        log.error("stopped by an error", error=repr(leading.exception()))


async def _stopped(server: Server, serving: "asyncio.Task[None]") -> None:
    server.should_exit = True
    await asyncio.wait({serving})
