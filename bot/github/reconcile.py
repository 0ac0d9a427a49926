"""Reconcile: compares what GitHub lists as sent with what arrived. GitHub never sends anything again automatically.

https://docs.github.com/rest/apps/webhooks#list-deliveries-for-an-app-webhook
"""

import json
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from datetime import datetime
from email.utils import parsedate_to_datetime

from bot.errors import Outage
from bot.github.objects import Shape, instant
from bot.github.port import Answer, Call, Outcome
from bot.github.reader import NotOffered, next_page, parsed, spoken
from bot.vocabulary import AttemptId, DeliveryId, Duration, Instant

IGNORED = 204
"""The status with which ecos answers a delivery that it does not handle, which is therefore not in the log."""
PAGE_TRIES = 3
"""For each page after the first, so that one error does not discard a long list."""


class _Attempt(Shape):
    id: AttemptId
    guid: DeliveryId
    delivered_at: datetime
    event: str
    status_code: int
    action: str | None = None


class _Request(Shape):
    payload: dict[str, object] | None = None


class _Delivery(Shape):
    request: _Request


@dataclass(frozen=True, slots=True)
class Attempt:
    """One attempt of GitHub to deliver a webhook. ``status``: that of the answer, 0 if there was none."""

    id: AttemptId
    delivery: DeliveryId
    at: Instant
    event: str
    action: str | None
    status: int


@dataclass(frozen=True, slots=True)
class Window:
    """From ``since`` to before ``before``, both by our clock. GitHub gives whole seconds.

    ``grace``: how old, by GitHub's clock, a delivery must be before it is looked for.
    """

    since: Instant
    before: Instant
    grace: Duration = Duration(0)

    def cut(self, theirs: Instant | None) -> Instant:
        """The end of what can be checked: a clock that is ahead must not skip what GitHub has not sent yet."""
        return self.before if theirs is None else min(self.before, Instant(theirs - self.grace))

    def precedes(self, at: Instant) -> bool:
        return at < self.since - self.since % 1000


@dataclass(frozen=True, slots=True)
class Comparison:
    """What is missing among all that was sent before ``upto``. ``awaited``: sent later, and not here yet."""

    missing: tuple[Attempt, ...]
    upto: Instant
    awaited: tuple[Attempt, ...] = field(default=(), compare=False)


async def reconcile(
    window: Window, here: Callable[[Attempt], bool], send: Callable[[Call], Awaitable[Outcome]]
) -> Comparison | None:
    """The last attempt of each delivery of ``window`` that did not arrive, oldest first.

    The status is not reliable: a refused connection looks like many others, and another server may have answered 200.
    So ``here`` decides. ``None``: this GitHub has no such list. Raises Outage if GitHub gives no usable answer.
    """
    newest: dict[DeliveryId, Attempt] = {}
    ignored: set[DeliveryId] = set()
    upto: Instant | None = None
    call: Call | None = attempts_call()
    while call is not None:
        outcome, page = await _page(call, send, 1 if upto is None else PAGE_TRIES)
        if page is None:
            return None
        upto = window.cut(date_of(outcome)) if upto is None else upto
        for attempt in page:
            newest.setdefault(attempt.delivery, attempt)
            if attempt.status == IGNORED:
                ignored.add(attempt.delivery)
        over = all(window.precedes(attempt.at) for attempt in page)
        call = None if over else next_page(call, outcome)
    asked = [one for one in newest.values() if one.delivery not in ignored]
    end = window.before if upto is None else upto
    sent = (one for one in asked if not window.precedes(one.at) and one.at < end)
    missing = sorted((one for one in sent if not here(one)), key=lambda one: (one.at, one.id))
    awaited = (attempt for attempt in asked if attempt.at >= end and not here(attempt))
    return Comparison(tuple(missing), end, tuple(awaited))


async def _page(
    call: Call, send: Callable[[Call], Awaitable[Outcome]], tries: int
) -> tuple[Outcome, tuple[Attempt, ...] | None]:
    outcome = await send(call)
    try:
        return outcome, read_attempts(outcome)
    except Outage:
        if tries == 1:
            raise
    return await _page(call, send, tries - 1)


def attempts_call() -> Call:
    """Newest first."""
    return Call(None, "GET", "/app/hook/deliveries", (("per_page", "100"),))


def read_attempts(outcome: Outcome) -> tuple[Attempt, ...] | None:
    """One page; ``None`` from a GitHub that has no such list."""
    answer = spoken(outcome, "deliveries")
    if answer.status == 404:
        return None
    return tuple(
        Attempt(
            id=a.id,
            delivery=a.guid,
            at=instant(a.delivered_at),
            event=a.event,
            action=a.action,
            status=a.status_code,
        )
        for a in parsed(answer, list[_Attempt], "deliveries")
    )


def delivery_call(attempt: AttemptId) -> Call:
    """https://docs.github.com/rest/apps/webhooks#get-a-delivery-for-an-app-webhook."""
    return Call(None, "GET", f"/app/hook/deliveries/{attempt}")


def read_delivery(outcome: Outcome) -> bytes:
    """The payload that GitHub sent, as JSON. These are not the bytes that were signed.

    Raises NotOffered if GitHub does not show it, and Outage if it gives no usable answer.
    """
    payload = parsed(outcome, _Delivery, "a delivery").request.payload
    if payload is None:
        raise NotOffered("GitHub shows a delivery without its payload")
    return json.dumps(payload).encode()


def redelivery_call(attempt: AttemptId) -> Call:
    """https://docs.github.com/rest/apps/webhooks#redeliver-a-delivery-for-an-app-webhook."""
    return Call(None, "POST", f"/app/hook/deliveries/{attempt}/attempts")


def read_redelivery(outcome: Outcome) -> bool:
    """Whether GitHub will send it again. Raises Outage if GitHub gives no usable answer."""
    answer = spoken(outcome, "a redelivery")
    return answer.status == 202


def date_of(outcome: Outcome) -> Instant | None:
    """GitHub's time (RFC 9110 §6.6.1); None if the answer has no date."""
    text = outcome.headers.get("date", "") if isinstance(outcome, Answer) else ""
    try:
        return Instant(int(parsedate_to_datetime(text).timestamp()) * 1000)
    except ValueError:
        return None
