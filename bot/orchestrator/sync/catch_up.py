"""Fetches the webhooks that are logged as missing, as fast as the pacer allows, commands first.

Their payloads are read from GitHub's record: a read costs a fifth of a redelivery, needs no pause, and works while
GitHub cannot reach the endpoint. Redelivery is used if GitHub does not show the payload, and as the first try if only a
few are missing: GitHub's page of deliveries then shows whether the endpoint works again.
"""

from collections import Counter
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from heapq import heappop, heappush

from bot.errors import Outage
from bot.github.reader import NotOffered
from bot.github.reconcile import (
    IGNORED,
    Attempt,
    delivery_call,
    read_delivery,
    read_redelivery,
    redelivery_call,
)
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.scheduler import Signal
from bot.record.payload import DeliveryMissed, Reconciled
from bot.state.deliveries import get_redelivery_window
from bot.vocabulary import Duration, Instant

AT_ONCE = 10
"""Payloads that are read at the same time."""
FEW = 5
"""Up to this many redeliveries need no pause between them."""
TRIES = 5
"""The most redelivery requests for one webhook in one term."""
COMMITTED = 202

_ACCESS = ("installation", "installation_repositories", "installation_target", "repository")
_ORDERED_EVENTS = (
    *("issue_comment", "pull_request_review_comment", "pull_request_review"),
    *("sub_issues", "issue_dependencies"),
)
_ORDERED_ACTIONS = ("opened", "assigned", "unassigned", "requested_action")

Receive = Callable[[Attempt, bytes], Awaitable[int]]
"""Handles a payload as the endpoint does, and returns the status. Raises Outage."""


def rank(missed: DeliveryMissed) -> int:
    """Changes of access go first, since replies depend on them. Then all events that can contain a command.

    A comment's webhook shows the text, state and labels of its item. Other changes that a command can undo or depend on
    stay in order with the comments: assignments, relations, buttons, and a pull request's base.
    """
    if missed.event in _ACCESS:
        return 0
    edit = (missed.event, missed.action) == ("pull_request", "edited")
    return 1 if missed.event in _ORDERED_EVENTS or missed.action in _ORDERED_ACTIONS or edit else 2


class CatchUp:
    """The deliveries to get are in a heap: by rank, then in the order in which GitHub sent them.

    ``holds``: whether the log has a cause, or says that it is ignored.
    """

    def __init__(self, context: Context, holds: Callable[[str], bool], receive: Receive) -> None:
        self._context = context
        self._holds = holds
        self._take = receive
        self._due = Signal(context.scheduler)
        self._heap: list[tuple[int, Instant, int, str]] = []
        self._open: set[str] = set()
        self._given_up: set[str] = set()
        self.gave_up: Callable[[], None] = lambda: None
        self._asked = Counter[str]()
        self._failures = Counter[str]()
        self._paused = False
        self._many = False
        for cause, missed in context.state.missed.items():
            self.add(cause, missed.at)

    def add(self, cause: str, at: Instant) -> None:
        """Queue a delivery that is logged as missing, unless that was done before."""
        if cause not in self._open:
            self._open.add(cause)
            self._push(cause, at)

    def is_fetching(self, until: Instant) -> bool:
        """Whether a delivery that GitHub sent ``until`` then is missing, and can still be had."""
        state = self._context.state
        oldest = self._context.now - get_redelivery_window(state)
        return any(
            oldest <= missed.at <= until and cause not in self._given_up
            for cause, missed in state.missed.items()
        )

    @contextmanager
    def paused(self) -> Iterator[None]:
        """Pause while more deliveries are added, since they may have to go first."""
        self._paused = True
        try:
            yield
        finally:
            self._paused = False
            self._due.set()

    async def run(self) -> None:
        """Fetch several payloads at once, and log them in order."""
        context = self._context
        failures = 0
        while True:
            while self._paused or not self._heap:
                self._many = False
                await self._due.wait()
            self._many |= len(context.state.missed) > FEW
            batch = self._next()
            fetches = [self._get(cause, missed) for cause, missed in batch.items()]
            read = await context.scheduler.together(fetches)
            for (cause, missed), payload in zip(batch.items(), read, strict=True):
                if isinstance(payload, bytes):
                    await self._receive(cause, missed, payload)
            failed = [one for one in read if isinstance(one, Outage)]
            if failed:
                context.warn(f"missed webhooks: {failed[0]}; they are asked for again")
            failures = failures + 1 if len(failed) == AT_ONCE else 0
            if failures:
                pause = context.limits.pause(failures - 1)
                await context.scheduler.sleep_until(Instant(context.now + pause))

    def _push(self, cause: str, at: Instant) -> None:
        if (missed := self._context.state.missed.get(cause)) is None:
            self._forget(cause)
        else:
            heappush(self._heap, (rank(missed), at, missed.attempt, cause))
            self._due.set()

    def _forget(self, cause: str) -> None:
        self._open.discard(cause)
        del self._asked[cause], self._failures[cause]

    def _next(self) -> dict[str, DeliveryMissed]:
        """The next batch, without deliveries that arrived meanwhile or that GitHub no longer keeps."""
        state = self._context.state
        batch = dict[str, DeliveryMissed]()
        while self._heap and len(batch) < AT_ONCE:
            _, at, _, cause = heappop(self._heap)
            if cause in state.missed and at >= self._context.now - get_redelivery_window(state):
                batch[cause] = state.missed[cause]
            else:
                self._forget(cause)
        return batch

    async def _get(self, cause: str, missed: DeliveryMissed) -> bytes | Outage | None:
        """The payload, or the outage that prevents reading it; ``None`` if it arrives another way."""
        if self._holds(cause):  # The webhook arrived while it was being logged as missing.
            await self._ignore(cause)
            return None
        first = not (self._asked[cause] or self._failures[cause])
        try:
            if first and not self._many:
                await self._ask(cause, missed, self._context.limits.grace)
                return None
            return await self._read(cause, missed)
        except Outage as outage:
            self._failed(cause, missed)
            return outage

    async def _read(self, cause: str, missed: DeliveryMissed) -> bytes | None:
        context = self._context
        try:
            return read_delivery(await context.send(delivery_call(missed.attempt), background=True))
        except NotOffered as refusal:
            if self._asked[cause] < TRIES:
                await self._ask(cause, missed, context.limits.reconcile)
            else:
                context.warn(f"{cause} is missing, and did not come again: {refusal}")
                self._give_up(cause)
            return None

    async def _ask(self, cause: str, missed: DeliveryMissed, wait: Duration) -> None:
        """Request a redelivery, and retry if the webhook is still missing after ``wait``. Raises Outage."""
        promised = read_redelivery(await self._context.send(redelivery_call(missed.attempt)))
        self._asked[cause] += 1
        pause = wait if promised else self._context.limits.first_retry
        self._context.scheduler.start(self._later(cause, missed, pause))

    async def _receive(self, cause: str, missed: DeliveryMissed, payload: bytes) -> None:
        """A payload that the endpoint refuses stays missing. Its changes are imported once it expires on GitHub."""
        sent = Attempt(
            id=missed.attempt,
            delivery=missed.delivery,
            at=missed.at,
            event=missed.event,
            action=missed.action,
            status=0,
        )
        try:
            status = await self._take(sent, payload)
        except Outage as outage:
            self._context.warn(f"{cause} was read and is not committed: {outage}")
            self._failed(cause, missed)
            return
        if status == IGNORED:
            await self._ignore(cause)
        elif status == COMMITTED:
            self._forget(cause)
        else:
            self._context.warn(f"{cause} is missing, and its payload is refused with {status}")
            self._give_up(cause)

    def _give_up(self, cause: str) -> None:
        self._given_up.add(cause)
        self.gave_up()

    async def _ignore(self, cause: str) -> None:
        await self._context.propose(Reconciled(Instant(0), ignored=True), cause)
        self._forget(cause)

    def _failed(self, cause: str, missed: DeliveryMissed) -> None:
        pause = self._context.limits.pause(self._failures[cause])
        self._failures[cause] += 1
        self._context.scheduler.start(self._later(cause, missed, pause))

    async def _later(self, cause: str, missed: DeliveryMissed, pause: Duration) -> None:
        await self._context.scheduler.sleep_until(Instant(self._context.now + pause))
        self._push(cause, missed.at)
