"""What defines one kind of write on GitHub: its target, urgency, time, text and calls."""

from collections.abc import Awaitable, Callable, Sequence
from enum import IntEnum, StrEnum
from typing import Any, Generic, TypeVar

from bot.frozen import dataclass
from bot.github.writes.task import Performed, Result, Settled, Settlement, Task
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.log_text import LogText
from bot.record.action import Action, Aspect, Refresh
from bot.state.model import State
from bot.vocabulary import Instant


class Urgency(IntEnum):
    """``ANSWER``: somebody waits for it. ``MARK``: a reaction beside an answer. ``GATE``: merging may depend on it.
    ``ONCE``: it corrects something. ``KEPT``: a later update can replace it.
    """

    ANSWER = 0
    MARK = 1
    GATE = 2
    ONCE = 3
    KEPT = 4

    @property
    def background(self) -> bool:
        """Whether such writes leave a share of the rate limits to others."""
        return self not in (Urgency.ANSWER, Urgency.ONCE)


class Harm(StrEnum):
    """The harm of a write that takes effect late, after it was repeated: none, a second comment, or an old state."""

    NONE = "none"
    TWIN = "twin"
    STALE = "stale"


Wanted = TypeVar("Wanted", bound=Action)


def place(what: str) -> Callable[[Action], str]:
    """The target of all writes of ``what`` on one item."""
    return lambda action: f"{what}/{action.item.repo}/{action.item.number}"


def _as_it_is(task: Task, action: Action, audience: Audience) -> Task:
    return task


async def _harmless(task: Task) -> Settlement:
    """For a write that does no harm if it takes effect late."""
    return Settled()


def _at_once(action: Action, context: Context) -> Instant:
    return Instant(0)


def _unseen(task: Task, state: State) -> Performed | None:
    """The receipt if there is nothing to show and nothing to remove."""
    action = task.action
    if not isinstance(action, Refresh) or task.tries.uncertain:
        return None
    wanted = task.text is not None or task.present
    own = (action.item, action.aspect) in state.own
    return None if wanted or own else Performed(status=0, as_of=task.as_of, already=True)


@dataclass(frozen=True, slots=True)
class WriteKind(Generic[Wanted]):
    """How ``action`` is done; a ``Refresh`` has a row for each ``aspect``."""

    action: type[Wanted]
    target: Callable[[Wanted], str]
    """Names what is written: actions with the same target are done one at a time, in the order of the log."""
    urgency: Urgency
    late_duplicate: Harm
    perform: Callable[[Task], Awaitable[Result]]
    """Performs the action idempotently, whatever earlier attempts left."""
    describe: Callable[[Wanted, LogText], str]
    """How `ecos why` describes it."""
    settle: Callable[[Task], Awaitable[Settlement]] = _harmless
    """Checks once more, and repairs the effects of earlier writes that arrived late."""
    aspect: Aspect | None = None
    worded: Callable[[Task, Wanted, Audience], Task] = _as_it_is
    """The task with the text to write now. Rendered right before the write, since what may be shown can change."""
    shown: Callable[[Wanted, Audience], str | None] = lambda action, audience: None
    """The text that `ecos receive` prints as a preview."""
    rested: Callable[[Wanted, Context], Instant] = _at_once
    """The earliest time for the action. A ``Desired`` action also waits while one of its threads is muted."""
    idle: Callable[[Task, State], Performed | None] = _unseen
    """The receipt if no call is needed."""
    grounds: Callable[[Wanted, State], Sequence[Any]] | None = None
    """What a refusal may depend on besides the items, as far as it is in the state."""
    serial: bool = False
    """Whether only one of these may run at a time in an installation."""
