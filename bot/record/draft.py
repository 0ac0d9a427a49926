"""Types for drafts: purpose, author, why a crew failed, what it used, and the result of ``ecos research``."""

from enum import StrEnum

from bot.frozen import dataclass
from bot.record.inbound import FeatureInbound
from bot.record.kind import kind
from bot.vocabulary import DAY, DraftId, Duration, IssueId, TextId

EXPIRY = Duration(14 * DAY)
"""How long a proposal waits for an answer."""


class Purpose(StrEnum):
    """What a draft is for. Most purposes have their own section in the issue, named like their value."""

    LINK_THEORY = "link-theory"
    """Which linked work does which parts of a master issue's plan."""
    FINDINGS = "findings"
    """The findings and decisions of the issue's sessions."""
    UPDATES = "updates"
    """What the issue says about linked master issues, beside their state."""
    SUMMARY = "summary"
    CHANGELOG = "changelog"
    BIBLIOGRAPHY = "bibliography"
    SPLIT = "split"
    """The issues that a plan lacks."""
    LINES = "lines"
    """Edits of the plan's own lines."""


SECTION_PURPOSES = (
    Purpose.LINK_THEORY,
    Purpose.FINDINGS,
    Purpose.UPDATES,
    Purpose.SUMMARY,
    Purpose.CHANGELOG,
    Purpose.BIBLIOGRAPHY,
)
"""The purposes whose approved draft becomes a section."""


class Engine(StrEnum):
    """Who wrote a draft. ``PERSON``: somebody with the right to do so edited the proposal."""

    TEMPLATE = "template"
    CREW = "crew"
    PERSON = "person"


class CrewFault(StrEnum):
    """Why no crew wrote a draft. The value may be shown anywhere; the error text with it may quote people."""

    ABSENT = "absent"
    """There is no Python interpreter for crews."""
    LATE = "late"
    BROKEN = "broken"
    """A process ended too early, or sent a malformed message."""
    UNPAID = "unpaid"
    """The budget does not allow the next call."""
    UNANSWERED = "unanswered"
    """The model gave no usable answer, and no other value says why."""
    TIMEOUT = "timeout"
    """Of one call; ``LATE`` is for the whole run."""
    UNREACHABLE = "unreachable"
    DENIED = "denied"
    NOT_FOUND = "not-found"
    NO_API = "no-api"
    """The server's answer has not the form of the provider's API."""
    BUSY = "busy"
    """Too many requests, or an error of the server."""
    TOO_LONG = "too-long"
    """Not even a part of the plan fits the model's context."""
    UNAPPROVED = "unapproved"
    """An agent may not read the plan, so no crew may."""
    REFUSED = "refused"
    UNFOUNDED = "unfounded"
    """This value and the previous one are no longer used. Old logs may contain them."""
    EMPTY = "empty"
    """There is nothing to report, so nothing is written."""
    NO_PLAN = "no-plan"
    """The issue's text contains no plan, so nothing is written."""
    UNGROUNDED = "ungrounded"
    """The source texts are gone, or may not be shown any more, so nothing is written."""


@dataclass(frozen=True, slots=True)
class Spent:
    """What a language model used: calls, tokens in and out, milliseconds, and millionths of a dollar."""

    calls: int = 0
    tokens: int = 0
    millis: int = 0
    micros: int = 0

    def up_to(self, other: "Spent") -> "Spent":
        """The smaller of the two values in each field."""
        return Spent(
            min(self.calls, other.calls),
            min(self.tokens, other.tokens),
            min(self.millis, other.millis),
            min(self.micros, other.micros),
        )

    def less(self, other: "Spent") -> "Spent":
        """What is left when ``other`` is spent; never less than 0."""
        return Spent(
            max(0, self.calls - other.calls),
            max(0, self.tokens - other.tokens),
            max(0, self.millis - other.millis),
            max(0, self.micros - other.micros),
        )

    def __add__(self, other: "Spent") -> "Spent":
        return Spent(
            self.calls + other.calls,
            self.tokens + other.tokens,
            self.millis + other.millis,
            self.micros + other.micros,
        )


class SyncOutcome(StrEnum):
    """``WAITING``: an open proposal has the same text. ``AWAY``: a service did not answer."""

    PROPOSED = "proposed"
    UNCHANGED = "unchanged"
    WAITING = "waiting"
    EMPTY = "empty"
    AWAY = "away"
    MUTED = "muted"
    PRIVATE = "private"


@kind("papers-checked")
class PapersChecked(FeatureInbound):
    """``body``: the bibliography, proposed or not. ``stamp``: the issue's stamp when it was read."""

    draft: DraftId
    item: IssueId
    outcome: SyncOutcome
    body: TextId | None = None
    stamp: str = ""
    complete: bool = False
