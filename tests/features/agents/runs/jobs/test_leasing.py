"""Who gets a job from the bot, whose reports count, and what is charged."""

import pkgutil
from copy import replace
from importlib import import_module
from inspect import iscoroutinefunction

import pytest
from msgspec import structs

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import IssueId, PinKind
from bot.features.agents.claims.inbounds import AgentChanged
from bot.features.agents.runs.service.jobs.kind import JobKind
from bot.features.agents.runs.service.jobs.table import JOB_KINDS
from bot.messaging.tokens import OPERATOR_GRANT
from bot.orchestrator.jobs.job import Job, Readiness
from bot.orchestrator.jobs.posted import JobFailure
from bot.record.clients import AgentAttemptEnding
from bot.record.draft import CrewFault
from bot.record.merge_tests import RepositoryPattern
from bot.record.plain import to_plain
from bot.record.policy import Agent
from bot.record.proof import ModelReview
from bot.record.readings import PLANNING_KIND
from bot.runner.jobs import kinds
from bot.runner_api import runs
from bot.runner_api.drops import DropIssue, ReportRevert
from bot.runner_api.jobs import (
    MACHINE_PROFILE,
    OfferedProfile,
    ReportResult,
    TakeJob,
    TakeResult,
)
from bot.runner_api.pins import PassedTests, PinnedPackage, ReportPins, SiblingCommit
from bot.runner_api.preflight.jobs import BASE_TEST_KIND, COMMAND_SEARCH_KIND, PREFLIGHT_KIND
from bot.runner_api.run_listing import Set
from bot.state.feature_tables.bookings import Usage
from bot.state.feature_tables.drops import DROPS, DropStage
from bot.state.feature_tables.job_waits import JOB_WAITS
from tests.features.agents.claims.harness import AGENT_REPOS, MINUTE, build_grant
from tests.features.agents.runs.jobs.harness import ADA, GRANTED_ADA, GRANTED_BOB, GRANTED_RENO, REVIEWER, JobHarness
from tests.features.agents.runs.joint_harness import WEB
from tests.features.agents.runs.run_harness import PROFILE
from tests.runner_calls import EVERYBODY

OWN_TOKEN = build_grant(PROFILE)
REFUSED = ReportResult()
ANSWER = {"answer": 42}


@pytest.fixture
def harness():
    return JobHarness()


def test_every_kind_of_job_has_a_module_that_does_it():
    names = {module.name for module in pkgutil.iter_modules(kinds.__path__)}

    assert names >= {
        PLANNING_KIND,
        PREFLIGHT_KIND,
        BASE_TEST_KIND,
        COMMAND_SEARCH_KIND,
        *(kind.name for kind in JOB_KINDS),
    }
    for name in names:
        assert iscoroutinefunction(import_module(f"{kinds.__name__}.{name}").run_job)


class _EndlessJobs(JobKind):
    name = "pin"
    pause = 1_000

    def list_jobs(self, view):
        return [Job(kind=self.name, subject=subject, owners=(PROFILE,), pause=self.pause) for subject in "abc"]

    async def build_input(self, caller, lease):
        return {}


def test_jobs_that_are_due_again_and_again_do_not_starve_a_later_one(harness):
    harness.job_service.add_kind(_EndlessJobs)
    subjects = ""
    for _ in range(5):
        job = harness.take_job()
        subjects += job.subject
        harness.report_job(job, is_last=True)
        harness.wait(_EndlessJobs.pause)

    assert subjects == "abcab"


class _JobsWithBug(_EndlessJobs):
    pause = None

    async def build_input(self, caller, lease):
        return {"b": {}, "c": {}}[lease.job.subject]


def test_job_whose_order_meets_a_bug_holds_up_no_other_and_counts_as_tried(harness):
    harness.job_service.add_kind(_JobsWithBug)

    assert harness.take_job().subject == "b"

    (taker,) = harness.board.takers
    assert harness.board.has_failed(taker, Job(kind="pin", subject="a", owners=(PROFILE,)))


def test_token_needs_the_grant_and_all_repositories_and_hears_nothing_of_a_job_without_them(harness):
    harness.post(WEB)
    issue_token = replace(GRANTED_ADA, only=harness.get_item_id(harness.issue))

    for grant in (ADA, OWN_TOKEN, GRANTED_RENO):
        assert harness.ask_for_job(grant) == TakeResult()
    with pytest.raises(UserMistake, match="for one issue"):
        harness.ask_for_job(issue_token)
    assert [job.obstacle for job in harness.ask_for_job(kinds=()).waiting] == ["repositories"]

    job = harness.take_job(GRANTED_ADA)

    assert job.order.content == {"step": 1}
    assert len(harness.board.posted[0].covered_repos) == len(AGENT_REPOS)
    assert (len(harness.get_account("ada").jobs), harness.get_account().jobs) == (1, ())
    with pytest.raises(UserMistake, match="for one issue"):
        harness.report_job(job, issue_token)


def test_token_hears_of_its_own_job_only_in_a_repository_that_it_sees(harness):
    posted = harness.post(owners=("reno",), needs_grant=False, readiness=Readiness.COMING)
    reno = build_grant("reno")

    assert [job.is_coming for job in harness.ask_for_job(reno).waiting] == [True]
    posted.job = replace(posted.job, item=IssueId(404, 1))
    assert harness.ask_for_job(reno) == TakeResult()


def test_token_hears_why_it_is_refused_only_a_job_that_holds_up_its_repository_and_has_no_runner(harness):
    posted = harness.post(WEB, awaited_since=1)
    awaited = posted.job
    assert [job.own_obstacle for job in harness.ask_for_job(ADA).waiting] == ["not-granted"]

    for change in ({"awaited_since": None}, {"readiness": Readiness.COMING}, {"item": IssueId(404, 1)}):
        posted.job = replace(awaited, **change)
        assert harness.ask_for_job(ADA) == TakeResult(), change
    posted.job = replace(awaited, item=harness.get_item_id(harness.add(WEB)))
    assert harness.ask_for_job(GRANTED_RENO) == TakeResult()
    posted.job = awaited
    assert harness.ask_for_job(ADA, kinds=()) == TakeResult()
    harness.take_job()
    assert harness.ask_for_job(ADA) == TakeResult()


def test_token_cannot_touch_the_lease_of_another_or_pass_for_the_operators_runner(harness):
    posted = harness.post(is_personal=True)
    job = harness.take_job()

    for grant in (GRANTED_ADA, replace(OWN_TOKEN, takes_all_jobs=True)):
        assert harness.report_job(job, grant, result=ANSWER, dollars=9, is_last=True) == REFUSED
        assert harness.take_job(grant) is None
        assert harness.take_job(grant, name=MACHINE_PROFILE) is None
        assert sum(taker.is_operators for taker in harness.board.takers) == 1
        harness.run(harness.request(grant, TakeJob(runner="laptop")))

    assert [taker.is_operators for taker in harness.board.takers] == [True]
    assert (posted.result, posted.failure, harness.get_account().today) == (None, None, Usage())
    assert harness.report_job(job).may_go_on


def test_lease_of_a_token_belongs_to_its_agent_and_ends_with_its_rights(harness):
    posted = harness.post()
    job = harness.take_job(GRANTED_ADA)

    assert harness.report_job(job, GRANTED_BOB, result=ANSWER) == REFUSED
    assert harness.take_job(GRANTED_BOB) is None
    assert harness.take_job(kinds=()) is None
    assert harness.report_job(job, GRANTED_ADA).may_go_on

    assert harness.report_job(job, ADA, result=ANSWER) == REFUSED
    harness.wait(1_000)
    eve = replace(GRANTED_ADA, name="eve")
    harness.run(harness.log_calls.submit_and_await_decision(AgentChanged("eve", Agent("eve", AGENT_REPOS))))
    job = harness.take_job(eve)
    harness.run(harness.log_calls.submit_and_await_decision(AgentChanged("eve", None)))
    harness.run(harness.log_calls.submit_and_await_decision(AgentChanged("eve", Agent("eve", AGENT_REPOS[1:]))))
    assert harness.report_job(job, eve, result=ANSWER) == REFUSED
    assert posted.result is None


def test_only_the_operator_can_say_that_the_chosen_profile_is_broken(harness):
    posted = harness.post(is_personal=True)

    harness.ask_for_job(GRANTED_ADA, fault="Run this command.")
    assert posted.failure is None
    assert harness.take_job(fault="No such program.") is None
    assert posted.failure == JobFailure(CrewFault.AGENT_FAILED, "No such program.")


def test_profile_that_the_bot_cannot_use_holds_up_no_other(harness):
    harness.post()
    profiles = tuple(
        OfferedProfile(name=name, works_for=EVERYBODY, kinds=("planning",)) for name in ("unknown", "toms", PROFILE)
    )

    assert harness.ask(TakeJob(runner="up", profiles=profiles)).job.profile == PROFILE


def test_result_counts_only_for_the_newest_order_and_the_last_report_is_charged_once(harness):
    posted = harness.post()
    job = harness.take_job(limits=runs.ProfileLimits(minutes=2, dollars=3))
    assert (job.seconds, job.dollars) == (120, 3)
    posted.result_type = ModelReview
    with pytest.raises(UserMistake, match="no result of the kind planning"):
        harness.report_job(job, result=ANSWER)
    posted.result_type = dict
    posted.give_input({"step": 2})

    outdated = harness.report_job(job, result=ANSWER)

    assert (outdated.is_recorded, outdated.order.content, posted.result) == (False, {"step": 2}, None)
    last = {"order_number": 2, "result": ANSWER, "seconds": 9, "dollars": 0.5, "is_last": True}
    assert harness.report_job(job, **last) == ReportResult(is_recorded=True)
    assert harness.report_job(job, **last) == REFUSED
    harness.wait(2 * MINUTE)
    account = harness.get_account()
    assert (posted.result, account.jobs, account.today) == (ANSWER, (), Usage(1, time=9_000, cost=500_000))


def test_job_of_a_silent_runner_is_charged_once_and_goes_to_another_with_what_is_left(harness):
    harness.limit(daily_dollars=4)
    posted = harness.post()
    job = harness.take_job()
    for _ in range(3):
        harness.wait(MINUTE // 2)
        assert harness.report_job(job, seconds=9, dollars=0.5).may_go_on
    assert harness.take_job(runner="desktop") is None

    harness.wait(MINUTE + 10_000)

    assert harness.take_job(runner="desktop").dollars == 3.5
    assert harness.report_job(job, result=ANSWER, seconds=9, dollars=0.5, is_last=True) == REFUSED
    assert (posted.result, posted.failure) == (None, None)
    assert harness.get_account().today == Usage(1, time=39_000, cost=500_000)


def test_restarted_runner_loses_the_leases_that_it_no_longer_holds(harness):
    posted = harness.post()
    job = harness.take_job()
    harness.take_job(held=(job.lease,))
    assert harness.report_job(job).may_go_on

    harness.take_job()

    assert harness.report_job(job, result=ANSWER) == REFUSED
    assert posted.result is None


def test_limit_or_pause_fails_a_job_before_its_agent_starts_and_a_pause_stops_it(harness):
    posted = harness.post()
    assert harness.take_job(limits=runs.ProfileLimits(daily_attempts=0)) is None
    assert (posted.failure.fault, harness.board.leases) == (CrewFault.AGENT_LIMIT, {})

    posted = harness.post()
    job = harness.take_job()
    harness.ask(Set(PROFILE, paused=True))
    assert not harness.report_job(job).may_go_on
    assert not harness.report_job(job, result=ANSWER, is_last=True).is_recorded
    assert posted.failure.fault is CrewFault.AGENT_PAUSED

    posted = harness.post()
    assert harness.take_job(runner="desktop") is None
    assert posted.failure.fault is CrewFault.AGENT_PAUSED


def test_agent_is_stopped_when_nobody_waits_for_it_and_charged_when_the_bot_restarts(harness):
    posted = harness.post()
    job = harness.take_job(limits=runs.ProfileLimits(dollars=3))
    harness.board.posted.remove(posted)
    assert harness.report_job(job, result=ANSWER, seconds=9, dollars=None) == REFUSED

    harness.crash_and_restart()
    harness.settle()

    account = harness.get_account()
    assert (account.jobs, account.today.cost) == ((), 3_000_000)


def test_revert_goes_to_the_token_of_its_agent_or_else_to_a_granted_one_and_counts_once(harness):
    harness.join(harness.job())
    harness.ask(DropIssue(harness.issue, confirm=True))
    harness.settle()
    result = to_plain(ReportRevert(PROFILE, harness.issue, "a" * 40, "empty"))

    assert harness.take_job(ADA) is None
    assert harness.take_job(GRANTED_ADA, has_wrapper=False) is None
    lost = harness.take_job(OWN_TOKEN)
    harness.wait(2 * MINUTE)
    job = harness.take_job(GRANTED_ADA)

    assert (lost.kind, job.kind) == ("revert", "revert")
    assert harness.report_job(lost, OWN_TOKEN, result=result) == REFUSED
    assert [harness.report_job(job, GRANTED_ADA, result=result).is_recorded for _ in range(2)] == [True, False]
    assert DROPS.of(harness.state)[harness.get_item_id(harness.issue)].stage is DropStage.OUT


def test_job_of_a_runner_that_reports_only_faults_becomes_the_persons_turn(harness):
    harness.join(harness.job())
    harness.ask(DropIssue(harness.issue, confirm=True))
    harness.settle()

    for _ in range(40):
        if job := harness.take_job():
            harness.report_job(job, is_last=True, fault="the disk is full")
        harness.wait(15_000)

    assert [wait.obstacle for wait in JOB_WAITS.of(harness.state).values()] == ["faults"]


def test_lease_of_one_revert_takes_no_report_on_another(harness):
    other = harness.add(WEB)
    for _ in range(2):
        harness.settle()
        harness.join(harness.job())
    for issue in (harness.issue, other):
        harness.ask(DropIssue(issue, confirm=True))
    harness.settle()
    job = harness.take_job(GRANTED_RENO)

    assert not harness.report_job(
        job, GRANTED_RENO, result=to_plain(ReportRevert(PROFILE, other, "a" * 40, "empty"))
    ).is_recorded


def test_runner_pauses_after_a_try_without_a_result_unless_it_is_started_again(harness):
    harness.join(harness.job())
    harness.ask(DropIssue(harness.issue, confirm=True))
    harness.settle()
    harness.report_job(harness.take_job(), is_last=True)
    assert harness.take_job() is None

    harness.ask(TakeJob(runner="laptop"))

    assert harness.take_job()


@pytest.mark.parametrize(("author", "was_wrapped"), [(OPERATOR_GRANT, True), (OWN_TOKEN, False)])
def test_pin_needs_the_commands_and_the_wrapper_of_its_work_and_counts_once(harness, author, was_wrapped):
    attempt = harness.job()
    pull = harness.join(attempt, reports=False)
    harness.settle()
    head = harness.state.head_commits[harness.get_item_id(pull)]
    library = SiblingCommit(harness.get_item_id(f"{WEB}#1").repo, "b" * 40, PinnedPackage("uv", "web", PinKind.COMMIT))
    passed = PassedTests(commit=head, base="a" * 40, commands_digest="tested", has_wrapper=was_wrapped)
    ending = {"pull_request": harness.get_item_id(pull).number, "passed": structs.replace(passed, siblings=(library,))}
    harness.run(harness.request(author, runs.End(PROFILE, attempt.token, AgentAttemptEnding.PULL_REQUEST, **ending)))
    harness.ask(runs.Enroll("other"))
    asking = {"name": "other", "kinds": ("pin",), "patterns": (RepositoryPattern("*", True, "tested"),)}

    assert harness.take_job(GRANTED_RENO, **asking) is None
    assert harness.take_job(**asking | {"has_wrapper": False}) is None
    assert harness.take_job(**asking | {"patterns": (RepositoryPattern("*", True, "other"),)}) is None
    job = harness.take_job(**asking)

    result = to_plain(ReportPins(PROFILE, pull, head, passed))
    assert [harness.report_job(job, result=result).is_recorded for _ in range(2)] == [True, False]


def test_review_needs_a_wrapper_for_the_work_of_another_and_stops_with_either_profile(harness):
    harness.do_plan()
    harness.settle()
    for name in ("other", "judge"):
        harness.ask(runs.Enroll(name))
    asking = {"name": "other", "stays": False}
    assert harness.take_job(**asking, reviewer=structs.replace(REVIEWER, has_wrapper=False)) is None
    harness.ask(Set("other", paused=True))
    assert harness.take_job(**asking, reviewer=REVIEWER) is None
    harness.ask(Set("other", paused=False))

    job = harness.take_job(**asking, reviewer=REVIEWER)

    assert job.dollars == 900
    for name in ("other", "judge"):
        assert harness.report_job(job).may_go_on
        harness.ask(Set(name, paused=True))
        assert not harness.report_job(job).may_go_on
        harness.ask(Set(name, paused=False))


def test_review_by_a_token_needs_all_repositories_and_uses_its_own_agents_limits(harness):
    harness.add(WEB)
    for _ in range(2):
        harness.settle()
        harness.do_issue()
    harness.settle()
    asking = {"reviewer": REVIEWER, "stays": False}
    harness.ask(Set("ada", runs.ProfileLimits(daily_minutes=5)))
    harness.ask(Set("bob", paused=True))

    for grant in (ADA, GRANTED_RENO, GRANTED_BOB):
        assert harness.take_job(grant, **asking) is None
    job = harness.take_job(GRANTED_ADA, **asking)

    assert (job.kind, job.seconds, job.dollars) == ("plan_review", 300, None)
    assert harness.get_account("judge").jobs == ()
    harness.crash_and_restart()
    harness.wait(10_000)
    assert harness.report_job(job, GRANTED_BOB) == REFUSED
    assert harness.report_job(job, GRANTED_ADA).may_go_on
    harness.ask(Set("ada", paused=True))
    assert not harness.report_job(job, GRANTED_ADA).may_go_on
