"""Renders the replies about claims, both for threads and for agents."""

from functools import partial

from bot.basics.vocabulary import IssueId, Language
from bot.features.agents.claims.barriers import WorkBarred
from bot.features.agents.claims.discoveries.filing import MAX_FILED_ISSUES_PER_DAY
from bot.features.agents.claims.messages import (
    ClaimedEarly,
    ClaimEnding,
    ClaimLost,
    ConsentNoted,
    PlanStillStopped,
    ReadyShown,
    WorkRefusalReason,
    WorkRefused,
)
from bot.features.agents.claims.offers import get_offered_worker
from bot.features.agents.claims.rules import MAX_NOTES_PER_ISSUE, list_reasons_not_ready
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.replies import render_message
from bot.orchestrator.say.wording import format_day, format_minute
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.text.templates import Markdown, MessageTemplates
from bot.work.ranking import (
    MAX_COUNTED_DEPENDENTS,
    ItemFilter,
    ItemsByStatus,
    RankedItem,
    find_open_items,
    group_by_status,
)
from bot.work.status import WorkModel
from bot.work.stops import find_stopped_plan
from bot.work.texts import ItemNamer, render_reasons, render_who_took_issue

TEXTS = MessageTemplates(__file__)
MAX_READY_ROWS = 10
"""The maximum number of issues that the reply to ``/ecos ready`` lists."""


def render_rank_reasons(ranked: RankedItem, name: ItemNamer, language: Language = Language.ENGLISH) -> Markdown:
    """Render the reasons for an item's position in the list of ready issues."""
    return TEXTS[language].why(
        frees=ranked.frees,
        more=ranked.frees >= MAX_COUNTED_DEPENDENTS,
        path=ranked.path,
        plan=name(ranked.plan) if ranked.plan else "",
        priority=ranked.priority,
        since=format_day(ranked.created),
    )


def render_work_refusal(
    message: WorkRefused,
    work: WorkModel,
    name: ItemNamer,
    language: Language = Language.ENGLISH,
    *,
    is_comment: bool = False,
) -> Markdown:
    shows_reasons = message.reason in (
        WorkRefusalReason.BLOCKED,
        WorkRefusalReason.NOT_READY,
        WorkRefusalReason.UNFINISHED,
    )
    list_reasons = (
        work.find_reasons_against_closing
        if message.reason is WorkRefusalReason.UNFINISHED
        else partial(list_reasons_not_ready, work=work)
    )
    refusal = TEXTS[language].refused(
        reason=message.reason.value,
        name=name(message.item),
        status=render_who_took_issue(message.taken, language) if message.taken else "",
        stage=message.taken.stage.value if message.taken else "",
        reasons=render_reasons(list_reasons(message.item), name, language) if shows_reasons else "",
        most=MAX_FILED_ISSUES_PER_DAY if message.reason is WorkRefusalReason.BUDGET else MAX_NOTES_PER_ISSUE,
    )
    if message.reason is WorkRefusalReason.NOT_HOLDER and find_stopped_plan(message.item, work):
        return Markdown(" ").join(
            (refusal, render_plan_stop(message.item, work, name, language, is_comment=is_comment))
        )
    return refusal


def render_barrier_refusal(
    message: WorkBarred, state: State, name: ItemNamer, language: Language = Language.ENGLISH
) -> Markdown:
    return TEXTS[language].barred(name=name(message.item), why=_render_barrier_reason(message, state, language))


def render_skipped_issues(first: WorkBarred, count: int, names: list[Markdown], state: State) -> str:
    """Render the sentence that ``count`` issues were skipped because of the same barrier as in ``first``.

    ``names`` are the names of the best ranked of these issues.
    """
    listed = ", ".join(map(str, names)) + (", …" if count > len(names) else "")
    return f"Skipped {count} ({listed}): {_render_barrier_reason(first, state, Language.ENGLISH)}"


def _render_barrier_reason(message: WorkBarred, state: State, language: Language) -> Markdown:
    label = state.policy.agent_rules.runner_label or ""
    return TEXTS[language].barrier(barrier=message.barrier.value, agent=message.agent, label=label)


@render_message.register
def _render_barred_reply(message: WorkBarred, audience: Audience) -> str:
    if not audience.can_see_item(message.item):
        return TEXTS[audience.language].gone()
    return render_barrier_refusal(message, audience.state, audience.render_item_link, audience.language)


def render_plan_stop(
    item: IssueId, work: WorkModel, name: ItemNamer, language: Language = Language.ENGLISH, *, is_comment: bool = False
) -> Markdown:
    """Render the sentences that point from ``item`` to its stopped plan. The plan may have been released since."""
    plan = find_stopped_plan(item, work)
    ref = str(get_issue_ref(work.state, plan)) if plan else ""
    command = f"/ecos release {ref}" if is_comment else f"ecos release '{ref}'"
    return TEXTS[language].plan_stopped(plan=name(plan) if plan else "", command=command)


def render_early_claim_warning(
    item: IssueId, work: WorkModel, name: ItemNamer, language: Language = Language.ENGLISH
) -> Markdown:
    """Render the warning for a person who claimed ``item`` although it is not ready."""
    reasons = render_reasons(list_reasons_not_ready(item, work), name, language)
    return TEXTS[language].early(name=name(item), reasons=reasons)


def _rank_selected_issues(message: ReadyShown, audience: Audience) -> ItemsByStatus:
    """Sort the open issues that ``message`` selects by their status, and rank the ready ones."""
    work = audience.work
    selection = ItemFilter(None, message.labels, message.without)
    return group_by_status(
        (item for item in find_open_items(work, message.plan) if selection.matches(item, work.state)), work
    )


def _render_ready_row(ranked: RankedItem, audience: Audience) -> Markdown:
    name = audience.render_item_link(ranked.item) + audience.render_title(ranked.item)
    worker = get_offered_worker(ranked.item, audience.state)
    offer = (TEXTS[audience.language].offered(worker=worker),) if worker else ()
    return Markdown(" · ").join(
        (name, *offer, render_rank_reasons(ranked, audience.render_item_link, audience.language))
    )


@render_message.register
def _render_ready_list(message: ReadyShown, audience: Audience) -> str:
    ranking = _rank_selected_issues(message, audience)
    say = TEXTS[audience.language]
    ready = sorted(ranking.ready, key=lambda ranked: get_offered_worker(ranked.item, audience.state) != message.worker)
    rows = (
        f"{position}. {_render_ready_row(ranked, audience)}"
        for position, ranked in enumerate(ready[:MAX_READY_ROWS], 1)
    )
    heading = say.ready(**ranking.count_by_status())
    if not ready:
        return heading
    return "\n".join((heading, "", *rows, "", say.take(first=str(audience.render_short_name(ready[0].item)))))


@render_message.register
def _render_refused_reply(message: WorkRefused, audience: Audience) -> str:
    """Render a refusal for a thread. If the issue is taken, the best ready issue is suggested instead."""
    say = TEXTS[audience.language]
    if not audience.can_see_item(message.item):
        return say.gone()
    best = _rank_selected_issues(ReadyShown(), audience).ready[:1] if message.reason is WorkRefusalReason.TAKEN else ()
    suggestions = (say.next_best(row=_render_ready_row(ranked, audience)) for ranked in best)
    return " ".join(
        (
            render_work_refusal(
                message,
                audience.work,
                audience.render_item_link,
                audience.language,
                is_comment=audience.where is not None,
            ),
            *suggestions,
        )
    )


@render_message.register
def _render_claimed_early(message: ClaimedEarly, audience: Audience) -> str:
    return render_early_claim_warning(message.item, audience.work, audience.render_item_link, audience.language)


@render_message.register
def _render_plan_still_stopped(message: PlanStillStopped, audience: Audience) -> str:
    return render_plan_stop(
        message.item,
        audience.work,
        audience.render_item_link,
        audience.language,
        is_comment=audience.where is not None,
    )


@render_message.register
def _render_claim_ending(message: ClaimEnding, audience: Audience) -> str:
    return TEXTS[audience.language].ending(login=message.login, until=format_minute(message.until))


@render_message.register
def _render_claim_lost(message: ClaimLost, audience: Audience) -> str:
    return TEXTS[audience.language].lost(login=message.login, expired=message.expired)


@render_message.register
def _render_consent_noted(message: ConsentNoted, audience: Audience) -> str:
    return TEXTS[audience.language].consent(name=message.name, given=message.given)
