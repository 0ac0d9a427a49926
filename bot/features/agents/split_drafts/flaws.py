"""Defines the flaws that a draft can have."""

from collections.abc import Iterable
from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId


class DraftFlaw(StrEnum):
    """The kind of problem that a proposed issue, or a line that no issue covers, can have."""

    MALFORMED = "malformed"
    """The issue's key is invalid or taken, its title is empty, or a skill is not one word."""
    TOO_LONG = "too-long"
    """The issue's title or body is too long, or it has too many skills or dependencies."""
    TOO_MANY = "too-many"
    REPOSITORY = "repository"
    """The issue's repository is not among those of :func:`list_destination_repos`."""
    UNKNOWN_ITEM = "unknown-item"
    CYCLE = "cycle"
    DUPLICATE = "duplicate"
    NO_QUOTE = "no-quote"
    NO_CRITERIA = "no-criteria"
    MENTION = "mention"
    COMMAND = "command"
    MARKUP = "markup"
    """The issue has HTML, an image, or anything else that a reader would not see."""
    ADDRESS = "address"
    """The issue has a link or URL that the plan does not have.

    In code, only a URL that a command fetches from another machine counts.
    """
    HIDDEN_NAME = "hidden-name"
    PRIVATE_CODE = "private-code"
    UNCOVERED = "uncovered"
    PASSAGES = "passages"
    """The issue names a passage that the plan does not have."""


class DraftProblem(Record):
    """A flaw that was found in a draft. It contains no words of a model."""

    key: str
    """The key of the issue, if that key is valid, or the id of an uncovered line."""
    flaw: DraftFlaw
    item: IssueId | None = None
    """The existing item that the issue repeats, or that would wait for it."""


def list_flaws(problems: Iterable[DraftProblem]) -> tuple[str, ...]:
    """List each flaw of ``problems`` once. Uncovered lines count only alone, since each dropped issue leaves some."""
    flaws = dict.fromkeys(problem.flaw for problem in problems)
    return tuple(flaw.value for flaw in flaws if flaw is not DraftFlaw.UNCOVERED or len(flaws) == 1)
