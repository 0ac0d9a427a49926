"""Takes a person's feedback for a whole plan, and tells agents who else got it.

``features/agents/split/plan_feedback`` routes it.
"""

from itertools import takewhile
from typing import ClassVar

from bot.basics.vocabulary import IssueId, RepoId
from bot.orchestrator.inputs.command_answer import CommandAnswer
from bot.record.detail import FeatureDetail
from bot.record.kind import kind
from bot.record.message import Message
from bot.record.text import TextLookup
from bot.state.feature_tables.plan_feedback import PLAN_FEEDBACK, PlanFeedback, PlanFeedbackNoted, list_plan_feedback
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.state.visibility import may_readers_know, may_show_code

MAX_WAITING_PLAN_FEEDBACK = 20
"""How many wishes for one plan may wait for its planner."""
FEEDBACK_KEY_PREFIX = "remark:"
"""Begins the key of a request from the review page or from feedback. Their number is limited where they are made."""


@kind("plan-takes-wishes")
class PlanTakesFeedback(FeatureDetail):
    """The ``item`` that a command names is a plan that agents work on."""

    item: IssueId


@kind("wish-accepted")
class PlanFeedbackAccepted(Message):
    """The reply that feedback for the plan ``item`` is recorded."""

    item: IssueId


@kind("wish-refused")
class PlanFeedbackRefused(Message):
    """The refusal of feedback that has no words, or else of one too many."""

    failed: ClassVar[bool] = True

    lacks_words: bool


def admit_plan_feedback(plan: IssueId, feedback: PlanFeedback, state: State) -> CommandAnswer:
    """Store the new ``feedback``. The caller has checked the person's right at ``plan``."""
    if sum(earlier.is_with_planner for earlier in list_plan_feedback(plan, state)) >= MAX_WAITING_PLAN_FEEDBACK:
        return CommandAnswer(PlanFeedbackRefused(lacks_words=False))
    return CommandAnswer(PlanFeedbackAccepted(plan), (PlanFeedbackNoted(plan, feedback.key, feedback),))


def format_request_key(feedback: PlanFeedback, recipient: IssueId) -> str:
    return f"{FEEDBACK_KEY_PREFIX}{feedback.key}:{recipient.repo}:{recipient.number}"


def describe_other_recipients(feedback: PlanFeedback, recipient: IssueId, state: State) -> str:
    """Return the paragraph that follows ``feedback`` for the agent of ``recipient``, if others got it too."""
    names = ", ".join(
        str(get_issue_ref(state, other))
        for other in feedback.recipients
        if other != recipient and other in state.items and may_readers_know(state, other.repo, recipient.repo)
    )
    return (
        f"\n\n(From ecos: this is about the whole plan, and went to {names} too. Do only your part.)" if names else ""
    )


def find_plan_feedback_of_request(request_key: str, state: State) -> tuple[IssueId, PlanFeedback, IssueId] | None:
    """Return the plan, the feedback and its recipient, if a request for a repair is from feedback."""
    found = (
        (plan, feedback, recipient)
        for plan, plan_feedback in PLAN_FEEDBACK.of(state).items()
        for feedback in plan_feedback
        for recipient in feedback.recipients
        if format_request_key(feedback, recipient) == request_key
    )
    return next(found, None)


def list_earlier_plan_feedback(plan: IssueId, feedback: PlanFeedback, state: State) -> list[PlanFeedback]:
    return [*takewhile(lambda other: other.key != feedback.key, list_plan_feedback(plan, state))]


def read_planner_reply(feedback: PlanFeedback, readers: RepoId, state: State, get_text: TextLookup) -> str:
    """Return the reply to ``feedback``, unless it may describe code that ``readers`` may not see."""
    may_show = all(may_show_code(state, repo, readers) for repo in feedback.sources)
    return (get_text(feedback.reply) or "") if feedback.reply and may_show else ""
