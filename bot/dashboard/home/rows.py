"""Defines the data of the home page. The names of the fields are those of its JSON version."""

from dataclasses import dataclass
from enum import StrEnum
from typing import TypedDict

from bot.basics.vocabulary import IssueId
from bot.dashboard.agent_rows import ClaimRow
from bot.dashboard.plan_rows import SummaryRow
from bot.dashboard.questions import QuestionRow
from bot.dashboard.runs.rows import ProfileRow, ProgramRow, RunRow
from bot.dashboard.signals import DraftRow, SignalRow
from bot.dashboard.starting.first_steps import FirstSteps, PlanFileList
from bot.dashboard.starting.preflight import BaseTestNotice
from bot.features.oversight.awareness.next_step.step import StepKind
from bot.features.oversight.awareness.next_step.wording import StepDescription
from bot.features.oversight.awareness.stage.description import StageDescription
from bot.features.oversight.review.data import NamedItem


@dataclass(frozen=True)
class Group[Row]:
    """The first rows of a list, and the length of the whole list."""

    rows: list[Row]
    total: int

    @property
    def omitted_count(self) -> int:
        return self.total - len(self.rows)


@dataclass(frozen=True)
class MergeRow:
    """What has become of the request to merge a pull request."""

    by: str
    stage: str
    words: str
    fact: str
    """The ``words`` without their commands, since the row leads to the review."""
    asked_for: NamedItem
    """The plan or pull request whose merge was requested. After a stop, that is the one to merge again."""
    needs_nobody: bool
    """Whether the merge waits only for ecos or for running checks."""


@dataclass(frozen=True)
class ReviewRow:
    """A pull request that waits for a review."""

    item: NamedItem
    issue: NamedItem | None
    by: str
    since: str | None
    waits_for: list[NamedItem]
    """The first of the items that must be done or merged before it."""
    waits: int
    unread: int
    """The number of its dependencies that ecos cannot resolve."""
    failing: bool
    never_started: bool
    """Whether it is ``failing`` only since GitHub did not start its jobs."""
    approved: bool
    merge: MergeRow | None
    in_plan: bool
    """Whether pages show its plan in its place."""
    worth_a_look: int
    next_step: StepDescription
    may_take_step: bool = True


@dataclass(frozen=True)
class PlanToReview:
    """A plan with pull requests that wait for a review."""

    item: NamedItem
    pull_requests: int
    worth_a_look: int
    next_step: StepDescription
    is_being_merged: bool = False
    """Whether the plan's request to merge waits for each of those pull requests."""
    pull_urls: tuple[str, ...] = ()
    """The addresses of those pull requests, if they have rows of their own."""
    may_take_step: bool = True


@dataclass(frozen=True)
class Reviews(Group[ReviewRow]):
    """All pull requests that wait for a review."""

    plans: list[PlanToReview]
    """The plans that are reviewed as a whole."""


@dataclass(frozen=True)
class FoundNeeds:
    """What needs the user, as it is cached. Rows that depend on a viewer's access are only named."""

    questions: Group[IssueId]
    obstacles: Group[SignalRow]
    profiles: list[str]
    stopped: Group[IssueId]
    drafts: Group[DraftRow]
    dropped: Group[SignalRow]
    reviews: Reviews


class Needs(TypedDict):
    """What needs one viewer, for ``home/needs.html``."""

    questions: Group[QuestionRow]
    obstacles: Group[SignalRow]
    profiles: Group[ProfileRow]
    stopped: Group[RunRow]
    drafts: Group[DraftRow]
    dropped: Group[SignalRow]
    reviews: Reviews


class PlanRisk(StrEnum):
    """What endangers a plan, the worst first."""

    STUCK = "stuck"
    """The plan has open work, but none of it is ready or under way."""
    STALLED = "stalled"
    """The first item of the plan's critical path does not move."""
    GROWING = "growing"
    QUIET = "quiet"
    """Nothing was finished for some weeks."""


class PlanRow(SummaryRow):
    """What the home page adds to the summary that a plan's own page has too."""

    activity: str
    last_progress: str | None
    risk: PlanRisk | None
    drafts: int
    stage: StageDescription | None
    next_step: StepKind | None
    """It is None for a plan without a stage."""


class ExternalClaimRow(ClaimRow):
    """The claim of an agent that works without ``ecos run``."""

    silent_hours: int


class Overview(TypedDict):
    """The lists and notices that are the same for all who see the same repositories."""

    attention: list[SignalRow]
    stands_back: str | None
    out_of_reach: str | None
    advice: list[SignalRow]
    claims: Group[ExternalClaimRow]
    plans_to_review: list[PlanToReview]
    masters: list[PlanRow]


@dataclass(frozen=True)
class Failures:
    """How much ecos itself could not do. The page of the queues has the details."""

    parked_events: int = 0
    writes: int = 0


class HomeActions(TypedDict):
    """What one viewer can start, stop or fix now. It is not cached."""

    first_steps: FirstSteps
    plan_files: PlanFileList
    can_type_plan: bool
    can_skip_planning: bool
    running: list[RunRow]
    jobs: list[ProgramRow]
    paused: list[ProfileRow]
    base_tests: list[BaseTestNotice]
    today: str
    failures: Failures
    plan_to_adopt: NamedItem | None


class HomePage(Overview, Needs, HomeActions):
    """All data of the home page."""
