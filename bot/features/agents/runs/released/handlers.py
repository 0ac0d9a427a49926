"""Translates the released operations for jobs. Such a runner takes only the jobs of its own profile."""

from typing import Any

from bot.api.at_leader import LeaderHandlers
from bot.api.caller import Caller
from bot.basics.frozen import replace
from bot.features.agents.runs.jobs.booking import PLAN_REVIEW_KIND
from bot.features.agents.runs.released import arguments as types
from bot.features.agents.runs.released.kept_pins import add_kept_pins
from bot.features.agents.runs.service.agent_callers import build_agent_caller, validate_profile_name
from bot.features.agents.runs.service.handlers import RunService
from bot.features.agents.runs.service.jobs.takers import build_registration, name_registration, store_registration
from bot.features.agents.runs.service.units import convert_limits_to_settings
from bot.features.pulls.merging.testing.testers import MERGE_TEST_KIND
from bot.messaging.tokens import OPERATOR_GRANT
from bot.orchestrator.jobs.board import Lease
from bot.orchestrator.jobs.job import Job, Readiness, Taker, TakerReviewer
from bot.orchestrator.jobs.rights import find_job_obstacle
from bot.record.plain import from_plain, to_plain
from bot.record.readings import PLANNING_KIND, PlanningInput
from bot.runner_api.drops import ReportRevert
from bot.runner_api.jobs import LeasedJob, ReportJob
from bot.runner_api.merge_tests import ReportMergeTest
from bot.runner_api.pins import ReportPins
from bot.state.base_branches import map_configured_bases
from bot.state.feature_tables.agents import find_agent_by_name
from bot.state.feature_tables.drops import DROPS
from bot.state.feature_tables.merge_tests import MERGE_TEST_REGISTRATIONS

_RUNNER_NAME = "(released)"
_REVIEWER_NAME = "(released reviewer)"
"""A runner asks for the reviews of plans with a call of its own, so it is connected twice."""
_FIELD_BY_KIND = {"verdicts": "verdicts", "revert": "reverts", "pin": "pins", "merge_test": "merge_tests"}
_KIND_BY_REPORT = {ReportRevert: "revert", ReportPins: "pin", ReportMergeTest: "merge_test"}


class ReleasedJobHandlers:
    """The handlers of the released operations.

    A job without an agent has no lease there. Its report is taken while no other runner has one. Since nothing says
    whether it has begun, it is listed only if no runner with leases is about to take it.
    """

    def __init__(self, runs: RunService, leader: LeaderHandlers) -> None:
        self._runs = runs
        self._jobs = runs.jobs
        self._board = runs.jobs.board
        self._list_chores = leader.wrap("runs.chores", types.ListChores, types.Chores, self._list_chores_as_leader)
        self.record_revert = leader.wrap("runs.report_revert", ReportRevert, bool, self._record_pull_report)
        self.record_pins = leader.wrap("runs.report_pins", ReportPins, bool, self._record_pull_report)
        self.record_merge_test = leader.wrap("runs.report_merge_test", ReportMergeTest, bool, self._record_pull_report)
        self.take_reading = leader.wrap(
            "runs.take_reading", types.TakeReading, types.TakeReadingResult, self._take_reading
        )
        self.record_reading = leader.wrap(
            "runs.report_reading", types.ReportReading, types.ReportReadingResult, self._record_reading
        )
        self.take_plan_review = leader.wrap(
            "runs.take_plan_review", types.TakePlanReview, types.TakePlanReviewResult, self._take_plan_review
        )

    async def record_merge_test_registration(self, caller: Caller, params: types.OfferMergeTests) -> bool:
        taker = await _describe_taker(caller, params.profile)
        registration = build_registration(replace(taker, patterns=params.patterns, has_wrapper=params.has_wrapper))
        name = name_registration(taker.agent, params.runner, is_operators=taker.is_operators)
        return await store_registration(self._jobs.calls, name, registration)

    async def list_chores(self, caller: Caller, params: types.ListChores) -> types.Chores:
        self._runs.note_sign_of_life(caller, params.profile)
        return await self._list_chores(caller, params)

    async def _list_chores_as_leader(self, caller: Caller, params: types.ListChores) -> types.Chores:
        is_for_all = caller.grant == OPERATOR_GRANT and not params.profile
        own_taker = None if is_for_all else await _describe_taker(caller, params.profile)
        if own_taker:
            self._board.connect(own_taker)
        job_inputs: dict[str, Any] = dict.fromkeys((*_FIELD_BY_KIND.values(), "readings"), ())
        for job in self._jobs.list_jobs(caller):
            if job.kind == PLANNING_KIND and self._is_free(job) and caller.grant == OPERATOR_GRANT:
                if params.profile in ("", *job.owners):
                    job_inputs["readings"] += (types.WaitingReading(job.subject, job.owners[0]),)
            elif job.kind in _FIELD_BY_KIND and find_agent_by_name(job.owners[0], caller.state):
                taker = own_taker or await _describe_taker(caller, job.owners[0])
                if self._may_do(job, taker) and not self._is_left_to_newer_runner(job):
                    agent = await build_agent_caller(caller, taker.agent)
                    if job_input := await self._jobs.kinds[job.kind].build_input(agent, Lease("", job, taker)):
                        job_inputs[_FIELD_BY_KIND[job.kind]] += (job_input,)
                        if own_taker:
                            self._board.note_unleased(job)
        offering_runners = tuple(sorted(MERGE_TEST_REGISTRATIONS.of(caller.state))) if is_for_all else ()
        return types.Chores(**job_inputs, offering_runners=offering_runners)

    def _is_free(self, job: Job) -> bool:
        return job.readiness is Readiness.READY and self._board.find_lease(job.subject) is None

    def _may_do(self, job: Job, taker: Taker) -> bool:
        if job.kind != MERGE_TEST_KIND:
            # The owner of a pin or a revert has run this branch in its attempts, whichever profile began it.
            job = replace(job, code=tuple(origin for origin in job.code if origin.was_wrapped))
        return self._is_free(job) and not find_job_obstacle(job, taker)

    def _is_left_to_newer_runner(self, job: Job) -> bool:
        owners = (taker for taker in self._board.takers if taker.agent in job.owners and taker.runner != _RUNNER_NAME)
        return any(not (find_job_obstacle(job, owner) or self._board.has_failed(owner, job)) for owner in owners)

    async def _record_pull_report(self, caller: Caller, report: ReportRevert | ReportPins | ReportMergeTest) -> bool:
        kind = _KIND_BY_REPORT[type(report)]
        taker = await _describe_taker(caller, report.profile)
        agent = await build_agent_caller(caller, report.profile)
        if isinstance(report, ReportRevert):
            drop = DROPS.of(caller.state).get(agent.resolve_item(report.item))
            pull = drop.pull if drop and drop.profile == taker.agent else None
        else:
            pull = agent.resolve_item(report.pull_request)
        for job in self._jobs.list_jobs(caller):
            if (job.kind, job.item) == (kind, pull) and self._may_do(job, taker):
                if isinstance(report, ReportPins) and pull:
                    report = add_kept_pins(report, pull, caller.state)
                return await self._jobs.kinds[kind].record_result(agent, Lease("", job, taker), report)
        return False

    async def _take_reading(self, caller: Caller, params: types.TakeReading) -> types.TakeReadingResult:
        posted = self._board.find_posted(Job(kind=PLANNING_KIND, subject=params.name))
        if posted is None:
            return types.TakeReadingResult()
        taker = await _describe_taker(caller, posted.job.owners[0])
        taker = replace(taker, limits=convert_limits_to_settings(params.limits), only=frozenset([params.name]))
        leased = await self._jobs.lease_job(caller, posted.job, taker, self._jobs.calls.salt().hex()[-16:])
        if leased is None:
            return types.TakeReadingResult(fault=posted.failure.fault if posted.failure else None)
        job_input = from_plain(PlanningInput, leased.order.content)
        grant = types.ReadingGrant(
            job=job_input.reading,
            token=leased.lease,
            order=job_input.step,
            seconds=leased.seconds,
            dollars=leased.dollars,
        )
        return types.TakeReadingResult(grant)

    async def _record_reading(self, caller: Caller, params: types.ReportReading) -> types.ReportReadingResult:
        report = ReportJob(
            lease=params.token,
            order_number=params.result.number if params.result else 0,
            result=to_plain(params.result),
            seconds=params.seconds,
            dollars=params.dollars,
            is_last=params.is_last,
        )
        may_go_on = (await self._jobs.report_job(caller, report)).may_go_on
        lease = self._jobs.find_lease(caller, params.token)
        job_input = lease.posted.build_input() if may_go_on and lease and lease.posted else None
        return types.ReportReadingResult(job_input.step if isinstance(job_input, PlanningInput) else None)

    async def _take_plan_review(self, caller: Caller, params: types.TakePlanReview) -> types.TakePlanReviewResult:
        limits = convert_limits_to_settings(params.limits)
        agent = await build_agent_caller(caller, params.profile)
        taker = replace(
            await _describe_taker(caller, params.profile),
            runner=_REVIEWER_NAME,
            kinds=frozenset([PLAN_REVIEW_KIND]),
            reviewer=TakerReviewer(validate_profile_name(params.reviewer), limits, params.has_wrapper),
            plan=agent.resolve_item(params.plan) if params.plan else None,
            stays=params.waits_for_checks,
        )
        self._board.connect(taker)
        lease = self._jobs.find_lease(caller, params.name)
        if lease and lease.job.kind == PLAN_REVIEW_KIND:  # The call is repeated.
            return _build_review_result(await self._jobs.describe_lease(caller, lease))
        is_coming = False
        for job in () if params.name in self._board.leases else self._jobs.list_jobs(caller):
            if leased := await self._jobs.lease_job(caller, job, taker, params.name):
                return _build_review_result(leased)
            is_coming |= job.readiness is Readiness.COMING and not find_job_obstacle(job, taker)
        return types.TakePlanReviewResult(is_coming=is_coming)

    async def record_plan_review(self, caller: Caller, params: types.ReportPlanReview) -> bool:
        self._runs.note_sign_of_life(caller, params.profile)
        report = ReportJob(
            lease=params.name,
            result=to_plain(params.review),
            seconds=params.seconds,
            dollars=params.dollars,
            is_last=params.review is not None,
        )
        return (await self._runs.report_job(caller, report)).may_go_on


async def _describe_taker(caller: Caller, profile: str) -> Taker:
    """Describe a runner that does not say in its calls whether it has a wrapper, or which commands."""
    agent = await build_agent_caller(caller, profile)
    return Taker(
        agent=agent.holder.agent,
        runner=_RUNNER_NAME,
        profile=agent.holder.agent,
        kinds=frozenset([*_FIELD_BY_KIND, *([PLANNING_KIND] if agent.for_terminal else [])]),
        works=agent.works,
        is_operators=agent.for_terminal,
        unknown_bases=frozenset(map_configured_bases(caller.state)),
    )


def _build_review_result(leased: LeasedJob | None) -> types.TakePlanReviewResult:
    if leased is None:
        return types.TakePlanReviewResult()
    fields = {**leased.order.content, "seconds": leased.seconds, "dollars": leased.dollars}
    return types.TakePlanReviewResult(from_plain(types.BookedPlanReview, fields))
