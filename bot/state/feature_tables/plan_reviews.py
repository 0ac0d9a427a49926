"""The table of the reviews that hold all pull requests of a shared run against its plan.

``features/agents/runs`` writes the table. A merge warns of objections, and is never held by them.
"""

from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId, RepoId, TextId
from bot.state.feature_tables.bookings import Usage
from bot.state.tables import FeatureTable

PullHeads = tuple[tuple[IssueId, str], ...]
"""Pull requests, each with its head commit, sorted."""


class PlanReviewStage(StrEnum):
    """How far the review of a plan has got, or why it has no result."""

    RUNNING = "running"
    DONE = "done"
    FAILED = "failed"
    BAD_ANSWER = "bad-answer"
    LIMIT = "limit"
    WAITS_FOR_LIMIT = "waits-for-limit"
    """It has not begun, since its profile is paused or has used up its day."""
    UNVOUCHED = "unvouched"
    """Its agent has not begun, since it may not read the plan's text, or the commits that somebody has pushed."""
    CODE_WITHHELD = "code-withheld"
    """It has not begun, since the plan's readers may see the code of none of its pull requests."""


class PlanReview(Record):
    """The newest review of a plan, by the agent of ``profile``."""

    profile: str
    stage: PlanReviewStage
    heads: PullHeads
    """The open pull requests of the shared run, also those that the reviewer did not get."""
    repos: tuple[RepoId, ...]
    """The repositories whose code the reviewer got."""
    name: str = ""
    """The name of its booking."""
    number: int = 0
    """How many reviews of these pull requests have begun."""
    findings: TextId | None = None
    """The reviewer's findings as JSON, if it has any. Until it has a result, those of the review before it stay."""
    total: Usage = Usage()
    """What all reviews of the plan have used."""
    ended: Instant = Instant(0)
    """When it has ended. That stays 0 if its runner was lost, so that another one may begin at once."""
    earlier_repos: tuple[RepoId, ...] = ()
    """The repositories whose code the earlier reviewer got, while ``findings`` are that one's."""

    @property
    def awaits_consent(self) -> bool:
        """Whether it waits until a push is allowed. Only the runner finds that out, so the review was booked."""
        return self.stage is PlanReviewStage.UNVOUCHED and bool(self.name)

    @property
    def quotable_repos(self) -> tuple[RepoId, ...]:
        """The repositories whose code ``findings`` may quote."""
        return tuple(dict.fromkeys((*self.repos, *self.earlier_repos)))


PLAN_REVIEWS = FeatureTable("plan-reviews", IssueId, PlanReview)
