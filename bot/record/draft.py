"""Defines the log's types for drafts: purpose, author, why a crew failed, its usage, and the result of ``ecos
research``.
"""

from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import DAY, DraftId, Duration, IssueId, TextId
from bot.record.inbound import FeatureInbound
from bot.record.kind import kind
from bot.record.log_text import LogFormatter

MAX_CHOSEN_REPOSITORIES = 200
"""The most repositories that one split can be for."""
DRAFT_EXPIRY = Duration(14 * DAY)
"""How long a draft waits for an answer."""


class RepeatPeriod(StrEnum):
    """How often an approved script or copy is repeated."""

    DAY = "day"
    WEEK = "week"


PERIOD_BY_WORD = {
    "day": RepeatPeriod.DAY,
    "jour": RepeatPeriod.DAY,
    "week": RepeatPeriod.WEEK,
    "semaine": RepeatPeriod.WEEK,
}


class DraftPurpose(StrEnum):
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
    DraftPurpose.LINK_THEORY,
    DraftPurpose.FINDINGS,
    DraftPurpose.UPDATES,
    DraftPurpose.SUMMARY,
    DraftPurpose.CHANGELOG,
    DraftPurpose.BIBLIOGRAPHY,
)
"""The purposes whose approved draft becomes a section."""


class DraftAuthorKind(StrEnum):
    """Who or what wrote a draft."""

    TEMPLATE = "template"
    CREW = "crew"
    PERSON = "person"
    """Somebody with the right to do so edited the draft."""


class CrewFault(StrEnum):
    """The reason why a crew did not write a draft.

    The value may be shown anywhere, but the error text that comes with it may quote people.
    """

    ABSENT = "absent"
    """There is no Python interpreter for crews."""
    LATE = "late"
    """The whole crew run took too long."""
    BROKEN = "broken"
    """A process ended too early, or sent a malformed message."""
    UNPAID = "unpaid"
    """The budget does not allow the next call."""
    UNANSWERED = "unanswered"
    """The model gave no usable answer, and no other value says why."""
    TIMEOUT = "timeout"
    """One call to the model timed out. ``LATE`` is the timeout of the whole crew run."""
    UNREACHABLE = "unreachable"
    DENIED = "denied"
    NO_KEY = "no-key"
    """The server refused access, and the key that the settings name is not set."""
    NOT_FOUND = "not-found"
    NO_API = "no-api"
    """The server's response is not in the format of the provider's API."""
    BUSY = "busy"
    """The provider reported too many requests, or a server error."""
    TOO_LONG = "too-long"
    """Not even a part of the plan fits the model's context."""
    PROMPT_CUT = "prompt-cut"
    """The model's server read only a part of the prompt."""
    ANSWER_CUT = "answer-cut"
    """The answer was cut off because the model's context was full."""
    ANSWER_LIMIT = "answer-limit"
    """The answer was cut off at the limit that ecos had set."""
    UNAPPROVED = "unapproved"
    """An agent may not read the plan, so no crew may."""
    REFUSED = "refused"
    UNFOUNDED = "unfounded"
    """``REFUSED`` and ``UNFOUNDED`` are no longer used. Old logs may contain them."""
    EMPTY = "empty"
    """There is nothing to report, so nothing is written."""
    NO_PLAN = "no-plan"
    """The issue's text contains no plan, so nothing is written."""
    UNGROUNDED = "ungrounded"
    """The source texts are gone, or may not be shown any more, so nothing is written."""
    NO_RUNNER = "no-runner"
    """No runner took the job. This value and those below are for a profile's agent that works in place of a crew."""
    NO_CHECKOUT = "no-checkout"
    AGENT_NOT_ALLOWED = "agent-not-allowed"
    AGENT_PAUSED = "agent-paused"
    AGENT_LIMIT = "agent-limit"
    AGENT_FAILED = "agent-failed"
    AGENT_STOPPED = "agent-stopped"
    NO_ANSWER_FILE = "no-answer-file"
    HUGE_ANSWER = "huge-answer"
    INVALID_ANSWER = "invalid-answer"
    """A crew can have this value too."""
    UNKNOWN_ISSUE = "unknown-issue"
    """This value and those below are for a well-formed answer to feedback, by an agent or a crew."""
    UNFIT_ISSUES = "unfit-issues"
    EMPTY_ANSWER = "empty-answer"


class ModelUsage(Record):
    """The resources that calls to a language model used."""

    calls: int = 0
    tokens: int = 0
    """The input and output tokens together."""
    millis: int = 0
    """The time in milliseconds."""
    micros: int = 0
    """The cost in millionths of a dollar."""

    def cap_at(self, other: ModelUsage) -> ModelUsage:
        """Return this usage with each field limited to its value in ``other``."""
        return ModelUsage(
            min(self.calls, other.calls),
            min(self.tokens, other.tokens),
            min(self.millis, other.millis),
            min(self.micros, other.micros),
        )

    def subtract(self, other: ModelUsage) -> ModelUsage:
        """Return what is left when ``other`` is spent. No field falls below 0."""
        return ModelUsage(
            max(0, self.calls - other.calls),
            max(0, self.tokens - other.tokens),
            max(0, self.millis - other.millis),
            max(0, self.micros - other.micros),
        )

    def __add__(self, other: ModelUsage) -> ModelUsage:
        return ModelUsage(
            self.calls + other.calls, self.tokens + other.tokens, self.millis + other.millis, self.micros + other.micros
        )


class BibliographyCheckOutcome(StrEnum):
    """The outcome of checking an issue's papers for its bibliography."""

    PROPOSED = "proposed"
    UNCHANGED = "unchanged"
    WAITING = "waiting"
    """An open draft already has the same text."""
    EMPTY = "empty"
    AWAY = "away"
    """A service did not answer."""
    MUTED = "muted"
    PRIVATE = "private"


@kind("papers-checked")
class BibliographyPapersChecked(FeatureInbound):
    """The event that reports the result of ``ecos research``: the papers of ``item`` were checked."""

    draft: DraftId
    item: IssueId
    outcome: BibliographyCheckOutcome
    body: TextId | None = None
    """The text of the bibliography, whether or not it was proposed."""
    stamp: str = ""
    """The stamp that the issue had when it was read."""
    complete: bool = False

    def describe(self, log: LogFormatter) -> str:
        return f"draft {self.draft} of {log.format_item(self.item)}: the check of references ended as {self.outcome}"
