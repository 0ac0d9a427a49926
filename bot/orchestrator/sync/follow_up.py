"""Finds what must be done because a change reached an item through others: a parent, a plan's entry, a duplicate.

A decision reads only the items near its event. This worker reads the whole state, and asks the features about each item
whose status may have changed. It asks about all items at the start of a term and once a day, so it loses nothing.
"""

from collections.abc import Callable, Collection, Iterable, Iterator
from dataclasses import replace
from functools import cache, partial
from operator import is_

from bot.frozen import dataclass
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.failures import park
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.orchestrator.sync.sweeping import CHUNK
from bot.record.action import ActionId, Aspect, Refresh, make_action_id
from bot.record.inbound import Inbound, SweepDue
from bot.record.payload import Decided, Received
from bot.registry import Registry
from bot.state.model import State
from bot.vocabulary import DAY, Duration, Index, Instant, IssueId, RepoId
from bot.work.changes import (
    compute_display_fingerprint,
    compute_graph_fingerprint,
    find_affected_items,
    find_changed_items,
    find_touched_items,
    get_global_inputs,
)
from bot.work.references import find_items_with_references
from bot.work.status import Work, build_work_for_readers

PREFIX = "follow-up"
MANY = 100
PAUSE = Duration(1_000)
"""While more than ``MANY`` items wait for their writes, they are checked only once per ``PAUSE``."""
SLICE = 20
"""The worker yields after this many items."""


@dataclass(frozen=True, slots=True)
class FollowUp:
    """``due`` gets an item and its readers, and returns the inbound to decide now, if any.

    ``aspect``: what it keeps up to date. ``due`` is skipped if that aspect was refreshed after the change.
    """

    due: Callable[[IssueId, Audience], Inbound | None]
    aspect: Aspect | None = None


FOLLOW_UPS = Registry[FollowUp]()


class FollowUps(FeatureWorker):
    def __init__(self, context: Context, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._seen: State | None = None
        self._day = 0
        self._looking = False
        self._touched: dict[IssueId, Index] = {}
        self._dirty: dict[IssueId, Index | None] = {}
        """The items to ask about, each with the entry that may have changed it, if one did."""
        self._asked: dict[Refresh, tuple[Index, ActionId]] = {}
        """For each refresh, the last entry that requested it, and its action."""
        self._consulted: dict[IssueId, Collection[IssueId]] = {}
        """For master issues: the items on which the last answers depended, if that is known."""

    @property
    def busy(self) -> bool:
        return self._looking or bool(self._touched) or any(map(self._is_due, self._dirty))

    def decided(self, decided: Decided) -> None:
        state = self._context.state
        if not (decided.facts or decided.actions) or decided.cause in state.waiting:
            return
        items = dict.fromkeys(find_touched_items(state, decided), state.applied)
        self._touched |= items
        if decided.cause.startswith(f"{PREFIX}:"):  # the item may have changed again meanwhile
            self._dirty |= items
        for nth, action in enumerate(decided.actions):
            if type(action) is Refresh:
                self._asked[action] = state.applied, make_action_id(decided.cause, nth)

    async def run(self) -> None:
        context = self._context
        self._seen = None
        state = context.state
        for action, pending in state.outbox.items():
            if type(pending.action) is Refresh and pending.settle_at is None:
                self._asked[pending.action] = state.applied, action
        changed_state = context.watch(lambda state: state)
        while True:
            if not context.upgrading:
                await self._look()
                await self._ask()
            if len(self._dirty) > MANY:
                await context.scheduler.sleep_until(Instant(context.now + PAUSE))
            await changed_state.wait()

    async def _look(self) -> None:
        """Note the items that changed since the last look."""
        before = self._seen
        state = self._context.state
        now = self._context.now
        items = self._touched
        self._touched = {}
        self._seen = state
        day = self._day
        self._day = now // DAY
        if before is not None and (seeds := find_changed_items(items, before, state)):
            work = build_work_for_readers(state, None, now)
            earlier = build_work_for_readers(before, None, now)
            reshaped = find_affected_items(
                seeds, partial(compute_graph_fingerprint, work=earlier), work
            )
            found = {*reshaped}
            news = await self._news(reshaped, earlier, work)
            found.update(one for item in [*found] for one in work.get_neighbours(item).closed_by)
            found.update([one for one in work.masters if self._may_show(one, news)])
            since = max(index for item, index in items.items() if item in seeds)
            self._dirty |= dict.fromkeys(found, since)
        if (
            before is None
            or day != self._day
            or not all(map(is_, get_global_inputs(before), get_global_inputs(state)))
        ):
            work = build_work_for_readers(state, None, now)
            self._consulted.clear()
            kept = (item for item, _ in state.own)
            stating = find_items_with_references(state)
            self._dirty = (
                dict.fromkeys((*state.links_of, *work.masters, *kept, *stating)) | self._dirty
            )

    async def _news(self, reshaped: dict[IssueId, bool], earlier: Work, work: Work) -> set[IssueId]:
        """The items that look different now. It yields after each one with many links."""
        news = set[IssueId]()
        self._looking = True
        try:
            for one, differs in reshaped.items():
                if differs or compute_display_fingerprint(
                    one, earlier
                ) != compute_display_fingerprint(one, work):
                    news.add(one)
                if _has_many_links(one, work.state):
                    await self._context.scheduler.let_others_go()
        finally:
            self._looking = False
        return news

    def _may_show(self, master: IssueId, items: Collection[IssueId]) -> bool:
        consulted = self._consulted.get(master)
        return bool(items) if consulted is None else any(map(consulted.__contains__, items))

    async def _ask(self) -> None:
        if not self._dirty:
            return
        context = self._context
        state = self._context.state
        audience_of = cache(partial(self._audience, state))
        found: dict[Inbound, None] = {}
        due = {item: self._dirty[item] for item in sorted(filter(self._is_due, self._dirty))}
        for nth, (item, since) in enumerate(due.items(), 1):
            home = state.repositories.get(item.repo)
            try:
                if home is not None and home.installation is not None and item in state.items:
                    found |= dict.fromkeys(await self._answers(item, since, audience_of(item.repo)))
            except Exception as error:  # noqa: BLE001 whatever it is, the other items go on
                park(context, error, "following up on a change", item)
            if nth % SLICE == 0:
                await context.scheduler.let_others_go()
        for nth, inbound in enumerate(_joined(found, state)):
            await context.propose(Received(inbound), f"{PREFIX}:{state.applied}:{nth}")
        for item, since in due.items():
            if self._dirty[item] is since:
                del self._dirty[item]

    async def _answers(
        self, item: IssueId, since: Index | None, audience: Audience
    ) -> Iterable[Inbound]:
        context = self._context
        if item in audience.work.masters:
            # A master issue gets a model of work of its own, which records the items that it depends on.
            audience = self._audience(audience.state, item.repo)
            if context.is_slow(item):
                return await context.rendered(
                    lambda words: [*self._due(item, since, replace(audience, words=words))]
                )
        return self._due(item, since, audience)

    def _due(self, item: IssueId, since: Index | None, audience: Audience) -> Iterator[Inbound]:
        state = audience.state
        is_master = item in audience.work.masters
        skipped = False
        for row in FOLLOW_UPS.rows:
            if row.aspect and self._is_covered(Refresh(item, row.aspect), since, state):
                skipped = True
            elif (inbound := row.due(item, audience)) is not None:
                yield inbound
        if is_master and skipped:
            self._consulted.pop(item, None)
        elif is_master:
            self._consulted[item] = {item, *audience.work.consulted_items}

    def _is_due(self, item: IssueId) -> bool:
        """False while an earlier refresh is pending: only its write shows whether it includes the change."""
        since = self._dirty[item]
        outbox = self._context.state.outbox
        if since is None:
            return True
        known = (
            self._asked.get(Refresh(item, row.aspect)) for row in FOLLOW_UPS.rows if row.aspect
        )
        earlier = (outbox.get(action) for asked, action in filter(None, known) if asked < since)
        return all(one is None or one.settle_at is not None for one in earlier)

    def _is_covered(self, refresh: Refresh, since: Index | None, state: State) -> bool:
        """Whether ``refresh`` was requested after the change; without a change, whether it is pending or failed."""
        own = state.own.get((refresh.item, refresh.aspect))
        asked = self._asked[refresh][0] if refresh in self._asked else 0
        written = own.as_of if own else 0
        return written < asked if since is None else max(asked, written) >= since

    def _audience(self, state: State, repo: RepoId) -> Audience:
        context = self._context
        where = state.repositories[repo].snapshot
        return Audience(state, context.words, context.pages, where, context.now)


def _has_many_links(item: IssueId, state: State) -> bool:
    return len(state.links_of.get(item, ())) > MANY


def _joined(inbounds: Collection[Inbound], state: State) -> Iterator[Inbound]:
    """An item with many links is swept alone: a decision reads them all, on the event loop."""
    items = [item for one in inbounds if isinstance(one, SweepDue) for item in one.items]
    alone = {item for item in items if _has_many_links(item, state)}
    swept = [item for item in items if item not in alone]
    yield from (SweepDue((item,)) for item in sorted(alone))
    yield from (SweepDue(tuple(swept[at : at + CHUNK])) for at in range(0, len(swept), CHUNK))
    yield from (one for one in inbounds if not isinstance(one, SweepDue))
