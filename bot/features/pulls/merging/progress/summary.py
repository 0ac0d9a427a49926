"""Sums up what is merged of a plan, and what is still open in it."""

from collections.abc import Collection, Iterator

from bot.basics.vocabulary import FOREVER, IssueId, ItemState
from bot.features.pulls.merging.pins.pin_test_install_texts import (
    PinReader,
    describe_old_pins,
)
from bot.features.pulls.merging.request.arguments import MergedPull, MergeSummary, OpenEntry
from bot.features.pulls.merging.request.dependencies import list_just_finished_items
from bot.features.pulls.merging.request.selection import find_parts
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.merge_sequence import is_pull
from bot.state.feature_tables.landings import LANDINGS
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeStage
from bot.state.views import get_issue_ref
from bot.work.count import list_open_entries_by_plan
from bot.work.landings import has_harmful_landing
from bot.work.plan import (
    compute_progress,
    find_remaining_items,
    list_entries_keeping_plan_open,
)
from bot.work.suggestions import list_model_links


def summarize_merge(item: IssueId, audience: Audience, reader: PinReader | None = None) -> MergeSummary | None:
    """Sum up the merges of the plan or pull request ``item``, or return None if it has had none.

    Old pins are named only to a ``reader``.
    """
    state = audience.state
    work = audience.work
    request = MERGE_REQUESTS.of(state).get(item)
    stages = {
        requested.pull: requested.stage
        for requested in (request.pulls if request else ())
        if requested.pull in state.items and audience.can_see_item(requested.pull)
    }
    parts = find_parts(item, audience, FOREVER).difference(stages)
    pulls = [part for part in (*sorted(parts), *stages) if is_pull(part, audience)]
    merged = [
        pull
        for pull in pulls
        if audience.get_item_state(pull) is ItemState.MERGED
        or stages.get(pull) is MergeStage.MERGED
        or pull in LANDINGS.of(state)
    ]
    if not merged:
        return None
    unmerged = [pull for pull in pulls if audience.is_open(pull) and pull not in merged]
    is_open_plan = audience.is_open(item) and not is_pull(item, audience) and bool(compute_progress(item, work).items)
    return MergeSummary(
        merged=tuple(_describe_merged_pull(pull, audience, reader) for pull in merged),
        unmerged_count=len(unmerged),
        still_open=tuple(_list_open_entries(item, merged, audience)) if is_open_plan else (),
        can_close=is_open_plan
        and not state.repositories[item.repo].snapshot.archived
        and not unmerged
        and not has_harmful_landing(item, work)
        and not list_model_links(item, work)
        and not work.has_open_work_in_unreachable_repos(item),
    )


def _describe_merged_pull(pull: IssueId, audience: Audience, reader: PinReader | None) -> MergedPull:
    landing = LANDINGS.of(audience.state).get(pull)
    return MergedPull(
        item=str(get_issue_ref(audience.state, pull)),
        title=audience.get_title_text(pull) or "",
        url=audience.format_item_url(pull),
        branch=landing.observation.branch if landing else "",
        commit=landing.observation.commit if landing else "",
        old_pins=str(describe_old_pins(pull, reader)) if reader else "",
    )


def _list_open_entries(plan: IssueId, merged: Collection[IssueId], audience: Audience) -> Iterator[OpenEntry]:
    """Yield the open issues, tasks and criteria of ``plan``, without the issues that a merge has just closed."""
    work = audience.work
    finished = list_just_finished_items(merged, audience)
    for item in sorted(find_remaining_items(plan, work) - finished - {plan}):
        yield OpenEntry(
            title=audience.get_title_text(item) or "",
            item=str(get_issue_ref(audience.state, item)),
            url=audience.format_item_url(item),
        )
    entries_by_plan = list_open_entries_by_plan(plan, work)
    entries_by_plan[plan] += list_entries_keeping_plan_open(plan, work)
    for whole, entries in entries_by_plan.items():
        yield from map(OpenEntry, audience.get_entry_texts(whole, [*dict.fromkeys(entries)]))
