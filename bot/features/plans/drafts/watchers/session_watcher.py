"""Watches sessions: for closed ones whose findings can be proposed, and for erased notes that a draft quotes.

Both follow from the log, so the next leader finds what this one left undone.
"""

from bot.basics.vocabulary import FOREVER, Instant
from bot.features.plans.drafts.inbounds import DraftOutdated, SessionNotesDue
from bot.features.plans.drafts.session_quotes import are_quotes_outdated, is_awaiting_draft
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.state.feature_tables.adoption import is_stopped_by_operator
from bot.state.feature_tables.sessions import SESSIONS
from bot.state.feature_tables.silence import get_silence_end
from bot.state.keys import make_item_key

InboundsByCause = dict[str, DraftOutdated | SessionNotesDue]
"""The inbounds that are due to be logged, by their causes."""


class SessionWatcher(FeatureWorker):
    """The worker that reports closed sessions with findings to propose, and drafts that quote erased notes."""

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(lambda state: state.tables)
        context.watch_state(lambda _: context.words.eviction_count, changed)
        announced: InboundsByCause = {}
        while True:
            due, next_mute_end = self._find_due_notes()
            due |= self._find_outdated_drafts()
            for cause in sorted(due.keys() - announced.keys()):
                context.scheduler.start(context.propose(Received(due[cause]), cause))
            announced = due
            await changed.wait(next_mute_end)

    def _find_due_notes(self) -> tuple[InboundsByCause, Instant | None]:
        """Return an inbound for each issue whose findings can be proposed now, and when the next muted issue is due."""
        state = self._context.state
        items_with_draft = {draft.item for draft in OPEN_DRAFTS.of(state).values()}
        due: InboundsByCause = {}
        mute_ends = []
        for session_id, session in SESSIONS.of(state).items():
            item = session.item
            if (
                item in items_with_draft
                or is_stopped_by_operator(item.repo, state)
                or not is_awaiting_draft(session_id, session, state)
            ):
                continue
            if (until := get_silence_end(item, state)) > self._context.now:
                mute_ends.append(until)
            else:
                due[f"findings:{session_id}:{state.get_version(make_item_key(item))}"] = SessionNotesDue(item)
        return due, min((until for until in mute_ends if until < FOREVER), default=None)

    def _find_outdated_drafts(self) -> InboundsByCause:
        state = self._context.state
        return {
            f"crew:{draft_id}:outdated": DraftOutdated(draft_id, draft.item)
            for draft_id, draft in OPEN_DRAFTS.of(state).items()
            if are_quotes_outdated(draft, state, self._context.words)
        }
