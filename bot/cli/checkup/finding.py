"""One line of ``ecos doctor``: what was checked, the result, and how to fix it."""

from dataclasses import dataclass
from enum import StrEnum


class Status(StrEnum):
    """In the order in which the lines are printed."""

    WRONG = "wrong"
    """It cannot work like this."""
    WARN = "warn"
    """It works, or its check failed; somebody should look at it."""
    SKIP = "skip"
    """It cannot be checked from here, or not yet; nothing points to a fault."""
    OK = "ok"
    """This run has seen that it is so."""


@dataclass(frozen=True, slots=True)
class Finding:
    verdict: Status
    about: str
    words: str

    def __str__(self) -> str:
        return f"{self.verdict:<5}  {self.about}: {self.words}"


def ok(about: str, words: str) -> Finding:
    return Finding(Status.OK, about, words)


def skip(about: str, words: str) -> Finding:
    return Finding(Status.SKIP, about, words)


def warn(about: str, words: str) -> Finding:
    return Finding(Status.WARN, about, words)


def wrong(about: str, words: str) -> Finding:
    return Finding(Status.WRONG, about, words)
