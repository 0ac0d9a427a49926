"""Finds what must be done because a change reached an item indirectly: through a parent, a plan's entry or a duplicate.

A decision reads only the items near its event. This worker reads the whole state, and asks the features about
each item whose status may have changed. It asks about all items at the start of a term and once a day, so it
misses nothing.
"""

from collections.abc import Callable, Collection, Iterable, Iterator
from copy import replace
from functools import cache, partial
from operator import is_

from bot.basics.record import Record
from bot.basics.registry import Registry
from bot.basics.vocabulary import DAY, Duration, Index, Instant, IssueId, RepoId
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import WorkerContext, has_many_links
from bot.orchestrator.runtime.failures import park_failed_work
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.orchestrator.sync.sweeping import MAX_ITEMS_PER_SWEEP
from bot.record.action import ActionId, Aspect, RefreshItemAspect, make_action_id
from bot.record.inbound import Inbound, ItemRefreshSweepDue
from bot.record.payload import Decided, Received
from bot.state.feature_tables.reverts import REVERT_ISSUES
from bot.state.model import State
from bot.work.changes import (
    compute_display_fingerprint,
    compute_graph_fingerprint,
    find_affected_items,
    find_changed_items,
    find_items_touched_by_log_entry,
    get_state_parts_affecting_all_items,
)
from bot.work.references import find_items_whose_texts_state_blockers
from bot.work.revert_states import find_items_taken_back
from bot.work.status import WorkModel, build_work_for_readers

CAUSE_PREFIX = "follow-up"
LARGE_COUNT = 100
"""More than this many items that wait for their writes are a backlog."""
BACKLOG_PAUSE = Duration(1_000)
"""While more than ``LARGE_COUNT`` items wait for their writes, they are checked only once in this interval."""
PAUSE_PER_LINK_MS = 2
"""How long further changes are gathered after an item with many links was read, for each of its links.

A change to one sub-issue has its parent compared, which reads all sub-issues. Without the pause, a burst of
webhooks for them would cost the square of their number.
"""
MAX_PAUSE_MS = 4_000
"""The pause delays what follows for other items too."""
ITEMS_PER_YIELD = 20
"""The worker lets other coroutines run after this many items."""


class FollowUp(Record):
    """A feature's check of an item whose status may have changed indirectly."""

    due: Callable[[IssueId, Audience], Inbound | None]
    """Gets an item and its readers, and returns the inbound to decide now, if any."""
    aspect: Aspect | None = None
    """What the feature keeps up to date. ``due`` is skipped if that aspect was refreshed after the change."""


FOLLOW_UPS = Registry[FollowUp]()


class FollowUps(FeatureWorker):
    """The worker that finds the items which a change affects indirectly, and runs the features' follow-ups on them."""

    def __init__(self, context: WorkerContext, gather_dependencies: GatherDependencies) -> None:
        super().__init__(context, gather_dependencies)
        self._last_state: State | None = None
        self._day = 0
        self._is_comparing = False
        self._touched: dict[IssueId, Index] = {}
        self._dirty: dict[IssueId, Index | None] = {}
        """The items to run the follow-ups on, each with the log entry that may have changed it, if one did."""
        self._refresh_requests: dict[RefreshItemAspect, tuple[Index, ActionId]] = {}
        """For each refresh, the last log entry that requested it, and the id of its action."""
        self._consulted: dict[IssueId, Collection[IssueId]] = {}
        """For each master issue, the items on which the last results of its follow-ups depended, if that is known."""

    @property
    def busy(self) -> bool:
        return self._is_comparing or bool(self._touched) or any(map(self._is_due, self._dirty))

    def on_decision(self, decided: Decided) -> None:
        state = self._context.state
        if not (decided.facts or decided.actions) or decided.cause in state.waiting_causes:
            return
        items = dict.fromkeys(find_items_touched_by_log_entry(state, decided), state.applied_index)
        self._touched |= items
        if decided.cause.startswith(f"{CAUSE_PREFIX}:"):  # the item may have changed again meanwhile
            self._dirty |= items
        for position, action in enumerate(decided.actions):
            if type(action) is RefreshItemAspect:
                self._refresh_requests[action] = (state.applied_index, make_action_id(decided.cause, position))

    async def run(self) -> None:
        context = self._context
        self._last_state = None
        state = context.state
        for action, pending in state.outbox.items():
            if type(pending.action) is RefreshItemAspect and pending.settle_at is None:
                self._refresh_requests[pending.action] = state.applied_index, action
        changed_state = context.watch_state(lambda state: state)
        while True:
            read_items: Collection[IssueId] = ()
            if not context.is_upgrading:
                read_items = await self._mark_changed_items()
                await self._follow_up_dirty_items()
            if pause_ms := self._compute_pause_ms(read_items):
                await context.scheduler.sleep_until(Instant(context.now + pause_ms))
            await changed_state.wait()

    def _compute_pause_ms(self, read_items: Iterable[IssueId]) -> int:
        """Return how long to gather changes before the next pass, after one that has read ``read_items``."""
        state = self._context.state
        most_links = max((len(state.links_of[item]) for item in read_items if has_many_links(item, state)), default=0)
        return max(
            min(most_links * PAUSE_PER_LINK_MS, MAX_PAUSE_MS), BACKLOG_PAUSE if len(self._dirty) > LARGE_COUNT else 0
        )

    async def _mark_changed_items(self) -> Collection[IssueId]:
        """Mark the items as dirty that may have changed since the last call, and return those that were compared.

        On the first call, on a new day and after a change of the settings, all relevant items are marked.
        """
        before = self._last_state
        state = self._context.state
        now = self._context.now
        touched_items = self._touched
        self._touched = {}
        self._last_state = state
        previous_day = self._day
        self._day = now // DAY
        read_items: Collection[IssueId] = ()
        if before is not None and (seeds := find_changed_items(touched_items, before, state)):
            work = build_work_for_readers(state, None, now)
            earlier = build_work_for_readers(before, None, now)
            reshaped = find_affected_items(seeds, partial(compute_graph_fingerprint, work=earlier), work)
            affected_items = {*reshaped}
            shown = {
                item: differs
                for item, differs in reshaped.items()
                if any(self._may_show_any(master, (item,)) for master in work.masters)
            }
            changed_items = await self._find_visibly_changed(shown, earlier, work)
            affected_items.update(
                closer for item in [*affected_items] for closer in work.get_neighbours(item).closed_by
            )
            for item in seeds:  # No link leads from a revert to the plans that name it.
                changed_items.update(find_items_taken_back(item, before), find_items_taken_back(item, state))
            affected_items.update([master for master in work.masters if self._may_show_any(master, changed_items)])
            since = max(index for item, index in touched_items.items() if item in seeds)
            self._dirty |= dict.fromkeys(affected_items, since)
            read_items = work.items_read_so_far
        if before is not None and REVERT_ISSUES.of(before) is not REVERT_ISSUES.of(state):
            self._mark_plans_with_changed_reverts(before, state)
        if (
            before is None
            or previous_day != self._day
            or not all(
                map(
                    is_,
                    get_state_parts_affecting_all_items(before),
                    get_state_parts_affecting_all_items(state),
                    strict=False,
                )
            )
        ):
            work = build_work_for_readers(state, None, now)
            self._consulted.clear()
            maintained = (item for item, _ in state.written_aspects)
            with_references = find_items_whose_texts_state_blockers(state)
            self._dirty = dict.fromkeys((*state.links_of, *work.masters, *maintained, *with_references)) | self._dirty
        return read_items

    def _mark_plans_with_changed_reverts(self, before: State, state: State) -> None:
        """Mark the plans as dirty whose work is reverted by an issue that ``before`` had in another state, or not."""
        earlier = REVERT_ISSUES.of(before)
        reverts = (issue for issue, row in REVERT_ISSUES.of(state).items() if row != earlier.get(issue))
        items = {item for revert in reverts for item in find_items_taken_back(revert, state)}
        masters = build_work_for_readers(state, None, self._context.now).masters
        self._dirty |= {master: state.applied_index for master in masters if self._may_show_any(master, items)}

    async def _find_visibly_changed(
        self, reshaped: dict[IssueId, bool], earlier: WorkModel, work: WorkModel
    ) -> set[IssueId]:
        """Return those of the ``reshaped`` items that look different in ``work`` than in ``earlier``.

        Other coroutines may run after each item that has many links.
        """
        changed_items = set[IssueId]()
        self._is_comparing = True
        try:
            for item, differs in reshaped.items():
                if differs or compute_display_fingerprint(item, earlier) != compute_display_fingerprint(item, work):
                    changed_items.add(item)
                if has_many_links(item, work.state):
                    await self._context.scheduler.yield_control()
        finally:
            self._is_comparing = False
        return changed_items

    def _may_show_any(self, master: IssueId, items: Collection[IssueId]) -> bool:
        """Return whether what is shown for the issue ``master`` may depend on one of ``items``."""
        consulted = self._consulted.get(master)
        return bool(items) if consulted is None else any(map(consulted.__contains__, items))

    async def _follow_up_dirty_items(self) -> None:
        """Run the features' follow-ups on the dirty items that are due, and log the inbounds that they return."""
        if not self._dirty:
            return
        context = self._context
        state = self._context.state
        audience_of = cache(partial(self._build_audience, state))
        inbounds: dict[Inbound, None] = {}
        due_items = {item: self._dirty[item] for item in sorted(filter(self._is_due, self._dirty))}
        for position, (item, since) in enumerate(due_items.items(), 1):
            repository = state.repositories.get(item.repo)
            try:
                if repository is not None and repository.installation is not None and item in state.items:
                    inbounds |= dict.fromkeys(await self._follow_up_item(item, since, audience_of(item.repo)))
            except Exception as error:  # noqa: BLE001 whatever it is, the other items go on
                park_failed_work(context, error, "following up on a change", item)
            if position % ITEMS_PER_YIELD == 0:
                await context.scheduler.yield_control()
        for position, inbound in enumerate(_batch_sweeps(inbounds, state)):
            await context.propose(Received(inbound), f"{CAUSE_PREFIX}:{state.applied_index}:{position}")
        for item, since in due_items.items():
            if self._dirty[item] is since:
                del self._dirty[item]

    async def _follow_up_item(self, item: IssueId, since: Index | None, audience: Audience) -> Iterable[Inbound]:
        """Return the inbounds that the follow-ups ask for at ``item``. A slow master issue is handled in a thread."""
        context = self._context
        if item in audience.work.masters:
            # A master issue gets a model of work of its own, which records the items that it depends on.
            audience = self._build_audience(audience.state, item.repo)
            if context.is_slow_to_render(item):
                return await context.render_in_thread(
                    lambda words: [*self._run_follow_ups(item, since, replace(audience, words=words))]
                )
        return self._run_follow_ups(item, since, audience)

    def _run_follow_ups(self, item: IssueId, since: Index | None, audience: Audience) -> Iterator[Inbound]:
        """Yield the inbound of each follow-up that has one for ``item``, skipping those that a refresh
        already covers.
        """
        state = audience.state
        is_master = item in audience.work.masters
        skipped = False
        for follow_up in FOLLOW_UPS.rows:
            if follow_up.aspect and self._is_covered_by_refresh(
                RefreshItemAspect(item, follow_up.aspect), since, state
            ):
                skipped = True
            elif (inbound := follow_up.due(item, audience)) is not None:
                yield inbound
        if is_master and skipped:
            self._consulted.pop(item, None)
        elif is_master:
            self._consulted[item] = {item, *audience.work.items_read_so_far}

    def _is_due(self, item: IssueId) -> bool:
        """Return whether the follow-ups may run on the dirty ``item`` now.

        They may not while an earlier refresh is pending, since only its write shows whether it includes the
        change.
        """
        since = self._dirty[item]
        outbox = self._context.state.outbox
        if since is None:
            return True
        requests = (
            self._refresh_requests.get(RefreshItemAspect(item, row.aspect)) for row in FOLLOW_UPS.rows if row.aspect
        )
        earlier = (outbox.get(action) for requested_at, action in filter(None, requests) if requested_at < since)
        return all(pending is None or pending.settle_at is not None for pending in earlier)

    def _is_covered_by_refresh(self, refresh: RefreshItemAspect, since: Index | None, state: State) -> bool:
        """Return whether ``refresh`` was requested or written at or after the change in the log entry ``since``.

        If ``since`` is None, there was no change: then return whether the refresh is pending or has failed.
        """
        own_text = state.written_aspects.get((refresh.item, refresh.aspect))
        requested_at = self._refresh_requests[refresh][0] if refresh in self._refresh_requests else 0
        written_at = own_text.as_of if own_text else 0
        return written_at < requested_at if since is None else max(requested_at, written_at) >= since

    def _build_audience(self, state: State, repo: RepoId) -> Audience:
        context = self._context
        where = state.repositories[repo].snapshot
        return Audience(state, context.words, context.pages, where, context.now)


def _batch_sweeps(inbounds: Collection[Inbound], state: State) -> Iterator[Inbound]:
    """Yield ``inbounds``, with their sweeps merged into batches.

    An item with many links is swept alone, since a decision reads all of its links on the event loop.
    """
    items = [item for inbound in inbounds if isinstance(inbound, ItemRefreshSweepDue) for item in inbound.items]
    alone = {item for item in items if has_many_links(item, state)}
    swept = [item for item in items if item not in alone]
    yield from (ItemRefreshSweepDue((item,)) for item in sorted(alone))
    yield from (
        ItemRefreshSweepDue(tuple(swept[start : start + MAX_ITEMS_PER_SWEEP]))
        for start in range(0, len(swept), MAX_ITEMS_PER_SWEEP)
    )
    yield from (inbound for inbound in inbounds if not isinstance(inbound, ItemRefreshSweepDue))
