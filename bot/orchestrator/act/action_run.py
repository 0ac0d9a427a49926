"""Performs one action. Its attempt is in the log before its first call that writes.

It sends calls by ``Task.send`` and may stop at any of them: ``Task.tries`` finds what it may have left on GitHub.
"""

from collections.abc import Callable

from bot.frozen import dataclass
from bot.github.pacer import creates_content
from bot.github.port import Answer, Call
from bot.github.writes.repetition import repeatable_at
from bot.github.writes.task import Result, Settlement, Task, TimedOutcome
from bot.orchestrator.act.write_kind import Harm
from bot.orchestrator.act.write_table import row_of
from bot.orchestrator.runtime.context import Context
from bot.record.payload import Attempting
from bot.state.visibility import may_readers_know
from bot.vocabulary import Instant

MOVED = (301, 302, 307, 308)
"""The redirects that GitHub answers to a write under a repository's former name. For reads they are followed."""

SHORT_WAIT = 2_000
"""If the pacer delays a write by more than this (ms), its action restarts later, with fresh reads and a new text."""


class Superseded(Exception):
    """A newer refresh replaced the action, which had written nothing."""


class NotYet(Exception):
    """The pacer delays the first write until ``until``."""

    def __init__(self, until: Instant) -> None:
        self.until = until


@dataclass(slots=True)
class ActionRun:
    """The calls of one action. ``settling``: the action is done, and this is its final check."""

    context: Context
    task: Task
    cause: str
    settling: bool
    background: bool
    lost: Callable[[], None]
    began: bool = False

    async def send(self, call: Call) -> TimedOutcome:
        """Send ``call`` once. Before the first one that writes, log that the action begins."""
        if call.writes and not (self.began or self.settling):
            await self._begin(call)
            outcome = await self.context.send_now(call)
        else:
            outcome = await self.context.send(call, background=self.background)
        if isinstance(outcome, Answer) and outcome.status in MOVED:
            self.lost()
        self._still_wanted()
        return TimedOutcome(outcome, self.context.now)

    async def _begin(self, call: Call) -> None:
        """Waits for the pacer first, so that little time passes between the log entry and ``call``."""
        context = self.context
        task = self.task
        while (ready := context.outgoing.reserve(call, self.background)) is not None:
            if ready > context.now + SHORT_WAIT:
                raise NotYet(ready)
            await context.scheduler.sleep_until(ready)
            self._still_wanted()
            if not all(
                may_readers_know(context.state, one, task.action.item.repo) for one in task.names
            ):
                raise NotYet(context.now)  # the text names something that was hidden meanwhile
        await self.log_start(content=creates_content(call))

    async def log_start(self, *, content: bool) -> None:
        """Log that the action may be on GitHub from now on, and what its text names."""
        context = self.context
        task = self.task
        self.began = True
        begun = Attempting(
            cause=self.cause,
            action=task.id,
            term=context.term,
            names=task.names,
            at=context.now,
            titles=task.titles,
            content=content,
        )
        await context.propose(begun, self.cause)
        self._still_wanted()

    def _still_wanted(self) -> None:
        if self.task.id not in self.context.state.outbox:
            raise Superseded


async def perform(task: Task) -> Result:
    """Perform ``task`` idempotently: it has one effect, whatever earlier attempts left."""
    return await row_of(task.action).perform(task)


async def settle(task: Task) -> Settlement:
    """Check once more at ``Performed.settle_at``, and repair the effects of earlier writes that arrived late.

    ``task.tries`` counts all attempts, the successful one too. Idempotent. A desired state is set to what the task
    says, which may be newer than the receipt.
    """
    return await row_of(task.action).settle(task)


def earliest(task: Task) -> Instant:
    """The earliest time at which :func:`perform` may repeat its write; 0 for at once."""
    harmful = row_of(task.action).late_duplicate is Harm.TWIN
    return repeatable_at(task) if harmful else Instant(0)
