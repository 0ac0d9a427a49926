"""Workflow runs end on the default branch or on a pull request, and leave a check there."""

from bot.lab.sandbox import acts
from bot.lab.sandbox.world import World
from tests.lab.sandbox.client import START, Client, payloads
from tests.lab.sandbox.test_checks import REPO, WAZAA, head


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
