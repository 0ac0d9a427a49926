"""What a provider's error means. Servers share no codes for most of this, so their messages are read."""

import re
from collections.abc import Iterator
from email.utils import parsedate_to_datetime
from enum import StrEnum
from math import isfinite

from bot.record.draft import CrewFault


class CallFailed(Exception):
    """A failure in ecos's own words: the message is one line for people."""


class TooLong(CallFailed):
    """The prompt does not fit the model's context. A shorter one may."""


class Busy(CallFailed):
    """The server asks for a longer wait than the budget allows."""


class Refusal(StrEnum):
    """The part of a request that a server does not accept."""

    LENGTH = "length"
    TOOLS = "tools"
    SCHEMA = "schema"
    PARAMETERS = "parameters"
    """``temperature`` or ``max_tokens``."""


_WORDS = {
    Refusal.LENGTH: r"context[ _](?:length|size|window|limit)|(?:prompt|input) is too long|input token count",
    Refusal.PARAMETERS: (
        r"^(?=.*(?:temperature|max_tokens))(?=.*(?:(?:un|not )support|unrecogni|unknown|deprecated|permitted))"
    ),
    Refusal.TOOLS: r"\btools\b|tool[ _-](?:call|choice|use)|function[ _]?call",
    Refusal.SCHEMA: r"response_format|schema|grammar|structured output",
}
_UNREADABLE = {"AttributeError", "JSONDecodeError"}
"""What the clients of providers raise for a web page, or for invalid JSON."""
_CONTEXT = re.compile(
    r"(?:context (?:length|size|window)(?: is| of only| of)?|n_ctx['\"]?:|tokens >) \(?([0-9]{3,9})\b",
    re.IGNORECASE,
)


def status_of(error: BaseException) -> int | None:
    codes = (getattr(one, "status_code", None) for one in _causes(error))
    return next((code for code in codes if isinstance(code, int)), None)


def refusal_in(error: BaseException) -> Refusal | None:
    """llama.cpp and some gateways refuse with status 500, and OpenRouter with 404."""
    if status_of(error) == 413:
        return Refusal.LENGTH
    return next((kind for kind, words in _WORDS.items() if _refuses_with(words, error)), None)


def blames_stream(error: BaseException) -> bool:
    """Whether a refusal names streaming or its options, perhaps beside something else, such as tools."""
    return _refuses_with(r"\bstream|include_usage", error)


def _refuses_with(words: str, error: BaseException) -> bool:
    if status_of(error) not in (400, 404, 422, 500, 501):
        return False
    text = " ".join(map(str, _causes(error)))[:4_000]
    return bool(re.search(words, text, re.IGNORECASE | re.DOTALL))


def context_in(error: BaseException) -> int | None:
    """The size of the model's context in tokens, if the error names it."""
    found = _CONTEXT.search(str(error))
    return int(found[1]) if found else None


def may_pass(error: BaseException) -> bool:
    """Whether a retry may help: after too many requests, an error of the server, a lost connection or a timeout."""
    if status := status_of(error):
        return status in (408, 429) or status >= 500
    names = {type(one).__name__ for one in _causes(error)}
    return isinstance(error, ConnectionError | TimeoutError) or bool(
        names & {"APIConnectionError", "APITimeoutError"}
    )


def fault_of(error: BaseException) -> CrewFault:
    """Why a question had no answer. The drafts' macro ``why_failed`` says what to do about each."""
    status = status_of(error)
    names = {type(one).__name__ for one in _causes(error)}
    signs = {
        CrewFault.TOO_LONG: isinstance(error, TooLong),
        CrewFault.DENIED: status in (401, 403),
        CrewFault.NOT_FOUND: status in (404, 405),
        CrewFault.TIMEOUT: status in (408, 504) or names & {"APITimeoutError", "TimeoutError"},
        CrewFault.BUSY: isinstance(error, Busy) or (status and may_pass(error)),
        CrewFault.UNREACHABLE: may_pass(error),
        CrewFault.NO_API: not isinstance(error, CallFailed) and names & _UNREADABLE,
    }
    return next((fault for fault, sign in signs.items() if sign), CrewFault.UNANSWERED)


def retry_after(error: BaseException) -> float:
    """The seconds that ``Retry-After`` asks for; 0 without it. A date is compared with the server's own ``Date``."""
    found = (getattr(getattr(one, "response", None), "headers", None) for one in _causes(error))
    headers: dict[str, str] = next(filter(None, found), {})
    text = headers.get("retry-after", "")
    try:
        seconds = float(text)
    except ValueError:
        try:
            later, now = map(parsedate_to_datetime, (text, headers.get("date", "")))
            seconds = (later - now).total_seconds()
        except (ValueError, TypeError):
            return 0
    return max(0, seconds) if isfinite(seconds) else 0


def _causes(error: BaseException | None) -> Iterator[BaseException]:
    """CrewAI wraps some errors, and makes others their own cause."""
    seen = set()
    while error is not None and id(error) not in seen:
        seen.add(id(error))
        yield error
        error = error.__cause__ or error.__context__
