"""Words what became of a wish, for GitHub, the review and the log."""

from collections.abc import Iterable
from typing import ClassVar

from bot.basics.record import Record
from bot.basics.vocabulary import OPERATOR, IssueId, Language, Visibility
from bot.features.agents.repairs.wishes import MAX_WAITING_WISHES, WishAccepted, WishRefused, read_planner_reply
from bot.features.plans.drafts.texts import explain_crew_fault
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.replies import render_message
from bot.record.kind import kind
from bot.record.message import Message
from bot.record.text import read_span
from bot.state.feature_tables.wishes import Wish, list_early_remarks, list_wishes
from bot.text.markdown.strip import strip_markdown
from bot.text.plain import to_plain_line
from bot.text.templates import Markdown, MessageTemplates
from bot.work.repairs import ignores_feedback
from bot.work.wishes import list_open_issues

TEXTS = MessageTemplates(__file__)
MAX_QUOTED_CHARS = 200


@kind("wish-reported")
class WishReported(Message):
    """The comment that says who gets a wish for the plan ``item``, and what the planner replied."""

    waits: ClassVar[bool] = True

    item: IssueId
    wish: Wish

    def render(self, audience: Audience) -> str:
        wish = self.wish
        words = read_span(wish.words, audience.words) if _may_quote_wishes(audience) else ""
        return TEXTS[audience.language].report(
            words=to_plain_line(words, MAX_QUOTED_CHARS),
            outcome=_render_outcome(wish, audience, audience.language),
            lines=read_planner_reply(wish, self.item.repo, audience.state, audience.words).splitlines(),
        )


class WishRow(Record, kw_only=True):
    """A wish as the review shows it."""

    by: str
    text: str
    """It is empty for a public thread."""
    stage: str
    outcome: str
    """What became of it, in ecos's words."""
    planner_reply: str
    """A model's words."""


def describe_wishes(
    plan: IssueId,
    audience: Audience,
    language: Language,
    *,
    issues: Iterable[IssueId] = (),
    keeps_backticks: bool = False,
) -> list[WishRow]:
    """List the wishes for ``plan``, and the early remarks on ``issues``, whose words are not erased, oldest first."""
    wishes = [*list_wishes(plan, audience.state)]
    for issue in sorted({*issues} - {plan}):
        wishes += list_early_remarks(issue, audience.state) if audience.can_see_item(issue) else ()
    readers = audience.where.id if audience.where else plan.repo
    return [
        WishRow(
            by=DASHBOARD_OPERATOR.login if wish.by.id == OPERATOR else wish.by.login,
            text=words if _may_quote_wishes(audience) else "",
            stage=wish.stage.value,
            outcome=strip_markdown(_render_outcome(wish, audience, language), keeps_backticks=keeps_backticks),
            planner_reply=read_planner_reply(wish, readers, audience.state, audience.words),
        )
        for wish in sorted(wishes, key=lambda wish: wish.at)
        if (words := read_span(wish.words, audience.words))
    ]


def _may_quote_wishes(audience: Audience) -> bool:
    """Return whether the readers are not the public. A wish may be from a terminal, or from a private thread."""
    return audience.where is None or audience.where.visibility is not Visibility.PUBLIC


def _render_outcome(wish: Wish, audience: Audience, language: Language) -> Markdown:
    def join_names(items: Iterable[IssueId]) -> Markdown:
        return Markdown(", ").join(audience.render_item_link(item) for item in items if audience.can_see_item(item))

    outcome = TEXTS[language].outcome(
        stage="planning" if wish.is_with_planner else wish.stage.value,
        why=wish.fault
        and explain_crew_fault(
            wish.fault, wish.flaws, language, is_practice=audience.state.is_practice, agent=wish.agent
        ),
        sent=join_names(item for item in wish.recipients if item not in (*wish.pending, *wish.missed)),
        pending=join_names(wish.pending),
        missed=join_names(wish.missed),
    )
    return Markdown(" ".join(outcome.split()))


@render_message.register
def _render_acceptance(message: WishAccepted, audience: Audience) -> str:
    name = audience.render_short_name(message.item)
    command = f"/ecos plan {name}" if audience.where else f"ecos plan '{name}'"
    issues = list_open_issues(message.item, audience.state)
    has_script = any(ignores_feedback(issue, audience.state) for issue in issues)
    return TEXTS[audience.language].accepted(command=command, has_script=has_script)


@render_message.register
def _render_refusal(message: WishRefused, audience: Audience) -> str:
    return TEXTS[audience.language].refused(lacks_words=message.lacks_words, count=MAX_WAITING_WISHES)
