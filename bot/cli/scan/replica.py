"""The replica of a scan: the log, the rules and the state of ``ecos serve``, without writes or a server."""

import asyncio
from collections.abc import AsyncIterator, Callable
from contextlib import AsyncExitStack, asynccontextmanager
from pathlib import Path

from bot.cli.scan.github import Interrupted, ReadOnly
from bot.config.folder import (
    get_app_key_path,
    get_ledger_path,
    get_local_group_path,
    get_settings_path,
    load_or_create_replica_id,
    make_data_folder,
    refuse_moved_or_emptied_ledger,
)
from bot.config.programs import refuse_git_tracked_folder
from bot.config.saved import read_settings_file
from bot.errors import Misconfigured
from bot.github.limits import RateLimits as Allowance
from bot.github.pacer import Pacer
from bot.github.port import Call, Outcome
from bot.log.ledger import Ledger
from bot.log.salts import salt
from bot.log.solo import Solo
from bot.orchestrator.decide.decision_worker import DecisionWorker
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.limits import Limits
from bot.orchestrator.runtime.ports import Ports
from bot.orchestrator.runtime.recovery import (
    build_snapshot,
    load_waiting_inbounds,
    recover_state,
    refuse_newer_ledger,
)
from bot.orchestrator.shell import Shell
from bot.orchestrator.sync.erase_worker import EraseWorker
from bot.record import codec
from bot.record.observed import SCANNER_USER_ID, AppSeen
from bot.record.payload import Payload, Received, Unparked
from bot.replica import DEDUPLICATED_KINDS
from bot.state.fold.evolve import FOLD_VERSION
from bot.system.checked_clock import CheckedClock
from bot.system.clock import monotonic_clock_ms, wall_clock
from bot.system.garbage_collector import pause_garbage_collector
from bot.system.private_files import write_private_file
from bot.vocabulary import Duration, InstallationId

LIMITS = Limits(outage=Duration(2_000))
"""An event for which GitHub's answer cannot be read is parked soon: somebody waits."""
UNPACED = Allowance(
    points_per_minute=10**9, response_time=Duration(10**9), background_response_time=Duration(10**9)
)
SNAPSHOT = 200
"""Entries after which the state is saved at the end."""


class _Deciding:
    """In the place of ``Leader``: it decides, and erases the texts of what was deleted."""

    def __init__(self, context: Context, around: GatherDependencies) -> None:
        self._context = context
        self._around = around
        self.opened: Callable[[], None] = lambda: None
        self.begun = asyncio.Event()

    def is_blocked(self, installation: InstallationId | None) -> bool:
        return False

    def start_workers(self, *, persistent: bool) -> None:
        self._context.reset_coroutines(persistent=persistent)
        self._deciding = DecisionWorker(self._context, self._around, self)
        self._context.scheduler.start(EraseWorker(self._context).run())
        self.begun.set()

    def cancel_delegated_work(self) -> None:
        """Nobody works for it."""

    def handle_entry(self, payload: Payload | None, key: str) -> None:
        if isinstance(payload, Received | Unparked):
            self._deciding.enqueue_cause(key)


class _Ending:
    """GitHub for decisions. If it fails, the replica ends, and the next scan decides what is left."""

    def __init__(self, github: ReadOnly, context: Callable[[], Context]) -> None:
        self._github = github
        self._context = context

    async def send(self, call: Call) -> Outcome:
        try:
            return await self._github.send(call)
        except Interrupted as failure:
            self._context().terminate(failure)
            return await asyncio.Future()  # Wait until the ending replica cancels this task.


def check_folder(folder: Path) -> None:
    """Raise Misconfigured unless a scan may use ``folder``, as far as its files show."""
    refuse_git_tracked_folder(folder)
    has_app = any(place(folder).exists() for place in (get_app_key_path, get_local_group_path))
    if has_app or read_settings_file(folder).get("ECOS_APP_ID"):
        raise _of_an_app(folder)


@asynccontextmanager
async def scanning(
    folder: Path, github: ReadOnly, host: str
) -> AsyncIterator[tuple[Context, GatherDependencies, "asyncio.Task[None]"]]:
    """Lead on the ledger in ``folder``. The task ends if the replica does. Raises Misconfigured."""
    async with AsyncExitStack() as stack:
        ledger = _opened(folder)
        stack.callback(ledger.close)
        refuse_newer_ledger(ledger.newest_fold(), ledger.newest("decided"))
        with pause_garbage_collector():
            state = recover_state(ledger)
        if ledger.meta("group") is not None or (
            state.app is not None and not state.app.is_scanning
        ):
            raise _of_an_app(folder)
        if state.app is not None and state.app.host != host:
            raise Misconfigured(
                f"{folder} has a scan of {state.app.host}: name another folder in ECOS_DATA_DIR"
            )
        clock = CheckedClock(wall_clock, monotonic_clock_ms, lambda: ledger.head().recorded_at)
        clock.observe_date_header(github.date)
        log = Solo(ledger, load_or_create_replica_id(folder), clock)
        stack.push_async_callback(log.close)
        ports = Ports(clock, ledger, log, _Ending(github, lambda: context), warn=lambda _: None)
        context: Context = Context(ports, Pacer(UNPACED), "", LIMITS)
        context.resume(state, load_waiting_inbounds(ledger, state))
        around = GatherDependencies(
            lambda: context.state, salt, host, AppSeen("ecos", SCANNER_USER_ID, host)
        )
        deciding = _Deciding(context, around)
        shell = Shell(context, deciding, logs=False)
        shell.lead(await log.claim(), await log.barrier())
        following = asyncio.create_task(shell.run(state.applied))
        try:
            await deciding.begun.wait()
            yield context, around, following
        finally:
            shell.halt()
            await asyncio.wait({following})
            saved = ledger.latest_snapshot(FOLD_VERSION)
            if context.state.applied - (saved.index if saved else 0) >= SNAPSHOT:
                ledger.save_snapshot(build_snapshot(context.state))


def _opened(folder: Path) -> Ledger:
    make_data_folder(folder)
    refuse_moved_or_emptied_ledger(folder)
    if not (ignored := folder / ".gitignore").exists():
        names = (
            ignored.name,
            f"{get_ledger_path(folder).name}*",
            "replica.id",
            get_settings_path(folder).name,
        )
        own = "".join(f"/{name}\n" for name in names)  # other files stay visible
        write_private_file(ignored, own if any(folder.iterdir()) else "*\n")
    return Ledger(get_ledger_path(folder), DEDUPLICATED_KINDS, erases=codec.list_erased_texts)


def _of_an_app(folder: Path) -> Misconfigured:
    return Misconfigured(
        f"{folder} is the data folder of an App or of `ecos serve`: "
        "name another folder in ECOS_DATA_DIR, or ask `ecos status`"
    )
