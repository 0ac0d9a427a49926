"""Compares new and changed items with the open plans, and says how the suggestions of each plan change. Pure.

Each plan is ranked as its own readers would rank it, so that nothing hidden from them has any effect.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator

from bot.basics.frozen import dataclass
from bot.basics.vocabulary import Instant, IssueId
from bot.features.plans.suggestions.facts import WorkCompared
from bot.features.plans.suggestions.ranking import PlanMatch, PlanRanking, TermCache
from bot.orchestrator.say.audience import Audience
from bot.record.snapshots import ItemSnapshot
from bot.state.feature_tables.approvals import APPROVALS
from bot.state.feature_tables.suggestions import PLAN_SUGGESTIONS, Suggestion
from bot.state.imports import is_scan_installation
from bot.state.model import State
from bot.state.repo_settings import find_master_issues
from bot.work.status import WorkModel, is_open_in_served_repo
from bot.work.suggestions import find_wholes, list_suggestions, list_waiting_suggestions

MAX_WAITING_SUGGESTIONS = 100
"""With more suggestions than this waiting for one plan, the oldest are withdrawn."""


@dataclass(frozen=True, slots=True)
class Changes:
    """What has happened since the last comparison."""

    items: frozenset[IssueId]
    """The items that are new, edited, merged, closed, reopened or approved."""
    new_plans: frozenset[IssueId] = frozenset()
    """The issues that have become plans. They are compared with all items."""
    has_new_links: bool = False
    """Whether the links of a suggested item have changed, so that it may be another plan's work now."""

    def __bool__(self) -> bool:
        return bool(self.items or self.new_plans or self.has_new_links)


def find_watched_plans(state: State) -> frozenset[IssueId]:
    """Return the open plans that get suggestions. A scan only reads, so its plans get none."""
    plans = (plan for plan in find_master_issues(state) if is_open_in_served_repo(plan, state))
    return frozenset(plan for plan in plans if not is_scan_installation(state.repositories[plan.repo].installation))


def find_changes(before: State, after: State) -> Changes:
    earlier_items = before.items
    items = {new.id for new in after.items.values() if _differs_for_ranking(earlier_items.get(new.id), new)}
    earlier_approvals = APPROVALS.of(before)
    items.update(item for item, approval in APPROVALS.of(after).items() if earlier_approvals.get(item) != approval)
    known_plans = {plan for plan in find_master_issues(before) if plan in earlier_items}
    suggested_items = (row.item for rows in PLAN_SUGGESTIONS.of(after).values() for row in rows)
    has_new_links = any(before.links_of.get(item) != after.links_of.get(item) for item in suggested_items)
    return Changes(frozenset(items), find_watched_plans(after) - known_plans, has_new_links)


def _differs_for_ranking(old: ItemSnapshot | None, new: ItemSnapshot) -> bool:
    if old is new:
        return False
    return old is None or (old.title, old.body, old.state) != (new.title, new.body, new.state)


def find_matches(changes: Changes, audience: Audience, cache: TermCache) -> dict[IssueId, list[PlanMatch]]:
    """Return for each plan the items that match it. This is slow, and does not check who wrote an item."""
    matches = defaultdict[IssueId, list[PlanMatch]](list)
    for readers, plans in _group_plans_by_readers(audience):
        new_plans = plans & changes.new_plans
        items = [] if plans == new_plans else sorted(filter(readers.can_see_item, changes.items))
        if not (items or new_plans):
            continue
        ranking = PlanRanking(readers, cache)
        for plan in sorted(new_plans):
            matches[plan] = ranking.find_existing_work(plan)
        for match in filter(None, map(ranking.find_plan, items)):
            if match.plan in plans and match.plan not in new_plans:
                matches[match.plan].append(match)
    return matches


def _group_plans_by_readers(audience: Audience) -> Iterator[tuple[Audience, set[IssueId]]]:
    """Yield the watched plans in groups whose readers see the same repositories, each with those readers."""
    groups: dict[object, tuple[Audience, set[IssueId]]] = {}
    for plan in sorted(find_watched_plans(audience.state)):
        readers = audience.move_to_repo(plan.repo)
        groups.setdefault(readers.view, (readers, set()))[1].add(plan)
    yield from groups.values()


def build_comparison(
    plan: IssueId, matches: Iterable[PlanMatch], changed_items: Collection[IssueId], work: WorkModel, now: Instant
) -> WorkCompared | None:
    """Return what ``matches`` change in the suggestions of ``plan``, or None if its roll-up would stay the same.

    A changed item that matches no more is withdrawn, unless a model has confirmed it. So is each item that somebody
    has linked to another plan.
    """
    stored = {row.item: row for row in PLAN_SUGGESTIONS.of(work.state).get(plan, ())}
    matched = {match.item: _build_suggestion(match, stored.get(match.item), now) for match in matches}
    found = tuple(row for item, row in matched.items() if row != stored.get(item))
    changed_rows = {item for item in stored if item in changed_items and work.sees(item.repo)}
    standing = {row.item for row in list_suggestions(plan, work)}
    taken = {item for item in standing if not work.masters.isdisjoint(find_wholes(item, work))}
    if not (found or changed_rows or taken):
        return None
    standing -= taken
    waiting = [row.item for row in list_waiting_suggestions(plan, work) if row.item in standing]
    unmatched = {item for item in waiting if item in changed_rows and item not in matched}
    kept = list(dict.fromkeys((*(item for item in waiting if item not in unmatched), *(row.item for row in found))))
    surplus = set(kept[:-MAX_WAITING_SUGGESTIONS])
    withdrawn = (item for item in stored if item not in standing or item in unmatched or item in surplus)
    return WorkCompared(plan, tuple(row for row in found if row.item not in surplus), tuple(withdrawn))


def _build_suggestion(match: PlanMatch, earlier: Suggestion | None, now: Instant) -> Suggestion:
    """Keep the ``earlier`` suggestion if it would make the same link, since a person may be confirming it."""
    if earlier and _find_solved_issue(earlier) == _find_solved_issue(match):
        return earlier
    return Suggestion(match.item, now, match.passage, match.part, match.implements_part)


def _find_solved_issue(row: Suggestion | PlanMatch) -> IssueId | None:
    return row.part if row.implements_part else None
