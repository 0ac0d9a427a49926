"""Classifies the outcome of a call as success, refusal or retry, in one place, so that no action retries unsafely.

https://docs.github.com/rest/using-the-rest-api/rate-limits-for-the-rest-api#exceeding-the-rate-limit
https://docs.github.com/rest/using-the-rest-api/best-practices-for-using-the-rest-api
"""

from collections.abc import Callable, Iterable
from copy import replace
from typing import Any

from bot.basics.backoff import compute_backoff
from bot.basics.errors import Outage
from bot.basics.record import Record
from bot.basics.vocabulary import Duration, Instant
from bot.github.error_message import extract_error_message
from bot.github.limits import is_rate_limited, read_retry_time
from bot.github.port import Call, GitHubAnswer, NoAnswer, NoToken, Outcome
from bot.github.reader import build_next_page_call
from bot.github.sunset import API_VERSION_ENDED_MESSAGE, is_api_version_ended
from bot.github.writes.task import GivenUp, TimedOutcome, WritePostponed, WriteTask

MIN_RETRY_DELAY = Duration(1_000)
MAX_RETRY_DELAY = Duration(15 * 60_000)
RATE_LIMIT_RETRY_DELAY = Duration(60_000)
"""The first delay after a rate limit without a reset time. GitHub advises to wait at least a minute, with backoff."""
MAX_OUTAGE_DURATION = Duration(24 * 3_600_000)
"""An action that keeps failing for this long is given up."""
MAX_REASON_LENGTH = 240
SUB_ISSUE_COLLISION_MESSAGE = "priority has already been taken"
"""The words by which a 422 reports that somebody added another sub-issue to the same parent at the same time."""


class CallSuccess(Record):
    """The result of a call that succeeded."""

    status: int
    body: Any
    """What the caller's parsing function returned, or the decoded JSON if there is no such function."""
    at: Instant
    request_id: str | None


class PermanentRefusal(Record):
    """The result of a call that GitHub refused and would refuse again. Nothing was done."""

    status: int
    reason: str
    at: Instant
    request_id: str | None


class RetryLater(Record):
    """The result of a call that failed for now, and may be retried at ``retry_at``."""

    reason: str
    at: Instant
    retry_at: Instant
    uncertain: bool
    """Whether the call was a write that may have taken effect, or may still do so."""


CallResult = CallSuccess | PermanentRefusal | RetryLater


async def send_and_classify(task: WriteTask, call: Call, read: Callable[[Any], Any] | None = None) -> CallResult:
    """Send one call and classify its outcome. An answer that ``read`` cannot parse counts as an outage."""
    return _classify_and_parse(task, call, await task.send(call), read)


async def fetch_pages_and_classify(task: WriteTask, first: Call, read: Callable[[Any], Iterable[Any]]) -> CallResult:
    """Fetch a whole list, page by page, and stop at the first failure.

    The ``body`` of a success is a tuple of the entries that ``read`` returned for all pages.
    """
    entries: list[Any] = []
    call = first
    while True:
        timed_outcome = await task.send(call)
        result = _classify_and_parse(task, call, timed_outcome, read)
        if not isinstance(result, CallSuccess):
            return result
        entries += result.body
        next_call = build_next_page_call(call, timed_outcome.outcome)
        if next_call is None:
            return replace(result, body=tuple(entries))
        call = next_call


def _classify_and_parse(
    task: WriteTask, call: Call, timed_outcome: TimedOutcome, read: Callable[[Any], Any] | None
) -> CallResult:
    """Classify an outcome, and parse the body of a success with ``read``. A body that cannot be parsed leads
    to a retry.
    """
    result = classify_outcome(call, timed_outcome, task.tries.failure_count)
    if read is None or not isinstance(result, CallSuccess):
        return result
    try:
        return replace(result, body=read(result.body))
    except Outage as unreadable:
        retry_at = Instant(timed_outcome.at + compute_retry_delay(MIN_RETRY_DELAY, task.tries.failure_count))
        return RetryLater(str(unreadable), timed_outcome.at, retry_at, uncertain=call.is_write)


def classify_outcome(call: Call, timed_outcome: TimedOutcome, tries: int) -> CallResult:
    """Classify the outcome of ``call`` as a success, a final refusal, or a reason to retry later.

    ``tries`` is the number of earlier failures, with which the delay grows.
    """
    answered_at = timed_outcome.at
    retry_at = Instant(answered_at + compute_retry_delay(MIN_RETRY_DELAY, tries))
    match timed_outcome.outcome:
        case NoAnswer(reason, sent):
            return RetryLater(reason, answered_at, retry_at, uncertain=sent and call.is_write)
        case NoToken(reason=reason):
            return RetryLater(reason, answered_at, retry_at, uncertain=False)
        case GitHubAnswer() as answer if is_rate_limited(answer):
            default_retry_at = Instant(answered_at + compute_retry_delay(RATE_LIMIT_RETRY_DELAY, tries))
            return RetryLater(
                _describe_failed_answer(answer),
                answered_at,
                read_retry_time(answer, answered_at) or default_retry_at,
                uncertain=False,
            )
        case GitHubAnswer() as answer if is_api_version_ended(answer):
            return RetryLater(
                API_VERSION_ENDED_MESSAGE, answered_at, Instant(answered_at + MAX_RETRY_DELAY), uncertain=False
            )
        case GitHubAnswer(status, headers, body) if 200 <= status < 300:
            return CallSuccess(status, body, answered_at, headers.get("x-github-request-id"))
        case GitHubAnswer(status) as answer if status >= 500 or status == 408:
            return RetryLater(_describe_failed_answer(answer), answered_at, retry_at, uncertain=call.is_write)
        # 401: the next attempt gets a new token; 409: somebody else wrote; 3xx: moved, and a webhook will say where to
        case GitHubAnswer(status) as answer if (
            status < 400 or status in (401, 409) or _is_422_with_message(answer, SUB_ISSUE_COLLISION_MESSAGE)
        ):
            return RetryLater(_describe_failed_answer(answer), answered_at, retry_at, uncertain=False)
        case GitHubAnswer(status, headers) as answer:
            return PermanentRefusal(
                status, _describe_failed_answer(answer), answered_at, headers.get("x-github-request-id")
            )


FAILURE_LABELS_BY_STATUS = {401: "unauthorized", 403: "forbidden", 404: "not-found", 410: "gone", 422: "invalid"}


def label_failure(outcome: Outcome) -> str | None:
    """Return a short label for why a call failed, or None if it succeeded."""
    match outcome:
        case NoAnswer():
            return "no-answer"
        case NoToken():
            return "no-token"
        case GitHubAnswer() if is_rate_limited(outcome):
            return "rate-limit"
        case GitHubAnswer(status) if status < 400:
            return None
        case GitHubAnswer(status):
            return "server-error" if status >= 500 else FAILURE_LABELS_BY_STATUS.get(status, "other")


def compute_retry_delay(shortest: Duration, tries: int) -> Duration:
    """Return the delay ``shortest``, doubled for each earlier try, up to a quarter of an hour."""
    return Duration(compute_backoff(shortest, tries, MAX_RETRY_DELAY))


def postpone_or_give_up(task: WriteTask, result: PermanentRefusal | RetryLater) -> WritePostponed | GivenUp:
    """End a failed attempt: give the action up after a refusal or a long outage, and otherwise postpone it.

    What earlier attempts may have left on GitHub stays uncertain.
    """
    match result:
        case PermanentRefusal(status, reason):
            return GivenUp(reason, task.tries.uncertain, status)
        case RetryLater(reason, failed_at, retry_at, uncertain):
            is_uncertain = uncertain or task.tries.uncertain
            begun = task.tries.failing_since
            if begun is not None and failed_at - begun >= MAX_OUTAGE_DURATION:
                return GivenUp(f"outage: {reason}", is_uncertain)
            return WritePostponed(reason, retry_at, is_uncertain)


def _describe_failed_answer(answer: GitHubAnswer) -> str:
    """Return what an operator needs to fix a failure: the status, GitHub's own message, and the permission
    that GitHub requires.
    """
    description = f"{answer.status} {extract_error_message(answer.body)}".strip()[:MAX_REASON_LENGTH]
    needed = answer.headers.get("x-accepted-github-permissions")
    return f"{description} (needs {needed})" if needed and answer.status in (403, 404) else description


def _is_422_with_message(answer: GitHubAnswer, words: str) -> bool:
    return answer.status == 422 and words in extract_error_message(answer.body).lower()
