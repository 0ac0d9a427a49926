"""The bot lets a merge go on only with a test of the files that it will give. The tests here play the runner."""

from copy import replace

import msgspec
import pytest

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Language
from bot.cli.client.ledger import LedgerView
from bot.features.agents.runs.merge_test_facts import MergeTestCalled
from bot.features.pulls.merging.guards.base_queue import MAX_TURN
from bot.features.pulls.merging.request.arguments import ListMerge, RequestMerge, ShownPull
from bot.features.pulls.merging.request.repair_advice import is_fixable_stop
from bot.features.pulls.merging.testing.tested_texts import describe_failures
from bot.features.pulls.merging.testing.testers import describe_test_job
from bot.features.pulls.merging.workers.write import is_merge_under_way
from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.model.commits import tip
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record.clients import AgentAttemptEnding
from bot.record.merge_tests import MergeTestRegistration, RepositoryPattern
from bot.record.payload import Received
from bot.record.policy import Agent, BaseBranch
from bot.record.previews import COPY_PROFILE
from bot.runner.agents.profiles import load_script
from bot.runner.jobs.offered_profiles import offer_profile
from bot.runner_api.jobs import OfferedProfile, TakeJob
from bot.runner_api.merge_tests import ReportedFiles, ReportMergeTest
from bot.runner_api.pins import PassedTests
from bot.runner_api.runs import Enroll
from bot.state.feature_tables.merge_tests import (
    MergedFiles,
    MergeTest,
    MergeTestOutcome,
    MissedBase,
    NamedFailures,
    list_finished_tests,
)
from bot.state.feature_tables.merges import find_merge_request
from bot.state.feature_tables.repair_causes import list_flaw_names
from tests.features.agents.claims.harness import build_grant
from tests.features.agents.runs import run_harness
from tests.features.agents.runs.waits_harness import open_tested_pull
from tests.features.pulls.merging.desk import FIRST, MERGE_ENABLED_POLICY, SECOND, MergeHarness, build_store
from tests.features.pulls.merging.joint_runs_harness import request_merge
from tests.features.pulls.merging.merging_harness import list_notes
from tests.replica.harness import parse_issue_name
from tests.runner_calls import EVERYBODY, build_merge_test_offer

PROFILE = "tester"
EVERYWHERE = (RepositoryPattern("*", has_tests=True),)


class RunnerDesk(MergeHarness):
    """A merge harness with a runner that offers tests."""

    def __init__(self, **options):
        super().__init__(**options)
        self.ask(Enroll(PROFILE))
        self.offer(EVERYWHERE)

    def offer(self, patterns):
        self.patterns = patterns
        self.ask(build_merge_test_offer(PROFILE, patterns))

    def find_job(self, pull=FIRST):
        jobs = self.list_job_inputs("merge_test", name=PROFILE)
        return next((job for job in jobs if job.pull_request.endswith(pull)), None)

    def build_report(self, outcome, *, siblings=(), profile=PROFILE, **more):
        """Describe a test of the first pull request, with the commits that GitHub has now."""
        job = self.find_job()

        def describe_files(pull):
            repo = self.get_item_id(pull).repo
            heads = (head.commit for head in job.heads if head.repository_id == repo)
            return ReportedFiles(repo, (tip(self.world.store, repo), *heads))

        beside = tuple(map(describe_files, siblings))
        return ReportMergeTest(profile, job.pull_request, job.order, outcome, describe_files(FIRST), beside, **more)

    def send_report(self, report, grant=OPERATOR_GRANT):
        """Report as the profile that ``report`` names, and return whether the bot has recorded that."""
        offer = {"name": report.profile, "patterns": self.patterns}
        return self.report_result("merge_test", report.pull_request, report, grant, **offer)

    def report(self, outcome, **options):
        assert self.send_report(self.build_report(outcome, **options))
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

    desk.merge(FIRST, despite_checks=True, offers=(MergeTestRegistration(PROFILE, EVERYWHERE),))
    assert desk.list_merged() == [FIRST]


def test_advice_for_a_job_that_never_started_leads_to_the_test_and_none_leads_past_its_failure():
    desk = RunnerDesk()
    desk.end_checks(FIRST, conclusion="never_started")
    desk.comment_and_settle("anna", FIRST, "/ecos merge")
    assert "`/ecos merge --without-ci`" in desk.read_thread(FIRST)

    desk.offer(EVERYWHERE)
    desk.comment_and_settle("anna", FIRST, "/ecos merge --without-ci")
    desk.report("failed")
    assert desk.list_stages(FIRST) == ["checks-failed"]
    assert "--despite-checks" not in desk.read_thread(FIRST)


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


def test_failure_without_a_dependency_that_misses_its_base_stops_both_and_names_that():
    desk = RunnerDesk(
        policy=replace(MERGE_ENABLED_POLICY, base_branches=(BaseBranch(parse_issue_name(FIRST).repo, "develop"),))
    )
    desk.merge()
    second, first = desk.get_item_id(SECOND), desk.get_item_id(FIRST)
    files = MergedFiles(second.repo, (tip(desk.world.store, second.repo), desk.state.head_commits[second]))
    failed = MergeTest(MergeTestOutcome.FAILED, (files,), missed_base=MissedBase(first, "develop"))

    desk.propose(Received(MergeTestCalled(second, failed)), "test")
    desk.settle()

    stopped = find_merge_request(second, desk.state)[1]
    assert (desk.list_merged(), stopped.note.cause) == ([], "test-failed")
    assert not is_fixable_stop(stopped.stage, stopped.note)
    assert "set that pull request's base to `develop`" in list_notes(desk)[SECOND]


def test_stop_names_the_new_failures_as_text_until_a_push():
    desk = RunnerDesk()
    desk.merge(FIRST)

    desk.report("failed", new_failures=("test_vat", "`\n\n@anna <b>"), new_failure_count=7)

    words = "Newly failing: `test_vat`, `` ` @anna <b> `` and 5 more."
    assert words in desk.read_last_comment(FIRST)
    assert words in desk.ask(ListMerge(FIRST)).request[0].note
    assert "test_vat" not in repr(list_finished_tests(desk.get_item_id(FIRST), desk.state))

    desk.do(acts.Push, FIRST, {"b.py": "2"})
    desk.settle()
    assert desk.ask(ListMerge(FIRST)).request[0].note.startswith("has a new commit")


def test_new_failures_are_named_only_while_stored_and_to_readers_of_all_that_ran():
    desk = RunnerDesk()
    audience = replace(LedgerView(desk.history, desk.state).build_audience(), words={"kept": "test_vat"}.get)
    failures = NamedFailures(("kept",), count=2, sources=(desk.get_item_id(FIRST).repo,))

    assert describe_failures(failures, audience, Language.FRENCH).endswith("`test_vat` et 1 de plus.")
    for unshown in (replace(failures, names=("erased",)), replace(failures, sources=(*failures.sources, -1))):
        assert describe_failures(unshown, audience, Language.FRENCH) == ""


def test_pass_counts_only_while_base_sibling_and_head_stay_and_never_with_stand_ins():
    desk = RunnerDesk()
    desk.move_base(text="0")
    desk.merge(FIRST)
    for moved in (FIRST, SECOND):
        report = desk.build_report("passed", siblings=[SECOND])
        desk.move_base(moved)
        assert desk.send_report(report)
        desk.settle()
    desk.report("passed", has_unmerged_libraries=True)
    desk.start_checks(FIRST)
    desk.report("passed")

    desk.merge(FIRST)
    assert desk.find_job() is None, "a pass outlasts its request"
    desk.do(acts.Push, FIRST, {"b.py": "2"})
    desk.merge(FIRST)
    assert desk.find_job()
    assert desk.list_merged() == []


@pytest.mark.parametrize(
    ("outcome", "unchecked", "words"),
    [
        ("passed", ("npm run lint (in web)",), "`npm run lint (in web)` says nothing about this work"),
        ("no-command", (), "the runner had no test command"),
    ],
)
def test_test_that_checks_less_than_announced_stops_the_merge_until_a_list_says_so(outcome, unchecked, words):
    desk = RunnerDesk()
    earlier_list = desk.list_shown(FIRST)
    desk.merge(FIRST)

    desk.report(outcome, unchecked_commands=unchecked)

    assert desk.list_stages(FIRST) == ["checks-failed"]
    assert words in desk.read_last_comment(FIRST)
    announcement = desk.read_announcement()
    assert words in announcement
    with pytest.raises(UserMistake, match="has changed since it was listed"):
        desk.ask(RequestMerge(FIRST, earlier_list))

    desk.merge(FIRST)
    desk.report(outcome, unchecked_commands=unchecked)

    [row] = desk.ask(ListMerge(FIRST)).request
    assert (row.stage, row.steps[0].state) == ("merged", "skipped")
    assert words in row.note
    assert row.short_note == "is merged."


@pytest.mark.parametrize(("outcome", "unchecked"), [("passed", ("lint", "build")), ("no-command", ())])
def test_announced_unchecked_command_covers_no_wider_gap(outcome, unchecked):
    desk = RunnerDesk()
    desk.merge(FIRST)
    desk.report("passed", unchecked_commands=("lint",))

    desk.merge(FIRST)
    desk.report(outcome, unchecked_commands=unchecked)

    assert desk.list_stages(FIRST) == ["checks-failed"]
    assert "`lint`" not in desk.read_last_comment(FIRST)


@pytest.mark.parametrize(("excused", "digest"), [(True, "old"), (False, "new")])
def test_pass_of_an_earlier_request_does_not_count_with_old_failures_or_other_commands(excused, digest):
    desk = RunnerDesk()
    desk.offer((RepositoryPattern("*", has_tests=True, commands_digest="old"),))
    desk.start_checks(FIRST)
    desk.merge(FIRST)
    desk.report("passed", has_old_failures=excused)
    assert desk.find_job() is None

    desk.merge(
        FIRST,
        offers=(MergeTestRegistration(PROFILE, (RepositoryPattern("*", has_tests=True, commands_digest=digest),)),),
    )

    assert desk.find_job()


def test_only_the_promised_profile_can_report_and_only_on_the_current_order():
    desk = RunnerDesk()
    desk.ask(Enroll("other"))
    desk.merge(FIRST)
    assert not desk.send_report(desk.build_report("passed", profile="other"))
    report = desk.build_report("passed", siblings=[SECOND])
    with pytest.raises(UserMistake, match="must be those of the repository"):
        desk.send_report(ReportMergeTest(PROFILE, FIRST, report.order, "passed", *report.siblings))
    desk.report("fault")
    assert not desk.send_report(desk.build_report("fault")), "the log gets a lasting fault once"

    desk.merge(FIRST)

    assert not desk.send_report(report)
    assert desk.list_merged() == []


def test_list_and_comment_say_who_tests_or_why_nobody_does():
    elsewhere = Agent("elsewhere", repositories=(parse_issue_name(SECOND).repo,))
    desk = RunnerDesk(policy=replace(MERGE_ENABLED_POLICY, agents=(elsewhere,)))
    assert f"runs the agent `{PROFILE}`" in desk.read_announcement()
    desk.offer((RepositoryPattern("*/devtools", has_tests=False), *EVERYWHERE))
    assert "Without a test command" in desk.read_announcement()
    desk.offer(())
    for profile in (PROFILE, "elsewhere", "unknown"):
        words = desk.read_announcement(offers=(MergeTestRegistration(profile, EVERYWHERE),))
        assert ("no runner" in words) == (profile != PROFILE)

    desk.do(acts.Comment, FIRST, "/ecos merge")
    desk.settle()

    assert "no runner that can do it" in desk.read_thread(FIRST)
    assert desk.list_merged() == [FIRST]


def test_code_of_a_fork_gets_no_job_and_is_no_sibling_before_its_merge():
    desk = RunnerDesk()
    desk.do(acts.CloseIssue, FIRST)
    ref = parse_issue_name(desk.issues[0])
    desk.act(acts.OpenPull("anna", ref.repo, "Work", f"Closes #{ref.number}", 901, {"a.py": "1"}, fork=True))
    desk.settle()
    assert "no code of a fork" in desk.read_announcement("DevTools#901")

    desk.merge()

    assert desk.list_merged() == ["DevTools#901"]
    jobs = desk.list_job_inputs("merge_test")
    assert [len(job.heads) for job in jobs] == [1, 2]


def test_branch_whose_author_has_no_write_rights_is_merged_without_a_job():
    desk = RunnerDesk()
    store = desk.world.store
    stranger = next(user.id for user in store.users.values() if user.login == "stranger")
    desk.world.store = store.with_issue(replace(store.issues[desk.get_item_id(FIRST)], author=stranger))
    assert "without write access" in desk.read_announcement()

    desk.merge(FIRST)

    assert desk.list_merged() == [FIRST]


@pytest.mark.parametrize("reason", ["no runner", "workspace"])
def test_work_without_a_result_or_that_needs_its_workspace_is_merged_on_a_moved_base(reason):
    """The work's own runner offers no test, and another profile must not run its agent's code."""
    harness = run_harness.RunHarness(store=build_store())
    harness.ask(Enroll(PROFILE))
    harness.ask(build_merge_test_offer(PROFILE, EVERYWHERE))
    job = harness.job()
    opening = harness.build_open_pull_act(job)
    passed = PassedTests(commit="1" * 40, base="2" * 40, only_in_workspace=True) if reason == "workspace" else None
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
    harness.ask(build_merge_test_offer(run_harness.PROFILE, EVERYWHERE))
    harness.deliver(harness.job())
    request_merge(harness, harness.plan)
    [job] = harness.list_job_inputs("merge_test")
    pull = harness.get_item_id(job.pull_request.partition("/")[2])
    files = ReportedFiles(pull.repo, (tip(harness.world.store, pull.repo), job.heads[0].commit))

    harness.report_result(
        "merge_test", job.pull_request, ReportMergeTest(job.profile, job.pull_request, job.order, outcome, files)
    )

    assert list_flaw_names(pull, harness.state) == flaws


def test_agents_token_cannot_test_a_persons_work_or_withdraw_the_operators_offer():
    desk = RunnerDesk()
    token = build_grant(PROFILE)
    desk.offer(())
    desk.ask(build_merge_test_offer(PROFILE, EVERYWHERE), token)
    assert "no runner" in desk.read_announcement()
    desk.offer(EVERYWHERE)
    desk.ask(build_merge_test_offer(PROFILE, ()), token)

    desk.merge(FIRST)

    assert not desk.list_job_inputs("merge_test", token, name=PROFILE)
    assert not desk.send_report(desk.build_report("passed"), token)


def test_token_with_all_jobs_tests_a_persons_work():
    desk = RunnerDesk()
    desk.offer(())
    token = replace(build_grant(PROFILE), takes_all_jobs=True)
    request = TakeJob(
        runner="far",
        profiles=(OfferedProfile(name=PROFILE, works_for=EVERYBODY, kinds=("merge_test",), patterns=EVERYWHERE),),
    )
    desk.ask(request, token)

    desk.merge(FIRST)

    assert desk.ask(request, token).job.subject.endswith(FIRST)


@pytest.mark.slow
@pytest.mark.parametrize("was_wrapped", [True, False])
def test_wrapped_library_of_another_profile_merges_before_the_test_of_its_dependent(was_wrapped):
    harness = run_harness.RunHarness(store=build_store())
    harness.ask(Enroll(PROFILE))
    harness.ask(build_merge_test_offer(PROFILE, EVERYWHERE, has_wrapper=False))
    job, passed = open_tested_pull(harness, has_wrapper=was_wrapped)
    harness.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=run_harness.NUMBER, passed=passed)
    body = f"Part of gerivdb/{harness.plan}\n\nDepends on #{run_harness.NUMBER}"
    harness.act(acts.OpenPull("anna", run_harness.WAZAA, "More", body, 901, {"b.py": "1"}))

    request_merge(harness, harness.plan)
    harness.wait(180_000)

    [job] = harness.list_job_inputs("merge_test", name=PROFILE)
    assert [head.number for head in job.heads] == [run_harness.NUMBER] * (not was_wrapped) + [901]


@pytest.mark.parametrize(
    ("result", "is_tested_anew"),
    [
        ({"commands_digest": "today"}, False),
        ({}, False),
        ({"commands_digest": "yesterday"}, True),
        ({"has_old_failures": True}, True),
        ({"unchecked_commands": ("make lint",)}, True),
    ],
)
def test_result_of_an_unmoved_commit_counts_only_without_excuses_and_with_the_same_commands(result, is_tested_anew):
    harness = run_harness.RunHarness(store=build_store())
    patterns = (RepositoryPattern("*", has_tests=True, commands_digest="today"),)
    harness.ask(build_merge_test_offer(run_harness.PROFILE, patterns))
    job, passed = open_tested_pull(harness, **result)
    harness.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=run_harness.NUMBER, passed=passed)
    harness.settle()
    announcement = harness.ask(ListMerge(harness.plan)).pulls[0].test

    request_merge(harness, harness.plan)

    assert bool(harness.list_job_inputs("merge_test")) == is_tested_anew
    assert ("`make lint` says nothing about this work" in announcement) == bool(passed.unchecked_commands)


@pytest.mark.parametrize("has_vouched", [True, False])
def test_agents_token_tests_its_own_work_only_after_it_has_vouched_for_it(has_vouched):
    harness = run_harness.RunHarness(store=build_store())
    profile = run_harness.PROFILE
    token = build_grant(profile)
    harness.run(harness.request(token, build_merge_test_offer(profile, EVERYWHERE, runner="far")))
    job, passed = open_tested_pull(harness)
    harness.end(
        job, AgentAttemptEnding.PULL_REQUEST, pull_request=run_harness.NUMBER, passed=passed if has_vouched else None
    )
    harness.act(acts.WriteFile("anna", run_harness.WAZAA, "other.py", "1"))

    request_merge(harness, harness.plan)

    assert bool(harness.list_job_inputs("merge_test", token, name=profile, patterns=EVERYWHERE)) == has_vouched
    assert describe_test_job(harness.get_item_id(f"WAZAA#{run_harness.NUMBER}"), PROFILE, harness.state).needs_grant


@pytest.mark.parametrize("has_moved", [True, False])
def test_work_that_had_a_test_waits_for_that_of_its_merge_without_any_runner_or_offer(has_moved):
    harness = run_harness.RunHarness(store=build_store())
    job, passed = open_tested_pull(harness)
    harness.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=run_harness.NUMBER, passed=passed)
    if has_moved:
        harness.act(acts.WriteFile("anna", run_harness.WAZAA, "other.py", "1"))

    request_merge(harness, harness.plan)

    [row] = harness.ask(ListMerge(harness.plan)).request
    assert (row.stage, row.tester) == ("waiting" if has_moved else "merged", run_harness.PROFILE)


@pytest.mark.parametrize("wrappers", [[], [False], [True], [False, True]])
def test_unmerged_work_of_another_profile_is_part_of_a_test_only_if_it_ran_unwrapped(wrappers):
    harness = run_harness.RunHarness(store=build_store())
    without_tests = (RepositoryPattern("*", has_tests=False),)
    for runner, has_wrapper in enumerate(wrappers):
        harness.ask(
            build_merge_test_offer(run_harness.PROFILE, without_tests, runner=str(runner), has_wrapper=has_wrapper)
        )
    harness.ask(Enroll(PROFILE))
    harness.ask(build_merge_test_offer(PROFILE, EVERYWHERE))
    harness.deliver(harness.job())
    body = f"Part of gerivdb/{harness.plan}\n\nDepends on #{run_harness.NUMBER}"
    harness.act(acts.OpenPull("anna", run_harness.WAZAA, "More", body, 901, {"b.py": "1"}))
    harness.settle()
    is_early = wrappers == [False]
    assert ("only after" not in harness.ask(ListMerge(harness.plan)).pulls[1].test) == is_early

    request_merge(harness, harness.plan)
    harness.wait(180_000)

    [job] = harness.list_job_inputs("merge_test")
    assert [head.number for head in job.heads] == [run_harness.NUMBER] * is_early + [901]


def test_job_names_the_commit_before_a_library_that_was_merged_by_hand():
    desk = RunnerDesk()
    library = desk.get_item_id(FIRST).repo
    before = tip(desk.world.store, library)
    desk.do(acts.MergePull, FIRST)
    desk.settle()

    desk.merge(SECOND)

    assert desk.find_job(SECOND).commits_before_plan == ((library, before),)


def test_failure_that_the_test_of_a_push_has_excused_is_tested_again_beside_the_siblings_before_the_plan():
    desk = RunnerDesk()
    desk.do(acts.MergePull, FIRST)
    desk.settle()
    pull = desk.get_item_id(SECOND)
    files = MergedFiles(pull.repo, (tip(desk.world.store, pull.repo), desk.list_shown(SECOND)[0].head))
    test = MergeTest(MergeTestOutcome.PASSED, (files,), has_old_failures=True, unrequested_at=desk.now)
    desk.propose(Received(MergeTestCalled(pull, test)), "head-test")
    desk.settle()

    desk.merge(SECOND)

    assert SECOND not in desk.list_merged()
    assert desk.find_job(SECOND).commits_before_plan


def test_pass_in_the_workspace_that_comes_after_the_request_does_not_replace_the_test():
    harness = run_harness.RunHarness(store=build_store(), policy=MERGE_ENABLED_POLICY)
    harness.ask(build_merge_test_offer(run_harness.PROFILE, EVERYWHERE))
    job, passed = open_tested_pull(harness, only_in_workspace=True)
    harness.settle()
    [row] = harness.ask(ListMerge(harness.plan)).pulls
    harness.ask(RequestMerge(harness.plan, (ShownPull(row.item, row.head, row.base),)))

    harness.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=run_harness.NUMBER, passed=passed)
    harness.wait(180_000)

    assert harness.list_job_inputs("merge_test")


@pytest.mark.parametrize("change", ["sibling", "base", "target"])
def test_change_just_before_the_last_read_of_the_pull_request_prevents_its_merge(change, monkeypatch):
    desk = RunnerDesk()
    desk.act(acts.OpenPull("anna", parse_issue_name(FIRST).repo, "Side", "", 901, head="side"))
    desk.merge(FIRST)
    handle_request = desk.world.handle
    make_change = {
        "sibling": lambda: desk.move_base(SECOND),
        "base": desk.move_base,
        "target": lambda: desk.do(acts.EditIssue, FIRST, base="side"),
    }[change]
    before_each_read = [lambda: None, make_change]

    def change_and_handle(request, now):
        is_read = request.path.endswith("DevTools/pulls/900")
        if before_each_read and is_read and is_merge_under_way(desk.get_item_id(FIRST), desk.state):
            before_each_read.pop(0)()
        return handle_request(request, now)

    monkeypatch.setattr(desk.world, "handle", change_and_handle)
    desk.report("passed", siblings=[SECOND])

    assert (before_each_read, desk.list_merged()) == ([], [])
    assert bool(desk.find_job()) == (change != "target")


def request_pulls_of_one_base(*, has_dependent=False, prepare=lambda desk: None):
    """Ask to merge four independent pull requests that are behind their base, and return the desk."""
    desk = RunnerDesk(store=build_store(is_strict=True))
    desk.move_base(text="0")
    desk.plan = desk.create_issue("anna", "DevTools", "Another plan")
    body = f"Part of gerivdb/{desk.plan}"
    numbers = range(911, 915)
    for number in numbers:
        repo = parse_issue_name(FIRST).repo
        desk.act(acts.OpenPull("anna", repo, "Work", body, number, {f"{number}.py": "1"}))
    if has_dependent:
        body += "".join(f"\n\nDepends on gerivdb/DevTools#{number}" for number in numbers)
        desk.act(acts.OpenPull("anna", parse_issue_name(SECOND).repo, "App", body, 915, {"b": "1"}))
    desk.move_base()
    prepare(desk)
    desk.settle()
    desk.merge()
    return desk


def pass_all_tests(desk):
    """Report a pass for each job until there is none, and return the numbers that each round had."""
    rounds = []
    while jobs := desk.list_job_inputs("merge_test"):
        rounds.append([job.number for job in jobs])
        for job in jobs:
            head = job.heads[-1]
            commits = (tip(desk.world.store, head.repository_id), head.commit)
            files = ReportedFiles(head.repository_id, commits)
            desk.report_result(
                "merge_test", job.pull_request, ReportMergeTest(PROFILE, job.pull_request, job.order, "passed", files)
            )
        desk.settle()
    return rounds


@pytest.mark.parametrize("has_dependent", [False, pytest.param(True, marks=pytest.mark.long)])
def test_pull_requests_of_one_base_are_tested_and_updated_in_turn(has_dependent):
    desk = request_pulls_of_one_base(has_dependent=has_dependent)

    rounds = pass_all_tests(desk)

    assert set(desk.list_stages()) == {"merged"}
    assert [len(jobs) for jobs in rounds[has_dependent:]] == [1] * len(rounds[has_dependent:])
    calls = [entry.path for entry in desk.world.journal if isinstance(entry, Requested)]
    assert sum(path.endswith("/update-branch") for path in calls) == 4


@pytest.mark.long
def test_running_check_holds_up_the_next_of_its_base_for_a_while_and_a_missing_one_does_not():
    required = acts.RequireCheck("anna", parse_issue_name(FIRST).repo, "ci")
    desk = request_pulls_of_one_base(prepare=lambda desk: desk.act(required))
    assert pass_all_tests(desk)[-1] == [914]

    desk.start_checks("DevTools#911")
    desk.do(acts.Push, "DevTools#912", {"c.py": "1"})
    desk.merge()
    assert "waits behind" in list_notes(desk)["DevTools#912"]
    desk.wait(MAX_TURN)
    assert desk.find_job("DevTools#912")


def test_failed_check_of_a_queued_pull_request_holds_the_related_ones_ahead_of_it():
    desk = request_pulls_of_one_base(
        has_dependent=True, prepare=lambda desk: desk.end_checks("DevTools#914", conclusion="failure")
    )
    pass_all_tests(desk)
    assert desk.list_merged() == []


@pytest.mark.long
@pytest.mark.parametrize(("outcome", "state"), [("passed", "passed"), ("failed", "held"), ("no-command", "held")])
def test_step_of_the_tests_counts_as_passed_only_after_a_pass(outcome, state):
    desk = RunnerDesk()
    desk.merge(FIRST)
    assert desk.ask(ListMerge(FIRST)).request[0].steps[0].state == "running"
    desk.report(outcome)
    assert desk.ask(ListMerge(FIRST)).request[0].steps[0].state == state


@pytest.mark.parametrize("has_wrapper", [False, True])
def test_pull_request_of_a_person_is_tested_by_an_agents_profile_before_a_scripts(has_wrapper):
    desk = RunnerDesk()
    desk.offer(())
    desk.ask(Enroll("a-script"))
    script = MergeTestRegistration("a-script", EVERYWHERE, has_wrapper=False, is_script=True)
    agent = MergeTestRegistration(PROFILE, EVERYWHERE, has_wrapper=has_wrapper)

    assert f"runs the agent `{PROFILE}`" in desk.read_announcement(offers=(script, agent))
    assert "runs the agent `a-script`" in desk.read_announcement(offers=(script,))
    without_commands = replace(agent, patterns=(RepositoryPattern("*", has_tests=False),))
    assert ("a-script" in desk.read_announcement(offers=(script, without_commands))) != has_wrapper


def test_runner_of_a_script_does_not_take_the_test_that_was_announced_for_an_agent():
    desk = RunnerDesk()
    same_commands = (RepositoryPattern("*", has_tests=True, commands_digest="accepted"),)
    desk.offer(same_commands)
    desk.ask(Enroll("a-script"))
    script = offer_profile(replace(load_script(COPY_PROFILE, {}), name="a-script"), None, ["merge_test"])
    script = msgspec.structs.replace(script, patterns=same_commands)
    desk.ask(TakeJob(runner="side", profiles=(script,)))
    assert f"runs the agent `{PROFILE}`" in desk.read_announcement()
    desk.merge(FIRST)

    assert desk.ask(TakeJob(runner="side", profiles=(script,))).job is None
    assert desk.find_job()
