"""Automatic changes of a claim: it goes into review, ends with its pull request, or expires."""

from bot.features.claims.absence import extension, missed
from bot.features.claims.facts import ClaimEnded, ClaimRenewed, ClaimStaged, End
from bot.features.claims.inbounds import ClaimDue, ClaimInterrupted
from bot.features.claims.messages import ClaimEnding, ClaimLost
from bot.orchestrator.inputs.adoption import is_adopted
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.action import Reply
from bot.record.fact import Fact
from bot.record.inbound import Inbound
from bot.record.leaving import ThreadLeft
from bot.record.message import Message
from bot.record.payload import Received
from bot.state.feature_tables.agents import find_agent_by_name, find_consenting_user
from bot.state.feature_tables.claims import (
    CLAIMS,
    TERMINAL_HOLDER,
    Claim,
    ClaimStage,
    Holder,
    find_closing_items,
    find_closing_pull,
)
from bot.state.feature_tables.repairs import has_unrepaired_cause
from bot.state.feature_tables.silence import get_silence_end
from bot.state.model import State
from bot.state.pending import is_beyond_clock_skew
from bot.vocabulary import DAY, Duration, Instant, IssueId
from bot.work.status import is_workable

GRACE = Duration(5 * 60_000)
"""No claim expires for this long after a start, since its holder could not reach ecos before."""
PAUSE = Duration(1_000)
"""The interval between two checks of all claims."""
LATE = Duration(5 * 60_000)
"""With polling, a warning that is later than this extends the claim, so that its holder has the usual time to react."""
Timed = ClaimDue | ClaimInterrupted


def checked(inbound: Inbound, situation: Situation) -> Decision:
    if isinstance(inbound, ThreadLeft) and inbound.item in CLAIMS.of(situation.known):
        return Decision((ClaimEnded(inbound.item, End.REMOVED),))
    if isinstance(inbound, ClaimInterrupted):
        return Decision(extension(inbound, situation.known))
    if not isinstance(inbound, ClaimDue):
        return EMPTY_DECISION
    item = inbound.item
    state = situation.known
    now = situation.now
    facts = changes(inbound, state, now)
    message = _notice(facts[0], CLAIMS.of(state)[item], now) if facts else None
    may_write = is_adopted(item.repo, state) and get_silence_end(item, state) <= now
    return Decision(facts, (Reply(item, (message,)),) if message and may_write else ())


def _notice(change: Fact, claim: Claim, now: Instant) -> Message | None:
    """The comment for a person, who has no inbox. A warning that comes too late is left out."""
    if claim.holder.agent:
        return None
    match change:
        case ClaimStaged(stage=ClaimStage.ENDING) if (
            claim.expires_at is not None and now < claim.expires_at
        ):
            return ClaimEnding(claim.holder.login, claim.expires_at)
        case ClaimEnded(end=End.EXPIRED | End.UNMERGED as end):
            return ClaimLost(claim.holder.login, expired=end is End.EXPIRED)
        case _:
            return None


def changes(due: ClaimDue, state: State, now: Instant) -> tuple[Fact, ...]:
    item = due.item
    claim = CLAIMS.of(state).get(due.item)
    if claim is None:
        return ()
    pull = find_closing_pull(item, state)
    if pull is not None and not pull.is_open_pull:
        return (ClaimEnded(item, End.MERGED),)
    if not is_workable(item, state):
        return (ClaimEnded(item, End.CLOSED),)
    if not _registered(claim.holder, state):
        return (ClaimEnded(item, End.REMOVED),)
    if claim.is_repairing and any(
        one == claim.pull and has_unrepaired_cause(one, state)
        for one in find_closing_items(item, state)
    ):
        return _in_time(due, claim, now)
    if pull is not None:
        in_review = (claim.stage, claim.pull) == (ClaimStage.IN_REVIEW, pull.id)
        return () if in_review else (ClaimStaged(item, ClaimStage.IN_REVIEW, pull.id),)
    if claim.pull is not None:
        return _after_review(item, claim.holder, claim.pull, state)
    return _in_time(due, claim, now)


def _in_time(due: ClaimDue, claim: Claim, now: Instant) -> tuple[Fact, ...]:
    """What the time changes: first the holder is warned, then the claim expires."""
    item = due.item
    wake = next_time(claim)
    if is_beyond_clock_skew(claim.seen, now):
        return (ClaimRenewed(item),)
    if wake is None or now < wake:
        return ()
    if claim.stage is ClaimStage.CLAIMED:
        return (ClaimStaged(item, ClaimStage.ENDING, claim.pull),)
    return (ClaimEnded(item, End.EXPIRED),) if due.may_expire else ()


def _after_review(item: IssueId, holder: Holder, pull: IssueId, state: State) -> tuple[Fact, ...]:
    """The claim continues if the pull request was somebody else's, or no longer closes ``item``."""
    closed = state.items.get(pull) if pull in find_closing_items(item, state) else None
    if closed is not None and holder.may_be_author(closed.author):
        return (ClaimEnded(item, End.UNMERGED),)
    return ClaimStaged(item, ClaimStage.CLAIMED), ClaimRenewed(item)


def _registered(holder: Holder, state: State) -> bool:
    if not holder.agent or holder == TERMINAL_HOLDER:
        return True
    agent = find_agent_by_name(holder.agent, state)
    return bool(agent and (not agent.user or find_consenting_user(agent, state)))


def next_time(claim: Claim) -> Instant | None:
    """The holder is warned when a fifth of its time is left."""
    if claim.stage is ClaimStage.DONE:
        return Instant(claim.seen + DAY)  # The claim ends even if GitHub never closes the issue.
    if claim.expires_at is None or claim.stage is ClaimStage.ENDING:
        return claim.expires_at
    return Instant(claim.expires_at - claim.lasting // 5)


class ClaimWatcher(FeatureWorker):
    """Watches the state, not single webhooks, so that it finds each change whatever caused it."""

    @property
    def busy(self) -> bool:
        return bool(self._due())

    async def run(self) -> None:
        context = self._context
        scheduler = self._context.scheduler
        changed = context.watch_state(lambda state: state if CLAIMS.of(state) else None)
        context.watch_state(lambda _: context.active_since, changed)
        while True:
            if due := self._due():
                await scheduler.run_concurrently([self._propose(one) for one in due])
            looked = context.now
            claims = CLAIMS.of(context.state).values()
            times = (
                *map(next_time, claims),
                Instant(context.active_since + GRACE) if claims else None,
            )
            if context.contact.is_polling_only and any(at and at <= looked for at in times[:-1]):
                times += (context.compute_next_poll_time(),)
            await changed.wait(
                min((at for at in times if at and at > looked - PAUSE), default=None)
            )
            await scheduler.sleep_until(Instant(looked + PAUSE))

    def _due(self) -> list[Timed]:
        """The claims that need a decision and do not wait for one already."""
        context = self._context
        now = self._context.now
        waiting = {one.item for one in context.inbounds.values() if isinstance(one, Timed)}
        items = sorted(one for one in CLAIMS.of(context.state) if one not in waiting)
        return [due for item in items if (due := self._need(item, now)) is not None]

    def _need(self, item: IssueId, now: Instant) -> Timed | None:
        """With polling, a claim's time stands still until the holder's signs of life were read."""
        context = self._context
        state = self._context.state
        due = ClaimDue(item, now >= context.active_since + GRACE)
        claim = CLAIMS.of(state)[item]
        if state.is_out_of_reach(item.repo):
            return None
        if context.contact.is_polling_only:
            if periods := missed(item, state, context.absences):
                return ClaimInterrupted(item, periods)
            wake = next_time(claim)
            if wake is not None and wake <= now:
                if not context.has_polled_until(
                    Instant(0) if claim.holder.agent else wake, item.repo
                ):
                    due = ClaimDue(item, may_expire=False)
                    now = Instant(wake - 1)
                elif (
                    claim.stage is ClaimStage.CLAIMED and now - max(wake, claim.extended_at) > LATE
                ):
                    return ClaimInterrupted(item, ((wake, now),))
        return due if changes(due, state, now) else None

    async def _propose(self, due: Timed) -> None:
        cause = f"claim:{due.item.repo}/{due.item.number}@{self._context.state.applied}"
        await self._context.propose(Received(due), cause)
