"""Compares new and changed items with the open plans, and says how the suggestions of each plan change. Pure.

Each plan is ranked as its own readers would rank it, so that nothing hidden from them has any effect.
"""

from collections.abc import Collection, Iterable, Iterator
from itertools import batched

from bot.basics.record import Record, replace
from bot.basics.vocabulary import Instant, IssueId, ItemKind
from bot.features.plans.suggestions.facts import WorkCompared
from bot.features.plans.suggestions.ranking import PlanMatch, PlanRanking, TermCache
from bot.orchestrator.say.audience import Audience
from bot.record.link import Link
from bot.record.snapshots import ItemSnapshot
from bot.state.feature_tables.approvals import APPROVALS
from bot.state.feature_tables.suggestions import PLAN_SUGGESTIONS, ModelVerdict, Suggestion
from bot.state.imports import is_scan_installation
from bot.state.model import State
from bot.state.repo_settings import find_master_issues
from bot.work.status import WorkModel, is_open_in_served_repo
from bot.work.suggestions import list_suggestions

MAX_WAITING_SUGGESTIONS = 100
"""With more suggestions than this waiting for one plan, the oldest are withdrawn."""
ITEMS_PER_PORTION = 100
PLANS_PER_PORTION = 2


class Changes(Record):
    """What has happened since the last comparison."""

    items: frozenset[IssueId] = frozenset()
    """The items that are new, edited, merged, closed, reopened or approved."""
    new_plans: frozenset[IssueId] = frozenset()
    """The issues that have become plans. They are compared with all items."""
    waiting_pulls: frozenset[IssueId] = frozenset()
    """The suggested pull requests that may be for an issue which has just joined their plan, or left it."""

    def __bool__(self) -> bool:
        return bool(self.items or self.new_plans or self.waiting_pulls)


def find_watched_plans(state: State) -> frozenset[IssueId]:
    """Return the open plans that get suggestions. A scan only reads, so its plans get none."""
    plans = (plan for plan in find_master_issues(state) if is_open_in_served_repo(plan, state))
    return frozenset(plan for plan in plans if not is_scan_installation(state.repositories[plan.repo].installation))


def find_changes(before: State, after: State) -> Changes:
    earlier_items = before.items
    later_items = () if after.items is earlier_items else after.items.values()
    items = {new.id for new in later_items if _differs_for_ranking(earlier_items.get(new.id), new)}
    earlier_approvals = APPROVALS.of(before)
    items.update(item for item, approval in APPROVALS.of(after).items() if earlier_approvals.get(item) != approval)
    known_plans = {plan for plan in find_master_issues(before) if plan in earlier_items}
    waiting_pulls = frozenset(_list_pulls_affected_by_links(before, after))
    return Changes(frozenset(items), find_watched_plans(after) - known_plans, waiting_pulls)


def _list_pulls_affected_by_links(before: State, after: State) -> Iterator[IssueId]:
    """Yield the waiting pull requests whose plan has gained a link, or has lost that with the issue they are for."""
    if after.links is before.links:
        return
    for plan, rows in PLAN_SUGGESTIONS.of(after).items():
        old_links, new_links = _find_confirmed_links(plan, before), _find_confirmed_links(plan, after)
        has_gained_link = not new_links <= old_links
        unlinked_items = {link.source for link in old_links - new_links}
        for row in rows:
            is_affected = row.part in unlinked_items if row.implements_part else has_gained_link
            is_pull = row.item in after.items and after.items[row.item].kind is ItemKind.PULL_REQUEST
            if is_affected and is_pull and row.verdict is not ModelVerdict.CONFIRMED:
                yield row.item


def _find_confirmed_links(plan: IssueId, state: State) -> set[Link]:
    return {link for link in state.list_links_in_effect(plan) if state.links[link].is_confirmed}


def _differs_for_ranking(old: ItemSnapshot | None, new: ItemSnapshot) -> bool:
    if old is new:
        return False
    return old is None or (old.title, old.body, old.state) != (new.title, new.body, new.state)


def split_changes(changes: Changes) -> Iterator[Changes]:
    """Yield ``changes`` in portions that are each quick to compare."""
    for plans in batched(sorted(changes.new_plans), PLANS_PER_PORTION, strict=False):
        yield Changes(new_plans=frozenset(plans))
    for items in batched(sorted(changes.items), ITEMS_PER_PORTION, strict=False):
        yield Changes(frozenset(items))


def find_matches(changes: Changes, audience: Audience, cache: TermCache) -> Iterator[PlanMatch]:
    """Yield the matches of the changed items and of the new plans. This is slow, and does not check authors."""
    for readers, plans in _group_plans_by_readers(audience):
        new_plans = plans & changes.new_plans
        items = sorted(filter(readers.can_see_item, changes.items))
        if not (items or new_plans):
            continue
        ranking = PlanRanking(readers, cache)
        for plan in sorted(new_plans):
            # Views show the last suggestions first.
            yield from reversed(ranking.find_existing_work(plan))
        yield from (match for match in map(ranking.find_plan, items) if match and match.plan in plans)


def build_suggestion(match: PlanMatch, state: State, now: Instant) -> Suggestion:
    """Return the suggestion for a ``match`` that was found in ``state``."""
    is_approved = match.item in APPROVALS.of(state)
    return Suggestion(match.item, now, match.passage, match.part, match.implements_part, has_approved_text=is_approved)


def _group_plans_by_readers(audience: Audience) -> Iterator[tuple[Audience, set[IssueId]]]:
    """Yield the watched plans in groups whose readers see the same repositories, each with those readers."""
    groups: dict[object, tuple[Audience, set[IssueId]]] = {}
    for plan in sorted(find_watched_plans(audience.state)):
        readers = audience.move_to_repo(plan.repo)
        groups.setdefault(readers.view, (readers, set()))[1].add(plan)
    yield from groups.values()


def build_comparison(
    plan: IssueId, suggestions: Iterable[Suggestion], changed_items: Collection[IssueId], work: WorkModel
) -> WorkCompared | None:
    """Return what ``suggestions`` change in the rows of ``plan``, or None if its roll-up would stay the same.

    A changed item that matches no more is withdrawn, unless a model has confirmed it.
    """
    stored = {row.item: row for row in PLAN_SUGGESTIONS.of(work.state).get(plan, ())}
    matched = {row.item: _prefer_earlier(row, stored.get(row.item)) for row in suggestions}
    found = {item: row for item, row in matched.items() if row != stored.get(item)}
    changed_rows = {item for item in stored if item in changed_items and work.sees(item.repo)}
    if not (found or changed_rows):
        return None
    rows = {row.item: row for row in list_suggestions(plan, work)} | found
    model_links = [item for item, row in rows.items() if row.verdict is ModelVerdict.CONFIRMED]
    unmatched = changed_rows - matched.keys()
    waiting = [item for item in rows if item not in model_links and item not in unmatched]
    kept = {*model_links, *waiting[-MAX_WAITING_SUGGESTIONS:]}
    # A hidden repository may only be out of reach for a while.
    withdrawn = tuple(item for item in stored if item not in kept and work.sees(item.repo))
    return WorkCompared(plan, tuple(row for row in found.values() if row.item in kept), withdrawn)


def _prefer_earlier(suggestion: Suggestion, earlier: Suggestion | None) -> Suggestion:
    """Keep the ``earlier`` suggestion if it would make the same link, since a person may be confirming it."""
    if earlier and earlier.solved_issue == suggestion.solved_issue:
        return replace(earlier, has_approved_text=suggestion.has_approved_text)
    return suggestion
