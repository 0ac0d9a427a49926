"""Ends and charges the attempts whose runner is gone."""

from bot.features.claims.expiry import GRACE, PAUSE
from bot.features.claims.runs.branches import branch_in, is_runners, shown
from bot.features.claims.runs.facts import EndCalled
from bot.features.claims.runs.rules import claim_of, time_until_lost
from bot.frozen import replace
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.clients import AttemptEnding
from bot.record.payload import Received
from bot.state.feature_tables.attempts import PROFILE_ACCOUNTS, Booking
from bot.state.feature_tables.claims import find_closing_pull
from bot.state.model import State
from bot.vocabulary import Instant


def vanished(profile: str, booking: Booking, now: Instant) -> EndCalled:
    time = time_until_lost(booking, now)
    return EndCalled(booking.item, profile, booking.token, AttemptEnding.VANISHED, time)


def _while_running(state: State) -> State | None:
    return (
        state if any(account.running for account in PROFILE_ACCOUNTS.of(state).values()) else None
    )


class RunWatcher(FeatureWorker):
    """A claim that can expire says when its runner is gone. Without one, the attempt's last beat does."""

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(_while_running)
        context.watch_state(lambda _: context.active_since, changed)
        while True:
            looked = context.now
            deadlines = self._deadlines()
            for at, profile, booking in deadlines:
                if at <= looked:
                    cause = f"attempt:{booking.token}@{context.state.applied}"
                    await context.propose(Received(await self._ending(profile, booking)), cause)
            await changed.wait(min((at for at, *_ in deadlines), default=None))
            await context.scheduler.sleep_until(Instant(looked + PAUSE))

    async def _ending(self, profile: str, booking: Booking) -> EndCalled:
        """The runner may have opened its pull request just before it was killed. That one still gets its repairs."""
        context = self._context
        item = booking.item
        call = vanished(profile, booking, context.now)
        pull = find_closing_pull(item, context.state)
        if booking.turn or pull is None or pull.id.repo != item.repo:
            return call
        branch = branch_in(await shown(context.send, pull.id, context.state), pull.id)
        if not branch or not is_runners(branch, item, context.state):
            return call
        return replace(call, ending=AttemptEnding.PULL_REQUEST, pull=pull.id, branch=branch)

    def _deadlines(self) -> list[tuple[Instant, str, Booking]]:
        context = self._context
        state = self._context.state
        ending = {call.token for call in context.inbounds.values() if isinstance(call, EndCalled)}
        return [
            (
                Instant(max(booking.seen + booking.lasting, context.active_since + GRACE)),
                profile,
                booking,
            )
            for profile, account in sorted(PROFILE_ACCOUNTS.of(state).items())
            for booking in account.running
            if booking.token not in ending
            if (claim := claim_of(booking, state)) is None or claim.expires_at is None
        ]
