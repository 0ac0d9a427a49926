"""The awareness rules. docs/plans.md#see-what-needs-a-person gives their conditions."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from functools import cache
from itertools import pairwise

from bot.features.awareness.open_work import OpenWork
from bot.features.awareness.signal import Concern, Signal
from bot.orchestrator.say.audience import get_other_end
from bot.record.link import Link
from bot.record.snapshots import DEFAULT_PRIORITY, ItemSnapshot
from bot.state.cycles import find_cycle_through_link, find_strongly_connected_components
from bot.state.feature_tables.approvals import needs_approval
from bot.state.feature_tables.claims import (
    EXPIRED_CLAIM_COUNTS,
    MAX_EXPIRED_CLAIMS,
    ClaimStage,
    find_closing_items,
    get_stored_marks,
)
from bot.state.feature_tables.holds import find_open_question, list_excess_release_times
from bot.state.feature_tables.repairs import (
    get_repair_state,
    is_repair_given_up,
    list_repair_causes,
    list_repairable_failures,
)
from bot.vocabulary import DAY, FOREVER, HOUR, Instant, IssueId, ItemKind, Relation, RepoId
from bot.work.endings import is_dropped
from bot.work.order import is_in_backlog
from bot.work.plan import can_be_closed, compute_progress
from bot.work.reasons import Status

GRACE = 3 * DAY
"""A grace period that is longer than a weekend."""
WEEK = 7 * DAY
ECHO = HOUR
"""An update this soon after a dependency ended is assumed to be ecos's own, such as removing its label."""
STALE_DAYS = 14
SCOPE_DAYS = 28
SCOPE_ITEMS = 3
SCOPE_SHARE = 0.2


def held(item: IssueId, work: OpenWork) -> Signal | None:
    """An agent's open question or proposal, or that agents kept giving ``item`` back."""
    if question := find_open_question(item, work.state):
        rule = Concern.NOT_PLANNED if question.not_planned else Concern.QUESTION
        since = question.at
        return Signal(
            rule=rule,
            item=item,
            since=since,
            evidence=(),
            figures=(),
            weight=1 + len(work.around(item).dependents),
        )
    if times := list_excess_release_times(item, work.state):
        weight = 1 + len(work.around(item).dependents)
        return Signal(
            rule=Concern.GIVEN_BACK,
            item=item,
            since=times[-1],
            evidence=(),
            figures=(len(times),),
            weight=weight,
        )
    return None


def runner(item: IssueId, work: OpenWork) -> Signal | None:
    """Return the signal for a fault that pauses a profile or holds up a repository. Each fault has one.

    Its evidence is the issue that showed the fault, if that is another one.
    """
    sighting = work.runner_faults.get(item)
    if sighting is None or sighting.attempt.ended is None:
        return None
    evidence = () if sighting.item == item else (sighting.item,)
    weight = 1 + len(work.around(item).dependents)
    return Signal(Concern.RUNNER, item, sighting.attempt.ended, evidence, weight=weight)


def unrepaired(item: IssueId, work: OpenWork) -> Signal | None:
    """The signal for the issue of a pull request that agents will not repair any more."""
    for pull in sorted(find_closing_items(item, work.state)):
        if pull.repo in work.seen and is_repair_given_up(pull, work.state):
            since = min(
                cause.at
                for cause in list_repair_causes(pull, work.state)
                + list_repairable_failures(pull, work.state)
            )
            weight = 1 + len(work.around(item).dependents)
            times = get_repair_state(pull, work.state).attempts
            return Signal(
                rule=Concern.UNREPAIRED,
                item=item,
                since=since,
                evidence=(),
                figures=(times,),
                weight=weight,
            )
    return None


def circles(items: Collection[IssueId], work: OpenWork) -> Iterator[Signal]:
    """One signal for each group of items that wait for one another, as blockers or as parts."""
    steps = cache(work.model.list_awaited_items)
    for group in find_strongly_connected_components(filter(steps, items), steps, {}):
        if len(group) == 1 or not any(one in items for one in group):
            continue
        members = {*group}
        first = min(group, key=lambda one: (one.repo not in work.watched, one))
        within = {item: [one for one in steps(item) if one in members] for item in group}
        path = find_cycle_through_link(
            Link(first, Relation.DEPENDS_ON, within[first][0]), within.__getitem__
        )
        assert path is not None, "all members reach one another"
        links = [work.link(one, other) for one, other in pairwise(path)]
        since = max(work.state.links[link].began_at for link in links)
        of_parts = all(other in work.model.find_parts(one) for one, other in pairwise(path))
        others = (path[::-1] if of_parts else path)[1:-1]
        yield Signal(
            rule=Concern.CIRCLE,
            item=first,
            since=since,
            evidence=others,
            figures=(len(others), int(of_parts)),
            weight=len(group),
        )


def closed_parent(parent: IssueId, work: OpenWork) -> Signal | None:
    if work.audience.is_open(parent):
        return None
    links = work.model.find_parts(parent)
    if not (parts := sorted(filter(work.audience.is_open, links))):
        return None
    linked = min(work.state.links[links[one]].began_at for one in parts)
    since = max(work.since(parent), linked)
    return Signal(
        rule=Concern.CLOSED_PARENT,
        item=parent,
        since=since,
        evidence=(*parts,),
        figures=(len(parts),),
        weight=len(parts),
    )


def dropped(item: IssueId, work: OpenWork) -> Signal | None:
    """The signal for a dropped dependency. Only the item that states it gets one, not the parts that inherit it."""
    own = (one.item for one in work.model.find_blockers(item) if one.of == item)
    if not (gone := tuple(one for one in own if is_dropped(one, work.state))):
        return None
    since = min(max(work.since(one), work.linked(item, one)) for one in gone)
    weight = 1 + len(work.around(item).dependents)
    return Signal(
        rule=Concern.DROPPED,
        item=item,
        since=since,
        evidence=gone,
        figures=(len(gone),),
        weight=weight,
    )


def closable(master: IssueId, work: OpenWork) -> Signal | None:
    if not can_be_closed(master, work.model):
        return None
    since = max(map(work.since, (master, *work.of_master(master))))
    return Signal(
        Concern.CLOSABLE, master, since, (), (compute_progress(master, work.model).total,)
    )


def _is_held(item: IssueId, work: OpenWork) -> bool:
    return work.model.get_status(item) is Status.ON_HOLD


def stalled_path(master: IssueId, work: OpenWork) -> Signal | None:
    path = work.critical_path(master)
    if not path or work.model.is_blocked(first := path[0]):
        return None
    if has_worker := work.has_worker(first):
        since = Instant(max(work.moved(first), work.ready(first)) + WEEK)
    else:
        since = max(work.ready(first), work.linked(path[1], first))
    figures = len(path) - 1, int(has_worker)
    return Signal(
        rule=Concern.CRITICAL_PATH,
        item=first,
        since=since,
        evidence=(master, *path[1:]),
        figures=figures,
        weight=len(path),
    )


def unblocked(item: IssueId, work: OpenWork) -> Signal | None:
    around = work.around(item)
    if work.model.is_blocked(item) or not around.ended or _is_held(item, work):
        return None
    last = max(around.ended, key=work.since)
    ended = work.since(last)
    if work.moved(item) > ended + ECHO:
        return None
    if work.linked(item, last) > ended + ECHO:
        return None  # it never waited
    days = (work.now - ended) // DAY
    weight = 1 + len(around.dependents)
    return Signal(
        rule=Concern.UNBLOCKED,
        item=item,
        since=Instant(ended + GRACE),
        evidence=(last,),
        figures=(days,),
        weight=weight,
    )


def unapproved(item: IssueId, work: OpenWork) -> Signal | None:
    if not needs_approval(item, work.state) or not is_in_backlog(item, work.model):
        return None
    if work.has_worker(item) or _is_held(item, work):
        return None
    return Signal(
        Concern.UNAPPROVED, item, work.since(item), weight=1 + len(work.around(item).dependents)
    )


def unowned(item: IssueId, work: OpenWork) -> Signal | None:
    around = work.around(item)
    reasons = work.model.explain_status(item).reasons
    if any(one.taken is None or one.taken.stage is not ClaimStage.STUCK for one in reasons):
        return None
    waiting = around.dependents
    lapses = EXPIRED_CLAIM_COUNTS.of(work.state).get(item, 0)
    urgent = get_stored_marks(item, work.state).marks.priority < DEFAULT_PRIORITY
    if not waiting and not urgent and lapses < MAX_EXPIRED_CLAIMS:
        return None
    wanted = min((work.linked(one, item) for one in waiting), default=0)
    since = Instant(max(work.ready(item), 0 if urgent else wanted) + GRACE)
    figures = len(waiting), int(urgent)
    return Signal(
        rule=Concern.UNOWNED,
        item=item,
        since=since,
        evidence=waiting,
        figures=figures,
        weight=1 + len(waiting),
    )


def stale(item: IssueId, work: OpenWork) -> Signal | None:
    around = work.around(item)
    if work.model.is_blocked(item) or around.parts or _is_held(item, work):
        return None
    moved = max(work.moved(item), work.ready(item))
    days = (work.now - moved) // DAY
    if days < STALE_DAYS or (habit := work.habit(item)) is None:
        return None
    since = Instant(moved + max(habit, STALE_DAYS) * DAY)
    return Signal(
        rule=Concern.STALE,
        item=item,
        since=since,
        evidence=(),
        figures=(days, habit),
        weight=1 + len(around.dependents),
    )


def scope(master: IssueId, work: OpenWork) -> Signal | None:
    start = work.now - SCOPE_DAYS * DAY
    joined = dict.fromkeys(work.of_master(master), FOREVER)
    for link in work.state.links_of.get(master, ()):
        if (one := get_other_end(link, master)) in joined and work.state.links[link].is_confirmed:
            joined[one] = min(joined[one], work.state.links[link].began_at)
    added = sorted((at, one) for one, at in joined.items() if at > start)
    before = len(joined) - len(added)
    enough = max(SCOPE_ITEMS, before * SCOPE_SHARE)
    growth = 0
    since = None
    if len(added) < enough or not before:
        return None
    ends = (
        max(work.since(one), at) for one, at in joined.items() if not work.audience.is_open(one)
    )
    closed = [at for at in ends if at > start]
    for at, change in sorted([(at, 1) for at, _ in added] + [(at, -1) for at in closed]):
        growth += change
        since = (since or at) if growth >= enough else None
    if since is None:
        return None
    newest = tuple(one for _, one in reversed(added))
    return Signal(
        rule=Concern.SCOPE,
        item=master,
        since=since,
        evidence=newest,
        figures=(len(added), len(closed)),
        weight=growth,
    )


def orphans(
    items: Iterable[ItemSnapshot], planned: set[IssueId], work: OpenWork
) -> Iterator[Signal]:
    issues = defaultdict[RepoId, set[IssueId]](set)
    issue = ItemKind.ISSUE
    for one in items:
        if one.kind is issue:
            issues[one.id.repo].add(one.id)
    for own in (found - work.masters for found in issues.values()):
        figures = len(own & planned), len(own)
        if 4 * figures[0] < 3 * figures[1]:
            continue
        for item in own - planned:
            if not work.around(item).parents:
                since = Instant(work.since(item) + WEEK)
                weight = 1 + len(work.around(item).parts)
                yield Signal(
                    rule=Concern.ORPHAN,
                    item=item,
                    since=since,
                    evidence=(),
                    figures=figures,
                    weight=weight,
                )
