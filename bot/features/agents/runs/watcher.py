"""Ends the attempts and jobs whose runner has disappeared, so that their agents are charged."""

from bot.basics.record import replace
from bot.basics.vocabulary import Instant
from bot.features.agents.claims.expiry import MIN_SCAN_INTERVAL, STARTUP_GRACE_PERIOD
from bot.features.agents.claims.pull_lookup import fetch_pull_from_github
from bot.features.agents.runs.bookings.facts import JobUseCalled
from bot.features.agents.runs.bookings.metering import estimate_lost_time
from bot.features.agents.runs.branches import get_head_branch_name, is_runner_branch
from bot.features.agents.runs.facts import EndCalled
from bot.features.agents.runs.plan_review.facts import PLAN_REVIEW_KIND
from bot.features.agents.runs.push_rules import has_announced_push
from bot.features.agents.runs.rules import find_booking_claim
from bot.orchestrator.jobs.board import CHECK_INTERVAL, JobBoard, Lease
from bot.orchestrator.jobs.job import Job, Taker
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.clients import AgentAttemptEnding
from bot.record.payload import Received
from bot.state.feature_tables.accounts import PROFILE_ACCOUNTS, find_job_booking, list_job_bookings
from bot.state.feature_tables.bookings import AttemptBooking, JobBooking
from bot.state.feature_tables.claims import find_closing_pull
from bot.state.model import State
from bot.state.views import get_issue_ref

_CAUSE_PREFIX = "attempt:"


def build_vanished_end_call(profile: str, booking: AttemptBooking, now: Instant) -> EndCalled:
    """Return the call that ends an attempt on behalf of a runner that has disappeared."""
    time = estimate_lost_time(booking, now)
    return EndCalled(booking.item, profile, booking.token, AgentAttemptEnding.VANISHED, time)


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


def build_lost_job_call(job: JobBooking, now: Instant) -> JobUseCalled:
    """Return the call that ends a job on behalf of a runner that has disappeared."""
    use = job.use
    return JobUseCalled(use.profile, use.name, estimate_lost_time(use, now), use.cost, has_ended=True, is_lost=True)


def _select_state_while_attempts_run(state: State) -> State | None:
    """Return the state while any attempt is running, and None otherwise, so that an idle watcher is not woken."""
    return state if any(account.running for account in PROFILE_ACCOUNTS.of(state).values()) else None


class LostLeaseWatcher(FeatureWorker):
    """The background worker that ends the attempts and jobs whose runner has disappeared.

    For a job, the board shows that. For an attempt, the expiry of its claim does, or else the time of its last
    heartbeat. The review of an attempt ends with that attempt.
    """

    async def run(self) -> None:
        # The end of an attempt may wait out a rate limit of GitHub, which must not hold up the jobs.
        await self._context.scheduler.run_concurrently([self._end_lost_attempts(), self._end_lost_jobs()])

    async def _end_lost_jobs(self) -> None:
        context = self._context
        board = context.job_board
        change_signal = context.watch_state(PROFILE_ACCOUNTS.of)
        board.on_lease_lost = change_signal.set
        while True:
            restore_leases(board, context.state)
            lost_leases = [lease for lease in board.leases.values() if lease.is_lost]
            for lease in lost_leases:
                await self._end_lost_job(lease)
            # A person may drop a parked end, which changes no account.
            await change_signal.wait(Instant(context.now + CHECK_INTERVAL) if lost_leases else None)

    async def _end_lost_job(self, lease: Lease) -> None:
        """Remove ``lease`` once its agent is charged, so that the next one gets what is really left."""
        context = self._context
        cause = f"job:{lease.token}"
        if (job := find_job_booking(lease.token, context.state)) is None:
            context.job_board.remove_lease(lease)
        elif cause not in context.state.waiting_causes:
            await context.propose(Received(build_lost_job_call(job, context.now)), cause)

    async def _end_lost_attempts(self) -> None:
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
