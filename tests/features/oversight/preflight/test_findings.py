"""The bot finds what would stop a plan's work or its merge, and shows that only to the operator."""

from copy import replace

import pytest

from bot.basics.vocabulary import Language, RepoName, Visibility
from bot.features.pulls.merging.remote.branch_rules import BranchProtection
from bot.github.objects import parse_shape
from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import Requested
from bot.runner_api import runs
from bot.runner_api.preflight.report import PreflightObstacle, Problem
from bot.runner_api.preflight.texts import describe_obstacle
from tests.dashboard.visitor import Visitor
from tests.features.agents.runs.run_harness import RunHarness
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY, MergeHarness, build_store


def locate_page(harness):
    return f"/preflight/gerivdb/{harness.plan.replace('#', '/')}"


def add_workflow(desk):
    desk.act(acts.WriteFile("anna", RepoName("gerivdb", "WAZAA"), ".github/workflows/ci.yml", "on: push\n"))


def list_github_warnings(desk):
    known_entries = len(desk.world.journal)
    no_agent, *others = Visitor(desk, "anna").json(locate_page(desk))["preflight"]["warnings"]
    assert "No agent is running" in no_agent
    entries = desk.world.journal[known_entries:]
    assert {entry.method for entry in entries if isinstance(entry, Requested)} == {"GET"}
    return others


@pytest.mark.slow
@pytest.mark.parametrize(
    ("settings", "words"),
    [
        ({"required_approvals": 1}, "requires an approving review"),
        pytest.param({"updaters": ()}, "has the rule `update`", marks=pytest.mark.long),
        pytest.param(
            {"merge_methods": ("merge",), "rule_merge_methods": ("squash",)},
            "each merge method",
            marks=pytest.mark.long,
        ),
    ],
)
def test_rule_that_forbids_the_merge_is_found_without_a_write(settings, words):
    warnings = list_github_warnings(MergeHarness(polls=True, store=build_store(**settings)))
    assert warnings
    assert all(words in warning for warning in warnings)


@pytest.mark.slow
def test_free_plans_refusal_to_show_rules_is_no_finding():
    store = build_store(visibility=Visibility.PRIVATE, required_approvals=1)
    users = {key: replace(user, free=True) for key, user in store.users.items()}
    desk = MergeHarness(polls=True, store=replace(store, users=store.users.update(users)))
    assert list_github_warnings(desk) == []


@pytest.mark.slow
def test_token_without_the_workflow_scope_is_a_warning_only_once_a_repository_has_a_workflow():
    desk = MergeHarness(polls=True, store=replace(build_store(), token_scopes=("repo",)))
    assert list_github_warnings(desk) == []

    add_workflow(desk)
    (warning,) = list_github_warnings(desk)
    assert "`gh auth refresh --scopes workflow`" in warning


@pytest.mark.slow
def test_token_for_public_repositories_is_no_warning_for_work_in_those():
    store = replace(build_store(visibility=Visibility.PUBLIC), token_scopes=("public_repo", "workflow"))
    assert list_github_warnings(MergeHarness(polls=True, store=store)) == []


@pytest.mark.slow
def test_owner_who_has_ended_the_adoption_is_not_warned_of_it():
    desk = MergeHarness(policy=replace(MERGE_ENABLED_POLICY, adopted=()))
    assert "ecos does not keep GitHub up to date" in "".join(list_github_warnings(desk))

    desk.comment_and_settle("gerivdb", desk.plan, "/ecos adopt")
    desk.comment_and_settle("gerivdb", desk.plan, "/ecos adopt --stop")

    assert list_github_warnings(desk) == []


def test_app_is_told_each_permission_that_a_merge_needs():
    desk = MergeHarness(store=build_store("read"))
    add_workflow(desk)
    contents, workflows = list_github_warnings(desk)
    assert "`contents: write`" in contents
    assert "`workflows: write`" in workflows


def test_only_the_operator_sees_the_agent_with_its_limits():
    harness = RunHarness()
    harness.job(limits=runs.ProfileLimits(daily_dollars=2.5))
    page = Visitor(harness, "anna").html(locate_page(harness))
    assert "3 attempts per issue, 120 min per issue, $2.5 a day" in page
    assert "No agent is running" not in page
    assert Visitor(harness, "tom").send("GET", locate_page(harness)).status_code == 403


@pytest.mark.slow
def test_runner_of_a_single_issue_is_no_agent_for_the_plan():
    harness = RunHarness(parts=2)
    harness.job(plan=None, issue=harness.issue)
    assert "No agent is running" in Visitor(harness, "anna").html(locate_page(harness))


def test_branch_protection_is_read_like_a_ruleset():
    body = {
        "required_pull_request_reviews": {"required_approving_review_count": 2},
        "lock_branch": {"enabled": True},
        "required_signatures": {"enabled": False},
    }
    lock, reviews = parse_shape(body, BranchProtection, "a protection").list_rules()
    assert lock.type == "lock_branch"
    assert reviews.parameters.needs_approval


@pytest.mark.parametrize("language", Language)
def test_each_problem_has_a_plain_text_that_pages_will_escape(language):
    folder = r"C:\a_b\<c>"
    texts = {problem: describe_obstacle(PreflightObstacle(problem, folder), language) for problem in Problem}
    assert all(text and type(text) is str for text in texts.values())
    assert folder in texts[Problem.LOW_DISK]
