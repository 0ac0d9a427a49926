"""Charges the readings whose runner has disappeared, so that they reserve nothing of the limits for good."""

from bot.features.runs.readings.facts import build_lost_reading_call
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.state.feature_tables.attempts import PROFILE_ACCOUNTS
from bot.vocabulary import Duration, Instant

LAST_REPORT_GRACE = Duration(30_000)
"""How long a runner has to report its cost after its reading has left the board."""


class LostReadingWatcher(FeatureWorker):
    """The background worker that ends each booking which two looks in a row find without its reading."""

    async def run(self) -> None:
        context = self._context
        accounts_changed = context.watch_state(PROFILE_ACCOUNTS.of)
        missing_tokens = set[str]()
        while True:
            context.reading_board.end_silent_own_readings()
            accounts = sorted(PROFILE_ACCOUNTS.of(context.state).items())
            bookings = {name: account.reading for name, account in accounts if account.reading}
            for profile, booking in bookings.items():
                if booking.token in missing_tokens:
                    call = build_lost_reading_call(profile, booking)
                    await context.propose(Received(call), f"reading:{booking.token}")
            missing_tokens = {
                booking.token
                for booking in bookings.values()
                if context.reading_board.find_taken(booking.token) is None
            }
            if bookings:
                await context.scheduler.sleep_until(Instant(context.now + LAST_REPORT_GRACE))
            else:
                await accounts_changed.wait()
