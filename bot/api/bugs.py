"""Turns a bug in the code that answers a call into an error that its caller can tell from an outage."""

import traceback
from collections.abc import Iterator
from contextlib import contextmanager

import structlog

from bot.basics.errors import OperationFailed, Outage, UserMistake

log = structlog.get_logger()

_logged_bugs: set[tuple[str, type[Exception], str, int | None]] = set()
"""The subject, type, file and line of each bug that the log has. Callers repeat their calls."""


@contextmanager
def convert_bugs(subject: str) -> Iterator[None]:
    """Raise OperationFailed in place of an unexpected error of the block, and log its traceback once.

    The caller learns only the error's type, since its message may hold what that caller must not see.
    """
    try:
        yield
    except Outage, UserMistake, TimeoutError:
        raise
    except Exception as error:
        frame = traceback.extract_tb(error.__traceback__)[-1]
        bug = subject, type(error), frame.filename, frame.lineno
        if bug not in _logged_bugs:
            _logged_bugs.add(bug)
            log.exception("a call has met a bug", subject=subject)
        raise OperationFailed(
            f"{subject} has met a bug in ecos ({type(error).__name__}): report it with the traceback in the bot's log"
        ) from None
