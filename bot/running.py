"""Starts the parts of one replica, and stops them in the reverse order."""

import asyncio
from collections.abc import AsyncIterator, Callable, Coroutine, Iterator
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path

from bot.api.server import Server, listen, url_of
from bot.api.shared_socket import Shared
from bot.app import Adapters, Bot, Opened, Timeouts
from bot.config.dashboard import key_for
from bot.config.folder import (
    address_in,
    dashboard_address_in,
    make_folder,
    operator_token,
    refuse_emptied,
)
from bot.config.settings import Settings
from bot.feature_list import register_features
from bot.log.snapshots import Snapshots
from bot.messaging.bus.choice import open_bus
from bot.policy_changes import PolicyChanges
from bot.replica import Duty
from bot.system.clock import wall_clock
from bot.system.files import remove_file
from bot.system.private_files import write_private
from bot.system.supervisor import Task, attempt

LEDGER_INTERVAL = 1.0
"""Seconds between two checks of the ledger. Each commit checks it, too."""


@dataclass(frozen=True, slots=True)
class Running:
    """A running replica. :meth:`broken` waits until it ends by itself, and raises the error that ended it.

    ``kill`` ends it as SIGKILL would: work in progress stays undone. Leaving the context then only cleans up.
    """

    bot: Bot
    url: str
    kill: Callable[[], None]
    dashboard: str | None = None
    dashboard_key: str = field(default="", repr=False)

    @property
    def ended(self) -> bool:
        return bool(self.bot.supervisor.ended)

    async def broken(self) -> None:
        await self.bot.supervisor.broken()


@asynccontextmanager
async def running(
    settings: Settings,
    timeouts: Timeouts | None = None,
    adapters: Adapters | None = None,
    shared: Shared | None = None,
) -> AsyncIterator[Running]:
    """Run one replica. On exit, writes that are under way finish first, then the log closes.

    Raises Misconfigured if this machine refuses the folder or the address.
    """
    register_features()
    make_folder(settings.data_dir)
    refuse_emptied(settings.data_dir)
    adapters = adapters or Adapters()
    async with AsyncExitStack() as stack:
        ledger = adapters.ledger(settings.ledger)
        stack.callback(ledger.close)
        listening = stack.enter_context(listen(settings.host, settings.port))
        clock = adapters.checked(ledger)
        bus = await open_bus(settings.redis_url, settings.data_dir, clock or wall_clock)
        stack.push_async_callback(bus.close)
        bot = Bot(settings, Opened(ledger, bus, clock), timeouts or Timeouts(), adapters)
        stack.callback(bot.close_files)
        group = bot.group
        supervisor = bot.supervisor
        tasks = list[Task]()
        if group is not None:
            mesh = group.mesh.run(stack.enter_context(group.listening))
            tasks.append(_started(stack, bot, "mesh", mesh))
        stack.push_async_callback(bot.agreement.close)
        bot.recover()
        await stack.enter_async_context(bot.github)
        if clock is not None:
            await clock.check()
            supervisor.keep("clock", clock)
            stack.push_async_callback(supervisor.stop, "clock")
        stack.push_async_callback(bot.crews.close)
        stack.push_async_callback(bot.planner.close)
        if group is None:
            await bot.claim()
        bot.messaging.start(bot.performers, settings.local_queues, sessions=bot.sessions)
        stack.push_async_callback(bot.messaging.close)
        killed = _follow(stack, bot)
        _follow_policy(stack, bot)
        token = operator_token(settings.data_dir, shared.token if shared else None)
        front, end_requests = bot.web(token)
        tasks += (_started(stack, bot, name, work) for name, work in _essential(bot))
        server = Server(front, bot.meters.count_refused_connection)
        serving = supervisor.start("server", server.serve(sockets=[listening]))
        stack.push_async_callback(_stopped, server, serving)
        if shared is not None and group is not None:
            second = Server(front, bot.meters.count_refused_connection)
            sharing = supervisor.start(
                "shared server", shared.serve(second, bot.pbft or bot.member)
            )
            stack.push_async_callback(_stopped, second, sharing)
        stack.callback(end_requests)
        dashboard, key = await _dashboard(stack, bot, adapters, token)
        url = url_of(listening)
        _publish_address(stack, settings.data_dir, url)
        yield Running(bot, url, partial(_kill, bot, server, killed, *tasks), dashboard, key)


def _publish_address(stack: AsyncExitStack, folder: Path, url: str) -> None:
    """Tell the terminal where the bot listens, until it ends."""
    remove_file(dashboard_address_in(folder))  # A killed `ecos up` leaves it.
    write_private(address_in(folder), f"{url}\n")
    stack.callback(remove_file, address_in(folder))


async def _dashboard(
    stack: AsyncExitStack, bot: Bot, adapters: Adapters, token: str
) -> tuple[str | None, str]:
    """Its address and its key."""
    if (own := bot.settings.dashboard) is None:
        return None, ""
    from bot.dashboard import page, service  # noqa: PLC0415 only a bot that has one loads it

    own = replace(own, key=key_for(own, token))
    settings = replace(bot.settings, dashboard=own)
    messaging = bot.messaging
    parts = page.Parts(
        bot.calls,
        messaging.feed,
        bot.sessions,
        settings.pages,
        messaging,
        bot.group,
        bot.runs.reports,
        settings.policy_file if bot.group is None else None,
        member=bot.member,
    )
    serving = service.serving(
        settings, parts, bot.meters.count_refused_connection, bot.supervisor, adapters.dashboard
    )
    return await stack.enter_async_context(serving), own.key


def _follow(stack: AsyncExitStack, bot: Bot) -> asyncio.Event:
    """Follow the log and keep snapshots. The last one is saved at the end, unless the returned event is set."""

    async def end() -> None:
        await bot.shell.stop()
        await asyncio.wait({following})
        await bot.supervisor.stop("snapshots")
        if not killed.is_set():
            await attempt("snapshots", snapshots, snapshots.save)

    following = bot.supervisor.start("log", bot.shell.run(bot.state.applied))
    snapshots = Snapshots(bot.ledger, lambda: bot.state, bot.snapshot)
    killed = asyncio.Event()
    bot.supervisor.keep("snapshots", snapshots)
    stack.push_async_callback(end)
    return killed


def _follow_policy(stack: AsyncExitStack, bot: Bot) -> None:
    """Adopt the changes of the policy file, unless it is a pipe or that of a group's member."""
    file = bot.settings.policy_file
    if bot.group is None and file is not None and file.is_file():
        bot.supervisor.keep("policy file", PolicyChanges(bot.replica, file))
        stack.push_async_callback(bot.supervisor.stop, "policy file")


def _essential(bot: Bot) -> Iterator[tuple[str, Coroutine[None, None, None]]]:
    yield "ledger", _watch_ledger(bot)
    if bot.pbft is not None:
        yield "member", bot.pbft.run(bot.claim)
    if bot.member is not None:
        from bot.cluster.group import policy  # noqa: PLC0415 only a group loads it

        yield "member", bot.member.run(bot.replica, bot.prepare)
        yield "policy", policy.keep(bot.member, bot.replica, bot.settings.policy)
        yield "freshness", bot.relay.run()
    if bot.sessions.gossip is not None:
        yield "gossip", bot.sessions.gossip.run()
    acts = bot.duty is not Duty.DECIDE
    yield "offers", bot.staffing.run(lambda: acts and bot.shell.is_leading)


async def _watch_ledger(bot: Bot) -> None:
    """Raises Stopped, also while nothing is written."""
    while True:
        await asyncio.sleep(LEDGER_INTERVAL)
        await asyncio.to_thread(bot.ledger.check)


def _started(stack: AsyncExitStack, bot: Bot, name: str, work: Coroutine[None, None, None]) -> Task:
    async def end() -> None:
        task.cancel()
        await asyncio.gather(task, return_exceptions=True)

    task = bot.supervisor.start(name, work)
    stack.push_async_callback(end)
    return task


def _kill(bot: Bot, server: Server, killed: asyncio.Event, *tasks: Task) -> None:
    bot.shell.halt()
    server.force_exit = True
    killed.set()
    for task in tasks:
        task.cancel()


async def _stopped(server: Server, serving: Task) -> None:
    server.should_exit = True
    await asyncio.wait({serving})
