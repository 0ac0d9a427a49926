"""Defines ``WriteKind``, which describes one kind of write on GitHub: its target, priority, time, text and calls."""

from collections.abc import Awaitable, Callable, Sequence
from enum import IntEnum, StrEnum
from typing import Any

from bot.basics.record import Record
from bot.basics.vocabulary import Instant
from bot.github.writes.task import FinalCheckResult, SettleResult, WritePerformed, WriteResult, WriteTask
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action, Aspect, RefreshItemAspect
from bot.record.log_text import LogFormatter
from bot.state.model import State


class WritePriority(IntEnum):
    """The priority of a write. Lower values run first."""

    ANSWER = 0
    """Somebody is waiting for the write."""
    MARK = 1
    """The write is a reaction that accompanies an answer."""
    GATE = 2
    """Merging may depend on the write."""
    ONCE = 3
    """The write corrects something."""
    KEPT = 4
    """A later update can replace the write."""

    @property
    def is_background(self) -> bool:
        """Whether such writes leave a share of the rate limits to others."""
        return self not in (WritePriority.ANSWER, WritePriority.ONCE)


class LateWriteHarm(StrEnum):
    """The harm that a write does if it takes effect late, after it was repeated: none, a second comment, or
    an old state.
    """

    NONE = "none"
    TWIN = "twin"
    STALE = "stale"


def make_item_target(resource: str) -> Callable[[Action], str]:
    """Return a ``WriteKind.target`` function that gives all writes of ``resource`` on one item the same target."""
    return lambda action: f"{resource}/{action.item.repo}/{action.item.number}"


def _render_nothing(task: WriteTask, action: Action, audience: Audience) -> WriteTask:
    """Return ``task`` unchanged. This is the default for writes that have no text."""
    return task


async def _settle_without_check(task: WriteTask) -> SettleResult:
    """Settle a write without any call. This is the default, for writes that do no harm if they take effect late."""
    return FinalCheckResult()


def _allow_immediately(action: Action, context: WorkerContext) -> Instant:
    """Return the time 0, so that the action need not wait. This is the default earliest time."""
    return Instant(0)


def _skip_empty_refresh(task: WriteTask, state: State) -> WritePerformed | None:
    """Return a receipt for a refresh that has nothing to show and nothing to remove; ``None`` if calls are needed."""
    action = task.action
    if not isinstance(action, RefreshItemAspect) or task.tries.uncertain:
        return None
    has_content = task.text is not None or task.present
    is_on_github = (action.item, action.aspect) in state.written_aspects
    return None if has_content or is_on_github else WritePerformed(status=0, as_of=task.as_of, already=True)


class WriteKind[ActionT: Action](Record):
    """Describes how the actions of one class are performed on GitHub. ``RefreshItemAspect`` has one of these for each
    ``aspect``.
    """

    action: type[ActionT]
    target: Callable[[ActionT], str]
    """Returns the name of what is written. Actions with the same target are done one at a time, in the order
    of the log.
    """
    priority: WritePriority
    late_write_harm: LateWriteHarm
    perform: Callable[[WriteTask], Awaitable[WriteResult]]
    """Performs the action idempotently, whatever earlier attempts left."""
    describe: Callable[[ActionT, LogFormatter], str]
    """Returns the description of the action for `ecos why`."""
    settle: Callable[[WriteTask], Awaitable[SettleResult]] = _settle_without_check
    """Makes the final check of a write, and repairs the effects of earlier writes that arrived late."""
    aspect: Aspect | None = None
    render: Callable[[WriteTask, ActionT, Audience], WriteTask] = _render_nothing
    """Returns the task with its text rendered. It is called right before the write, since what may be shown
    can change.
    """
    render_preview: Callable[[ActionT, Audience], str | None] = lambda action, audience: None
    """Returns the text that `ecos receive` prints as a preview."""
    render_undated: Callable[[ActionT, Audience], str | None] | None = None
    """Returns the text of a maintained comment without today's date, which shows whether the comment has news."""
    earliest_time: Callable[[ActionT, WorkerContext], Instant] = _allow_immediately
    """Returns the earliest time for the action. A ``DesiredStateAction`` also waits while a thread of it is muted."""
    skip_if_unneeded: Callable[[WriteTask, State], WritePerformed | None] = _skip_empty_refresh
    """Returns the receipt if the action needs no call, or else ``None``."""
    refusal_inputs: Callable[[ActionT, State], Sequence[Any]] | None = None
    """Returns the parts of the state, besides the items, that a refusal by GitHub may depend on."""
    is_serial: bool = False
    """Whether only one action of this kind may run at a time in an installation."""
