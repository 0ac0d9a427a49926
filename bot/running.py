"""Starts the parts of one replica, and stops them in the reverse order."""

import asyncio
from collections.abc import AsyncIterator, Callable, Coroutine, Iterator
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import dataclass
from functools import partial

import structlog

from bot.app import Bot, Ground, Tempo
from bot.cluster.private import write_private
from bot.cluster.snapshots import keep_snapshots
from bot.config.folder import address_in, make_folder, operator_token, refuse_emptied
from bot.config.settings import Settings
from bot.group import policy
from bot.group.local import Shared
from bot.messaging.bus.choice import open_bus
from bot.replica import Duty
from bot.webhooks.server import Server, listen, url_of

log = structlog.get_logger()
Task = asyncio.Task[None]


@dataclass(frozen=True, slots=True)
class Running:
    """A running replica. :meth:`broken` waits until it ends by itself, and raises the error that ended it.

    ``kill`` ends it as SIGKILL would: work in progress stays undone. Leaving the context then only cleans up.
    """

    bot: Bot
    url: str
    tasks: tuple[Task, ...]
    kill: Callable[[], None]
    dashboard: str | None = None

    @property
    def ended(self) -> bool:
        return any(task.done() for task in self.tasks)

    async def broken(self) -> None:
        await asyncio.wait(self.tasks, return_when=asyncio.FIRST_COMPLETED)
        for task in self.tasks:
            if task.done() and not task.cancelled():
                task.result()


@asynccontextmanager
async def running(
    settings: Settings,
    tempo: Tempo | None = None,
    ground: Ground | None = None,
    shared: Shared | None = None,
) -> AsyncIterator[Running]:
    """Run one replica. On exit, writes that are under way finish first, then the log closes.

    Raises Misconfigured if this machine refuses the folder or the address.
    """
    make_folder(settings.data_dir)
    refuse_emptied(settings.data_dir)
    async with AsyncExitStack() as stack:
        ledger = (ground or Ground()).ledger(settings.ledger)
        stack.callback(ledger.close)
        listening = stack.enter_context(listen(settings.host, settings.port))
        bus = await open_bus(settings.redis_url, settings.data_dir)
        stack.push_async_callback(bus.close)
        bot = Bot(settings, ledger, bus, tempo or Tempo(), ground or Ground())
        group, of_group = bot.group, list[Task]()
        if group is not None:
            of_group.append(_started(stack, group.mesh.run(stack.enter_context(group.listening))))
        stack.push_async_callback(bot.agreement.close)
        bot.recover()
        await stack.enter_async_context(bot.github)
        stack.push_async_callback(bot.crews.close)
        stack.push_async_callback(bot.planner.close)
        if group is None:
            await bot.claim()
        stack.callback(bot.sessions.documents.store.close)
        bot.messaging.start(bot.performers, settings.local_queues, sessions=bot.sessions)
        stack.push_async_callback(bot.messaging.close)
        following = asyncio.create_task(bot.shell.run(bot.state.applied))
        ending = asyncio.Event()
        keep = keep_snapshots(bot.ledger, lambda: bot.state, bot.snapshot, ending)
        keeping = asyncio.create_task(keep)
        stack.push_async_callback(_ended, bot, following, ending, keeping)
        front, end_requests = bot.web(
            operator_token(settings.data_dir, shared.token if shared else None)
        )
        of_group += (_started(stack, work) for work in _as_member(bot))
        acts = bot.duty is not Duty.DECIDE
        offering = _started(stack, bot.staffing.run(lambda: acts and bot.shell.leading))
        server = Server(front, bot.meters.connection)
        serving = asyncio.create_task(server.serve(sockets=[listening]))
        stack.push_async_callback(_stopped, server, serving)
        if shared is not None and group is not None:
            second = Server(front, bot.meters.connection)
            sharing = asyncio.create_task(shared.serve(second, bot.pbft or bot.member))
            stack.push_async_callback(_stopped, second, sharing)
        stack.callback(end_requests)
        dashboard = await _dashboard(stack, bot, ground or Ground()) if settings.dashboard else None
        url, address = url_of(listening), address_in(settings.data_dir)
        write_private(address, f"{url}\n")
        stack.callback(address.unlink, missing_ok=True)
        kill = partial(_kill, bot, server, keeping, offering, *of_group)
        yield Running(bot, url, (following, serving, offering, *of_group), kill, dashboard)


async def _dashboard(stack: AsyncExitStack, bot: Bot, ground: Ground) -> str:
    from bot.dashboard import page, service  # noqa: PLC0415 only a bot that has one loads it

    settings, messaging = bot.settings, bot.messaging
    parts = page.Parts(
        bot.calls, messaging.feed, bot.sessions, settings.pages, messaging, bot.group
    )
    serving = service.serving(settings, parts, bot.meters.connection, ground.dashboard)
    return await stack.enter_async_context(serving)


def _as_member(bot: Bot) -> Iterator[Coroutine[None, None, None]]:
    if bot.pbft is not None:
        yield bot.pbft.run(bot.claim)
    if bot.member is not None:
        yield bot.member.run(bot.replica, bot.prepare)
        yield policy.keep(bot.member, bot.replica, bot.settings.policy)
    if bot.sessions.gossip is not None:
        yield bot.sessions.gossip.run()


def _started(stack: AsyncExitStack, work: Coroutine[None, None, None]) -> Task:
    async def end() -> None:
        task.cancel()
        await asyncio.gather(task, return_exceptions=True)

    task = asyncio.create_task(work)
    stack.push_async_callback(end)
    return task


def _kill(bot: Bot, server: Server, *tasks: Task) -> None:
    bot.shell.halt()
    server.force_exit = True
    for task in tasks:
        task.cancel()


async def _ended(bot: Bot, following: Task, ending: asyncio.Event, keeping: Task) -> None:
    await bot.shell.stop()
    await asyncio.wait({following})
    ending.set()
    await asyncio.wait({keeping})
    if not following.cancelled() and following.exception() is not None:
        log.error("stopped by an error", error=repr(following.exception()))


async def _stopped(server: Server, serving: Task) -> None:
    server.should_exit = True
    await asyncio.wait({serving})
