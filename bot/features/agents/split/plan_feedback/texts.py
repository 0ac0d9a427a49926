"""Words what became of feedback, for GitHub, the review and the log."""

from collections.abc import Iterable
from typing import ClassVar

from bot.basics.record import Record
from bot.basics.vocabulary import OPERATOR, IssueId, Language, Visibility
from bot.features.agents.repairs.plan_feedback import (
    MAX_WAITING_PLAN_FEEDBACK,
    PlanFeedbackAccepted,
    PlanFeedbackRefused,
    read_planner_reply,
)
from bot.features.plans.drafts.texts import explain_crew_fault
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.replies import render_message
from bot.record.kind import kind
from bot.record.message import Message
from bot.record.text import read_span
from bot.state.feature_tables.plan_feedback import PlanFeedback, list_early_feedback, list_plan_feedback
from bot.text.markdown.strip import strip_markdown
from bot.text.plain import to_plain_line
from bot.text.templates import Markdown, MessageTemplates
from bot.work.plan_feedback import list_open_issues
from bot.work.repairs import ignores_feedback

TEXTS = MessageTemplates(__file__)
MAX_QUOTED_CHARS = 200


@kind("wish-reported")
class PlanFeedbackReported(Message):
    """The comment that says who gets feedback for the plan ``item``, and what the planner replied."""

    waits: ClassVar[bool] = True

    item: IssueId
    wish: PlanFeedback

    def render(self, audience: Audience) -> str:
        feedback = self.wish
        words = read_span(feedback.words, audience.words) if _may_quote_plan_feedback(audience) else ""
        return TEXTS[audience.language].report(
            words=to_plain_line(words, MAX_QUOTED_CHARS),
            outcome=_render_outcome(feedback, audience, audience.language),
            lines=read_planner_reply(feedback, self.item.repo, audience.state, audience.words).splitlines(),
        )


class PlanFeedbackRow(Record, kw_only=True):
    """A wish as the review shows it."""

    by: str
    text: str
    """It is empty for a public thread."""
    stage: str
    outcome: str
    """What became of it, in ecos's words."""
    planner_reply: str
    """A model's words."""


def describe_plan_feedback(
    plan: IssueId,
    audience: Audience,
    language: Language,
    *,
    issues: Iterable[IssueId] = (),
    keeps_backticks: bool = False,
) -> list[PlanFeedbackRow]:
    """List the wishes for ``plan``, and the early remarks on ``issues``, whose words are not erased, oldest first."""
    plan_feedback = [*list_plan_feedback(plan, audience.state)]
    for issue in sorted({*issues} - {plan}):
        plan_feedback += list_early_feedback(issue, audience.state) if audience.can_see_item(issue) else ()
    readers = audience.where.id if audience.where else plan.repo
    return [
        PlanFeedbackRow(
            by=DASHBOARD_OPERATOR.login if feedback.by.id == OPERATOR else feedback.by.login,
            text=words if _may_quote_plan_feedback(audience) else "",
            stage=feedback.stage.value,
            outcome=strip_markdown(_render_outcome(feedback, audience, language), keeps_backticks=keeps_backticks),
            planner_reply=read_planner_reply(feedback, readers, audience.state, audience.words),
        )
        for feedback in sorted(plan_feedback, key=lambda feedback: feedback.at)
        if (words := read_span(feedback.words, audience.words))
    ]


def _may_quote_plan_feedback(audience: Audience) -> bool:
    """Return whether the readers are not the public. Feedback may be from a terminal, or from a private thread."""
    return audience.where is None or audience.where.visibility is not Visibility.PUBLIC


def _render_outcome(feedback: PlanFeedback, audience: Audience, language: Language) -> Markdown:
    def join_names(items: Iterable[IssueId]) -> Markdown:
        return Markdown(", ").join(audience.render_item_link(item) for item in items if audience.can_see_item(item))

    outcome = TEXTS[language].outcome(
        stage="planning" if feedback.is_with_planner else feedback.stage.value,
        why=feedback.fault
        and explain_crew_fault(
            feedback.fault, feedback.flaws, language, is_sandbox=audience.state.is_sandbox, agent=feedback.agent
        ),
        sent=join_names(item for item in feedback.recipients if item not in (*feedback.pending, *feedback.missed)),
        pending=join_names(feedback.pending),
        missed=join_names(feedback.missed),
    )
    return Markdown(" ".join(outcome.split()))


@render_message.register
def _render_acceptance(message: PlanFeedbackAccepted, audience: Audience) -> str:
    name = audience.render_short_name(message.item)
    command = f"/ecos plan {name}" if audience.where else f"ecos plan '{name}'"
    issues = list_open_issues(message.item, audience.state)
    has_script = any(ignores_feedback(issue, audience.state) for issue in issues)
    return TEXTS[audience.language].accepted(command=command, has_script=has_script)


@render_message.register
def _render_refusal(message: PlanFeedbackRefused, audience: Audience) -> str:
    return TEXTS[audience.language].refused(lacks_words=message.lacks_words, count=MAX_WAITING_PLAN_FEEDBACK)
