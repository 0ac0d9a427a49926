"""The weekly digest. One decision writes it and plans the next, so it is written once, whichever replica leads."""

from functools import partial

from bot.features.awareness.concerns import WEEK
from bot.features.awareness.facts import DigestDue, DigestPlanned
from bot.features.awareness.ranking import NAMED, brief, signals
from bot.features.awareness.signal import Line
from bot.features.awareness.texts import DigestShown
from bot.frozen import replace
from bot.orchestrator.inputs.adoption import is_adopted
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.runtime.failures import park_failed_work
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.action import Reply
from bot.record.inbound import Inbound
from bot.record.payload import Received
from bot.state.events import get_item_state
from bot.state.feature_tables.plans import DIGEST_DUE_TIMES
from bot.state.feature_tables.silence import get_silence_end
from bot.state.visibility import may_readers_know
from bot.vocabulary import DAY, HOUR, Instant, IssueId, ItemState

MONDAY = 4 * DAY + 7 * HOUR
"""The first Monday of 1970, 07:00 UTC."""
CATCHING_UP = HOUR // 6
"""No digest is made for this long after a start: ecos first reads what it missed."""


def next_digest(after: int) -> Instant:
    return Instant(after + WEEK - (after - MONDAY) % WEEK)


def digested(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, DigestDue):
        return EMPTY_DECISION
    item = inbound.item
    state = situation.known
    now = situation.now
    if DIGEST_DUE_TIMES.of(state).get(item) != inbound.due:
        return EMPTY_DECISION
    planned = DigestPlanned(item, next_digest(max(now, inbound.due) + DAY))
    may_write = is_adopted(item.repo, state) and get_silence_end(item, state) <= now
    lines = tuple(  # a repository may have been hidden since they were computed
        line
        for line in inbound.lines
        if all(
            may_readers_know(state, one.repo, item.repo)
            for one in (line.signal.item, *line.signal.evidence)
        )
    )
    if lines and may_write and get_item_state(state, item) is ItemState.OPEN:
        return Decision((planned,), (Reply(item, (DigestShown(lines),)),))
    return Decision((planned,))


def _lines(audience: Audience) -> tuple[Line, ...]:
    """The lines of the digest, with only as much evidence as their sentences name."""
    return tuple(
        Line(replace(one.signal, evidence=one.signal.evidence[: NAMED + 1]), one.more)
        for one in brief(signals(audience))
    )


class DigestWriter(FeatureWorker):
    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(DIGEST_DUE_TIMES.of)
        while True:
            waiting = {one.item for one in context.inbounds.values() if isinstance(one, DigestDue)}
            digests = DIGEST_DUE_TIMES.of(context.state).items()
            planned = [(due, item) for item, due in digests if item not in waiting]
            at = (
                Instant(max(min(planned)[0], context.active_since + CATCHING_UP))
                if planned
                else None
            )
            if at is None or at > context.now:
                await changed.wait(at)
            elif ready := [
                (due, item)
                for due, item in planned
                if due <= context.now and context.has_polled_until(due, item.repo)
            ]:
                await self._propose(*min(ready))
            else:
                await changed.wait(context.compute_next_poll_time())

    async def _propose(self, due: Instant, item: IssueId) -> None:
        """The rules run in a thread. They read no texts."""
        context = self._context
        state = self._context.state
        where = state.repositories[item.repo].snapshot
        readers = Audience(state, lambda _: None, context.pages, where, context.now)
        try:
            lines = await context.run_in_thread(partial(_lines, readers))
        except Exception as error:  # noqa: BLE001 whatever it is, the other digests go on
            park_failed_work(context, error, "making a digest", item)
            lines = ()
        cause = f"digest:{item.repo}/{item.number}@{state.applied}"
        await context.propose(Received(DigestDue(item, due, lines)), cause)
