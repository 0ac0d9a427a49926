"""Watches drafts: for reactions, for the day when they expire, and for an end that a restored log lacks.

It writes what it finds to the log; the rules decide what follows.
"""

from functools import partial
from operator import itemgetter

from bot.basics.errors import Outage
from bot.basics.vocabulary import HOUR, DraftId, Duration, Instant
from bot.features.plans.drafts.comment_closing import is_marked_closed
from bot.features.plans.drafts.inbounds import DraftCommentFoundClosed, DraftJudged, DraftLapsed
from bot.features.plans.drafts.table import OPEN_DRAFTS, Draft
from bot.github.comment import build_comment_call, read_comment_body
from bot.github.port import Call
from bot.github.reader import build_next_page_call
from bot.github.thumbs import build_thumbs_call, read_thumbs
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.failures import run_with_restarts
from bot.orchestrator.runtime.scheduler import WakeSignal
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.link import Origin
from bot.record.payload import Received
from bot.state.pending import is_beyond_clock_skew

POLL_AGE_DIVISOR = 8
"""The polling interval of a draft is its age divided by this, within limits."""
MAX_POLL_INTERVAL = HOUR


class ProposalWatcher(FeatureWorker):
    """The worker that polls each open draft for reactions, and reports when the draft expires."""

    def __init__(self, context: WorkerContext, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._wake_signals: dict[DraftId, WakeSignal] = {}
        """The watched drafts, each with the signal that wakes its coroutine."""
        self._logged_causes: dict[DraftId, set[str]] = {}
        """For each watched draft, the causes of what was submitted to the log about it."""

    async def run(self) -> None:
        changed = self._context.watch_state(OPEN_DRAFTS.of)
        inherited = set(OPEN_DRAFTS.of(self._context.state))
        while True:
            for draft_id, draft in sorted(OPEN_DRAFTS.of(self._context.state).items(), key=itemgetter(0)):
                if draft.body is not None and draft_id not in self._wake_signals:
                    self._wake_signals[draft_id] = WakeSignal(self._context.scheduler)
                    watch = partial(self._watch_draft_comment, draft_id, draft_id in inherited)
                    self._context.scheduler.start(run_with_restarts(self._context, "ProposalWatcher", watch))
            await changed.wait()
            for signal in self._wake_signals.values():
                signal.set()

    async def _watch_draft_comment(self, draft_id: DraftId, is_inherited: bool) -> None:
        """Poll a proposal for reactions until its draft ends or expires.

        ``is_inherited`` means that the draft is from before this worker started, so it may have ended since
        the log was backed up.
        """
        context = self._context
        poll_at = None
        is_checked = not is_inherited
        while (draft := OPEN_DRAFTS.of(context.state).get(draft_id)) is not None:
            if not is_checked:
                is_checked = await self._end_draft_if_closed(draft_id, draft)
                if draft_id not in OPEN_DRAFTS.of(context.state):
                    break
            expires_at = Instant(max(draft.at, self._get_posting_time(draft)) + context.limits.expiry)
            call = self._build_reactions_call(draft)
            if expires_at <= context.now:
                if not context.has_polled_until(expires_at, draft.item.repo):
                    await self._wake_signals[draft_id].wait(context.compute_next_poll_time())
                    continue
                if call is not None and context.contact.is_polling_only:  # ecos may have been away for days
                    await self._poll_reactions(draft_id, call)
                await self._log_once(f"crew:{draft_id}:lapsed", DraftLapsed(draft_id, draft.item))
                break
            if call is not None:
                poll_at = poll_at or self._compute_next_poll_time(draft)
                if poll_at <= context.now:
                    poll_at = self._compute_next_poll_time(draft)
                    await self._poll_reactions(draft_id, call)
                    continue
            await self._wake_signals[draft_id].wait(min(poll_at or expires_at, expires_at))
        await self._forget_once_ended(draft_id)

    async def _forget_once_ended(self, draft_id: DraftId) -> None:
        """Forget a draft as soon as the log has ended it. If that came earlier, it would be watched again."""
        while draft_id in OPEN_DRAFTS.of(self._context.state):
            await self._wake_signals[draft_id].wait()
        del self._wake_signals[draft_id]
        self._logged_causes.pop(draft_id, None)

    async def _end_draft_if_closed(self, draft_id: DraftId, draft: Draft) -> bool:
        """End a draft if its proposal is closed. Return ``False`` if GitHub did not answer."""
        context = self._context
        repository = context.state.repositories.get(draft.item.repo)
        if draft.comment is None or repository is None or repository.installation is None:
            return True
        split_draft = Origin(draft.item, draft.comment)
        outcome = await context.send(build_comment_call(repository.installation, repository.snapshot.name, split_draft))
        try:
            body = read_comment_body(outcome)
        except Outage:
            return False
        if is_marked_closed(draft_id, body or ""):
            cause = f"crew:{draft_id}:closed"
            await self._log_once(cause, DraftCommentFoundClosed(draft_id, draft.item))
            await context.wait_for_decision(cause)
        return True

    async def _poll_reactions(self, draft_id: DraftId, first_page_call: Call) -> None:
        """Report the 👍 and 👎 reactions that were given since the draft was edited."""
        call: Call | None = first_page_call
        while call is not None:
            outcome = await self._context.send(call)
            try:
                thumbs = read_thumbs(outcome)
                call = build_next_page_call(call, outcome)
            except Outage:
                return  # the next check comes anyway
            draft = OPEN_DRAFTS.of(self._context.state).get(draft_id)
            if draft is None:
                return
            for thumb in thumbs:
                if thumb.at > draft.edited_at:  # within one second the order is unknown
                    judged = DraftJudged(draft_id, draft.item, thumb.by, thumb.up, thumb.at)
                    await self._log_once(f"thumb:{draft.item.repo}:{thumb.id}", judged)

    def _build_reactions_call(self, draft: Draft) -> Call | None:
        """Return the GitHub call that lists the draft's reactions, or ``None`` if the draft is not on GitHub."""
        repository = self._context.state.repositories.get(draft.item.repo)
        if draft.comment is None or repository is None or repository.installation is None:
            return None
        return build_thumbs_call(repository.installation, repository.snapshot.name, draft.comment)

    def _compute_next_poll_time(self, draft: Draft) -> Instant:
        """Return when to poll for reactions next.

        The interval grows with the draft's age, since people react less often to old drafts and each
        poll costs a call.
        """
        age = Duration(max(0, self._context.now - self._get_posting_time(draft)))
        pause = min(max(self._context.limits.thumbs, age // POLL_AGE_DIVISOR), MAX_POLL_INTERVAL)
        return Instant(self._context.now + pause)

    def _get_posting_time(self, draft: Draft) -> Instant:
        """Return when the proposal was posted, or when the draft was requested if a clock was ahead at the posting."""
        return draft.at if is_beyond_clock_skew(draft.shown_at, self._context.now) else draft.shown_at

    async def _log_once(self, cause: str, inbound: DraftJudged | DraftLapsed | DraftCommentFoundClosed) -> None:
        """Submit ``inbound`` to the log once per term. The log drops a duplicate from an earlier term by its cause."""
        logged_causes = self._logged_causes.setdefault(inbound.draft, set())
        if cause not in logged_causes:
            logged_causes.add(cause)
            await self._context.propose(Received(inbound), cause)
