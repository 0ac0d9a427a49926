"""Watches linked master issues, and reports when one has changed since the last update that was proposed.

It compares at fixed clock times. So a busy log costs one comparison per interval, and the time of a proposal reveals
nothing about hidden items. Both sides of the comparison are in the state, so the next leader finds the same.
"""

from bot.features.drafts import stamps
from bot.features.drafts.facts import Mark
from bot.features.drafts.inbounds import DraftOutdated, MastersSeen
from bot.features.drafts.purposes import PURPOSES
from bot.features.drafts.stamps import misquotes
from bot.features.drafts.table import OPEN, SEEN, Draft, open_at, seen_at
from bot.features.drafts.writers import masters
from bot.features.drafts.writers.draft_writer import readers_of
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.failures import park_failed_work
from bot.orchestrator.runtime.scheduler import Signal
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.state import repo_settings
from bot.state.feature_tables.silence import get_silence_end
from bot.vocabulary import FOREVER, Duration, Index, Instant, IssueId

LINKS = Duration(1_000)
"""The minimum interval between two checks of the links between master issues."""
LONGEST_BURST = 10
"""News is reported after this many comparisons, even if more keeps coming."""

Report = MastersSeen | DraftOutdated


class MasterWatcher(FeatureWorker):
    """``_held``: what the last comparison found, and how many in a row found something.

    ``_compared``: the versions of the state that it saw.
    """

    def __init__(self, context: Context, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._held: dict[IssueId, tuple[Report, int]] = {}
        self._compared: object = None
        self._busy = (Index(-1), False)

    @property
    def busy(self) -> bool:
        if self._busy[0] != (applied := self._context.state.applied):
            self._busy = (applied, any(map(self._compare, self._items())))
        return self._busy[1]

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(lambda state: state.versions)
        context.watch_state(lambda state: state.imports, changed)
        context.watch_state(lambda state: state.imports, imports := Signal(context.scheduler))
        due: Instant | None = context.now
        while True:
            await self._note_links()
            if due is not None and due <= context.now:
                await self._report()
            due = self._next_comparison()
            watching = bool(self._items())
            await changed.wait(due)
            if watching:  # pause, but not through an import: it could begin and end unnoticed
                await imports.wait(min(due or FOREVER, self._next(LINKS)))

    def _next_comparison(self) -> Instant | None:
        """The next fixed time if anything is new or held; otherwise when a mute ends."""
        context = self._context
        items = self._items()
        if items and (self._held or self._compared is not context.state.versions):
            return self._next(context.limits.redraft)
        ends = (get_silence_end(item, context.state) for item in items)
        return min((at for at in ends if context.now < at < FOREVER), default=None)

    def _next(self, step: Duration) -> Instant:
        step = min(step, self._context.limits.redraft)
        return Instant((self._context.now // step + 1) * step)

    async def _report(self) -> None:
        """Report news once two comparisons agree, so that a burst leads to one proposal."""
        self._compared = self._context.state.versions
        held = self._held
        self._held = {}
        for item in self._items():
            if (found := self._compare(item)) is None:
                continue
            before, times = held.get(item, (None, 0))
            no_news = isinstance(found, MastersSeen) and not found.news
            if no_news or found == before or times >= LONGEST_BURST:
                await self._say(found)
            else:
                self._held[item] = (found, times + 1)

    async def _note_links(self) -> None:
        """Note the state of a newly linked master issue at once, so that its next change is news."""
        for item in self._items():
            seen = {one.master for one in seen_at(item, self._context.state)}
            known = item in self._context.state.items
            differs = known and seen != {*masters.watched(item, readers_of(item, self._context))}
            if differs and (found := self._compare(item)):
                await self._say(found)

    async def _say(self, found: Report) -> None:
        cause = f"masters:{found.item.repo}/{found.item.number}:{self._context.now}"
        await self._context.propose(Received(found), cause)

    def _items(self) -> list[IssueId]:
        named = repo_settings.find_master_issues(self._context.state)
        return sorted({*SEEN.of(self._context.state), *(named if len(named) > 1 else ())})

    def _compare(self, item: IssueId) -> Report | None:
        try:
            return self._difference(item)
        except Exception as error:  # noqa: BLE001 whatever it is, the other master issues go on
            park_failed_work(self._context, error, "comparing master issues", item)
            return None

    def _difference(self, item: IssueId) -> Report | None:
        context = self._context
        state = self._context.state
        undecided = (one for one in context.inbounds.values() if isinstance(one, Report))
        if item not in state.items or any(one.item == item for one in undecided):
            return None
        readers = readers_of(item, context)
        now = tuple(masters.marks(item, readers))
        linked, news = masters.differences(seen_at(item, state), now)
        if linked:
            return MastersSeen(item, linked)
        if get_silence_end(item, state) > context.now:
            return None
        drafts = {name: OPEN.of(state)[name] for name in open_at(item, state)}
        waiting = bool(news) and not masters.importing(readers)
        for name, draft in drafts.items():
            if draft.body and (draft.is_update or waiting) and _is_outdated(draft, now, readers):
                return DraftOutdated(name, item)
        return MastersSeen(item, news, news=True) if waiting and not drafts else None


def _is_outdated(draft: Draft, now: tuple[Mark, ...], readers: Audience) -> bool:
    """Whether ``draft`` cannot be approved. An update also ends if its issue is closed, or there is more news."""
    item = draft.item
    state = readers.state
    if PURPOSES[draft.purpose].is_stale(draft, state) or misquotes(draft, state, readers.words):
        return True
    _, since = masters.differences(masters.applied(seen_at(item, state), draft.news), now)
    more = {one.item for one in since}.intersection(stamps.work_of(item, state))
    return draft.is_update and (bool(more) or not readers.is_open(item))
