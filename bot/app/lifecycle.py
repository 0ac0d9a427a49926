"""Starts the parts of one replica, and stops them in the reverse order."""

import asyncio
import sys
from collections.abc import AsyncIterator, Callable, Coroutine, Iterator
from contextlib import AsyncExitStack, asynccontextmanager
from copy import replace
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from socket import socket

from bot.api.routes import WebhookRouter
from bot.api.server import HttpServer, get_socket_url, open_listening_socket
from bot.api.shared_socket import SharedSocket
from bot.app.adapters import ReplicaAdapters, ReplicaTimeouts
from bot.app.wiring import Bot, OpenedResources
from bot.cluster.group import policy
from bot.config.dashboard import derive_dashboard_key, format_sign_in_url
from bot.config.folder import (
    get_agent_output_path,
    get_bot_address_path,
    get_dashboard_address_path,
    make_data_folder,
    refuse_moved_or_emptied_ledger,
    renew_operator_token,
)
from bot.config.settings import Settings
from bot.dashboard import page, service
from bot.features.feature_list import register_features
from bot.log.snapshots import SnapshotSaver
from bot.messaging.bus.factory import open_bus
from bot.orchestrator.runtime.recovery import build_snapshot
from bot.replica.assembly import LeaderDuty
from bot.replica.policy_changes import PolicyFileWatcher
from bot.system.clock import wall_clock
from bot.system.files import remove_file
from bot.system.private_files import write_private_file
from bot.system.supervisor import Task, run_and_record_fault

LEDGER_CHECK_INTERVAL_SECONDS = 1.0
"""The time between two checks of the ledger. Each commit checks the ledger too."""
GIL_SWITCH_INTERVAL_SECONDS = 0.001
"""How long the event loop waits for the GIL after each query and system call, while a page or a search is computed."""


@dataclass(frozen=True, slots=True)
class Running:
    """A handle on a running replica, with its addresses and the means to watch or kill it."""

    bot: Bot
    url: str
    kill: Callable[[], None]
    """Ends the replica as SIGKILL would, so work in progress stays undone. Leaving the context then only cleans up."""
    dashboard: str | None = None
    dashboard_key: str = field(default="", repr=False)

    @property
    def has_ended(self) -> bool:
        """Whether one of the replica's essential tasks has ended."""
        return bool(self.bot.supervisor.ended_tasks)

    async def wait_for_failure(self) -> None:
        """Wait until the replica ends by itself, and raise the error that ended it."""
        await self.bot.supervisor.wait_and_raise_failure()


@asynccontextmanager
async def run_replica(
    settings: Settings,
    timeouts: ReplicaTimeouts | None = None,
    adapters: ReplicaAdapters | None = None,
    shared: SharedSocket | None = None,
) -> AsyncIterator[Running]:
    """Run one replica for the duration of the block. On exit, writes that are under way finish, then the log closes.

    Raises Misconfigured if the data folder or the address cannot be used on this machine.
    """
    register_features()
    sys.setswitchinterval(GIL_SWITCH_INTERVAL_SECONDS)
    make_data_folder(settings.data_dir)
    refuse_moved_or_emptied_ledger(settings.data_dir)
    adapters = adapters or ReplicaAdapters()
    async with AsyncExitStack() as stack:
        ledger = adapters.ledger(settings.ledger_path)
        stack.callback(ledger.close)
        listening_socket = stack.enter_context(open_listening_socket(settings.host, settings.port))
        clock = adapters.build_checked_clock(ledger)
        bus = await open_bus(settings.redis_url, settings.data_dir, clock or wall_clock)
        stack.push_async_callback(bus.close)
        bot = Bot(settings, OpenedResources(ledger, bus, clock), timeouts or ReplicaTimeouts(), adapters)
        stack.callback(bot.close_files)
        group = bot.group
        supervisor = bot.supervisor
        tasks = list[Task]()
        if group is not None:
            mesh = group.mesh.run(stack.enter_context(group.listening))
            tasks.append(_start_task(stack, bot, "mesh", mesh))
        stack.push_async_callback(bot.agreement.close)
        bot.recover()
        await stack.enter_async_context(bot.github)
        if clock is not None:
            await clock.verify_at_start()
            supervisor.keep_running("clock", clock)
            stack.push_async_callback(supervisor.stop_parts, "clock")
        stack.push_async_callback(bot.crews.close)
        stack.push_async_callback(bot.planner.close)
        if group is None:
            bot.runs.reports.save_outputs_in(get_agent_output_path(settings.data_dir), wall_clock())
            await bot.take_leadership()
        bot.messaging.start(bot.performers, settings.local_queues, sessions=bot.sessions)
        stack.push_async_callback(bot.messaging.close)
        killed = _start_following_log(stack, bot)
        _start_watching_policy_file(stack, bot)
        token = renew_operator_token(settings.data_dir, shared.token if shared else None)
        router, end_requests = bot.build_router(token)
        tasks += (_start_task(stack, bot, name, coroutine) for name, coroutine in _list_essential_tasks(bot))
        server = _start_servers(stack, bot, router, listening_socket, shared)
        stack.callback(end_requests)
        dashboard, key = await _start_dashboard(stack, bot, adapters, token)
        url = get_socket_url(listening_socket)
        _publish_address(stack, settings.data_dir, url)
        yield Running(bot, url, partial(_kill_replica, bot, server, killed, *tasks), dashboard, key)


def _start_servers(
    stack: AsyncExitStack, bot: Bot, router: WebhookRouter, listening_socket: socket, shared: SharedSocket | None
) -> HttpServer:
    """Serve ``router`` on the replica's own socket and on the one that its group shares. Return the first server."""
    server = HttpServer(router, bot.meters.count_refused_connection)
    server_task = bot.supervisor.start_essential("server", server.serve(sockets=[listening_socket]))
    stack.push_async_callback(_stop_server, server, server_task)
    if shared is not None and bot.group is not None:
        shared_server = HttpServer(router, bot.meters.count_refused_connection)
        serving = shared.serve(shared_server, bot.pbft or bot.member)
        shared_server_task = bot.supervisor.start_essential("shared server", serving)
        stack.push_async_callback(_stop_server, shared_server, shared_server_task)
    return server


def _publish_address(stack: AsyncExitStack, folder: Path, url: str) -> None:
    """Write the bot's address to a file in ``folder`` for the command line, and remove that file when the bot ends."""
    remove_file(get_dashboard_address_path(folder))  # A killed `ecos up` leaves it.
    write_private_file(get_bot_address_path(folder), f"{url}\n")
    stack.callback(remove_file, get_bot_address_path(folder))


async def _start_dashboard(
    stack: AsyncExitStack, bot: Bot, adapters: ReplicaAdapters, token: str
) -> tuple[str | None, str]:
    """Start the dashboard if one is configured, and return its address and its access key."""
    if (dashboard_settings := bot.settings.dashboard) is None:
        return None, ""
    dashboard_settings = replace(dashboard_settings, key=derive_dashboard_key(dashboard_settings, token))
    settings = replace(bot.settings, dashboard=dashboard_settings)
    messaging = bot.messaging
    parts = page.BotParts(
        bot.calls,
        messaging.feed,
        bot.sessions,
        settings.item_link_base_url,
        messaging,
        bot.group,
        bot.runs.reports,
        policy_file=settings.policy_file if bot.group is None else None,
        member=bot.member,
        preflight=bot.preflight,
        job_board=bot.runs.jobs.board,
        collect_live_facts=bot.runs.collect_live_facts,
        data_dir=settings.data_dir,
    )
    serving = service.serve_dashboard(
        settings, parts, bot.meters.count_refused_connection, bot.supervisor, adapters.dashboard
    )
    address = await stack.enter_async_context(serving)
    bot.runs.dashboard_url = address
    bot.dashboard_sign_in_url = format_sign_in_url(address, dashboard_settings.key)
    return address, dashboard_settings.key


def _start_following_log(stack: AsyncExitStack, bot: Bot) -> asyncio.Event:
    """Start the tasks that follow the log and save snapshots.

    A last snapshot is saved on exit, unless the returned event is set.
    """

    async def stop_following() -> None:
        await bot.shell.stop()
        await asyncio.wait({follow_task})
        await bot.supervisor.stop_parts("snapshots")
        if not killed.is_set():
            await run_and_record_fault("snapshots", snapshots, snapshots.save)

    follow_task = bot.supervisor.start_essential("log", bot.shell.run(bot.state.applied_index))
    snapshots = SnapshotSaver(bot.ledger, lambda: bot.state, build_snapshot)
    killed = asyncio.Event()
    bot.supervisor.keep_running("snapshots", snapshots)
    stack.push_async_callback(stop_following)
    return killed


def _start_watching_policy_file(stack: AsyncExitStack, bot: Bot) -> None:
    """Start adopting the changes of the policy file, unless the file is a pipe or the replica is a member of
    a group.
    """
    file = bot.settings.policy_file
    if bot.group is None and file is not None and file.is_file():
        bot.supervisor.keep_running("ecosystem.yml", PolicyFileWatcher(bot.replica, file))
        stack.push_async_callback(bot.supervisor.stop_parts, "ecosystem.yml")


def _list_essential_tasks(bot: Bot) -> Iterator[tuple[str, Coroutine[None, None, None]]]:
    """Yield the name and the coroutine of each background task without which the replica cannot run."""
    yield "ledger", _watch_ledger(bot)
    if bot.pbft is not None:
        yield "member", bot.pbft.run(bot.take_leadership)
    if bot.member is not None:
        yield "member", bot.member.run(bot.replica, bot.apply_policy_and_upgrade)
        yield "policy", policy.keep_policy_in_sync(bot.member, bot.replica, bot.settings.policy)
        yield "freshness", bot.relay.run()
    if bot.sessions.gossip is not None:
        yield "gossip", bot.sessions.gossip.run()
    is_executor = bot.duty is not LeaderDuty.DECIDE
    yield "offers", bot.staffing.run(lambda: is_executor and bot.shell.is_leading)


async def _watch_ledger(bot: Bot) -> None:
    """Check the ledger regularly, so that Stopped is raised even while nothing is being written."""
    while True:
        await asyncio.sleep(LEDGER_CHECK_INTERVAL_SECONDS)
        await asyncio.to_thread(bot.ledger.check_usable)


def _start_task(stack: AsyncExitStack, bot: Bot, name: str, coroutine: Coroutine[None, None, None]) -> Task:
    """Start ``coroutine`` as a supervised task, which is cancelled when ``stack`` closes."""

    async def cancel_task() -> None:
        task.cancel()
        await asyncio.gather(task, return_exceptions=True)

    task = bot.supervisor.start_essential(name, coroutine)
    stack.push_async_callback(cancel_task)
    return task


def _kill_replica(bot: Bot, server: HttpServer, killed: asyncio.Event, *tasks: Task) -> None:
    bot.shell.halt()
    server.force_exit = True
    killed.set()
    for task in tasks:
        task.cancel()


async def _stop_server(server: HttpServer, server_task: Task) -> None:
    server.should_exit = True
    await asyncio.wait({server_task})
