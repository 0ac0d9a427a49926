"""Workflow runs end on the default branch or on a pull request, and leave a check there."""

from urllib.parse import parse_qsl, urlsplit

import pytest

from bot.basics.vocabulary import DAY, Permission
from bot.lab.sandbox import acts, log_storage
from bot.lab.sandbox.faults import FaultSchedule
from bot.lab.sandbox.wire import Request
from bot.lab.sandbox.world import World
from tests.lab.sandbox.checks_harness import REPO, WAZAA, head
from tests.lab.sandbox.client import START, Client, payloads, person

pytestmark = pytest.mark.slow

MINUTE = 60_000


def test_a_workflow_ends_where_it_ran(world: World, client: Client) -> None:
    me = client.signed_in()
    world.act(acts.EndWorkflow("anna", WAZAA, "Build & test", "failure"), START)
    world.act(acts.EndWorkflow("anna", WAZAA, "Build & test", number=30), START)
    main, pull = [one for one in payloads(world, START) if "workflow_run" in one]
    run = main["workflow_run"]
    assert (run["head_branch"], run["event"], run["conclusion"]) == ("main", "push", "failure")
    assert run["pull_requests"] == []
    run = pull["workflow_run"]
    assert (run["head_sha"], run["event"], run["run_number"]) == (head(me), "pull_request", 2)
    assert run["pull_requests"][0]["number"] == 30

    def listed(**query: str) -> list[str]:
        found = me.json("GET", f"{REPO}/actions/runs", **query)["workflow_runs"]
        return [one["head_branch"] for one in found]

    assert listed() == ["change-30", "main"]
    assert listed(branch="main") == listed(status="failure") == ["main"]
    assert listed(head_sha=head(me)) == ["change-30"]
    (check,) = me.json("GET", f"{REPO}/commits/{head(me)}/check-runs")["check_runs"]
    assert (check["name"], check["app"]["slug"]) == ("Build & test", "github-actions")
    assert me.status("PATCH", f"{REPO}/check-runs/{check['id']}", {"status": "queued"}) == 403


def test_workflow_ends_on_the_branch_that_its_ref_names(world):
    anna = person(world, "anna")
    world.act(acts.EndWorkflow("anna", WAZAA, "build", ref="change-30"), START)
    (run,) = anna.json("GET", f"{REPO}/actions/runs")["workflow_runs"]
    assert (run["head_branch"], run["head_sha"], run["event"]) == ("change-30", head(anna), "push")


def end_build(world, conclusion, summary=None, now=START):
    """Return the address of the run."""
    act = acts.EndWorkflow("anna", WAZAA, "build", conclusion, 30, summary=summary)
    return f"{REPO}/actions/runs/{world.act(act, now).id}"


def test_a_job_tells_why_it_failed_only_in_its_log_and_annotations(world):
    anna = person(world, "anna")
    (job,) = anna.json("GET", end_build(world, "failure", "first\nlast") + "/jobs")["jobs"]
    assert anna.json("GET", f"{REPO}/actions/jobs/{job['id']}") == job
    assert [step["name"] for step in job["steps"] if step["conclusion"] == "failure"] == ["Run build"]
    output = anna.json("GET", f"{REPO}/check-runs/{job['id']}")["output"]
    assert (output["title"], output["summary"], output["annotations_count"]) == (None, None, 2)
    assert anna.json("GET", f"{REPO}/check-runs/{job['id']}/annotations")[0]["message"] == "last"

    redirect = anna.call("GET", f"{REPO}/actions/jobs/{job['id']}/logs")
    assert redirect.status == 302
    link = urlsplit(redirect.headers["location"])
    request = Request("GET", link.path, dict(parse_qsl(link.query)))
    log = log_storage.serve_log(world.store, request, START).body.decode()
    assert "Z first\n" in log
    assert "Z ##[error]Process completed" in log
    assert log_storage.serve_log(world.store, request, START + 2 * MINUTE).status == 403
    assert log_storage.serve_log(world.store, Request("GET", link.path), START).status == 403


@pytest.mark.parametrize(
    ("ending", "conclusion", "steps", "note"),
    [("never_started", "failure", 0, "spending limit"), ("out_of_time", "cancelled", 3, "maximum execution time")],
)
def test_a_job_may_never_start_or_run_out_of_time(world, ending, conclusion, steps, note):
    anna, run = person(world, "anna"), end_build(world, ending)
    (job,) = anna.json("GET", f"{run}/jobs")["jobs"]
    assert anna.json("GET", run)["conclusion"] == job["conclusion"] == conclusion
    assert len(job["steps"]) == steps
    assert anna.status("GET", f"{REPO}/actions/jobs/{job['id']}/logs") == (302 if steps else 404)
    assert note in anna.json("GET", f"{REPO}/check-runs/{job['id']}/annotations")[0]["message"]


@pytest.mark.parametrize("how", ["rerun", "rerun-failed-jobs"])
def test_a_run_that_is_run_again_keeps_its_id_and_its_place(world, how):
    anna, run = person(world, "anna"), end_build(world, "never_started")
    world.act(acts.EndWorkflow("anna", WAZAA, "newer"), START)
    assert anna.status("POST", f"{run}/{how}") == 201
    assert anna.status("POST", f"{run}/{how}") == 403
    assert [waiting.name for waiting in world.store.waiting_runs()] == ["build"]
    (queued,) = anna.json("GET", f"{REPO}/actions/runs", status="queued")["workflow_runs"]
    assert (queued["conclusion"], queued["run_attempt"]) == (None, 2)

    assert end_build(world, "success", now=START + MINUTE) == run
    assert world.store.waiting_runs() == []
    _, ended = anna.json("GET", f"{REPO}/actions/runs")["workflow_runs"]
    assert (ended["name"], ended["conclusion"], ended["run_attempt"]) == ("build", "success", 2)
    assert ended["created_at"] < ended["updated_at"]
    assert payloads(world, START + MINUTE)[-1]["workflow_run"]["run_attempt"] == 2
    jobs = anna.json("GET", f"{run}/jobs", filter="all")["jobs"]
    assert [job["conclusion"] for job in jobs] == ["failure", "success"]


def test_running_again_and_reading_checks_take_their_permissions(world, client):
    anna, run = person(world, "anna"), end_build(world, "failure")
    world.act(acts.SetRole("anna", WAZAA, "rita", Permission.TRIAGE), START)
    assert person(world, "rita").status("POST", f"{run}/rerun") == 403
    assert client.signed_in(permissions={"actions": "read"}).status("POST", f"{run}/rerun") == 403
    world.faults = FaultSchedule(token_lacks=("checks=read", "actions=write"))
    assert anna.status("POST", f"{run}/rerun") == 403
    (job,) = anna.json("GET", f"{run}/jobs")["jobs"]
    assert anna.status("GET", f"{REPO}/commits/{job['head_sha']}/check-runs") == 403
    assert anna.status("GET", f"{REPO}/check-runs/{job['id']}/annotations") == 403


def test_runs_checks_and_statuses_are_each_deleted_after_ninety_days(world):
    anna = person(world, "anna")
    commit = f"{REPO}/commits/{head(anna)}"
    run = end_build(world, "failure")
    for name, now in (("old", START), ("new", START + DAY)):
        world.act(acts.EndCheck("anna", WAZAA, name, number=30), now)
        world.act(acts.SetStatus("anna", WAZAA, name, number=30), now)

    def read_at(now):
        world.advance(now)
        checks = [check["name"] for check in anna.json("GET", f"{commit}/check-runs")["check_runs"]]
        statuses = [status["context"] for status in anna.json("GET", f"{commit}/status")["statuses"]]
        return anna.status("GET", run), sorted(checks), sorted(statuses)

    assert read_at(START + 90 * DAY - 1) == (200, ["build", "new", "old"], ["new", "old"])
    assert read_at(START + 90 * DAY) == (404, ["new"], ["new"])
    assert read_at(START + 91 * DAY) == (404, [], [])


def test_workflow_without_runs_is_listed_by_its_file_and_can_be_disabled(world):
    anna = person(world, "anna")
    path = ".github/workflows/build.yml"
    world.act(acts.WriteFile("anna", WAZAA, path, "on: push"), START)
    world.act(acts.SetWorkflow("anna", WAZAA, enabled=False, path=path), START)
    (listed,) = anna.json("GET", f"{REPO}/actions/workflows")["workflows"]
    assert (listed["path"], listed["state"]) == (path, "disabled_manually")
    assert anna.json("GET", f"{REPO}/actions/permissions") == {"enabled": True}
    world.act(acts.SetWorkflow("anna", WAZAA, enabled=False), START)
    assert anna.json("GET", f"{REPO}/actions/permissions") == {"enabled": False}
