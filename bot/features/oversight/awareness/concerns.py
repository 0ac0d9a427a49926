"""The awareness rules, each of which finds one kind of signal about open work.

docs/reference/plans.md#see-what-needs-a-person lists them for users.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from functools import cache
from itertools import pairwise

from bot.basics.vocabulary import DAY, HOUR, Instant, IssueId, ItemKind, Relation, RepoId
from bot.features.agents.split_drafts.facts import SPLITS
from bot.features.oversight.awareness.open_work import OpenWork
from bot.features.oversight.awareness.signal import AwarenessRuleId, AwarenessSignal
from bot.record.link import Link
from bot.record.snapshots import DEFAULT_PRIORITY, ItemSnapshot
from bot.state.cycles import find_cycle_through_link, find_strongly_connected_components
from bot.state.feature_tables.approvals import needs_approval
from bot.state.feature_tables.batches import is_being_closed_unchanged
from bot.state.feature_tables.claims import (
    EXPIRED_CLAIM_COUNTS,
    MAX_EXPIRED_CLAIMS,
    ClaimStage,
    find_closing_items,
    get_stored_marks,
)
from bot.state.feature_tables.holds import find_open_question, list_excess_release_times
from bot.state.feature_tables.repair_causes import is_repair_given_up, list_repair_causes, list_repairable_failures
from bot.state.feature_tables.repairs import get_repair_state
from bot.work.count import count_plan
from bot.work.endings import is_dropped
from bot.work.period import find_join_time
from bot.work.plan import can_be_closed
from bot.work.ranking import is_in_backlog
from bot.work.reasons import WorkStatus

GRACE_PERIOD_MS = 3 * DAY
"""How long ready work may stay untouched before it gets a signal. This is longer than a weekend."""
WEEK = 7 * DAY
OWN_UPDATE_WINDOW_MS = HOUR
"""An update this soon after a dependency ended is assumed to be ecos's own, such as removing its label."""
MIN_STALE_DAYS = 14
SCOPE_WINDOW_DAYS = 28
MIN_SCOPE_GROWTH_ITEMS = 3
MIN_SCOPE_GROWTH_SHARE = 0.2


def find_hold_signal(item: IssueId, work: OpenWork) -> AwarenessSignal | None:
    """Return the signal for an agent's open question or draft on ``item``, or for agents giving it back
    too often.
    """
    if is_being_closed_unchanged(item, work.state, work.now):
        return None
    if question := find_open_question(item, work.state):
        rule = AwarenessRuleId.NOT_PLANNED if question.not_planned else AwarenessRuleId.QUESTION
        since = question.at
        return AwarenessSignal(
            rule=rule,
            item=item,
            since=since,
            evidence=(),
            figures=(),
            weight=1 + len(work.get_neighbors(item).dependents),
        )
    if release_times := list_excess_release_times(item, work.state):
        weight = 1 + len(work.get_neighbors(item).dependents)
        return AwarenessSignal(
            rule=AwarenessRuleId.GIVEN_BACK,
            item=item,
            since=release_times[-1],
            evidence=(),
            figures=(len(release_times),),
            weight=weight,
        )
    return None


def find_runner_fault_signal(item: IssueId, work: OpenWork) -> AwarenessSignal | None:
    """Return the signal for a runner's fault that pauses a profile or holds up a repository.

    Each fault has one signal. Its evidence is the issue that showed the fault, if that is not ``item``.
    """
    sighting = work.runner_faults.get(item)
    if sighting is None or sighting.attempt.ended is None:
        return None
    evidence = () if sighting.item == item else (sighting.item,)
    weight = 1 + len(work.get_neighbors(item).dependents)
    return AwarenessSignal(AwarenessRuleId.RUNNER, item, sighting.attempt.ended, evidence, weight=weight)


def find_unrepaired_signal(item: IssueId, work: OpenWork) -> AwarenessSignal | None:
    """Return a signal if a pull request that closes ``item`` needs a repair that agents will no longer attempt."""
    for pull in sorted(find_closing_items(item, work.state)):
        if pull.repo in work.visible_repositories and is_repair_given_up(pull, work.state):
            since = min(
                cause.at for cause in list_repair_causes(pull, work.state) + list_repairable_failures(pull, work.state)
            )
            weight = 1 + len(work.get_neighbors(item).dependents)
            attempt_count = get_repair_state(pull, work.state).attempts
            return AwarenessSignal(
                rule=AwarenessRuleId.UNREPAIRED,
                item=item,
                since=since,
                evidence=(),
                figures=(attempt_count,),
                weight=weight,
            )
    return None


def find_cycle_signals(items: Collection[IssueId], work: OpenWork) -> Iterator[AwarenessSignal]:
    """Yield one signal for each group of items that wait for one another, as blockers or as parts."""
    list_awaited = cache(work.model.list_awaited_items)
    for group in find_strongly_connected_components(filter(list_awaited, items), list_awaited, {}):
        if len(group) == 1 or not any(member in items for member in group):
            continue
        members = {*group}
        first = min(group, key=lambda member: (member.repo not in work.watched_repositories, member))
        awaited_in_group = {item: [awaited for awaited in list_awaited(item) if awaited in members] for item in group}
        path = find_cycle_through_link(
            Link(first, Relation.DEPENDS_ON, awaited_in_group[first][0]), awaited_in_group.__getitem__
        )
        assert path is not None, "all members reach one another"
        links = [work.find_waiting_link(waiting, awaited) for waiting, awaited in pairwise(path)]
        since = max(work.state.links[link].began_at for link in links)
        is_cycle_of_parts = all(awaited in work.model.find_parts(waiting) for waiting, awaited in pairwise(path))
        others = (path[::-1] if is_cycle_of_parts else path)[1:-1]
        yield AwarenessSignal(
            rule=AwarenessRuleId.CIRCLE,
            item=first,
            since=since,
            evidence=others,
            figures=(len(others), int(is_cycle_of_parts)),
            weight=len(group),
        )


def find_closed_parent_signal(parent: IssueId, work: OpenWork) -> AwarenessSignal | None:
    """Return a signal if ``parent`` is closed although some of its parts are still open."""
    if work.audience.is_open(parent):
        return None
    links = work.model.find_parts(parent)
    if not (parts := sorted(filter(work.audience.is_open, links))):
        return None
    linked_since = min(work.state.links[links[part]].began_at for part in parts)
    since = max(work.get_state_since(parent), linked_since)
    return AwarenessSignal(
        rule=AwarenessRuleId.CLOSED_PARENT,
        item=parent,
        since=since,
        evidence=(*parts,),
        figures=(len(parts),),
        weight=len(parts),
    )


def find_dropped_dependency_signal(item: IssueId, work: OpenWork) -> AwarenessSignal | None:
    """Return a signal if ``item`` depends on an item that was dropped.

    Only the item that states the dependency gets a signal, not the parts that inherit it.
    """
    direct_blockers = (blocker.item for blocker in work.model.find_blockers(item) if blocker.of == item)
    if not (dropped_blockers := tuple(blocker for blocker in direct_blockers if is_dropped(blocker, work.state))):
        return None
    since = min(
        max(work.get_state_since(blocker), work.get_linked_since(item, blocker)) for blocker in dropped_blockers
    )
    weight = 1 + len(work.get_neighbors(item).dependents)
    return AwarenessSignal(
        rule=AwarenessRuleId.DROPPED,
        item=item,
        since=since,
        evidence=dropped_blockers,
        figures=(len(dropped_blockers),),
        weight=weight,
    )


def find_closable_signal(master: IssueId, work: OpenWork) -> AwarenessSignal | None:
    """Return a signal if the master issue ``master`` can be closed."""
    if not can_be_closed(master, work.model):
        return None
    since = max(map(work.get_state_since, (master, *work.get_plan_items(master))))
    return AwarenessSignal(AwarenessRuleId.CLOSABLE, master, since, (), (count_plan(master, work.model).total,))


def _is_on_hold(item: IssueId, work: OpenWork) -> bool:
    return work.model.get_status(item) is WorkStatus.ON_HOLD


def find_stalled_path_signal(master: IssueId, work: OpenWork) -> AwarenessSignal | None:
    """Return a signal for the first item of a plan's critical path, unless that item is blocked or on hold.

    The signal applies at once if nobody works on the item, and otherwise after a week without activity.
    """
    path = work.find_critical_path(master)
    if not path or work.model.is_blocked(first_item := path[0]):
        return None
    if _is_on_hold(first_item, work) and not work.model.is_manual_step_due(first_item):
        return None
    # A manual step is among the needs already, so its person counts as its worker.
    if has_worker := work.has_worker(first_item) or work.model.is_manual_step_due(first_item):
        since = Instant(max(work.get_last_activity(first_item), work.get_ready_since(first_item)) + WEEK)
    else:
        since = max(work.get_ready_since(first_item), work.get_linked_since(path[1], first_item))
    figures = len(path) - 1, int(has_worker)
    return AwarenessSignal(
        rule=AwarenessRuleId.CRITICAL_PATH,
        item=first_item,
        since=since,
        evidence=(master, *path[1:]),
        figures=figures,
        weight=len(path),
    )


def find_unblocked_signal(item: IssueId, work: OpenWork) -> AwarenessSignal | None:
    """Return a signal if ``item`` has had no activity since its last dependency was done."""
    neighbors = work.get_neighbors(item)
    if work.model.is_blocked(item) or not neighbors.ended or _is_on_hold(item, work):
        return None
    last_dependency = max(neighbors.ended, key=work.get_state_since)
    unblocked_at = work.get_state_since(last_dependency)
    if work.get_last_activity(item) > unblocked_at + OWN_UPDATE_WINDOW_MS:
        return None
    if work.get_linked_since(item, last_dependency) > unblocked_at + OWN_UPDATE_WINDOW_MS:
        return None  # it never waited
    days = (work.now - unblocked_at) // DAY
    weight = 1 + len(neighbors.dependents)
    return AwarenessSignal(
        rule=AwarenessRuleId.UNBLOCKED,
        item=item,
        since=Instant(max(unblocked_at + GRACE_PERIOD_MS, work.get_free_since(item))),
        evidence=(last_dependency,),
        figures=(days,),
        weight=weight,
    )


def find_unapproved_signal(item: IssueId, work: OpenWork) -> AwarenessSignal | None:
    """Return a signal if ``item`` waits for a person's approval, has no worker, and is not on hold."""
    if not needs_approval(item, work.state) or not is_in_backlog(item, work.model):
        return None
    splits = (split for split in SPLITS.of(work.state).values() if split.underway)
    if any(part.repo == item.repo and not part.linked for split in splits for part in split.parts):
        return None  # ecos may just have filed it, and its approval comes with its links.
    if work.has_worker(item) or _is_on_hold(item, work):
        return None
    return AwarenessSignal(
        AwarenessRuleId.UNAPPROVED, item, work.get_free_since(item), weight=1 + len(work.get_neighbors(item).dependents)
    )


def find_unowned_signal(item: IssueId, work: OpenWork) -> AwarenessSignal | None:
    """Return a signal if ``item`` is ready and untaken, although it is urgent, awaited or has had many claims
    expire.
    """
    neighbors = work.get_neighbors(item)
    reasons = work.model.explain_status(item).reasons
    if any(reason.taken is None or reason.taken.stage is not ClaimStage.STUCK for reason in reasons):
        return None
    dependents = neighbors.dependents
    lapses = EXPIRED_CLAIM_COUNTS.of(work.state).get(item, 0)
    is_urgent = get_stored_marks(item, work.state).marks.priority < DEFAULT_PRIORITY
    if not dependents and not is_urgent and lapses < MAX_EXPIRED_CLAIMS:
        return None
    first_awaited_at = min((work.get_linked_since(dependent, item) for dependent in dependents), default=0)
    ready_since = work.get_ready_since(item)
    # No agent takes a stuck issue, so its last claim does not start another grace period.
    grace_start = work.get_state_since(item) if lapses >= MAX_EXPIRED_CLAIMS else ready_since
    grace_end = max(grace_start, 0 if is_urgent else first_awaited_at) + GRACE_PERIOD_MS
    since = Instant(max(ready_since, grace_end))
    figures = len(dependents), int(is_urgent)
    return AwarenessSignal(
        rule=AwarenessRuleId.UNOWNED,
        item=item,
        since=since,
        evidence=dependents,
        figures=figures,
        weight=1 + len(dependents),
    )


def find_stale_signal(item: IssueId, work: OpenWork) -> AwarenessSignal | None:
    """Return a signal if the ready ``item`` has been idle for two weeks or more.

    The signal applies only once the item has also been idle for longer than its repository usually takes to
    close one.
    """
    neighbors = work.get_neighbors(item)
    if work.model.is_blocked(item) or neighbors.parts or _is_on_hold(item, work):
        return None
    last_activity = max(work.get_last_activity(item), work.get_ready_since(item))
    idle_days = (work.now - last_activity) // DAY
    if idle_days < MIN_STALE_DAYS or (usual_days := work.get_usual_closing_days(item)) is None:
        return None
    since = Instant(last_activity + max(usual_days, MIN_STALE_DAYS) * DAY)
    return AwarenessSignal(
        rule=AwarenessRuleId.STALE,
        item=item,
        since=since,
        evidence=(),
        figures=(idle_days, usual_days),
        weight=1 + len(neighbors.dependents),
    )


def find_scope_growth_signal(master: IssueId, work: OpenWork) -> AwarenessSignal | None:
    """Return a signal if the plan in ``master`` has gained clearly more items than it closed in the last weeks."""
    window_start = work.now - SCOPE_WINDOW_DAYS * DAY
    join_times = {item: find_join_time(item, master, work.state) for item in work.get_plan_items(master)}
    added = sorted((moment, item) for item, moment in join_times.items() if moment > window_start)
    earlier_count = len(join_times) - len(added)
    min_growth = max(MIN_SCOPE_GROWTH_ITEMS, earlier_count * MIN_SCOPE_GROWTH_SHARE)
    growth = 0
    since = None
    if len(added) < min_growth or not earlier_count:
        return None
    close_times = (
        max(work.get_state_since(item), moment)
        for item, moment in join_times.items()
        if not work.audience.is_open(item)
    )
    recent_close_times = [moment for moment in close_times if moment > window_start]
    for moment, change in sorted(
        [(moment, 1) for moment, _ in added] + [(moment, -1) for moment in recent_close_times]
    ):
        growth += change
        since = (since or moment) if growth >= min_growth else None
    if since is None:
        return None
    newest = tuple(item for _, item in reversed(added))
    return AwarenessSignal(
        rule=AwarenessRuleId.SCOPE,
        item=master,
        since=since,
        evidence=newest,
        figures=(len(added), len(recent_close_times)),
        weight=growth,
    )


def find_orphan_signals(
    items: Iterable[ItemSnapshot], planned: set[IssueId], work: OpenWork
) -> Iterator[AwarenessSignal]:
    """Yield a signal for each issue without a plan or a parent, in repositories where most open issues are planned."""
    issues_by_repository = defaultdict[RepoId, set[IssueId]](set)
    issue_kind = ItemKind.ISSUE
    for snapshot in items:
        if snapshot.kind is issue_kind:
            issues_by_repository[snapshot.id.repo].add(snapshot.id)
    for ordinary_issues in (repository_issues - work.masters for repository_issues in issues_by_repository.values()):
        figures = len(ordinary_issues & planned), len(ordinary_issues)
        if 4 * figures[0] < 3 * figures[1]:
            continue
        for item in ordinary_issues - planned:
            if not work.get_neighbors(item).parents:
                since = Instant(work.get_state_since(item) + WEEK)
                weight = 1 + len(work.get_neighbors(item).parts)
                yield AwarenessSignal(
                    rule=AwarenessRuleId.ORPHAN, item=item, since=since, evidence=(), figures=figures, weight=weight
                )
