"""Finds missed webhooks by comparing the deliveries that GitHub lists as sent with those that arrived.

GitHub never sends a delivery again automatically.

https://docs.github.com/rest/apps/webhooks#list-deliveries-for-an-app-webhook
"""

import json
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from datetime import datetime

from bot.basics.errors import Outage
from bot.basics.vocabulary import AttemptId, DeliveryId, Duration, Instant
from bot.github.objects import GitHubShape, to_instant
from bot.github.port import Call, GitHubAnswer, Outcome
from bot.github.reader import NotOffered, build_next_page_call, parse_answer, require_answer
from bot.system.http_date import parse_http_instant

IGNORED_DELIVERY_STATUS = 204
"""The status with which ecos answers a delivery that it does not handle, which is therefore not in the log."""
MAX_TRIES_PER_PAGE = 3
"""How often each page after the first is tried, so that one error does not discard a long list."""


class _AttemptJson(GitHubShape):
    id: AttemptId
    guid: DeliveryId
    delivered_at: datetime
    event: str
    status_code: int
    action: str | None = None


class _DeliveryRequest(GitHubShape):
    payload: dict[str, object] | None = None


class _DeliveryWithRequest(GitHubShape):
    request: _DeliveryRequest


@dataclass(frozen=True, slots=True)
class DeliveryAttempt:
    """One attempt of GitHub to deliver a webhook."""

    id: AttemptId
    delivery: DeliveryId
    at: Instant
    event: str
    action: str | None
    status: int
    """The HTTP status of the answer that GitHub got, or 0 if it got none."""


@dataclass(frozen=True, slots=True)
class DeliveryWindow:
    """The period whose deliveries are checked: from ``since`` to just before ``before``, both by our clock.

    GitHub gives its times in whole seconds.
    """

    since: Instant
    before: Instant
    grace: Duration = Duration(0)
    """How old a delivery must be, by GitHub's clock, before it is looked for."""

    def compute_end(self, github_now: Instant | None) -> Instant:
        """Return the end of the period that can be checked at GitHub's time ``github_now``.

        If our clock is ahead, it must not skip deliveries that GitHub has not sent yet.
        """
        return self.before if github_now is None else min(self.before, Instant(github_now - self.grace))

    def starts_after(self, moment: Instant) -> bool:
        """Return whether the window, with its start rounded down to a whole second, begins after ``moment``."""
        return moment < self.since - self.since % 1000


@dataclass(frozen=True, slots=True)
class MissedDeliveryReport:
    """The deliveries that did not arrive, among all that GitHub sent before ``upto``."""

    missing: tuple[DeliveryAttempt, ...]
    upto: Instant
    awaited: tuple[DeliveryAttempt, ...] = field(default=(), compare=False)
    """The deliveries that were sent from ``upto`` on and have not arrived yet."""


async def find_missed_deliveries(
    window: DeliveryWindow, has_arrived: Callable[[DeliveryAttempt], bool], send: Callable[[Call], Awaitable[Outcome]]
) -> MissedDeliveryReport | None:
    """Return the last attempt of each delivery in ``window`` that did not arrive, oldest first.

    The status of an attempt is not reliable: a refused connection looks like many other failures, and another
    server may have answered 200. So ``has_arrived`` decides. Return None if this GitHub has no list of
    deliveries. Raises Outage if GitHub gives no usable answer.
    """
    newest: dict[DeliveryId, DeliveryAttempt] = {}
    ignored: set[DeliveryId] = set()
    upto: Instant | None = None
    call: Call | None = build_delivery_attempts_call()
    while call is not None:
        outcome, page = await _fetch_page_with_retry(call, send, 1 if upto is None else MAX_TRIES_PER_PAGE)
        if page is None:
            return None
        upto = window.compute_end(read_date_header(outcome)) if upto is None else upto
        for attempt in page:
            newest.setdefault(attempt.delivery, attempt)
            if attempt.status == IGNORED_DELIVERY_STATUS:
                ignored.add(attempt.delivery)
        is_past_window = all(window.starts_after(attempt.at) for attempt in page)
        call = None if is_past_window else build_next_page_call(call, outcome)
    expected = [attempt for attempt in newest.values() if attempt.delivery not in ignored]
    end = window.before if upto is None else upto
    sent = (attempt for attempt in expected if not window.starts_after(attempt.at) and attempt.at < end)
    missing = sorted(
        (attempt for attempt in sent if not has_arrived(attempt)), key=lambda attempt: (attempt.at, attempt.id)
    )
    awaited = (attempt for attempt in expected if attempt.at >= end and not has_arrived(attempt))
    return MissedDeliveryReport(tuple(missing), end, tuple(awaited))


async def _fetch_page_with_retry(
    call: Call, send: Callable[[Call], Awaitable[Outcome]], tries: int
) -> tuple[Outcome, tuple[DeliveryAttempt, ...] | None]:
    outcome = await send(call)
    try:
        return outcome, read_delivery_attempts(outcome)
    except Outage:
        if tries == 1:
            raise
    return await _fetch_page_with_retry(call, send, tries - 1)


def build_delivery_attempts_call() -> Call:
    """Build the request for GitHub's attempts to deliver webhooks, newest first."""
    return Call(None, "GET", "/app/hook/deliveries", (("per_page", "100"),))


def read_delivery_attempts(outcome: Outcome) -> tuple[DeliveryAttempt, ...] | None:
    """Return the delivery attempts of one page, or None if this GitHub has no such list."""
    answer = require_answer(outcome, "deliveries")
    if answer.status == 404:
        return None
    return tuple(
        DeliveryAttempt(
            id=attempt.id,
            delivery=attempt.guid,
            at=to_instant(attempt.delivered_at),
            event=attempt.event,
            action=attempt.action,
            status=attempt.status_code,
        )
        for attempt in parse_answer(answer, list[_AttemptJson], "deliveries")
    )


def build_delivery_call(attempt: AttemptId) -> Call:
    """Build the request for one delivery attempt with its payload.

    https://docs.github.com/rest/apps/webhooks#get-a-delivery-for-an-app-webhook
    """
    return Call(None, "GET", f"/app/hook/deliveries/{attempt}")


def read_delivery_payload(outcome: Outcome) -> bytes:
    """Return the payload that GitHub sent, as JSON. These are not the bytes that were signed.

    Raises NotOffered if GitHub does not show the payload, and Outage if it gives no usable answer.
    """
    payload = parse_answer(outcome, _DeliveryWithRequest, "a delivery").request.payload
    if payload is None:
        raise NotOffered("GitHub shows a delivery without its payload")
    return json.dumps(payload).encode()


def build_redelivery_call(attempt: AttemptId) -> Call:
    """Build the request that asks GitHub to send a delivery again.

    https://docs.github.com/rest/apps/webhooks#redeliver-a-delivery-for-an-app-webhook
    """
    return Call(None, "POST", f"/app/hook/deliveries/{attempt}/attempts")


def is_redelivery_accepted(outcome: Outcome) -> bool:
    """Return whether GitHub will send the delivery again. Raises Outage if GitHub gives no usable answer."""
    answer = require_answer(outcome, "a redelivery")
    return answer.status == 202


def read_date_header(outcome: Outcome) -> Instant | None:
    """Return GitHub's time from the ``Date`` header (RFC 9110 §6.6.1), or None if the outcome has no date."""
    text = outcome.headers.get("date", "") if isinstance(outcome, GitHubAnswer) else ""
    return parse_http_instant(text)
