"""Makes the automatic changes of a claim: it goes into review, ends with its pull request, or expires."""

from bot.basics.vocabulary import DAY, Duration, Instant, IssueId
from bot.features.agents.claims.absence import build_extension_facts, list_uncompensated_absences
from bot.features.agents.claims.facts import ClaimEnded, ClaimRenewed, ClaimStaged, End
from bot.features.agents.claims.inbounds import ClaimDue, ClaimInterrupted
from bot.features.agents.claims.messages import ClaimEnding, ClaimLost
from bot.orchestrator.inputs.adoption import is_adopted
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.action import Reply
from bot.record.fact import Fact
from bot.record.inbound import Inbound
from bot.record.leaving import LeaveThreadRequested
from bot.record.message import Message
from bot.record.payload import Received
from bot.state.feature_tables.agents import find_agent_by_name, find_consenting_user
from bot.state.feature_tables.attempts import is_claimed_by_runner
from bot.state.feature_tables.claims import (
    CLAIMS,
    TERMINAL_HOLDER,
    Claim,
    ClaimHolder,
    ClaimStage,
    find_closing_items,
    find_closing_pull,
)
from bot.state.feature_tables.repair_causes import has_unrepaired_cause
from bot.state.feature_tables.silence import get_silence_end
from bot.state.feature_tables.standing_back import is_standing_back
from bot.state.model import State
from bot.state.pending import is_beyond_clock_skew
from bot.work.status import is_open_in_served_repo

STARTUP_GRACE_PERIOD = Duration(5 * 60_000)
"""No claim expires for this long after ecos starts, since its holder could not reach ecos before."""
MIN_SCAN_INTERVAL = Duration(1_000)
"""The minimum time between two scans of all claims."""
MAX_WARNING_DELAY = Duration(5 * 60_000)
"""With polling, a warning of expiry that is delayed by more than this extends the claim.

The holder then still has the usual time to react.
"""
ClaimTimerInbound = ClaimDue | ClaimInterrupted


def decide_automatic_changes(inbound: Inbound, situation: Situation) -> Decision:
    """Decide how a claim changes without a call of its holder: it is extended, changes its stage, or ends.

    A person who holds the claim is told in a comment that it is about to expire, or is lost.
    """
    if isinstance(inbound, LeaveThreadRequested) and inbound.item in CLAIMS.of(situation.known):
        return Decision((ClaimEnded(inbound.item, End.REMOVED),))
    if isinstance(inbound, ClaimInterrupted):
        return Decision(build_extension_facts(inbound, situation.known))
    if not isinstance(inbound, ClaimDue):
        return EMPTY_DECISION
    item = inbound.item
    state = situation.known
    now = situation.now
    facts = list_automatic_changes(inbound, state, now)
    message = _build_holder_notice(facts[0], CLAIMS.of(state)[item], now) if facts else None
    may_write = is_adopted(item.repo, state) and get_silence_end(item, state) <= now
    return Decision(facts, (Reply(item, (message,)),) if message and may_write else ())


def _build_holder_notice(change: Fact, claim: Claim, now: Instant) -> Message | None:
    """Return the comment that tells a person, who has no inbox, about ``change`` of their claim, if one is needed.

    A warning that would come after the expiry is left out.
    """
    if claim.holder.agent:
        return None
    match change:
        case ClaimStaged(stage=ClaimStage.ENDING) if claim.expires_at is not None and now < claim.expires_at:
            return ClaimEnding(claim.holder.login, claim.expires_at)
        case ClaimEnded(end=End.EXPIRED | End.UNMERGED as end):
            return ClaimLost(claim.holder.login, expired=end is End.EXPIRED)
        case _:
            return None


def list_automatic_changes(due: ClaimDue, state: State, now: Instant) -> tuple[Fact, ...]:
    """Return the facts that the state of the issue, its pull request or the time requires for the claim in ``due``."""
    item = due.item
    claim = CLAIMS.of(state).get(due.item)
    if claim is None:
        return ()
    pull = find_closing_pull(item, state)
    if pull is not None and not pull.is_open_pull:
        return (ClaimEnded(item, End.MERGED),)
    if not is_open_in_served_repo(item, state):
        return (ClaimEnded(item, End.CLOSED),)
    if not _is_holder_registered(claim.holder, state):
        return (ClaimEnded(item, End.REMOVED),)
    if is_standing_back(state) and _is_connected_agent_at_work(item, claim, state):
        # The other installation does not know this claim, and gives the issue to an agent of its own.
        return (ClaimEnded(item, End.REMOVED),)
    if claim.pull == item:  # A person's pull request is theirs again once its repair has ended.
        return _list_timeout_changes(due, claim, now) if claim.is_repairing else (ClaimEnded(item, End.REMOVED),)
    if claim.is_repairing and any(
        closer == claim.pull and has_unrepaired_cause(closer, state) for closer in find_closing_items(item, state)
    ):
        return _list_timeout_changes(due, claim, now)
    if pull is not None:
        in_review = (claim.stage, claim.pull) == (ClaimStage.IN_REVIEW, pull.id)
        return () if in_review else (ClaimStaged(item, ClaimStage.IN_REVIEW, pull.id),)
    if claim.pull is not None:
        return _list_changes_after_review(item, claim.holder, claim.pull, state)
    return _list_timeout_changes(due, claim, now)


def _is_connected_agent_at_work(item: IssueId, claim: Claim, state: State) -> bool:
    """Return whether an agent that connects by itself works under ``claim``. A runner stops its own agents."""
    is_agent = bool(claim.holder.agent) and claim.holder != TERMINAL_HOLDER
    return is_agent and claim.expires_at is not None and not is_claimed_by_runner(item, state)


def _list_timeout_changes(due: ClaimDue, claim: Claim, now: Instant) -> tuple[Fact, ...]:
    """Return the facts that the passing of time causes: first the holder is warned, then the claim expires."""
    item = due.item
    deadline = find_next_deadline(claim)
    if is_beyond_clock_skew(claim.seen, now):
        return (ClaimRenewed(item),)
    if deadline is None or now < deadline:
        return ()
    if claim.stage is ClaimStage.CLAIMED:
        return (ClaimStaged(item, ClaimStage.ENDING, claim.pull),)
    return (ClaimEnded(item, End.EXPIRED),) if due.may_expire else ()


def _list_changes_after_review(item: IssueId, holder: ClaimHolder, pull: IssueId, state: State) -> tuple[Fact, ...]:
    """Return the facts for a claim whose pull request is no longer in review and was not merged.

    The claim ends, unless the pull request was somebody else's or no longer closes ``item``.
    """
    closed_pull = state.items.get(pull) if pull in find_closing_items(item, state) else None
    if closed_pull is not None and holder.may_be_author(closed_pull.author):
        return (ClaimEnded(item, End.UNMERGED),)
    return ClaimStaged(item, ClaimStage.CLAIMED), ClaimRenewed(item)


def _is_holder_registered(holder: ClaimHolder, state: State) -> bool:
    """Return whether ``holder`` is a person, the terminal, or a registered agent that has the consent it needs."""
    if not holder.agent or holder == TERMINAL_HOLDER:
        return True
    agent = find_agent_by_name(holder.agent, state)
    return bool(agent and (not agent.user or find_consenting_user(agent, state)))


def find_next_deadline(claim: Claim) -> Instant | None:
    """Return the next time at which ``claim`` changes by itself, or ``None`` if it does not.

    The holder is warned when a fifth of the claim's time is left, and the claim expires at the end of that
    time.
    """
    if claim.stage is ClaimStage.DONE:
        return Instant(claim.seen + DAY)  # The claim ends even if GitHub never closes the issue.
    if claim.expires_at is None or claim.stage is ClaimStage.ENDING:
        return claim.expires_at
    return Instant(claim.expires_at - claim.lasting // 5)


class ClaimWatcher(FeatureWorker):
    """Proposes a decision for each claim that must change its stage, be extended or end.

    It watches the state, not single webhooks, so that it finds each change whatever caused it.
    """

    @property
    def busy(self) -> bool:
        return bool(self._list_due_inbounds())

    async def run(self) -> None:
        context = self._context
        scheduler = self._context.scheduler
        changed = context.watch_state(lambda state: state if CLAIMS.of(state) else None)
        context.watch_state(lambda _: context.active_since, changed)
        while True:
            if due := self._list_due_inbounds():
                await scheduler.run_concurrently([self._propose_decision(inbound) for inbound in due])
            scanned_at = context.now
            claims = CLAIMS.of(context.state).values()
            wake_times = (
                *map(find_next_deadline, claims),
                Instant(context.active_since + STARTUP_GRACE_PERIOD) if claims else None,
            )
            if context.contact.is_polling_only and any(
                wake_at and wake_at <= scanned_at for wake_at in wake_times[:-1]
            ):
                wake_times += (context.compute_next_poll_time(),)
            await changed.wait(
                min(
                    (wake_at for wake_at in wake_times if wake_at and wake_at > scanned_at - MIN_SCAN_INTERVAL),
                    default=None,
                )
            )
            await scheduler.sleep_until(Instant(scanned_at + MIN_SCAN_INTERVAL))

    def _list_due_inbounds(self) -> list[ClaimTimerInbound]:
        """Return an inbound for each claim that needs a decision and is not already waiting for one."""
        context = self._context
        now = self._context.now
        waiting = {inbound.item for inbound in context.inbounds.values() if isinstance(inbound, ClaimTimerInbound)}
        items = sorted(item for item in CLAIMS.of(context.state) if item not in waiting)
        return [due for item in items if (due := self._find_due_inbound(item, now)) is not None]

    def _find_due_inbound(self, item: IssueId, now: Instant) -> ClaimTimerInbound | None:
        """Return the inbound that the claim of ``item`` needs now, or ``None`` if it needs no decision.

        With polling, a claim's time stands still until the holder's signs of life have been read.
        """
        context = self._context
        state = self._context.state
        due = ClaimDue(item, now >= context.active_since + STARTUP_GRACE_PERIOD)
        claim = CLAIMS.of(state)[item]
        if state.is_out_of_reach(item.repo):
            return None
        if context.contact.is_polling_only:
            if periods := list_uncompensated_absences(item, state, context.absences):
                return ClaimInterrupted(item, periods)
            deadline = find_next_deadline(claim)
            if deadline is not None and deadline <= now:
                if not context.has_polled_until(Instant(0) if claim.holder.agent else deadline, item.repo):
                    due = ClaimDue(item, may_expire=False)
                    now = Instant(deadline - 1)
                elif claim.stage is ClaimStage.CLAIMED and now - max(deadline, claim.extended_at) > MAX_WARNING_DELAY:
                    return ClaimInterrupted(item, ((deadline, now),))
        return due if list_automatic_changes(due, state, now) else None

    async def _propose_decision(self, due: ClaimTimerInbound) -> None:
        cause = f"claim:{due.item.repo}/{due.item.number}@{self._context.state.applied_index}"
        await self._context.propose(Received(due), cause)
