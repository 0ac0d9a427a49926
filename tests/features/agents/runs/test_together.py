"""Joint runs: a plan's issues share one pull request per repository and build on each other before any merge."""

import random
from copy import replace
from graphlib import TopologicalSorter

import pytest

from bot.basics.errors import UserMistake
from bot.features.agents.runs.facts import StartCalled
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner_api import agent_tools as tools
from bot.runner_api import runs
from bot.runner_api.siblings import ListSiblings
from bot.state.feature_tables.accounts import get_profile_account
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.feature_tables.holds import find_open_question
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS, list_needed_pulls, list_pull_members
from bot.work.merge_dependencies import (
    find_merge_dependencies,
)
from bot.work.status import build_work_for_readers
from tests.choice import mark_long_except
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.runs.joint_harness import API, APP, WEB, JointHarness, get_short_item_name
from tests.features.agents.runs.run_harness import PROFILE
from tests.features.oversight.awareness.needs_harness import find_turn
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow

both_ways = pytest.mark.parametrize("polls", mark_long_except([False, True], True), ids=["webhooks", "polling"])


def start_chain(*, polls=False):
    """The first issue and ``second`` are in one repository, and ``third`` is in another."""
    crew = JointHarness(polls=polls)
    second = crew.add(API, crew.issue)
    third = crew.add(WEB, second)
    crew.settle()
    return crew, second, third


def join_chain(*, polls=False):
    crew, second, third = start_chain(polls=polls)
    for _ in range(3):
        crew.join(crew.job())
    crew.settle()
    return crew, second, third


@both_ways
def test_issue_starts_once_its_blocker_is_committed_to_the_joint_pull_request(polls):
    crew, second, third = start_chain(polls=polls)
    first = crew.job()
    assert first.joint.branch.startswith(f"ecos/plan-{parse_issue_name(crew.plan).number}-")
    assert crew.next(2).job is None
    api = crew.join(first)
    assert [crew.standing(crew.issue), crew.standing(second)] == ["in review", "blocked"]

    job = crew.job()
    assert (get_short_item_name(job), job.depends_on, crew.standing(second)) == (second, (), "in progress")
    assert crew.beat(job).stop is None
    crew.join(job)
    job = crew.job()
    assert job.depends_on == (f"gerivdb/{second}",)
    web = crew.join(job)
    assert list(list_pull_members(crew.get_item_id(api), crew.state)) == [
        crew.get_item_id(crew.issue),
        crew.get_item_id(second),
    ]
    assert list_needed_pulls(crew.get_item_id(web), crew.state) == [crew.get_item_id(api)]

    crew.settle()
    assert crew.standing(third) == "in review"
    assert get_profile_account(PROFILE, crew.state).opened == 2
    (delivery,) = PUSHED_COMMITS.of(crew.state)[crew.get_item_id(third)]
    assert (delivery.pull, delivery.is_repair) == (crew.get_item_id(web), False)
    assert crew.next().job is None


def test_unmerged_joint_work_unblocks_nothing_outside_the_joint_run():
    crew, second, _ = start_chain()
    crew.join(crew.job())
    outside = crew.create_issue("anna", API, "Outside", f"Depends on gerivdb/{crew.issue}")
    crew.settle()
    assert not {second, outside} & {name.partition("/")[2] for name in crew.list_ready_issues()}
    assert crew.next(plan=None, issue=outside).job is None

    crew.ask(runs.Together(crew.plan, together=False))
    assert crew.next().job is None


def test_sub_plan_unblocks_dependents_once_all_its_issues_are_in_the_joint_pull_request():
    crew = JointHarness()
    phase = crew.issue
    for _ in range(2):
        crew.create_issue("anna", API, "A step", f"Part of gerivdb/{phase}")
    later = crew.add(API, phase)
    crew.settle()
    first, second = crew.job(1), crew.job(2)
    crew.join(first)
    assert crew.next().job is None
    crew.join(second)
    job = crew.job()
    assert get_short_item_name(job) == later
    pull = crew.join(job)
    crew.settle()
    assert not list(find_merge_dependencies(crew.get_item_id(pull), build_work_for_readers(crew.state, None)))


@pytest.mark.guard
def test_open_pull_request_limit_does_not_block_commits_to_an_existing_joint_pull_request():
    crew, _, _ = start_chain()
    crew.limit(open_pull_requests=1)
    crew.join(crew.job())
    crew.join(crew.job())
    assert "open-pull-requests" in crew.next().message


def test_failed_issue_blocks_only_its_dependents():
    crew, second, _ = start_chain()
    crew.limit(attempts=1)
    crew.join(crew.job())
    assert crew.end(crew.job(), AgentAttemptEnding.TESTS_FAILED).asked
    other = crew.add(WEB, crew.issue)
    crew.settle()
    assert crew.get_item_id(second) not in SHARED_RUN_MEMBERS.of(crew.state)
    assert get_short_item_name(crew.job()) == other
    assert crew.next(2).job is None


@both_ways
def test_issue_that_would_create_a_pull_request_cycle_waits_for_the_merge(polls):
    crew, _, third = start_chain(polls=polls)
    back = crew.add(API, third)
    crew.settle()
    for _ in range(3):
        crew.join(crew.job())
    assert "1 waiting for a merge" in crew.next().message
    assert find_turn(crew, back).cause == "next-round"
    crew.settle()
    crew.finish(acts.MergePull, API)
    job = crew.job()
    assert (get_short_item_name(job), job.pull_request) == (back, None)


def test_concurrent_slots_cannot_both_start_issues_that_form_a_cross_repository_cycle():
    crew = JointHarness()
    web = crew.add(WEB)
    crew.add(API, web)
    crew.add(WEB, crew.issue)
    crew.settle()
    for job in (crew.job(1), crew.job(2)):
        crew.join(job)
    answers = crew.ask_at_once(crew.build_next_request(1), crew.build_next_request(2))
    assert sum(answer.job is not None for answer in answers) == 1


def test_log_rejects_a_run_start_that_would_create_a_pull_request_cycle():
    crew, _, third = join_chain()
    back = crew.get_item_id(crew.add(API, third))
    crew.settle()
    call = StartCalled(back, ClaimHolder(PROFILE, instance="laptop-1"), "laptop", (), 60_000, "digest")
    crew.run(
        crew.log_calls.submit_and_await_decision(
            replace(call, joint=crew.get_item_id(crew.plan), basis=(crew.get_item_id(third),))
        )
    )
    assert back not in AGENT_RUNS.of(crew.state)


@pytest.mark.long
def test_blocked_label_is_removed_and_restored_as_the_joint_run_progresses():
    crew, second, third = start_chain()

    def list_labelled():
        crew.settle()
        issues = crew.world.store.issues
        return [issue for issue in (second, third) if issues[crew.get_item_id(issue)].labels]

    crew.join(crew.job())
    assert list_labelled() == [second, third]
    job = crew.job()
    assert list_labelled() == [third]
    crew.end(job, AgentAttemptEnding.TESTS_FAILED)
    assert list_labelled() == [second, third]
    crew.join(crew.job())
    crew.join(crew.job())
    assert list_labelled() == []
    crew.finish(acts.CloseIssue, API)
    assert list_labelled() == [second, third]


@both_ways
def test_repair_command_adds_a_commit_and_retests_dependent_issues(polls):
    crew, second, third = join_chain(polls=polls)
    crew.comment_and_settle("anna", second, "/ecos repair round half to even")
    repair = crew.job()
    assert (repair.needs_repair, bool(repair.joint)) == (("repair-requested",), True)
    context = crew.call("terminal", tools.Context(repair.item))
    assert [entry["item"] for entry in context["joined_issues"]] == [f"gerivdb/{crew.issue}"]
    assert [review["text"] for review in context["reviews"]] == ["round half to even"]
    crew.join(repair)
    crew.settle()

    retest = crew.job()
    assert (get_short_item_name(retest), retest.needs_repair) == (third, ("dependency-changed",))
    crew.end(retest, AgentAttemptEnding.PULL_REQUEST, pull_request=retest.pull_request)
    crew.settle()
    assert AGENT_RUNS.of(crew.state)[crew.get_item_id(third)].used.repairs == 0
    assert crew.next().job is None


def test_only_a_runner_may_repair_an_issue_that_builds_on_unmerged_work():
    crew, _, third = join_chain()
    crew.comment_and_settle("anna", third, "/ecos repair")
    crew.wait(120 * MINUTE)
    assert not crew.call("ada", tools.Claim(third))["ok"]
    assert get_short_item_name(crew.job()) == third


def test_commit_for_another_issue_does_not_resolve_a_change_request():
    crew, _, _ = start_chain()
    pull = crew.join(crew.job())
    job = crew.job()
    crew.settle()
    crew.act_and_settle(acts.Review, "tom", pull, "Rename it", False, "changes_requested")
    crew.join(job)
    crew.settle()
    assert crew.job().needs_repair == ("changes-requested",)


@pytest.mark.long
def test_retest_of_dependents_waits_for_the_last_new_issue_of_the_joint_pull_request():
    crew, _, third = join_chain()
    crew.add(API, crew.add(API))
    crew.settle()
    crew.join(crew.job())
    crew.settle()
    last = crew.job()
    assert not last.repair_number
    assert "to be tested again" in crew.next(2).message
    crew.join(last)
    assert get_short_item_name(crew.job()) == third


@both_ways
def test_push_to_a_dependency_during_the_dependents_first_attempt_triggers_a_retest(polls):
    crew = JointHarness(polls=polls)
    crew.add(API, crew.issue)
    dependent = crew.add(WEB, crew.issue)
    crew.settle()
    crew.join(crew.job())
    for job in sorted((crew.job(1), crew.job(2)), key=lambda job: get_short_item_name(job) == dependent):
        crew.join(job)
    crew.settle()
    retest = crew.job()
    assert (get_short_item_name(retest), retest.needs_repair) == (dependent, ("dependency-changed",))
    crew.end(retest, AgentAttemptEnding.PULL_REQUEST, pull_request=retest.pull_request)
    crew.settle()
    assert crew.next().job is None


def test_feedback_during_a_retest_speaks_of_no_agent_and_the_retest_is_no_counted_attempt():
    crew, second, third = join_chain()
    crew.comment_and_settle("anna", second, "/ecos repair")
    crew.join(crew.job())
    crew.settle()
    retest = crew.job()
    assert (retest.needs_repair, retest.attempt, retest.counted_attempt) == (("dependency-changed",), 2, 0)

    crew.comment_and_settle("anna", third, "/ecos repair list it in the docs")

    assert any("The repair starts after the running tests" in text for text in crew.list_reply_texts(third))


def test_repeated_test_failures_after_a_dependency_change_ask_a_person_for_help():
    crew, second, third = join_chain()
    crew.comment_and_settle("anna", second, "/ecos repair")
    crew.join(crew.job())
    for _ in range(10):
        crew.settle()
        if crew.end(crew.job(), AgentAttemptEnding.TESTS_FAILED).asked:
            break
    assert find_open_question(crew.get_item_id(third), crew.state)


@both_ways
def test_sibling_repository_uses_the_joint_branch_once_the_blocker_is_committed(polls):
    crew = JointHarness(polls=polls)
    crew.add(WEB, crew.issue)
    crew.settle()
    crew.join(crew.job())
    job = crew.job()
    (sibling,) = crew.ask(ListSiblings(PROFILE, job.repository, (job.number,))).allowed
    assert sibling.branch == job.joint.branch


def test_a_conflict_with_the_base_starts_one_repair_of_the_joint_pull_request():
    crew, _, _ = join_chain()
    pull = parse_issue_name(crew.pulls[API])
    crew.act(acts.OpenPull("tom", pull.repo, "Other", "", 300, {"1.py": "other"}))
    crew.act_and_settle(acts.MergePull, "anna", f"{API}#300")
    repair = crew.job_after_push_to_base()
    assert (get_short_item_name(repair), repair.needs_repair) == (crew.issue, ("conflicts",))
    assert (repair.pull_request, bool(repair.joint)) == (pull.number, True)
    assert crew.next(2).job is None


def test_deleting_an_issue_erases_the_agents_summary_and_test_report():
    crew = JointHarness()
    crew.join(crew.job())
    (delivery,) = PUSHED_COMMITS.of(crew.state)[crew.get_item_id(crew.issue)]
    texts = (delivery.summary, delivery.tests)
    assert all(map(crew.history.get_text, texts))
    crew.act_and_settle(acts.DeleteIssue, "anna", crew.issue)
    assert not any(map(crew.history.get_text, texts))


@pytest.mark.long
@both_ways
def test_closing_a_joint_pull_request_puts_its_issues_on_hold_and_asks_one_question(polls):
    crew, second, third = join_chain(polls=polls)
    fourth = crew.add(APP, third)
    closed = crew.finish(acts.CloseIssue, API)
    assert crew.next().job is None
    crew.settle()
    issues = (crew.issue, second, third, fourth)
    assert [bool(find_open_question(crew.get_item_id(issue), crew.state)) for issue in issues] == [1, 0, 0, 0]
    assert [*map(crew.standing, issues)] == ["on hold", "on hold", "blocked", "blocked"]

    crew.act_and_settle(acts.ReopenIssue, "anna", closed)
    assert not find_open_question(crew.get_item_id(crew.issue), crew.state)
    assert [*map(crew.standing, issues[:3])] == ["in review"] * 3
    assert get_short_item_name(crew.job()) == fourth


def test_issues_of_a_closed_joint_pull_request_are_redone_after_a_person_answers():
    crew, second, third = join_chain()
    crew.finish(acts.CloseIssue, API)
    assert crew.next().job is None
    crew.settle()
    crew.comment_and_settle("anna", crew.issue, "Try again, with less code.")
    for issue in (crew.issue, second):
        job = crew.job()
        assert (get_short_item_name(job), job.pull_request) == (issue, None)
        again = crew.join(job)
    crew.settle()
    assert list_needed_pulls(crew.get_item_id(crew.pulls[WEB]), crew.state) == [crew.get_item_id(again)]
    retest = crew.job()
    assert (get_short_item_name(retest), retest.needs_repair) == (third, ("dependency-changed",))


def test_unreported_commit_of_a_killed_runner_counts_in_the_joint_pull_request():
    crew, second, _ = start_chain()
    crew.join(crew.job())
    pull = crew.join(crew.job(lasting=300), reports=False)
    crew.wait(15 * MINUTE)
    assert SHARED_RUN_MEMBERS.of(crew.state)[crew.get_item_id(second)].pull == crew.get_item_id(pull)


def test_restarted_runner_resumes_its_joint_attempt():
    crew, _, _ = start_chain()
    crew.join(crew.job())
    job = crew.job()
    crew.join(job, reports=False)
    crew.settle()
    resumed = crew.job()
    assert (resumed.resumed, resumed.token, resumed.joint) == (True, job.token, job.joint)
    assert crew.beat(resumed).stop is None


def test_dry_run_previews_a_joint_run_without_saving_the_setting():
    crew = JointHarness()
    crew.ask(runs.Together(crew.plan, together=False))
    assert crew.preview(together=True).jobs[0].joint
    assert crew.preview().jobs[0].joint is None


def test_joint_run_is_refused_for_a_non_plan_and_for_overlapping_plans():
    crew = JointHarness()
    other = crew.create_issue("anna", API, "Another plan")
    crew.part(body=f"Part of gerivdb/{other}")
    crew.settle()
    with pytest.raises(UserMistake, match="is no open plan"):
        crew.ask(runs.Together(crew.issue))
    with pytest.raises(UserMistake, match="already runs together with"):
        crew.ask(runs.Together(other))


@pytest.mark.long
@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(1, 8))])
def test_random_joint_runs_respect_blockers_and_never_form_a_pull_request_cycle(seed):
    dice, crew = random.Random(seed), JointHarness(polls=seed % 2 == 1)
    crew.limit(attempts=50)
    outside = crew.create_issue("anna", WEB, "Outside")
    crew.act(
        acts.OpenPull("anna", parse_issue_name(outside).repo, "Fix", f"Closes #{parse_issue_name(outside).number}")
    )
    blockers = {crew.issue: []}
    for _ in range(8):
        needed = dice.sample(sorted(blockers), min(len(blockers), dice.randint(0, 2)))
        blockers[crew.add(dice.choice((API, WEB, APP)), *needed)] = needed
    barred = crew.add(API, crew.issue, outside)
    crew.settle()
    running, joined = {}, {}

    def map_needs():
        needs = {repo: set() for repo in (API, WEB, APP)}
        for issue in filter(crew.is_open, (*joined, *map(get_short_item_name, running.values()))):
            repo = issue.partition("#")[0]
            needs[repo] |= {name.partition("#")[0] for name in filter(crew.is_open, blockers[issue])}
            needs[repo].discard(repo)
        return needs

    for _ in range(200):
        slot = dice.randint(1, 3)
        if job := running.pop(slot, None):
            if job.repair_number:
                crew.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=job.pull_request)
            elif dice.random() < 0.2:
                crew.end(job, AgentAttemptEnding.TESTS_FAILED)
            else:
                joined[get_short_item_name(job)] = crew.join(job)
        elif job := crew.next(slot, plan=crew.plan).job:
            assert get_short_item_name(job) != barred
            assert all(blocker in joined for blocker in blockers[get_short_item_name(job)])
            running[slot] = job
        elif not running and crew.pulls:
            order = TopologicalSorter(map_needs()).static_order()
            crew.settle()
            crew.finish(acts.MergePull, next(repo for repo in order if repo in crew.pulls))
        TopologicalSorter(map_needs()).prepare()
        crew.check_board()
    assert not any(map(crew.is_open, blockers))


def test_no_attempt_begins_while_ecos_has_not_read_that_the_joint_pull_request_was_closed():
    crew, _, _ = start_chain(polls=True)
    pull = crew.join(crew.job())
    crew.settle()
    closed = parse_issue_name(pull)
    crew.act(acts.CloseIssue("anna", closed.repo, closed.number))
    assert crew.state.items[crew.get_item_id(pull)].is_open_pull, "ecos has not polled yet"
    answer = crew.next()
    assert answer.job is None
    assert f"{pull} was just closed" in answer.message
