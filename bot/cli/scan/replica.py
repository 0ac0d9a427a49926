"""Runs the replica of a scan: it has the log, rules and state of ``ecos serve``, but no writes and no server."""

import asyncio
from collections.abc import AsyncIterator, Callable
from contextlib import AsyncExitStack, asynccontextmanager
from pathlib import Path

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import Duration, InstallationId
from bot.cli.scan.github import ReadOnlyGitHub, ScanInterrupted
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
from bot.config.settings_file import read_settings_file
from bot.github.limits import RateLimits as Allowance
from bot.github.pacer import Pacer
from bot.github.port import Call, Outcome
from bot.log.ledger import Ledger
from bot.log.salts import generate_salt
from bot.log.solo import SoloLog
from bot.orchestrator.decide.decision_worker import DecisionWorker
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.orchestrator.runtime.ports import Ports
from bot.orchestrator.runtime.recovery import build_snapshot, load_waiting_inbounds, recover_state, refuse_newer_ledger
from bot.orchestrator.shell import Shell
from bot.orchestrator.sync.erase_worker import EraseWorker
from bot.record import codec
from bot.record.observed import SCANNER_USER_ID, AppIdentitySeen
from bot.record.payload import Payload, Received, Unparked
from bot.replica.assembly import DEDUPLICATED_KINDS
from bot.state.fold.evolve import FOLD_VERSION
from bot.system.checked_clock import CheckedClock
from bot.system.clock import monotonic_clock_ms, wall_clock
from bot.system.garbage_collector import pause_garbage_collector
from bot.system.private_files import write_private_file

SCAN_LIMITS = ReplicaLimits(outage=Duration(2_000))
"""The limits of a scan. An event for which GitHub's answer cannot be read is parked soon, since a user is waiting."""
UNLIMITED_ALLOWANCE = Allowance(
    points_per_minute=10**9, response_time=Duration(10**9), background_response_time=Duration(10**9)
)
MIN_ENTRIES_FOR_SNAPSHOT = 200
"""A snapshot of the state is saved at the end of a scan if the log has at least this many entries since the
last one.
"""


class _ScanLeader:
    """The stand-in for ``Leader`` in a scan: it only makes decisions, and erases the texts of what was deleted."""

    def __init__(self, context: WorkerContext, dependencies: GatherDependencies) -> None:
        self._context = context
        self._dependencies = dependencies
        self.opened: Callable[[], None] = lambda: None
        self.begun = asyncio.Event()

    def is_blocked(self, installation: InstallationId | None) -> bool:
        return False

    def start_workers(self, *, persistent: bool) -> None:
        self._context.reset_coroutines(persistent=persistent)
        self._decision_worker = DecisionWorker(self._context, self._dependencies, self)
        self._context.scheduler.start(EraseWorker(self._context).run())
        self.begun.set()

    def cancel_delegated_work(self) -> None:
        """Do nothing, since a scan has no workers to dismiss."""

    def handle_entry(self, payload: Payload | None, key: str) -> None:
        if isinstance(payload, Received | Unparked):
            self._decision_worker.enqueue_cause(key)


class _FailFastGitHub:
    """The GitHub client for a scan's decisions, which ends the replica when GitHub fails.

    The next scan decides what is left.
    """

    def __init__(self, github: ReadOnlyGitHub, context: Callable[[], WorkerContext]) -> None:
        self._github = github
        self._get_context = context

    async def send(self, call: Call) -> Outcome:
        try:
            return await self._github.send(call)
        except ScanInterrupted as failure:
            self._get_context().terminate(failure)
            return await asyncio.Future()  # Wait until the ending replica cancels this task.


def check_scan_folder(folder: Path) -> None:
    """Raise Misconfigured unless a scan may use ``folder``, as far as its files show."""
    refuse_git_tracked_folder(folder)
    has_app = any(get_path(folder).exists() for get_path in (get_app_key_path, get_local_group_path))
    if has_app or read_settings_file(folder).get("ECOS_APP_ID"):
        raise _build_app_folder_error(folder)


@asynccontextmanager
async def run_scan_replica(
    folder: Path,
    github: ReadOnlyGitHub,
    host: str,
    *,
    pages: str = "",
    limits: ReplicaLimits = SCAN_LIMITS,
) -> AsyncIterator[tuple[WorkerContext, GatherDependencies, asyncio.Task[None]]]:
    """Run a single replica as the leader on the ledger in ``folder``, for the duration of the block.

    Yield its context, its dependencies for gathering, and a task that ends if the replica does. ``pages``
    is the base URL of links in texts. Raises Misconfigured if a scan may not use the folder.
    """
    async with AsyncExitStack() as stack:
        ledger = _open_scan_ledger(folder)
        stack.callback(ledger.close)
        refuse_newer_ledger(ledger.get_newest_fold_version(), ledger.find_newest_entry("decided"))
        with pause_garbage_collector():
            state = recover_state(ledger)
        if ledger.get_meta("group") is not None or (state.app is not None and not state.app.is_accountless_scan):
            raise _build_app_folder_error(folder)
        if state.app is not None and state.app.host != host:
            raise Misconfigured(f"{folder} has a scan of {state.app.host}: name another folder in ECOS_DATA_DIR")
        clock = CheckedClock(wall_clock, monotonic_clock_ms, lambda: ledger.get_head().recorded_at)
        clock.observe_date_header(github.last_date_header)
        log = SoloLog(ledger, load_or_create_replica_id(folder), clock)
        stack.push_async_callback(log.close)
        ports = Ports(clock, ledger, log, _FailFastGitHub(github, lambda: context), warn=lambda _: None)
        context: WorkerContext = WorkerContext(ports, Pacer(UNLIMITED_ALLOWANCE), pages, limits)
        context.resume(state, load_waiting_inbounds(ledger, state))
        dependencies = GatherDependencies(
            lambda: context.state, generate_salt, host, AppIdentitySeen("ecos", SCANNER_USER_ID, host)
        )
        leader = _ScanLeader(context, dependencies)
        shell = Shell(context, leader, logs=False)
        shell.lead(await log.claim_leadership(), await log.fetch_read_index())
        replica_task = asyncio.create_task(shell.run(state.applied_index))
        try:
            await leader.begun.wait()
            yield context, dependencies, replica_task
        finally:
            shell.halt()
            await asyncio.wait({replica_task})
            snapshot = ledger.get_latest_snapshot(FOLD_VERSION)
            if context.state.applied_index - (snapshot.index if snapshot else 0) >= MIN_ENTRIES_FOR_SNAPSHOT:
                ledger.save_snapshot(build_snapshot(context.state))


def _open_scan_ledger(folder: Path) -> Ledger:
    """Open the ledger in ``folder``, after creating the folder and a ``.gitignore`` for it if they are missing."""
    make_data_folder(folder)
    refuse_moved_or_emptied_ledger(folder)
    if not (gitignore := folder / ".gitignore").exists():
        names = (gitignore.name, f"{get_ledger_path(folder).name}*", "replica.id", get_settings_path(folder).name)
        own_patterns = "".join(f"/{name}\n" for name in names)  # other files stay visible
        write_private_file(gitignore, own_patterns if any(folder.iterdir()) else "*\n")
    return Ledger(get_ledger_path(folder), DEDUPLICATED_KINDS, erases=codec.list_erased_texts)


def _build_app_folder_error(folder: Path) -> Misconfigured:
    return Misconfigured(
        f"{folder} is the data folder of an App or of `ecos serve`: "
        "name another folder in ECOS_DATA_DIR.\n  See its plans: `ecos status`"
    )
