"""Describes an exception as data, by which ecos decides what to do about it."""

import re
import ssl
from collections.abc import Iterator

from .messages import Cause, Error

_MAX_MESSAGE_LENGTH = 100_000


def describe_error(error: BaseException) -> Error:
    causes = list(_walk_cause_chain(error))
    header_sets = (getattr(getattr(cause, "response", None), "headers", None) for cause in causes)
    headers: dict[str, str] = next(filter(None, header_sets), {})
    return Error(
        exception=_describe_cause(error),
        causes=[_describe_cause(cause) for cause in causes[1:]],
        is_connection_lost=isinstance(error, ConnectionError | TimeoutError),
        retry_after=headers.get("retry-after", ""),
        date=headers.get("date", ""),
    )


def _describe_cause(cause: BaseException) -> Cause:
    return Cause(
        type=type(cause).__name__,
        module=type(cause).__module__,
        message=str(cause)[:_MAX_MESSAGE_LENGTH],
        status=_read_status(cause),
        certificate_code=getattr(cause, "verify_code", 0) if isinstance(cause, ssl.SSLCertVerificationError) else None,
    )


def _read_status(error: BaseException) -> int | None:
    """Return the HTTP status of ``error``. A gateway that has already sent 200 names the real one in the body."""
    status = getattr(error, "status_code", None)
    body = getattr(error, "body", None)
    if status == 200 and isinstance(body, dict) and re.fullmatch("[45][0-9]{2}", str(body.get("code"))):
        return int(body["code"])
    return status if isinstance(status, int) else None


def _walk_cause_chain(error: BaseException | None) -> Iterator[BaseException]:
    """Yield ``error`` and the chain of its causes, each once.

    CrewAI wraps some errors, and makes others their own cause.
    """
    seen_ids = set()
    while error is not None and id(error) not in seen_ids:
        seen_ids.add(id(error))
        yield error
        error = error.__cause__ or error.__context__
