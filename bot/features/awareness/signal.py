"""What an awareness rule finds, and which rules people have silenced. ``features/awareness`` writes the table."""

from enum import StrEnum

from bot.frozen import dataclass
from bot.state.tables import FeatureTable, prefer_new_item_row
from bot.vocabulary import Instant, IssueId


class Concern(StrEnum):
    """The ids of the awareness rules, the most urgent first."""

    QUESTION = "question"
    NOT_PLANNED = "not-planned"
    RUNNER = "runner"
    CI_NOT_STARTED = "ci-not-started"
    BASE_FAILS = "base-fails"
    RERUN = "rerun"
    GIVEN_BACK = "given-back"
    UNREPAIRED = "unrepaired"
    CIRCLE = "circle"
    DROPPED = "dropped"
    CRITICAL_PATH = "critical-path"
    UNBLOCKED = "unblocked"
    UNAPPROVED = "unapproved"
    CLOSED_PARENT = "closed-parent"
    CLOSABLE = "closable"
    UNOWNED = "unowned"
    SCOPE = "scope"
    STALE = "stale"
    ORPHAN = "orphan"


NEEDS = frozenset(
    {
        Concern.QUESTION,
        Concern.NOT_PLANNED,
        Concern.RUNNER,
        Concern.CI_NOT_STARTED,
        Concern.BASE_FAILS,
        Concern.RERUN,
        Concern.GIVEN_BACK,
        Concern.UNREPAIRED,
        Concern.DROPPED,
        Concern.UNAPPROVED,
    }
)
"""The rules whose work stops until a person acts. The others are only worth a look."""

FIGURES = {
    Concern.QUESTION: (),
    Concern.NOT_PLANNED: (),
    Concern.RUNNER: (),
    Concern.CI_NOT_STARTED: ("waiting", "refused"),
    Concern.BASE_FAILS: ("waiting",),
    Concern.RERUN: ("waiting",),
    Concern.GIVEN_BACK: ("times",),
    Concern.UNREPAIRED: ("times",),
    Concern.CIRCLE: ("others", "of_parts"),
    Concern.CRITICAL_PATH: ("waiting", "has_worker"),
    Concern.UNBLOCKED: ("days",),
    Concern.UNAPPROVED: (),
    Concern.CLOSED_PARENT: ("parts",),
    Concern.DROPPED: ("dropped",),
    Concern.CLOSABLE: ("total",),
    Concern.UNOWNED: ("waiting", "urgent"),
    Concern.SCOPE: ("added", "closed"),
    Concern.STALE: ("days", "usual_days"),
    Concern.ORPHAN: ("planned", "issues"),
}
"""The names of each rule's figures. Where a sentence lists items, the first is their number."""


@dataclass(frozen=True, slots=True)
class Signal:
    """``rule`` applies to ``item`` from ``since`` on, because of the items in ``evidence``.

    ``figures``: the numbers of its sentence. ``weight``: how many open items it affects.
    """

    rule: Concern
    item: IssueId
    since: Instant
    evidence: tuple[IssueId, ...] = ()
    figures: tuple[int, ...] = ()
    weight: int = 1


@dataclass(frozen=True, slots=True)
class Line:
    """A line of the brief: ``signal``, and how many ``more`` of its rule have no line."""

    signal: Signal
    more: int = 0


@dataclass(frozen=True, slots=True)
class Quiet:
    """``by``: the login of who silenced ``rule``."""

    rule: Concern
    until: Instant
    by: str


QUIET = FeatureTable("quiet", IssueId, tuple[Quiet, ...], carried=prefer_new_item_row)
"""The rules that are silenced at an item. Expired entries are not removed."""
