"""The error with which a plan file is refused."""

from enum import Enum, auto

from bot.errors import UserMistake
from bot.text.plain import plain

SHOWN_PATH = 200
"""Code points of a path in a refusal."""


class Reason(Enum):
    NO_RIGHT = auto()
    NOT_FOUND = auto()
    TOO_LARGE = auto()
    NO_TEXT = auto()
    NO_PLAN = auto()
    ISSUE_MOVED = auto()
    ISSUE_CLOSED = auto()
    ISSUE_TOO_LONG = auto()
    CHANGED = auto()
    NOT_WRITTEN = auto()


class FileRefused(UserMistake):
    """Its message is for the terminal. The dashboard says ``reason`` in its own language."""

    def __init__(self, path: str, reason: Reason, why: str) -> None:
        super().__init__(f"Nothing was written for {plain(path, SHOWN_PATH)}: {why}")
        self.reason = reason
