"""Answers of GitHub that the simulator does not give are judged rightly too."""

import asyncio

import pytest

from bot.basics.vocabulary import RepoName
from bot.features.oversight.review.verdict_rendering import VERDICT_CHECK_NAME
from bot.features.pulls.merging.checks.check_reports import fetch_branch_commit_report
from bot.features.pulls.merging.checks.ci_results import fetch_ci_results
from bot.features.pulls.merging.remote.remote_repository import RemoteRepository
from bot.github.port import GitHubAnswer
from bot.state.check_judge import judge_checks
from tests.features.pulls.merging.canned_harness import CannedDesk
from tests.features.pulls.merging.judge_harness import list_rows

RUN = {
    "id": 7,
    "workflow_id": 1,
    "run_number": 1,
    "head_sha": "a",
    "updated_at": "2026-01-01T00:00:00Z",
    "name": "CI",
    "conclusion": "success",
}
RED_JOB = {
    "id": 8,
    "name": "tests",
    "conclusion": "failure",
    "app": {"slug": "github-actions"},
    "details_url": "https://github.com/acme/api/actions/runs/7/job/8",
}
STEPS = {"steps": [{"name": "Test"}]}


def make_remote(body):
    """Return a repository that has no rulesets, and gives ``body`` for each other request."""

    async def send(call):
        return GitHubAnswer(status=200, headers={}, body=[] if "/rules/" in call.path else body)

    return RemoteRepository(send, 1, RepoName("acme", "api"))


@pytest.mark.parametrize(
    ("runs", "checks", "jobs", "outcome"),
    [
        pytest.param([RUN], [RED_JOB], [RED_JOB | STEPS], "passed", id="continue-on-error"),
        pytest.param([RUN], [RED_JOB], [RED_JOB], "failed", id="listed as a job without steps"),
        pytest.param([], [RED_JOB], [], "failed", id="its run is not listed yet"),
        pytest.param([RUN], [RED_JOB | {"id": 9}], [], "failed", id="links to another job"),
        pytest.param([RUN], [RED_JOB | {"app": {"slug": "ci"}}], [], "failed", id="of another App"),
        pytest.param(
            [RUN | {"conclusion": "failure", "event": "schedule"}], [RED_JOB], [], "passed", id="of a scheduled run"
        ),
        pytest.param(
            [],
            [RED_JOB, RED_JOB | {"id": 5, "details_url": None, "conclusion": "success"}],
            [],
            "failed",
            id="a namesake passed",
        ),
    ],
)
def test_red_check_run_fails_a_commit_unless_its_workflow_run_excuses_it(runs, checks, jobs, outcome):
    remote = make_remote({"workflow_runs": runs, "check_runs": checks, "jobs": jobs, "statuses": []})
    assert asyncio.run(fetch_branch_commit_report("a", remote)).outcome == outcome


@pytest.mark.parametrize(("level", "required"), [("non_admins", ("tests",)), ("off", ())])
def test_protection_rule_requires_its_checks_unless_it_is_off(level, required):
    rule = {"required_status_checks": {"enforcement_level": level, "contexts": ["tests"]}}
    remote = make_remote({"protected": True, "protection": rule})
    assert asyncio.run(remote.fetch_required_checks("main")) == required


def run(conclusion, number=1, **fields):
    return RUN | {"id": number, "run_number": number, "conclusion": conclusion, **fields}


def check(name, conclusion, number=1):
    return {"id": number, "name": name, "conclusion": conclusion}


RESULTS = {
    "failed run": ([run("failure")], [], "failed"),
    "running": ([run(None)], [], "running"),
    "run again": ([run("success", 2), run("failure")], [], "passed"),
    "failed later": ([run("failure", 2), run("success")], [], "failed"),
    "skipped later": ([run("skipped", 2), run("failure")], [], "failed"),
    "another workflow passed": ([run("success", 2, workflow_id=2), run("failure")], [], "failed"),
    "passed for another event": ([run("success", 2, event="push"), run("failure")], [], "failed"),
    "check failed later": ([], [check("a", "failure", 2), check("a", "success")], "failed"),
    "check passed later": ([], [check("a", "success", 2), check("a", "failure")], "passed"),
    "another App passed": ([], [check("a", "success", 2) | {"app": {"slug": "ci"}}, check("a", "failure")], "failed"),
    "another check passed": ([], [check("b", "success", 2), check("a", "failure")], "failed"),
    "ecos's gate": ([], [check("ecos / dependencies", "failure")], "passed"),
    "check with ecos's name": ([], [check("ecos", "failure")], "failed"),
    "ecos refused a configuration": ([], [check("ecos / configuration", "failure")], "failed"),
}


def fetch_results(answers):
    return asyncio.run(fetch_ci_results("a", CannedDesk(answers=answers).remote))


@pytest.mark.parametrize(("runs", "checks", "outcome"), **list_rows(RESULTS))
def test_newest_result_of_each_check_counts_and_ecos_own_gate_does_not(runs, checks, outcome):
    results = fetch_results(
        {"lib/actions/runs": {"workflow_runs": runs}, "lib/commits/a/check-runs": {"check_runs": checks}}
    )
    assert judge_checks(results.checks).outcome == outcome
    assert results.is_whole


ACTION = "ecos / dependencies"
FAILED_RUNS = {
    "only the Action": ({ACTION: "failure"}, "passed"),
    "the Action beside tests that pass": ({ACTION: "failure", "tests": "success"}, "passed"),
    "tests beside the Action": ({ACTION: "success", "tests": "failure"}, "failed"),
    "tests that the Action has kept from running": ({ACTION: "failure", "tests": "skipped"}, "failed"),
    "tests of a called workflow": ({"ecos / tests": "failure"}, "failed"),
    "no jobs": ({}, "failed"),
}


@pytest.mark.parametrize("workflow", ["CI", "ecos", ACTION])
@pytest.mark.parametrize(("conclusions", "outcome"), **list_rows(FAILED_RUNS))
def test_only_the_job_of_the_action_is_left_out_whatever_its_workflow_is_called(workflow, conclusions, outcome):
    failed_run = run("failure", name=workflow)
    jobs = [check(name, conclusion) | {"steps": [{}]} for name, conclusion in conclusions.items()]
    answers = {
        "lib/actions/runs": {"workflow_runs": [failed_run]},
        f"lib/actions/runs/{failed_run['id']}/jobs": {"jobs": jobs},
    }
    assert judge_checks(fetch_results(answers).checks).outcome == outcome


@pytest.mark.parametrize("conclusion", ["success", "neutral"])
def test_check_of_the_verdict_neither_counts_as_ci_nor_holds_a_merge(conclusion):
    results = fetch_results({"lib/commits/a/check-runs": {"check_runs": [check(VERDICT_CHECK_NAME, conclusion)]}})
    assert (results.checks, results.open_gates) == ((), [])


@pytest.mark.parametrize("hidden", ["check-runs", "status"])
def test_results_are_not_whole_if_one_kind_is_hidden(hidden):
    assert not fetch_results({f"lib/commits/a/{hidden}": 404}).is_whole
