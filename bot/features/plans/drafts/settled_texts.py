"""Renders the reply that says how a draft has ended, and what to do next."""

from collections.abc import Sequence

from bot.basics.vocabulary import IssueId, ItemState
from bot.crews.brief import PlanLineKind
from bot.features.plans.drafts.facts import DraftEndReason
from bot.features.plans.drafts.messages import (
    DraftSettled,
)
from bot.features.plans.drafts.new_links import list_links_of_last_approval
from bot.features.plans.drafts.table import (
    LINK_THEORY_SECTIONS,
    SECTION_TABLES,
)
from bot.features.plans.drafts.texts import TEXTS
from bot.features.plans.drafts.writers.comparison import load_comparison
from bot.features.plans.drafts.writers.reports import explain_empty_report
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.replies import render_message
from bot.record.draft import DraftPurpose
from bot.state.feature_tables.batches import BATCH_ISSUES
from bot.state.views import get_issue_ref
from bot.text.templates import Markdown
from bot.work.batches import MAX_NAMED_OPEN_ISSUES, list_unfinished_issues

MAX_NAMED_CHANGES = 5


@render_message.register
def _render_draft_settled(message: DraftSettled, audience: Audience) -> str:
    texts = TEXTS[audience.language]
    if message.ending is None:
        return _render_approval(message, audience)
    if message.successor:
        return texts.judge_successor(draft=message.draft, successor=message.successor)
    is_empty_split = message.ending is DraftEndReason.EMPTY and message.purpose is DraftPurpose.SPLIT
    if is_empty_split and (still_open := _describe_open_batch(message.item, audience)):
        return still_open
    if message.ending is DraftEndReason.EMPTY and message.purpose is DraftPurpose.CHANGELOG:
        return explain_empty_report(message.item, message.purpose, audience, audience.language)
    changes = texts.changes(
        is_edited=message.item in message.changed,
        changed=_render_visible_names([item for item in message.changed if item != message.item], audience),
        linked=_render_visible_names(message.linked, audience),
    )
    return texts.ended(draft=message.draft, ending=message.ending.value, purpose=message.purpose.value, changes=changes)


def _render_approval(message: DraftSettled, audience: Audience) -> str:
    """Say what an approval does, what it leaves out of date, and which command helps next."""
    snapshots = [
        purpose
        for purpose in (DraftPurpose.LINK_THEORY, DraftPurpose.SUMMARY)
        if (section := SECTION_TABLES[purpose].of(audience.state).get(message.item)) and section.auto is None
    ]
    return TEXTS[audience.language].approved(
        draft=message.draft,
        purpose=message.purpose.value,
        link_count=message.link_count,
        is_tracked=message.item in audience.work.masters,
        has_task_work=bool(message.link_count) and _has_task_with_new_work(message.item, audience),
        is_snapshot=message.purpose is DraftPurpose.LINK_THEORY and message.purpose in snapshots,
        outdated_sections=[purpose.value for purpose in snapshots if message.purpose is DraftPurpose.LINES],
    )


def _has_task_with_new_work(plan: IssueId, audience: Audience) -> bool:
    """Return whether the last approval has linked work whose number `--lines` would add to a task of ``plan``."""
    section = LINK_THEORY_SECTIONS.of(audience.state).get(plan)
    comparison = load_comparison(section.steps, audience.words) if section else None
    if comparison is None:
        return False
    new_items = {link.source for link in list_links_of_last_approval(plan, audience.state)}
    new_ids = {work.id for work in comparison.work if work.item in new_items}
    open_ids = {work.id for work in comparison.work if audience.get_item_state(work.item) is ItemState.OPEN}
    tasks = {line.id: line for line in comparison.theory if line.kind is PlanLineKind.TASK}
    parent_ids = {task.under for task in tasks.values()}
    return any(
        not new_ids.isdisjoint(found.work) and (not tasks[found.theory].ticked or open_ids.isdisjoint(found.work))
        for found in comparison.matches
        if found.theory in tasks.keys() - parent_ids and not (found.missing or found.conflict)
    )


def _describe_open_batch(plan: IssueId, audience: Audience) -> str:
    """Say which issues keep a new round of ``plan`` from beginning. The text is empty if the readers see none."""
    state = audience.state
    unfinished = filter(audience.can_see_item, list_unfinished_issues(plan, state))
    issues = [issue for issue in unfinished if issue in BATCH_ISSUES.of(state)]
    if not issues:
        return ""
    return TEXTS[audience.language].batch_not_ended(
        names=Markdown(", ").join(map(audience.render_item_link, issues[:MAX_NAMED_OPEN_ISSUES])),
        more=len(issues[MAX_NAMED_OPEN_ISSUES:]),
        command="/ecos drop" if audience.where else f"ecos drop '{get_issue_ref(state, plan)}'",
    )


def _render_visible_names(items: Sequence[IssueId], audience: Audience) -> list[Markdown]:
    """Render the first of ``items`` that still exist for the audience, with their states, and count the others."""
    texts = TEXTS[audience.language]
    names = [
        texts.name_with_state(name=audience.render_item_link(item), state=state.value)
        for item in items
        if audience.can_see_item(item) and (state := audience.get_item_state(item))
    ]
    rest = names[MAX_NAMED_CHANGES:]
    return [*names[:MAX_NAMED_CHANGES], texts.other_work(count=len(rest))] if len(rest) > 1 else names
