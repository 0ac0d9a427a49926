"""The roll-up lists failing workflows of pull requests and default branches.

The order of the webhooks does not matter, and only readers who may see a repository learn of its workflows.
"""

from itertools import permutations

import pytest

from bot.basics.vocabulary import DAY, Instant, IssueId, Relation, RepoName, TextId
from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import Requested
from bot.record.inbound import RunSnapshot
from bot.state.feature_tables.ci_runs import RunObserved, make_repository_item_id
from tests.features.plans.rollup.harness import PLAN, build_scene_with_plan
from tests.replica.harness import ReplicaHarness, build_test_policy, parse_issue_name

pytestmark = pytest.mark.slow

FAILING = "**Failing workflows**"


def planned(**changed: str) -> tuple[ReplicaHarness, str]:
    """A pull request from a fork that is part of WAZAA#29."""
    harness = ReplicaHarness(policy=build_test_policy(**changed))
    harness.run_until_idle()
    return harness, pull(harness, "Part of #29")


def pull(harness: ReplicaHarness, body: str) -> str:
    name = RepoName("gerivdb", "WAZAA")
    number = harness.act(acts.OpenPull("tom", name, "Retry", body, fork=True)).number
    harness.run_until_idle()
    return f"WAZAA#{number}"


def ran(harness: ReplicaHarness, on: str, conclusion: str, name: str = "CI") -> int:
    """A workflow ends on a pull request, or on the default branch of a repository; returns the id of the run."""
    ref = parse_issue_name(on if "#" in on else f"{on}#0")
    ended = acts.EndWorkflow("anna", ref.repo, name, conclusion, ref.number or None)
    run = harness.act(ended).id
    harness.run_until_idle()
    return run


def test_a_failing_workflow_shows_until_it_passes_or_the_pull_request_changes() -> None:
    harness, change = planned()
    run = ran(harness, change, "failure")
    (text,) = harness.list_roll_up_texts("WAZAA#29")
    link = f"[CI](https://github.com/gerivdb/WAZAA/actions/runs/{run})"
    assert "0 of 1 done · 1 in review · changed" in text
    assert f" Retry · {link}\n" in text.partition(FAILING)[2]

    ran(harness, change, "cancelled")
    assert FAILING in harness.list_roll_up_texts("WAZAA#29")[0]
    ran(harness, change, "success")
    assert FAILING not in harness.list_roll_up_texts("WAZAA#29")[0]

    ran(harness, change, "timed_out")
    assert FAILING in harness.list_roll_up_texts("WAZAA#29")[0]
    harness.act(acts.Push("tom", parse_issue_name(change).repo, parse_issue_name(change).number))
    harness.run_until_idle()
    assert FAILING not in harness.list_roll_up_texts("WAZAA#29")[0]


def test_newest_workflow_run_wins_in_any_webhook_order() -> None:
    harness, change = planned()
    ref = parse_issue_name(change)
    for nth, order in enumerate(permutations(range(3))):
        for conclusion in ("success", "failure", "success"):
            harness.act(acts.EndWorkflow("anna", ref.repo, f"No {nth}", conclusion, ref.number))
        hooks = [position for position in harness.world.due_webhooks(harness.now) if position.event == "workflow_run"]
        for hook in order:
            harness.receive(hooks[hook])
            harness.run_until_idle()

    assert FAILING not in harness.list_roll_up_texts("WAZAA#29")[0]


def test_failed_workflow_is_shown_when_its_webhook_arrives_before_the_push() -> None:
    harness, change = planned()
    ref = parse_issue_name(change)
    harness.act(acts.Push("tom", ref.repo, ref.number))
    harness.act(acts.EndWorkflow("anna", ref.repo, "CI", "failure", ref.number))
    for hook in reversed(harness.world.due_webhooks(harness.now)):
        harness.receive(hook)
        harness.run_until_idle()

    assert FAILING in harness.list_roll_up_texts("WAZAA#29")[0]


def test_failing_default_branch_is_shown_only_for_repositories_with_linked_work() -> None:
    harness, _ = planned()
    harness.comment("tom", "WAZAA#29", "Contains FLUENCE#20")
    harness.run_until_idle()
    before = harness.list_roll_up_texts("WAZAA#29")
    ran(harness, "DevTools", "failure")
    ran(harness, "FLUENCE", "success")
    assert harness.list_roll_up_texts("WAZAA#29") == before

    run = ran(harness, "FLUENCE", "failure", "Build | @anna")
    (text,) = harness.list_roll_up_texts("WAZAA#29")
    link = f"[Build \\| \\@<!-- -->anna](https://github.com/gerivdb/FLUENCE/actions/runs/{run})"
    assert f"**Failing workflows**\n\n- FLUENCE, default branch · {link}\n" in text

    ran(harness, "FLUENCE", "success", "Build | @anna")
    assert harness.list_roll_up_texts("WAZAA#29") == before


def test_old_workflow_failure_is_dropped_once_other_workflows_ran_36_days_later() -> None:
    play = build_scene_with_plan()
    play.link(play.item(2), Relation.PART_OF, PLAN)

    def end(workflow: int, day: int, *, failed: bool) -> str:
        at = Instant(day * DAY)
        run = RunSnapshot(day, workflow, day, 1, "d" * 40, True, False, failed, at)
        play.tell(RunObserved(make_repository_item_id(PLAN.repo), run))
        return play.shown()

    assert "Failing workflows" in end(1, 1, failed=True)
    assert "Failing workflows" in end(2, 31, failed=False)
    assert "Failing workflows" not in end(2, 37, failed=False)


def test_long_list_of_failing_workflows_is_truncated_with_a_count() -> None:
    play = build_scene_with_plan()
    name = TextId("name")
    play.titles[name] = "@" * 500
    for number in range(2, 202):
        play.link(play.item(number, "@" * 500), Relation.USES, PLAN)
        for nth in range(5):
            run = RunSnapshot(1, nth, 1, 1, "d" * 40, False, True, True, Instant(DAY), name)
            play.tell(RunObserved(IssueId(PLAN.repo, number), run))
    failing = play.shown().partition("**Failing workflows**")[2].partition("<details>")[0]

    rows = failing.count("\n- ")
    assert failing.count(" and 2 more\n") == rows > 0
    assert f"… and {200 - rows} more" in failing
    assert len(failing) < 8_000


def test_readers_who_may_not_know_a_repository_see_nothing_of_its_workflows() -> None:
    harness, _ = planned()
    harness.comment("anna", "Vault#7", "Part of WAZAA#29")
    harness.run_until_idle()
    calls = requests(harness)
    ran(harness, "Vault", "failure")

    assert "Failing" not in harness.list_roll_up_texts("WAZAA#29")[0]
    assert requests(harness) == calls


def requests(harness: ReplicaHarness) -> int:
    """Count the requests, except those for the jobs of a failed run."""
    journal = harness.world.journal
    return sum(isinstance(entry, Requested) and not entry.path.endswith("/jobs") for entry in journal)


def test_failing_workflow_of_a_merely_related_pull_request_is_listed_in_a_french_rollup() -> None:
    harness, _ = planned(language="fr")
    run = ran(harness, pull(harness, "Relates to #29"), "failure")
    (text,) = harness.list_roll_up_texts("WAZAA#29")

    assert "· en revue : 1 · modifié" in text
    assert "**Workflows en échec**\n\n- [WAZAA\\#" in text
    assert f" Retry · [CI](https://github.com/gerivdb/WAZAA/actions/runs/{run})\n" in text


UPDATE = "npm_and_yarn in /. - Update #1400188885"


def test_dynamic_workflow_runs_started_by_github_are_not_listed_as_failing() -> None:
    harness, _ = planned()
    for name in (UPDATE, "Automatic Dependency Submission"):
        harness.act(acts.EndWorkflow("anna", parse_issue_name("WAZAA#0").repo, name, "failure", dynamic=True))
    harness.run_until_idle()

    assert FAILING not in harness.list_roll_up_texts("WAZAA#29")[0]


def test_a_run_of_dependabot_that_an_older_ecos_stored_is_not_shown() -> None:
    """The log does not say what started a run."""
    harness, _ = planned()
    ran(harness, "WAZAA", "failure", UPDATE)
    ran(harness, "WAZAA", "failure")

    assert "[CI]" in harness.list_roll_up_texts("WAZAA#29")[0]
    assert "npm" not in harness.list_roll_up_texts("WAZAA#29")[0]


def test_failed_statuses_and_checks_of_other_cis_show_until_they_pass() -> None:
    harness, change = planned()
    repo, number = parse_issue_name(change).repo, parse_issue_name(change).number
    check = harness.act(acts.EndCheck("anna", repo, "lint", "failure", number)).id
    harness.act(acts.SetStatus("anna", repo, "ci/build", "error", number))
    harness.act(acts.SetStatus("anna", repo, "ci/deploy", "failure"))
    harness.act(acts.SetStatus("anna", repo, "ecos / dependencies", "failure", number))
    harness.run_until_idle()
    failing, pages = (harness.list_roll_up_texts("WAZAA#29")[0].partition(FAILING)[2], "https://github.com/gerivdb")
    assert f"[lint]({pages}/WAZAA/runs/{check})" in failing
    assert f"[ci/build]({pages}/WAZAA/commit/{harness.state.head_commits[harness.get_item_id(change)]})" in failing
    assert ("[ci/deploy]" in failing, "dependencies" in failing) == (True, False)

    harness.act(acts.EndCheck("anna", repo, "lint", "success", number))
    harness.act(acts.SetStatus("anna", repo, "CI/Build", "success", number))
    harness.act(acts.SetStatus("anna", repo, "ci/deploy", "success"))
    harness.run_until_idle()
    assert FAILING not in harness.list_roll_up_texts("WAZAA#29")[0]
