"""Classifies the errors of model providers. Servers share no codes for most of them, so their messages are searched."""

import re
from enum import StrEnum
from math import isfinite

from bot.crews.worker import messages
from bot.record.draft import CrewFault
from bot.system.http_date import parse_http_date


class CrewAIError(Exception):
    """An error that CrewAI or a provider's library raised in the worker. Its message may contain the model's key."""

    def __init__(self, error: messages.Error) -> None:
        self.causes = [error["exception"], *error["causes"]]
        self.is_connection_lost = error["is_connection_lost"]
        self.retry_after = error["retry_after"]
        self.date = error["date"]
        super().__init__(self.causes[0]["message"])


class ModelCallFailed(Exception):
    """A failed call to a model that ecos describes in its own words. The message is one line for people."""


class PromptTooLong(ModelCallFailed):
    """The error for a prompt that does not fit the model's context. A shorter one may fit."""


class PromptCutOff(PromptTooLong):
    """The error for a prompt of which the server has read only a part."""


class NoRoomForAnswer(PromptTooLong):
    """The error for an answer that was cut off because the context was full."""


class AnswerCutOff(ModelCallFailed):
    """The error for an answer that has used up the tokens that it may have."""


class AnswerCutAtServerLimit(AnswerCutOff, PromptTooLong):
    """The error for an answer that is longer than the server allows. A shorter question may have a shorter one."""


class ProviderBusy(ModelCallFailed):
    """The error for a server that asks for a longer wait than the budget allows."""


class RefusedPart(StrEnum):
    """The part of a request that a server does not accept."""

    LENGTH = "length"
    TOOLS = "tools"
    SCHEMA = "schema"
    PARAMETERS = "parameters"
    """The server refuses ``temperature`` or a name of the answer's limit, as unknown."""
    ANSWER_LIMIT = "answer-limit"
    """The server refuses the answer's limit, as too high."""
    TEMPERATURE = "temperature"
    """The server takes only its own temperature."""
    SYSTEM_ROLE = "system-role"
    REASONING = "reasoning"
    """The server refuses a tool call without the reasoning that led to it."""


_REFUSAL_PATTERNS = {
    RefusedPart.LENGTH: (
        # Groq explains its limit for answers as "less than the `context_window`".
        r"(?<!less than the `)context[ _](?:length|size|window|limit)|(?:prompt|input) is too long|input token count"
    ),
    RefusedPart.ANSWER_LIMIT: (
        r"^(?=.*max_(?:\w+_)?tokens)"
        r"(?=.*(?:too (?:large|high)|\brange\b|at most|less than|exceed|maximum|<=))"
    ),
    RefusedPart.PARAMETERS: (
        r"^(?=.*(?:temperature|max_(?:completion_)?tokens))"
        r"(?=.*(?:(?:un|not |n\W+t |no longer )(?:support|accept|allow|recogni)|unknown|unexpected|deprecated|permitted"
        r"|forbidden|instead|(?:invalid|not a valid) (?:parameter|argument|field)\W+max_))"
    ),
    RefusedPart.TEMPERATURE: r"temperature",
    # After a hyphen, these words are part of a model's name.
    RefusedPart.REASONING: r"(?<!-)\b(?:reasoning|thinking)(?:_content|_blocks)?\b",
    RefusedPart.SYSTEM_ROLE: (
        r"\b(?:system|developer)['\"`]? (?:role|message|prompt|instruction)|role\b.{0,40}\bsystem\b"
        r"|roles must alternate|\buser\W+(?:and\W+|or\W+)?assistant\b|['\"`]system\\?['\"`:]|\bsystem: "
        r"|(?:parameter|argument|field)\W+system\b"
    ),
    RefusedPart.TOOLS: r"\btools\b|tool[ _-](?:call|choice|use)|function[ _]?call",
    RefusedPart.SCHEMA: r"response_format|schema|grammar|structured output",
}
_REFUSAL_STATUSES = (200, 400, 404, 422, 500, 501)
"""llama.cpp and some gateways refuse with 500, OpenRouter with 404, and a server that has begun a stream with 200."""
_GATEWAY_STATUSES = (403, 502)
"""With these a gateway may pass a refusal on. Its own errors often speak of streams, tools or a schema."""
_PARTS_THAT_GATEWAYS_REFUSE = (RefusedPart.PARAMETERS, RefusedPart.TEMPERATURE, RefusedPart.SYSTEM_ROLE)
_UNREADABLE_RESPONSE_ERRORS = {"AttributeError", "JSONDecodeError"}
"""The names of the exceptions that the providers' clients raise for a web page, or for invalid JSON."""
_CONTEXT_SIZE_PATTERN = re.compile(
    r"(?:context (?:length|size|window)(?: is| of only| of)?|n_ctx['\"]?:|tokens >) \(?([0-9]{3,9})\b", re.IGNORECASE
)


def find_http_status(error: BaseException) -> int | None:
    """Return the first HTTP status that ``error`` or one of its causes carries, or None."""
    return next((cause["status"] for cause in _list_causes(error) if cause["status"] is not None), None)


def list_refused_parts(error: BaseException) -> list[RefusedPart]:
    """Return the parts of the request that ``error`` may refuse, the likeliest first.

    A server may name several, or quote the request.
    """
    status = find_http_status(error)
    if status == 413:
        return [RefusedPart.LENGTH]
    if status in _GATEWAY_STATUSES:
        return [part for part in _PARTS_THAT_GATEWAYS_REFUSE if _is_matching(_REFUSAL_PATTERNS[part], error)]
    if status in _REFUSAL_STATUSES:
        return [part for part, pattern in _REFUSAL_PATTERNS.items() if _is_matching(pattern, error)]
    return []


def is_name_refused(name: str, error: BaseException) -> bool:
    """Return whether the refusal ``error`` has the ``name`` of a parameter or a key."""
    return _is_matching(re.escape(name), error)


def is_streaming_refused(error: BaseException) -> bool:
    """Return whether ``error`` is a refusal that names streaming or its options, perhaps beside tools or
    something else.
    """
    return find_http_status(error) in _REFUSAL_STATUSES and _is_matching(r"\bstream|include_usage", error)


def _is_matching(pattern: str, error: BaseException) -> bool:
    text = " ".join(cause["message"] for cause in _list_causes(error))[:4_000]
    return bool(re.search(pattern, text, re.IGNORECASE | re.DOTALL))


def extract_context_size(error: BaseException) -> int | None:
    """Return the size of the model's context in tokens if the error's message names it, and None otherwise."""
    size_match = _CONTEXT_SIZE_PATTERN.search(str(error))
    return int(size_match[1]) if size_match else None


def extract_answer_limit(error: BaseException, requested_tokens: int) -> int | None:
    """Return the highest limit below ``requested_tokens`` that the error's message names, or None."""
    numbers = map(int, re.findall(r"\b[0-9]{4,6}\b|\b512\b", str(error)))
    return max((number for number in numbers if 512 <= number < requested_tokens), default=None)


def is_retryable(error: BaseException) -> bool:
    """Return whether a retry may help: after too many requests, a server error, a lost connection or a timeout."""
    if status := find_http_status(error):
        return status in (408, 429) or status >= 500
    if isinstance(error, CrewAIError) and error.is_connection_lost:
        return True
    return any(cause["type"] in ("APIConnectionError", "APITimeoutError") for cause in _list_causes(error))


def classify_model_error(error: BaseException) -> CrewFault:
    """Return the kind of fault that explains why a question to the model had no answer.

    The drafts' template macro ``why_failed`` says what to do about each kind.
    """
    status = find_http_status(error)
    names = {cause["type"] for cause in _list_causes(error)}
    applies_by_fault = {
        CrewFault.PROMPT_CUT: isinstance(error, PromptCutOff),
        CrewFault.ANSWER_CUT: isinstance(error, NoRoomForAnswer),
        CrewFault.ANSWER_LIMIT: isinstance(error, AnswerCutOff),
        CrewFault.TOO_LONG: isinstance(error, PromptTooLong),
        CrewFault.DENIED: status in (401, 403),
        CrewFault.NOT_FOUND: status in (404, 405),
        CrewFault.TIMEOUT: status in (408, 504) or names & {"APITimeoutError", "TimeoutError"},
        CrewFault.BUSY: isinstance(error, ProviderBusy) or (status and is_retryable(error)),
        CrewFault.UNREACHABLE: is_retryable(error),
        CrewFault.NO_API: names & _UNREADABLE_RESPONSE_ERRORS,
    }
    return next((fault for fault, applies in applies_by_fault.items() if applies), CrewFault.UNANSWERED)


def parse_retry_after(error: BaseException) -> float:
    """Return the seconds that the error's ``Retry-After`` header asks to wait, or 0 if it has none.

    A date in that header is compared with the server's own ``Date``.
    """
    if not isinstance(error, CrewAIError):
        return 0
    try:
        seconds = float(error.retry_after)
    except ValueError:
        retry_at, now = map(parse_http_date, (error.retry_after, error.date))
        if retry_at is None or now is None:
            return 0
        seconds = (retry_at - now).total_seconds()
    return max(0, seconds) if isfinite(seconds) else 0


def _list_causes(error: BaseException) -> list[messages.Cause]:
    return error.causes if isinstance(error, CrewAIError) else []
