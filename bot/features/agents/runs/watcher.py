"""Ends the attempts whose runner has disappeared, and charges their time and cost."""

from bot.basics.record import replace
from bot.basics.vocabulary import Instant
from bot.features.agents.claims.expiry import MIN_SCAN_INTERVAL, STARTUP_GRACE_PERIOD
from bot.features.agents.claims.pull_lookup import fetch_pull_from_github
from bot.features.agents.runs.bookings.metering import estimate_lost_time
from bot.features.agents.runs.branches import get_head_branch_name, is_runner_branch
from bot.features.agents.runs.facts import EndCalled
from bot.features.agents.runs.push_rules import has_announced_push
from bot.features.agents.runs.rules import find_booking_claim
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.clients import AgentAttemptEnding
from bot.record.payload import Received
from bot.state.feature_tables.accounts import PROFILE_ACCOUNTS
from bot.state.feature_tables.bookings import AttemptBooking
from bot.state.feature_tables.claims import find_closing_pull
from bot.state.model import State

_CAUSE_PREFIX = "attempt:"


def build_vanished_end_call(profile: str, booking: AttemptBooking, now: Instant) -> EndCalled:
    """Return the call that ends an attempt on behalf of a runner that has disappeared."""
    time = estimate_lost_time(booking, now)
    return EndCalled(booking.item, profile, booking.token, AgentAttemptEnding.VANISHED, time)


def _select_state_while_attempts_run(state: State) -> State | None:
    """Return the state while any attempt is running, and None otherwise, so that an idle watcher is not woken."""
    return state if any(account.running for account in PROFILE_ACCOUNTS.of(state).values()) else None


class LostAttemptWatcher(FeatureWorker):
    """The background worker that ends attempts whose runner has disappeared.

    While an attempt has a claim that can expire, that expiry shows when its runner is gone. Without such a
    claim, the time of the attempt's last heartbeat shows it.
    """

    async def run(self) -> None:
        context = self._context
        change_signal = context.watch_state(_select_state_while_attempts_run)
        context.watch_state(lambda _: context.active_since, change_signal)
        while True:
            checked_at = context.now
            deadlines = self._list_deadlines()
            for deadline, profile, booking in deadlines:
                if deadline <= checked_at:
                    cause = f"{_CAUSE_PREFIX}{booking.token}@{context.state.applied_index}"
                    await context.propose(Received(await self._build_end_call(profile, booking)), cause)
            await change_signal.wait(min((deadline for deadline, *_ in deadlines), default=None))
            await context.scheduler.sleep_until(Instant(checked_at + MIN_SCAN_INTERVAL))

    async def _build_end_call(self, profile: str, booking: AttemptBooking) -> EndCalled:
        """Return the call that ends a lost attempt, with its pull request if the runner had opened one.

        The runner may have opened its pull request just before it was killed. That pull request still gets
        its repairs. A push that the runner has announced is left to ``PushWatcher``.
        """
        context = self._context
        item = booking.item
        call = build_vanished_end_call(profile, booking, context.now)
        if has_announced_push(booking, context.state):
            return call
        pull = find_closing_pull(item, context.state)
        if booking.is_repair or pull is None or pull.id.repo != item.repo:
            return call
        branch = get_head_branch_name(await fetch_pull_from_github(context.send, pull.id, context.state), pull.id)
        if not branch or not is_runner_branch(branch, item, context.state):
            return call
        return replace(call, ending=AgentAttemptEnding.PULL_REQUEST, pull=pull.id, branch=branch)

    def _list_deadlines(self) -> list[tuple[Instant, str, AttemptBooking]]:
        """Return when each running attempt without an expiring claim counts as lost, with its profile and booking."""
        context = self._context
        state = self._context.state
        # A runner's end that is parked must not hold its slot for good. The watcher's own is not repeated.
        ending_tokens = {
            call.token
            for cause, call in context.inbounds.items()
            if isinstance(call, EndCalled)
            and (cause.startswith(_CAUSE_PREFIX) or state.waiting_causes[cause].parked is None)
        }
        return [
            (
                Instant(max(booking.seen + booking.lasting, context.active_since + STARTUP_GRACE_PERIOD)),
                profile,
                booking,
            )
            for profile, account in sorted(PROFILE_ACCOUNTS.of(state).items())
            for booking in account.running
            if booking.token not in ending_tokens
            if (claim := find_booking_claim(booking, state)) is None or claim.expires_at is None
        ]
