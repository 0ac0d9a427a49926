"""Defines the error with which a plan file is refused."""

from enum import Enum, auto

from bot.basics.errors import UserMistake
from bot.text.plain import to_plain_line

MAX_SHOWN_PATH_CHARS = 200
"""The maximum length of a path in the message of a refusal, in code points."""


class FileRefusalReason(Enum):
    NO_RIGHT = auto()
    NOT_FOUND = auto()
    TOO_LARGE = auto()
    NO_TEXT = auto()
    NO_PLAN = auto()
    NO_WORK = auto()
    TOO_MANY_ISSUES = auto()
    NO_REPOSITORY = auto()
    UNKNOWN_REPOSITORY = auto()
    NO_MATCH = auto()
    UNKNOWN_LANGUAGE = auto()
    NOT_SEARCHED = auto()
    TOO_MANY_REPOSITORIES = auto()
    PRIVATE_NAME = auto()
    NEEDS_MODEL = auto()
    ISSUE_MOVED = auto()
    ISSUE_CLOSED = auto()
    ISSUE_TOO_LONG = auto()
    CHANGED = auto()
    NOT_WRITTEN = auto()


class FileRefused(UserMistake):
    """Raised when no master issue is written for a plan file, or for a typed plan, whose ``path`` is empty.

    Its message is for the terminal. The dashboard says ``reason`` in its own language, followed by ``subject``.
    """

    def __init__(self, path: str, reason: FileRefusalReason, explanation: str, subject: str = "") -> None:
        for_path = f" for {to_plain_line(path, MAX_SHOWN_PATH_CHARS)}" if path else ""
        super().__init__(f"Nothing was written{for_path}: {explanation}")
        self.reason = reason
        self.explanation = explanation
        self.subject = subject
