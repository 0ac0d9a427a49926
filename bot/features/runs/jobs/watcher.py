"""Takes the leases from runners that have disappeared, and charges what their agents have used."""

from bot.features.runs.jobs.booking import PLAN_REVIEW_KIND, build_lost_job_call
from bot.orchestrator.jobs.board import CHECK_INTERVAL, JobBoard, Lease
from bot.orchestrator.jobs.job import Job, Taker
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.state.feature_tables.attempts import PROFILE_ACCOUNTS, find_job_booking, list_job_bookings
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.vocabulary import Instant


def restore_leases(board: JobBoard, state: State) -> None:
    """Give a lease to each booking that an earlier leader has made.

    The review of a plan goes on. Any other agent worked for a posted job, which has ended with that leader.
    """
    board.enter_term(state.term)
    for booking in list_job_bookings(state):
        token = booking.use.name
        if token in board.leases:
            continue
        plan = booking.reviewed_plan
        agent = booking.taker or booking.use.profile
        taker = Taker(agent=agent, runner="", profile=agent, kinds=frozenset(), works=frozenset())
        if plan is not None and plan in state.items:
            job = Job(kind=PLAN_REVIEW_KIND, subject=str(get_issue_ref(state, plan)), item=plan, owners=(agent,))
            board.add_lease(Lease(token, job, taker))
        else:
            board.add_lease(Lease(token, Job(kind="", subject=token), taker, is_lost=True))


class JobWatcher(FeatureWorker):
    """The background worker that checks the board of jobs regularly, while anything is on it."""

    async def run(self) -> None:
        context = self._context
        board = context.job_board
        change_signal = context.watch_state(PROFILE_ACCOUNTS.of)
        board.on_change = change_signal.set
        next_check = Instant(context.now + CHECK_INTERVAL)
        while True:
            restore_leases(board, context.state)
            if context.now >= next_check:
                board.check()
                next_check = Instant(context.now + CHECK_INTERVAL)
            for lease in [lease for lease in board.leases.values() if lease.is_lost]:
                await self._end_lost_lease(lease)
            if board.is_idle:
                await change_signal.wait()
                next_check = Instant(context.now + CHECK_INTERVAL)
            else:
                await change_signal.wait(next_check)

    async def _end_lost_lease(self, lease: Lease) -> None:
        """Remove ``lease`` once its agent is charged, so that the next one gets what is really left."""
        context = self._context
        cause = f"job:{lease.token}"
        if (booking := find_job_booking(lease.token, context.state)) is None:
            context.job_board.remove_lease(lease)
        elif cause not in context.state.waiting_causes:
            await context.propose(Received(build_lost_job_call(booking, context.now)), cause)
