"""Writes the weekly digest, which has the status of the plans and the signals.

One decision both writes a digest and plans the next, so each digest is written once, whichever replica leads.
"""

from functools import partial

from bot.basics.record import replace
from bot.basics.vocabulary import DAY, HOUR, Instant, IssueId, ItemState
from bot.features.oversight.awareness.concerns import WEEK
from bot.features.oversight.awareness.facts import DIGESTS_FOR_CHANGED_PLANS, DigestDue, DigestScheduled
from bot.features.oversight.awareness.period.status import build_period_status
from bot.features.oversight.awareness.ranking import MAX_NAMED_ITEMS, list_signals, select_brief_lines
from bot.features.oversight.awareness.signal import BriefLine
from bot.features.oversight.awareness.texts import DigestShown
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

FIRST_MONDAY_MS = 4 * DAY + 7 * HOUR
"""The first Monday of 1970 at 07:00 UTC, from which the weekly times of the digest are counted."""
STARTUP_DELAY_MS = HOUR // 6
"""No digest is made for this long after a start, because ecos first reads what it missed."""


def compute_next_digest_time(after: int) -> Instant:
    """Return the first Monday at 07:00 UTC that is later than the time ``after``."""
    return Instant(after + WEEK - (after - FIRST_MONDAY_MS) % WEEK)


def decide_digest(inbound: Inbound, situation: Situation) -> Decision:
    """Decide to post a digest that is due, if it has news and ecos may write there, and plan the next one."""
    if not isinstance(inbound, DigestDue):
        return EMPTY_DECISION
    item = inbound.item
    state = situation.known
    now = situation.now
    if DIGEST_DUE_TIMES.of(state).get(item) != inbound.due:
        return EMPTY_DECISION
    next_scheduled = DigestScheduled(item, compute_next_digest_time(max(now, inbound.due) + DAY))
    may_write = is_adopted(item.repo, state) and get_silence_end(item, state) <= now
    lines = tuple(  # a repository may have been hidden since they were computed
        line
        for line in inbound.lines
        if all(
            may_readers_know(state, named_item.repo, item.repo)
            for named_item in (line.signal.item, *line.signal.evidence)
        )
    )
    if (lines or inbound.has_changed_plans) and may_write and get_item_state(state, item) is ItemState.OPEN:
        digest = DigestShown(lines, since=Instant(inbound.due - WEEK))
        return Decision((next_scheduled,), (Reply(item, (digest,)),))
    return Decision((next_scheduled,))


def _build_digest(item: IssueId, due: Instant, audience: Audience) -> DigestDue:
    """Build the lines of the digest, with only as much evidence as their sentences name, and see if plans changed."""
    lines = tuple(
        BriefLine(replace(line.signal, evidence=line.signal.evidence[: MAX_NAMED_ITEMS + 1]), line.more)
        for line in select_brief_lines(list_signals(audience))
    )
    if item not in DIGESTS_FOR_CHANGED_PLANS.of(audience.state):
        return DigestDue(item, due, lines)
    period = build_period_status(Instant(due - WEEK), audience, find_step=lambda _: None)
    return DigestDue(item, due, lines, has_changed_plans=period.has_changes)


class DigestWriter(FeatureWorker):
    """The worker that waits until a digest is due, computes its lines, and proposes them for a decision."""

    async def run(self) -> None:
        context = self._context
        change_signal = context.watch_state(DIGEST_DUE_TIMES.of)
        while True:
            already_proposed = {inbound.item for inbound in context.inbounds.values() if isinstance(inbound, DigestDue)}
            digests = DIGEST_DUE_TIMES.of(context.state).items()
            scheduled = [(due, item) for item, due in digests if item not in already_proposed]
            wake_at = Instant(max(min(scheduled)[0], context.active_since + STARTUP_DELAY_MS)) if scheduled else None
            if wake_at is None or wake_at > context.now:
                await change_signal.wait(wake_at)
            elif ready_digests := [
                (due, item)
                for due, item in scheduled
                if due <= context.now and context.has_polled_until(due, item.repo)
            ]:
                await self._propose_digest(*min(ready_digests))
            else:
                await change_signal.wait(context.compute_next_poll_time())

    async def _propose_digest(self, due: Instant, item: IssueId) -> None:
        """Compute the digest for the thread of ``item``, and propose it as a ``DigestDue`` event.

        The awareness rules run in a separate thread, and read no texts.
        """
        context = self._context
        state = self._context.state
        repository = state.repositories[item.repo].snapshot
        audience = Audience(state, lambda _: None, context.pages, repository, context.now)
        try:
            digest = await context.run_in_thread(partial(_build_digest, item, due, audience))
        except Exception as error:  # noqa: BLE001 whatever it is, the other digests go on
            park_failed_work(context, error, "making a digest", item)
            digest = DigestDue(item, due, lines=())
        cause = f"digest:{item.repo}/{item.number}@{state.applied_index}"
        await context.propose(Received(digest), cause)
