"""What the crew of a split proposes, and what it asks the bot. Its input is a :class:`bot.crews.brief.Brief`.

Every text of a proposal is a model's, so it may contain anything until it is verified.
"""

from dataclasses import dataclass
from enum import StrEnum

from bot.vocabulary import FactId

MOST_ISSUES = 15
TITLE_LIMIT = 120
BODY_LIMIT = 2_000
QUOTE_LIMIT = 240
"""Limits of one proposal. Lengths are in code points; the last also applies to the reason for leaving a line out."""


@dataclass(frozen=True, slots=True)
class ProposedIssue:
    """``key`` names it within the proposal. ``repository``: as the readers of the plan would type it.

    ``body``: Markdown, with the acceptance criteria. ``needs``: keys of other proposed issues, and existing items such
    as ``api#12``. ``quote``: the words of the plan that it serves. ``lines``: the open lines that it covers.
    """

    key: str
    repository: str
    title: str
    body: str
    skills: tuple[str, ...]
    needs: tuple[str, ...]
    quote: str
    lines: tuple[FactId, ...]


@dataclass(frozen=True, slots=True)
class LeftOut:
    """An open line of the plan for which no issue is proposed. ``why`` is empty if nobody gave a reason."""

    line: FactId
    why: str


@dataclass(frozen=True, slots=True)
class Proposal:
    """``lines_read``: how many of the open lines the planner got, if the plan did not fit its context. ecos sets it."""

    issues: tuple[ProposedIssue, ...]
    left_out: tuple[LeftOut, ...]
    lines_read: int | None = None


class Lookup(StrEnum):
    """What a crew can ask the bot. The last is no tool of an agent."""

    SEARCH = "search_items"
    ITEM = "read_item"
    REPOSITORIES = "list_repositories"
    README = "read_readme"
    CHECK = "check"


@dataclass(frozen=True, slots=True)
class Question:
    """``argument``: words to search for, the name of an item or repository, or a proposal as JSON."""

    lookup: Lookup
    argument: str
