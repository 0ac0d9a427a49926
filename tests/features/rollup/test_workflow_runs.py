"""Failing workflows in a roll-up: of pull requests and default branches, in any order, for those who may know."""

from itertools import permutations

from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import Requested
from bot.record.inbound import RunSnapshot
from bot.state.feature_tables.runs import RunObserved, make_repository_item_id
from bot.vocabulary import DAY, Instant, IssueId, Relation, RepoName, TextId
from tests.features.rollup.test_rollup import PLAN, scene
from tests.replica.harness import ReplicaHarness, place, policy

FAILING = "**Failing workflows**"


def planned(**changed: str) -> tuple[ReplicaHarness, str]:
    """A pull request from a fork that is part of WAZAA#29."""
    harness = ReplicaHarness(policy=policy(**changed))
    harness.flow()
    return harness, pull(harness, "Part of #29")


def pull(harness: ReplicaHarness, body: str) -> str:
    name = RepoName("gerivdb", "WAZAA")
    number = harness.act(acts.OpenPull("tom", name, "Retry", body, fork=True)).number
    harness.flow()
    return f"WAZAA#{number}"


def ran(harness: ReplicaHarness, on: str, conclusion: str, name: str = "CI") -> int:
    """A workflow ends on a pull request, or on the default branch of a repository; returns the id of the run."""
    ref = place(on if "#" in on else f"{on}#0")
    ended = acts.EndWorkflow("anna", ref.repo, name, conclusion, ref.number or None)
    run = harness.act(ended).id
    harness.flow()
    return run


def test_a_failing_workflow_shows_until_it_passes_or_the_pull_request_changes() -> None:
    harness, change = planned()
    run = ran(harness, change, "failure")
    (text,) = harness.shown("WAZAA#29")
    link = f"[CI](https://github.com/gerivdb/WAZAA/actions/runs/{run})"
    assert "0 of 1 done · 0 waiting · 1 in progress · 0 ready" in text
    assert f" Retry · {link}\n" in text.partition(FAILING)[2]

    ran(harness, change, "cancelled")
    assert FAILING in harness.shown("WAZAA#29")[0]
    ran(harness, change, "success")
    assert FAILING not in harness.shown("WAZAA#29")[0]

    ran(harness, change, "timed_out")
    assert FAILING in harness.shown("WAZAA#29")[0]
    harness.act(acts.Push("tom", place(change).repo, place(change).number))
    harness.flow()
    assert FAILING not in harness.shown("WAZAA#29")[0]


def test_the_newest_run_counts_in_whatever_order_they_arrive() -> None:
    harness, change = planned()
    ref = place(change)
    for nth, order in enumerate(permutations(range(3))):
        for conclusion in ("success", "failure", "success"):
            harness.act(acts.EndWorkflow("anna", ref.repo, f"No {nth}", conclusion, ref.number))
        hooks = [
            one for one in harness.world.due_webhooks(harness.now) if one.event == "workflow_run"
        ]
        for one in order:
            harness.receive(hooks[one])
            harness.flow()

    assert FAILING not in harness.shown("WAZAA#29")[0]


def test_a_run_counts_that_arrives_before_its_commit() -> None:
    harness, change = planned()
    ref = place(change)
    harness.act(acts.Push("tom", ref.repo, ref.number))
    harness.act(acts.EndWorkflow("anna", ref.repo, "CI", "failure", ref.number))
    for hook in reversed(harness.world.due_webhooks(harness.now)):
        harness.receive(hook)
        harness.flow()

    assert FAILING in harness.shown("WAZAA#29")[0]


def test_a_failing_default_branch_shows_where_work_there_is_linked() -> None:
    harness, _ = planned()
    harness.say("tom", "WAZAA#29", "Contains FLUENCE#20")
    harness.flow()
    before = harness.shown("WAZAA#29")
    ran(harness, "DevTools", "failure")
    ran(harness, "FLUENCE", "success")
    assert harness.shown("WAZAA#29") == before

    run = ran(harness, "FLUENCE", "failure", "Build | @anna")
    (text,) = harness.shown("WAZAA#29")
    link = f"[Build \\| \\@<!-- -->anna](https://github.com/gerivdb/FLUENCE/actions/runs/{run})"
    assert f"**Failing workflows**\n\n- FLUENCE, default branch · {link}\n" in text

    ran(harness, "FLUENCE", "success", "Build | @anna")
    assert harness.shown("WAZAA#29") == before


def test_a_workflow_that_others_outlived_no_longer_fails() -> None:
    play = scene()
    play.link(play.item(2), Relation.PART_OF, PLAN)

    def end(workflow: int, day: int, *, failed: bool) -> str:
        at = Instant(day * DAY)
        run = RunSnapshot(day, workflow, day, 1, "d" * 40, True, False, failed, at)
        play.tell(RunObserved(make_repository_item_id(PLAN.repo), run))
        return play.shown()

    assert "Failing workflows" in end(1, 1, failed=True)
    assert "Failing workflows" in end(2, 31, failed=False)
    assert "Failing workflows" not in end(2, 37, failed=False)


def test_of_many_failing_workflows_some_are_named_and_the_others_counted() -> None:
    play = scene()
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
    harness.say("anna", "Vault#7", "Part of WAZAA#29")
    harness.flow()
    calls = requests(harness)
    ran(harness, "Vault", "failure")

    assert "Failing" not in harness.shown("WAZAA#29")[0]
    assert requests(harness) == calls


def requests(harness: ReplicaHarness) -> int:
    """Count the requests, except those for the jobs of a failed run."""
    journal = harness.world.journal
    return sum(isinstance(one, Requested) and not one.path.endswith("/jobs") for one in journal)


def test_a_pull_request_that_is_no_work_is_listed_and_in_french_too() -> None:
    harness, _ = planned(language="fr")
    run = ran(harness, pull(harness, "Relates to #29"), "failure")
    (text,) = harness.shown("WAZAA#29")

    assert "en attente : 0 · en cours : 1" in text
    assert "**Workflows en échec**\n\n- [WAZAA\\#" in text
    assert f" Retry · [CI](https://github.com/gerivdb/WAZAA/actions/runs/{run})\n" in text


UPDATE = "npm_and_yarn in /. - Update #1400188885"


def test_runs_that_github_starts_itself_are_no_failing_workflows() -> None:
    harness, _ = planned()
    for name in (UPDATE, "Automatic Dependency Submission"):
        harness.act(acts.EndWorkflow("anna", place("WAZAA#0").repo, name, "failure", dynamic=True))
    harness.flow()

    assert FAILING not in harness.shown("WAZAA#29")[0]


def test_a_run_of_dependabot_that_an_older_ecos_stored_is_not_shown() -> None:
    """The log does not say what started a run."""
    harness, _ = planned()
    ran(harness, "WAZAA", "failure", UPDATE)
    ran(harness, "WAZAA", "failure")

    assert "[CI]" in harness.shown("WAZAA#29")[0]
    assert "npm" not in harness.shown("WAZAA#29")[0]


def test_failed_statuses_and_checks_of_other_cis_show_until_they_pass() -> None:
    harness, change = planned()
    repo, number = place(change).repo, place(change).number
    check = harness.act(acts.EndCheck("anna", repo, "lint", "failure", number)).id
    harness.act(acts.SetStatus("anna", repo, "ci/build", "error", number))
    harness.act(acts.SetStatus("anna", repo, "ci/deploy", "failure"))
    harness.act(acts.SetStatus("anna", repo, "ecos / dependencies", "failure", number))
    harness.flow()
    failing, pages = (
        harness.shown("WAZAA#29")[0].partition(FAILING)[2],
        "https://github.com/gerivdb",
    )
    assert f"[lint]({pages}/WAZAA/runs/{check})" in failing
    assert f"[ci/build]({pages}/WAZAA/commit/{harness.state.heads[harness.id(change)]})" in failing
    assert ("[ci/deploy]" in failing, "dependencies" in failing) == (True, False)

    harness.act(acts.EndCheck("anna", repo, "lint", "success", number))
    harness.act(acts.SetStatus("anna", repo, "CI/Build", "success", number))
    harness.act(acts.SetStatus("anna", repo, "ci/deploy", "success"))
    harness.flow()
    assert FAILING not in harness.shown("WAZAA#29")[0]
