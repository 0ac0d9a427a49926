"""Answers of GitHub that the simulator does not give are judged rightly too."""

import asyncio

import pytest

from bot.features.merging.check_reports import fetch_branch_commit_report
from bot.features.merging.remote_repository import RemoteRepository
from bot.github.port import GitHubAnswer
from bot.vocabulary import RepoName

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
