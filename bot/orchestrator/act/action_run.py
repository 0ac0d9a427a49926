"""Performs one action. Its attempt is in the log before its first call that writes.

An action sends its calls through ``WriteTask.send`` and may be stopped at any of them. ``WriteTask.tries`` lets a later
attempt find what it may have left on GitHub.
"""

from collections.abc import Callable

from msgspec import Struct

from bot.basics.vocabulary import Instant
from bot.github.pacer import creates_content, opens_issue
from bot.github.port import Call, GitHubAnswer
from bot.github.writes.retry_timing import compute_earliest_retry_time
from bot.github.writes.task import SettleResult, TimedOutcome, WriteResult, WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm
from bot.orchestrator.act.write_table import get_write_kind
from bot.orchestrator.runtime.context import WorkerContext
from bot.record.payload import Attempting
from bot.state.visibility import may_readers_know

REDIRECT_STATUSES = (301, 302, 307, 308)
"""The redirects with which GitHub answers a write under a repository's former name. For reads they are followed."""

MAX_PACER_WAIT_MS = 2_000
"""If the pacer delays a write by more than this, its action restarts later, with fresh reads and a new text."""
MAX_ISSUE_WAIT_MS = 3_000
"""The same for a new issue, so that the gap between two issues costs no second reading."""


class Superseded(Exception):
    """Raised when a newer refresh has replaced the running action, which had written nothing."""


class WriteDelayed(Exception):
    """Raised when the first write of an action must wait until the time ``until``, usually because of the pacer."""

    def __init__(self, until: Instant) -> None:
        self.until = until


class ActionRun(Struct):
    """Sends the calls of one action to GitHub, and logs the attempt before the first write."""

    context: WorkerContext
    task: WriteTask
    cause: str
    settling: bool
    """Whether the action is already done, and this is its final check."""
    background: bool
    lost: Callable[[], None]
    """Called when GitHub redirects a call, since the repository has another name now."""
    began: bool = False
    """Whether the start of the attempt has been proposed to the log."""

    async def send(self, call: Call) -> TimedOutcome:
        """Send ``call`` once. Before the first one that writes, log that the action begins."""
        if call.is_write and not (self.began or self.settling):
            await self._begin_attempt(call)
            outcome = await self.context.send_now(call)
        else:
            outcome = await self.context.send(call, background=self.background)
        if isinstance(outcome, GitHubAnswer) and outcome.status in REDIRECT_STATUSES:
            self.lost()
        self._raise_if_superseded()
        return TimedOutcome(outcome, self.context.now)

    async def _begin_attempt(self, call: Call) -> None:
        """Wait until the pacer allows ``call``, then log the start of the attempt.

        It waits first, so that little time passes between the log entry and the call.
        """
        context = self.context
        task = self.task
        longest_wait_ms = MAX_ISSUE_WAIT_MS if opens_issue(call) else MAX_PACER_WAIT_MS
        while (ready_at := context.call_queue.try_reserve(call, self.background)) is not None:
            if ready_at > context.now + longest_wait_ms:
                raise WriteDelayed(ready_at)
            await context.scheduler.sleep_until(ready_at)
            self._raise_if_superseded()
            if not all(may_readers_know(context.state, repo, task.action.item.repo) for repo in task.names):
                raise WriteDelayed(context.now)  # the text names something that was hidden meanwhile
        await self.log_start(content=creates_content(call))

    async def log_start(self, *, content: bool) -> None:
        """Log that the action may be on GitHub from now on, and what its text names."""
        context = self.context
        task = self.task
        self.began = True
        attempting = Attempting(
            cause=self.cause,
            action=task.id,
            term=context.term,
            names=task.names,
            at=context.now,
            titles=task.titles,
            content=content,
        )
        await context.propose(attempting, self.cause)
        self._raise_if_superseded()

    def _raise_if_superseded(self) -> None:
        if self.task.id not in self.context.state.outbox:
            raise Superseded


async def perform_task(task: WriteTask) -> WriteResult:
    """Perform ``task`` idempotently: it has one effect, whatever earlier attempts left."""
    return await get_write_kind(task.action).perform(task)


async def settle_task(task: WriteTask) -> SettleResult:
    """Make the final check of a write at ``WritePerformed.settle_at``, and repair the effects of earlier
    writes that arrived late.

    The check is idempotent. ``task.tries`` counts all attempts, including the successful one. A desired state
    is set to what the task says, which may be newer than the receipt.
    """
    return await get_write_kind(task.action).settle(task)


def compute_earliest_repeat_time(task: WriteTask) -> Instant:
    """Return the earliest time at which :func:`perform_task` may repeat its write; 0 if it may do so at once."""
    may_duplicate = get_write_kind(task.action).late_write_harm is LateWriteHarm.TWIN
    return compute_earliest_retry_time(task) if may_duplicate else Instant(0)
