"""The table of feedback on plans that agents work on. ``features/agents/split/plan_feedback`` moves it on."""

from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import DraftId, Index, Instant, IssueId, RepoId, TextId
from bot.record.draft import CrewFault
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.record.snapshots import Actor
from bot.record.text import Span
from bot.state.feature_tables.run_requests import RunRequest
from bot.state.model import State
from bot.state.tables import FeatureTable, prefer_new_item_row


class PlanFeedbackStage(StrEnum):
    """How far feedback has got."""

    WAITING = "waiting"
    PLANNING = "planning"
    FAILED = "failed"
    """The planner gave no usable answer, and ecos is about to go on without one."""
    PROPOSED = "proposed"
    """Its new issues wait for an approval, or are being filed."""
    FILED = "filed"
    REJECTED = "rejected"
    ANSWERED = "answered"
    UNANSWERED = "unanswered"


class PlanFeedback(Record):
    """A person's words on a whole plan, and what became of them."""

    key: str
    by: Actor
    words: Span
    at: Instant
    """When ecos read it."""
    written: Instant
    agent: str = ""
    """The profile that plans it, if the bot has no planner of its own, or that has failed to plan it."""
    stage: PlanFeedbackStage = PlanFeedbackStage.WAITING
    draft: DraftId | None = None
    """The split in which the planner reads it."""
    run_request: RunRequest | None = None
    """The request that its new issues get."""
    fault: CrewFault | None = None
    reply: TextId | None = None
    """The planner's own words."""
    sources: tuple[RepoId, ...] = ()
    """The repositories whose code ``reply`` may describe."""
    recipients: tuple[IssueId, ...] = ()
    """The issues, or whole pull requests, that it is for."""
    pending: tuple[IssueId, ...] = ()
    """The recipients that have no pull request yet."""
    unbegun: tuple[IssueId, ...] = ()
    """The recipients that read it with their task, and so need no repair."""
    missed: tuple[IssueId, ...] = ()
    """What it concerns and cannot reach: the person has no right there, or the item was closed."""
    flaws: tuple[str, ...] = ()
    """Why ecos refused all that a planner proposed, as the macro ``flaw_name`` names it."""

    @property
    def is_with_planner(self) -> bool:
        return self.stage in (PlanFeedbackStage.WAITING, PlanFeedbackStage.PLANNING, PlanFeedbackStage.FAILED)

    @property
    def is_unanswered(self) -> bool:
        """Whether a part of it has reached nobody, and will not by itself."""
        return self.stage is PlanFeedbackStage.UNANSWERED or bool(self.missed)


PLAN_FEEDBACK = FeatureTable("wishes", IssueId, tuple[PlanFeedback, ...], whole=True, carried=prefer_new_item_row)
"""The feedback on each plan, oldest first. Feedback on an issue without a pull request is kept under that issue."""


@kind("wish-noted")
class PlanFeedbackNoted(Fact):
    """The feedback ``key`` on the plan ``item`` is new or has changed. Without ``wish``, it is forgotten."""

    item: IssueId
    key: str
    wish: PlanFeedback | None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        by_key: dict[str, PlanFeedback | None] = {
            feedback.key: feedback for feedback in list_plan_feedback(self.item, branch)
        }
        by_key[self.key] = self.wish
        PLAN_FEEDBACK.put(branch, self.item, tuple(filter(None, by_key.values())), index)

    def describe(self, log: LogFormatter) -> str:
        return f"feedback for {log.format_item(self.item)}: {self.wish.stage if self.wish else 'forgotten'}"


def list_plan_feedback(plan: IssueId, state: State) -> tuple[PlanFeedback, ...]:
    return PLAN_FEEDBACK.of(state).get(plan, ())


def list_early_feedback(issue: IssueId, state: State) -> list[PlanFeedback]:
    """List the feedback that came before ``issue`` had a pull request, without what has become a repair."""
    return [
        feedback
        for feedback in list_plan_feedback(issue, state)
        if issue in (*feedback.pending, *feedback.unbegun, *feedback.missed)
    ]


def find_plan_feedback_of_draft(plan: IssueId, draft: DraftId, state: State) -> PlanFeedback | None:
    return next((feedback for feedback in list_plan_feedback(plan, state) if feedback.draft == draft), None)


def may_grow_by_plan_feedback(plan: IssueId, state: State) -> bool:
    """Return whether feedback for ``plan`` is with the planner, or its new issues are not filed yet."""
    return any(
        feedback.is_with_planner or feedback.stage is PlanFeedbackStage.PROPOSED
        for feedback in list_plan_feedback(plan, state)
    )
