"""Watches sessions: for closed ones whose findings can be proposed, and for erased notes that a draft quotes.

Both follow from the log, so the next leader finds what this one left undone.
"""

from bot.features.drafts.inbounds import DraftOutdated, FindingsDue
from bot.features.drafts.quoting import is_outdated, waits
from bot.features.drafts.table import OPEN
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.state.feature_tables.adoption import is_stopped_by_operator
from bot.state.feature_tables.sessions import SESSIONS
from bot.state.feature_tables.silence import get_silence_end
from bot.state.keys import make_item_key
from bot.vocabulary import FOREVER, Instant

Due = dict[str, DraftOutdated | FindingsDue]
"""The due inbounds, by cause."""


class SessionWatcher(FeatureWorker):
    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(lambda state: state.tables)
        context.watch_state(lambda _: context.words.eviction_count, changed)
        announced: Due = {}
        while True:
            due, unmuted = self._closed()
            due |= self._outdated()
            for cause in sorted(due.keys() - announced.keys()):
                context.scheduler.start(context.propose(Received(due[cause]), cause))
            announced = due
            await changed.wait(unmuted)

    def _closed(self) -> tuple[Due, Instant | None]:
        """The issues whose findings can be proposed now, and when the next muted one is due."""
        state = self._context.state
        taken = {draft.item for draft in OPEN.of(state).values()}
        due: Due = {}
        later = []
        for name, session in SESSIONS.of(state).items():
            item = session.item
            if (
                item in taken
                or is_stopped_by_operator(item.repo, state)
                or not waits(name, session, state)
            ):
                continue
            if (until := get_silence_end(item, state)) > self._context.now:
                later.append(until)
            else:
                due[f"findings:{name}:{state.get_version(make_item_key(item))}"] = FindingsDue(item)
        return due, min((until for until in later if until < FOREVER), default=None)

    def _outdated(self) -> Due:
        state = self._context.state
        return {
            f"crew:{name}:outdated": DraftOutdated(name, draft.item)
            for name, draft in OPEN.of(state).items()
            if is_outdated(draft, state, self._context.words)
        }
