"""The bot lets a merge go on only with a test of the files that it will give. The tests here play the runner."""

from dataclasses import replace

import pytest

from bot.errors import UserMistake
from bot.features.merging.arguments import ListMerge, RequestMerge
from bot.features.runs.arguments import Enroll
from bot.features.runs.chore_arguments import ListChores
from bot.features.runs.merge_test_arguments import OfferMergeTests, ReportedFiles, ReportMergeTest
from bot.features.runs.pin_arguments import PassedTests
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.commits import tip
from bot.record.clients import AgentAttemptEnding
from bot.record.merge_tests import MergeTestOffer, RepositoryPattern
from bot.record.policy import Agent
from bot.state.feature_tables.repairs import list_flaw_names
from tests.features.merging.desk import (
    FIRST,
    MERGE_ENABLED_POLICY,
    SECOND,
    MergeHarness,
    build_store,
)
from tests.features.merging.joint_runs_harness import request_merge
from tests.features.runs import run_harness
from tests.replica.harness import parse_issue_name

PROFILE = "tester"
EVERYWHERE = (RepositoryPattern("*", has_tests=True),)


class RunnerDesk(MergeHarness):
    """A merge harness with a runner that offers tests."""

    def __init__(self, **options):
        super().__init__(**options)
        self.ask(Enroll(PROFILE))
        self.offer(EVERYWHERE)

    def offer(self, patterns):
        self.ask(OfferMergeTests(PROFILE, "laptop", patterns))

    def find_job(self, pull=FIRST):
        jobs = self.ask(ListChores(PROFILE)).merge_tests
        return next((job for job in jobs if job.pull_request.endswith(pull)), None)

    def build_report(self, outcome, *, siblings=(), profile=PROFILE, **more):
        """Describe a test of the first pull request, with the commits that GitHub has now."""
        job = self.find_job()

        def describe_files(pull):
            repo = self.id(pull).repo
            heads = (head.commit for head in job.heads if head.repository_id == repo)
            return ReportedFiles(repo, (tip(self.world.store, repo), *heads))

        beside = tuple(map(describe_files, siblings))
        return ReportMergeTest(
            profile, job.pull_request, job.order, outcome, describe_files(FIRST), beside, **more
        )

    def report(self, outcome, **options):
        assert self.ask(self.build_report(outcome, **options))
        self.settle()

    def move_base(self, pull=FIRST, text="1"):
        self.act(acts.WriteFile("anna", parse_issue_name(pull).repo, "other.py", text))

    def read_announcement(self, pull=FIRST, **options):
        return self.ask(ListMerge(pull, **options)).pulls[0].test


def test_promised_test_holds_the_merge_after_its_runner_has_left_but_not_despite_checks():
    desk = RunnerDesk()
    shown = desk.list_shown(FIRST)
    desk.offer(())
    desk.ask(RequestMerge(FIRST, shown))
    desk.settle()

    [row] = desk.ask(ListMerge(FIRST)).request
    assert (row.stage, "waits for the test" in row.note) == ("waiting", True)

    desk.merge(FIRST, despite_checks=True, offers=(MergeTestOffer(PROFILE, EVERYWHERE),))
    assert desk.list_merged() == [FIRST]


def test_failure_stops_the_merge_and_the_next_request_tests_again():
    desk = RunnerDesk()
    desk.merge(FIRST)
    desk.report("failed")
    assert desk.list_stages(FIRST) == ["checks-failed"]
    assert "ecos run logs" in desk.read_last_comment(FIRST)

    desk.merge(FIRST)
    desk.report("conflict")
    assert desk.list_stages(FIRST) == ["conflict"]

    desk.merge(FIRST)
    desk.report("passed")
    assert desk.list_merged() == [FIRST]


def test_pass_counts_only_while_base_sibling_and_head_stay_and_never_with_stand_ins():
    desk = RunnerDesk()
    desk.move_base(text="0")
    desk.merge(FIRST)
    for moved in (FIRST, SECOND):
        report = desk.build_report("passed", siblings=[SECOND])
        desk.move_base(moved)
        assert desk.ask(report)
        desk.settle()
    desk.report("passed", has_stand_ins=True)
    desk.start_checks(FIRST)
    desk.report("passed")

    desk.merge(FIRST)
    assert desk.find_job() is None, "a pass outlasts its request"
    desk.do(acts.Push, FIRST, {"b.py": "2"})
    desk.merge(FIRST)
    assert desk.find_job()
    assert desk.list_merged() == []


def test_only_the_promised_profile_can_report_and_only_on_the_current_order():
    desk = RunnerDesk()
    desk.ask(Enroll("other"))
    desk.merge(FIRST)
    assert not desk.ask(desk.build_report("passed", profile="other"))
    report = desk.build_report("passed", siblings=[SECOND])
    with pytest.raises(UserMistake, match="must be those of the repository"):
        desk.ask(ReportMergeTest(PROFILE, FIRST, report.order, "passed", *report.siblings))
    desk.report("fault")
    assert not desk.ask(desk.build_report("fault")), "the log gets a lasting fault once"

    desk.merge(FIRST)

    assert not desk.ask(report)
    assert desk.list_merged() == []


def test_list_and_comment_say_who_tests_or_why_nobody_does():
    elsewhere = Agent("elsewhere", repositories=(parse_issue_name(SECOND).repo,))
    desk = RunnerDesk(policy=replace(MERGE_ENABLED_POLICY, agents=(elsewhere,)))
    assert f"profile `{PROFILE}`" in desk.read_announcement()
    desk.offer((RepositoryPattern("*/devtools", has_tests=False), *EVERYWHERE))
    assert "no test command" in desk.read_announcement()
    desk.offer(())
    for profile in (PROFILE, "elsewhere", "unknown"):
        words = desk.read_announcement(offers=(MergeTestOffer(profile, EVERYWHERE),))
        assert ("no runner" in words) == (profile != PROFILE)

    desk.do(acts.Comment, FIRST, "/ecos merge")
    desk.settle()

    assert "no runner that can do it" in desk.read_thread(FIRST)
    assert desk.list_merged() == [FIRST]


def test_code_of_a_fork_gets_no_job_and_is_no_sibling_before_its_merge():
    desk = RunnerDesk()
    desk.do(acts.CloseIssue, FIRST)
    ref = parse_issue_name(desk.issues[0])
    desk.act(
        acts.OpenPull(
            "anna", ref.repo, "Work", f"Closes #{ref.number}", 901, {"a.py": "1"}, fork=True
        )
    )
    desk.settle()
    assert "no code of a fork" in desk.read_announcement("DevTools#901")

    desk.merge()

    assert desk.list_merged() == ["DevTools#901"]
    jobs = desk.ask(ListChores()).merge_tests
    assert [len(job.heads) for job in jobs] == [1, 2]


def test_branch_whose_author_has_no_write_rights_is_merged_without_a_job():
    desk = RunnerDesk()
    store = desk.world.store
    stranger = next(user.id for user in store.users.values() if user.login == "stranger")
    desk.world.store = store.with_issue(replace(store.issues[desk.id(FIRST)], author=stranger))
    assert "without write rights" in desk.read_announcement()

    desk.merge(FIRST)

    assert desk.list_merged() == [FIRST]


@pytest.mark.parametrize("reason", ["no runner", "workspace"])
def test_work_of_an_older_runner_or_that_needs_its_workspace_is_merged_on_a_moved_base(reason):
    """An older runner reports no result and offers no test. Another profile must not run its agent's code."""
    harness = run_harness.RunHarness(store=build_store())
    harness.ask(Enroll(PROFILE))
    harness.ask(OfferMergeTests(PROFILE, "laptop", EVERYWHERE))
    job = harness.job()
    opening = harness.build_open_pull_act(job)
    passed = (
        PassedTests(commit="1" * 40, base="2" * 40, only_in_workspace=True)
        if reason == "workspace"
        else None
    )
    harness.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=opening.number, passed=passed)
    harness.act(opening)
    harness.act(acts.WriteFile("anna", opening.repo, "other.py", "1"))
    harness.settle()
    assert reason in harness.ask(ListMerge(harness.plan)).pulls[0].test

    request_merge(harness, harness.plan)

    assert [row.stage for row in harness.ask(ListMerge(harness.plan)).request] == ["merged"]


@pytest.mark.parametrize(("outcome", "flaws"), [("failed", ["dependency-changed"]), ("fault", [])])
def test_only_a_failed_test_sends_an_agents_pull_request_to_repair(outcome, flaws):
    harness = run_harness.RunHarness(store=build_store())
    harness.ask(OfferMergeTests(run_harness.PROFILE, "laptop", EVERYWHERE))
    harness.deliver(harness.job())
    request_merge(harness, harness.plan)
    [job] = harness.ask(ListChores()).merge_tests
    pull = harness.id(job.pull_request.partition("/")[2])
    files = ReportedFiles(pull.repo, (tip(harness.world.store, pull.repo), job.heads[0].commit))

    harness.ask(ReportMergeTest(job.profile, job.pull_request, job.order, outcome, files))

    assert list_flaw_names(pull, harness.state) == flaws
