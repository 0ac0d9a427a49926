"""Watches proposals: for reactions, for the day when they expire, and for an end that a restored log lacks.

It writes what it finds to the log; the rules decide what follows.
"""

from functools import partial
from operator import itemgetter

from bot.errors import Outage
from bot.features.drafts.closing import says_closed
from bot.features.drafts.inbounds import DraftJudged, DraftLapsed, ProposalFoundClosed
from bot.features.drafts.table import OPEN, Draft
from bot.github.comment import comment_call, read_comment
from bot.github.port import Call
from bot.github.reader import next_page
from bot.github.thumbs import read_thumbs, thumbs_call
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.failures import run_with_restarts
from bot.orchestrator.runtime.scheduler import Signal
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.link import Origin
from bot.record.payload import Received
from bot.state.pending import is_beyond_clock_skew
from bot.vocabulary import HOUR, DraftId, Duration, Instant

AGEING = 8
"""The polling interval of a proposal is its age divided by this, within limits."""
RAREST = HOUR


class ProposalWatcher(FeatureWorker):
    """``_looks``: the watched proposals, each with the signal that wakes its coroutine."""

    def __init__(self, context: Context, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._looks: dict[DraftId, Signal] = {}
        self._said: set[str] = set()

    async def run(self) -> None:
        changed = self._context.watch_state(OPEN.of)
        inherited = set(OPEN.of(self._context.state))
        while True:
            for name, draft in sorted(OPEN.of(self._context.state).items(), key=itemgetter(0)):
                if draft.body is not None and name not in self._looks:
                    self._looks[name] = Signal(self._context.scheduler)
                    wait = partial(self._wait, name, name in inherited)
                    self._context.scheduler.start(
                        run_with_restarts(self._context, "ProposalWatcher", wait)
                    )
            await changed.wait()
            for signal in self._looks.values():
                signal.set()

    async def _wait(self, name: DraftId, is_inherited: bool) -> None:
        """Check for reactions regularly, until the draft ends or expires.

        ``is_inherited``: it is from before the start, so it may have ended since the log was backed up.
        """
        context = self._context
        look_at = None
        is_checked = not is_inherited
        while (draft := OPEN.of(context.state).get(name)) is not None:
            if not is_checked:
                is_checked = await self._end_if_closed(name, draft)
                if name not in OPEN.of(context.state):
                    break
            lapses = Instant(max(draft.at, self._shown_at(draft)) + context.limits.expiry)
            call = self._thumbs(draft)
            if lapses <= context.now:
                if not context.has_polled_until(lapses, draft.item.repo):
                    await self._looks[name].wait(context.compute_next_poll_time())
                    continue
                if (
                    call is not None and context.contact.is_polling_only
                ):  # ecos may have been away for days
                    await self._look(name, call)
                await self._say(f"crew:{name}:lapsed", DraftLapsed(name, draft.item))
                return
            if call is not None:
                look_at = look_at or self._next(draft)
                if look_at <= context.now:
                    look_at = self._next(draft)
                    await self._look(name, call)
                    continue
            await self._looks[name].wait(min(look_at or lapses, lapses))
        del self._looks[name]

    async def _end_if_closed(self, name: DraftId, draft: Draft) -> bool:
        """End a draft if its proposal is closed. Return ``False`` if GitHub did not answer."""
        context = self._context
        home = context.state.repositories.get(draft.item.repo)
        if draft.comment is None or home is None or home.installation is None:
            return True
        proposal = Origin(draft.item, draft.comment)
        outcome = await context.send(comment_call(home.installation, home.snapshot.name, proposal))
        try:
            body = read_comment(outcome)
        except Outage:
            return False
        if says_closed(name, body or ""):
            cause = f"crew:{name}:closed"
            await self._say(cause, ProposalFoundClosed(name, draft.item))
            await context.wait_for_decision(cause)
        return True

    async def _look(self, name: DraftId, first: Call) -> None:
        """Report the 👍 and 👎 reactions that were given since the draft was edited."""
        call: Call | None = first
        while call is not None:
            outcome = await self._context.send(call)
            try:
                thumbs = read_thumbs(outcome)
                call = next_page(call, outcome)
            except Outage:
                return  # the next check comes anyway
            draft = OPEN.of(self._context.state).get(name)
            if draft is None:
                return
            for thumb in thumbs:
                if thumb.at > draft.edited_at:  # within one second the order is unknown
                    judged = DraftJudged(name, draft.item, thumb.by, thumb.up, thumb.at)
                    await self._say(f"thumb:{draft.item.repo}:{thumb.id}", judged)

    def _thumbs(self, draft: Draft) -> Call | None:
        """The call for the reactions, if the proposal is on GitHub."""
        home = self._context.state.repositories.get(draft.item.repo)
        if draft.comment is None or home is None or home.installation is None:
            return None
        return thumbs_call(home.installation, home.snapshot.name, draft.comment)

    def _next(self, draft: Draft) -> Instant:
        """When to check next. The older a proposal, the less often people react, and each check costs a call."""
        age = Duration(max(0, self._context.now - self._shown_at(draft)))
        pause = min(max(self._context.limits.thumbs, age // AGEING), RAREST)
        return Instant(self._context.now + pause)

    def _shown_at(self, draft: Draft) -> Instant:
        """When the proposal was written; if a clock was ahead then, when the draft was asked for."""
        return (
            draft.at if is_beyond_clock_skew(draft.shown_at, self._context.now) else draft.shown_at
        )

    async def _say(
        self, cause: str, inbound: DraftJudged | DraftLapsed | ProposalFoundClosed
    ) -> None:
        """Propose ``inbound`` once per term. The log drops a duplicate of an earlier term by its cause."""
        if cause not in self._said:
            self._said.add(cause)
            await self._context.propose(Received(inbound), cause)
