"""Classifies the outcome of a call as success, refusal or retry, in one place, so that no action retries unsafely.

https://docs.github.com/rest/using-the-rest-api/rate-limits-for-the-rest-api#exceeding-the-rate-limit
https://docs.github.com/rest/using-the-rest-api/best-practices-for-using-the-rest-api
"""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from typing import Any

from bot.errors import Outage
from bot.github.limits import is_limit, named_wait
from bot.github.port import Answer, Call, NoAnswer, NoToken, Outcome
from bot.github.reader import next_page
from bot.github.sunset import ENDED, ended
from bot.github.writes.task import GivenUp, Postponed, Task, TimedOutcome
from bot.vocabulary import Duration, Instant

SHORTEST_PAUSE = Duration(1_000)
LONGEST_PAUSE = Duration(15 * 60_000)
LIMIT_PAUSE = Duration(60_000)
"""GitHub's advice for a rate limit without a reset time: wait at least a minute, with backoff."""
LONGEST_OUTAGE = Duration(24 * 3_600_000)
"""An action that keeps failing for this long is given up."""
REASON_LENGTH = 240
TOO_QUICK = "submitted too quickly"
"""In a 422: a limit on new content."""
COLLISION = "priority has already been taken"
"""In a 422: somebody added another sub-issue to that parent at the same time."""


@dataclass(frozen=True, slots=True)
class Success:
    """``body``: what the caller's reader returned."""

    status: int
    body: Any
    at: Instant
    request_id: str | None


@dataclass(frozen=True, slots=True)
class Denied:
    """A refusal that GitHub would repeat. Nothing was done."""

    status: int
    reason: str
    at: Instant
    request_id: str | None


@dataclass(frozen=True, slots=True)
class Later:
    """``uncertain``: the call was a write, and it may have taken effect or may still do so."""

    reason: str
    at: Instant
    retry_at: Instant
    uncertain: bool


Meaning = Success | Denied | Later


async def ask(task: Task, call: Call, read: Callable[[Any], Any] | None = None) -> Meaning:
    """Make one call and say what its outcome means; an answer that ``read`` cannot read is an outage."""
    return _understood(task, call, await task.send(call), read)


async def ask_all(task: Task, first: Call, read: Callable[[Any], Iterable[Any]]) -> Meaning:
    """Ask for a whole list, page by page; ``body`` is a tuple of what ``read`` returned for all of them."""
    found: list[Any] = []
    call = first
    while True:
        heard = await task.send(call)
        meaning = _understood(task, call, heard, read)
        if not isinstance(meaning, Success):
            return meaning
        found += meaning.body
        onward = next_page(call, heard.outcome)
        if onward is None:
            return replace(meaning, body=tuple(found))
        call = onward


def _understood(
    task: Task, call: Call, heard: TimedOutcome, read: Callable[[Any], Any] | None
) -> Meaning:
    meaning = classify(call, heard, task.tries.failures)
    if read is None or not isinstance(meaning, Success):
        return meaning
    try:
        return replace(meaning, body=read(meaning.body))
    except Outage as unreadable:
        retry_at = Instant(heard.at + backoff(SHORTEST_PAUSE, task.tries.failures))
        return Later(str(unreadable), heard.at, retry_at, uncertain=call.writes)


def classify(call: Call, heard: TimedOutcome, tries: int) -> Meaning:
    """``tries``: the number of earlier failures, with which the pause grows."""
    at = heard.at
    soon = Instant(at + backoff(SHORTEST_PAUSE, tries))
    match heard.outcome:
        case NoAnswer(reason, sent):
            return Later(reason, at, soon, uncertain=sent and call.writes)
        case NoToken(reason=reason):
            return Later(reason, at, soon, uncertain=False)
        case Answer() as answer if is_limit(answer) or _says(answer, TOO_QUICK):
            unnamed = Instant(at + backoff(LIMIT_PAUSE, tries))
            return Later(_reason(answer), at, named_wait(answer, at) or unnamed, uncertain=False)
        case Answer() as answer if ended(answer):
            return Later(ENDED, at, Instant(at + LONGEST_PAUSE), uncertain=False)
        case Answer(status, headers, body) if 200 <= status < 300:
            return Success(status, body, at, headers.get("x-github-request-id"))
        case Answer(status) as answer if status >= 500 or status == 408:
            return Later(_reason(answer), at, soon, uncertain=call.writes)
        # 401: the next attempt gets a new token; 409: somebody else wrote; 3xx: moved, and a webhook will say where to
        case Answer(status) as answer if (
            status < 400 or status in (401, 409) or _says(answer, COLLISION)
        ):
            return Later(_reason(answer), at, soon, uncertain=False)
        case Answer(status, headers) as answer:
            return Denied(status, _reason(answer), at, headers.get("x-github-request-id"))


REASONS = {401: "unauthorized", 403: "forbidden", 404: "not-found", 410: "gone", 422: "invalid"}


def refusal(outcome: Outcome) -> str | None:
    """A short label for why a call failed; ``None`` if it succeeded."""
    match outcome:
        case NoAnswer():
            return "no-answer"
        case NoToken():
            return "no-token"
        case Answer() if is_limit(outcome) or _says(outcome, TOO_QUICK):
            return "rate-limit"
        case Answer(status) if status < 400:
            return None
        case Answer(status):
            return "server-error" if status >= 500 else REASONS.get(status, "other")


def backoff(shortest: Duration, tries: int) -> Duration:
    """``shortest``, doubled for each earlier try, up to a quarter of an hour."""
    return Duration(min(shortest << min(tries, 20), LONGEST_PAUSE))


def failure(task: Task, meaning: Denied | Later) -> Postponed | GivenUp:
    """End the attempt. What earlier attempts may have left on GitHub stays uncertain."""
    match meaning:
        case Denied(status, reason):
            return GivenUp(reason, task.tries.uncertain, status)
        case Later(reason, at, retry_at, uncertain):
            unsure = uncertain or task.tries.uncertain
            begun = task.tries.begun
            if begun is not None and at - begun >= LONGEST_OUTAGE:
                return GivenUp(f"outage: {reason}", unsure)
            return Postponed(reason, retry_at, unsure)


def _reason(answer: Answer) -> str:
    """Status, GitHub's own message, and the permission that it requires: what an operator needs to fix it."""
    words = f"{answer.status} {_message(answer)}".strip()[:REASON_LENGTH]
    needed = answer.headers.get("x-accepted-github-permissions")
    return f"{words} (needs {needed})" if needed and answer.status in (403, 404) else words


def _says(answer: Answer, words: str) -> bool:
    return answer.status == 422 and words in _message(answer).lower()


def _message(answer: Answer) -> str:
    """GitHub's message and the details in ``errors``, as one line that is safe to print."""
    body = answer.body if isinstance(answer.body, dict) else {}
    message = str(body.get("message") or "")
    errors = body.get("errors")
    details = map(_detail, errors if isinstance(errors, list) else ())
    more = "; ".join(one for one in details if one not in message)
    joined = ": ".join(filter(None, (message, more)))
    return " ".join("".join(one if one.isprintable() else " " for one in joined).split())


def _detail(error: object) -> str:
    match error:
        case str(words) | {"message": str(words)}:
            return words
        case {"field": str(field), "code": str(code)}:
            return f"{field} {code}"
        case _:
            return ""
