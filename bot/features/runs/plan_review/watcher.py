"""Ends and charges the reviews of plans whose runner has disappeared."""

from bot.features.runs.plan_review.facts import PlanReviewReported
from bot.features.runs.plan_review.rules import list_bookings
from bot.features.runs.readings.review_rules import build_lost_review_charge
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.state.feature_tables.attempts import PROFILE_ACCOUNTS, ReviewBooking
from bot.state.feature_tables.plan_reviews import PlanReviewStage
from bot.vocabulary import Duration, Instant

CHECK_INTERVAL = Duration(60_000)
MAX_SILENT_CHECKS = 3
"""Checks are counted, so that a laptop's sleep counts as one."""


class LostPlanReviewWatcher(FeatureWorker):
    """The background worker that ends each review whose booking stays the same for several checks."""

    async def run(self) -> None:
        context = self._context
        accounts_changed = context.watch_state(PROFILE_ACCOUNTS.of)
        silent_checks: dict[ReviewBooking, int] = {}
        while True:
            reviews = [booking.review for booking in list_bookings(context.state)]
            silent_checks = {review: silent_checks.get(review, 0) + 1 for review in reviews}
            for review in reviews:
                if silent_checks[review] > MAX_SILENT_CHECKS:
                    await self._end_review(review)
            if reviews:
                await context.scheduler.sleep_until(Instant(context.now + CHECK_INTERVAL))
            else:
                await accounts_changed.wait()

    async def _end_review(self, review: ReviewBooking) -> None:
        time = build_lost_review_charge(review, self._context.now).time
        call = PlanReviewReported(review.profile, review.name, PlanReviewStage.FAILED, time, review.cost)
        await self._context.propose(Received(call), f"plan-review:{review.name}@{review.seen}")
