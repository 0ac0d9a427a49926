"""Failing workflows in a roll-up: of pull requests and default branches, in any order, for those who may know."""

from itertools import permutations

from bot.features.rollup.runs import RunObserved, home
from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import Requested
from bot.record.inbound import RunSnapshot
from bot.vocabulary import DAY, Instant, IssueId, Relation, RepoName, TextId
from tests.features.rollup.test_rollup import PLAN, scene
from tests.replica.harness import Village, place, policy

FAILING = "**Failing workflows**"


def planned(**changed: str) -> tuple[Village, str]:
    """A pull request from a fork that is part of WAZAA#29."""
    village = Village(policy=policy(**changed))
    village.flow()
    return village, pull(village, "Part of #29")


def pull(village: Village, body: str) -> str:
    name = RepoName("gerivdb", "WAZAA")
    number = village.act(acts.OpenPull("tom", name, "Retry", body, fork=True)).number
    village.flow()
    return f"WAZAA#{number}"


def ran(village: Village, on: str, conclusion: str, name: str = "CI") -> int:
    """A workflow ends on a pull request, or on the default branch of a repository; returns the id of the run."""
    ref = place(on if "#" in on else f"{on}#0")
    ended = acts.EndWorkflow("anna", ref.repo, name, conclusion, ref.number or None)
    run = village.act(ended).id
    village.flow()
    return run


def test_a_failing_workflow_shows_until_it_passes_or_the_pull_request_changes() -> None:
    village, change = planned()
    run = ran(village, change, "failure")
    (text,) = village.shown("WAZAA#29")
    link = f"[CI](https://github.com/gerivdb/WAZAA/actions/runs/{run})"
    assert "0 of 1 done · 0 waiting · 1 in progress · 0 ready" in text
    assert f" Retry · {link}\n" in text.partition(FAILING)[2]

    ran(village, change, "cancelled")
    assert FAILING in village.shown("WAZAA#29")[0]
    ran(village, change, "success")
    assert FAILING not in village.shown("WAZAA#29")[0]

    ran(village, change, "timed_out")
    assert FAILING in village.shown("WAZAA#29")[0]
    village.act(acts.Push("tom", place(change).repo, place(change).number))
    village.flow()
    assert FAILING not in village.shown("WAZAA#29")[0]


def test_the_newest_run_counts_in_whatever_order_they_arrive() -> None:
    village, change = planned()
    ref = place(change)
    for nth, order in enumerate(permutations(range(3))):
        for conclusion in ("success", "failure", "success"):
            village.act(acts.EndWorkflow("anna", ref.repo, f"No {nth}", conclusion, ref.number))
        hooks = [
            one for one in village.world.due_webhooks(village.now) if one.event == "workflow_run"
        ]
        for one in order:
            village.receive(hooks[one])
            village.flow()

    assert FAILING not in village.shown("WAZAA#29")[0]


def test_a_run_counts_that_arrives_before_its_commit() -> None:
    village, change = planned()
    ref = place(change)
    village.act(acts.Push("tom", ref.repo, ref.number))
    village.act(acts.EndWorkflow("anna", ref.repo, "CI", "failure", ref.number))
    for hook in reversed(village.world.due_webhooks(village.now)):
        village.receive(hook)
        village.flow()

    assert FAILING in village.shown("WAZAA#29")[0]


def test_a_failing_default_branch_shows_where_work_there_is_linked() -> None:
    village, _ = planned()
    village.say("tom", "WAZAA#29", "Contains FLUENCE#20")
    village.flow()
    before = village.shown("WAZAA#29")
    ran(village, "DevTools", "failure")
    ran(village, "FLUENCE", "success")
    assert village.shown("WAZAA#29") == before

    run = ran(village, "FLUENCE", "failure", "Build | @anna")
    (text,) = village.shown("WAZAA#29")
    link = f"[Build \\| \\@<!-- -->anna](https://github.com/gerivdb/FLUENCE/actions/runs/{run})"
    assert f"**Failing workflows**\n\n- FLUENCE, default branch · {link}\n" in text

    ran(village, "FLUENCE", "success", "Build | @anna")
    assert village.shown("WAZAA#29") == before


def test_a_workflow_that_others_outlived_no_longer_fails() -> None:
    play = scene()
    play.link(play.item(2), Relation.PART_OF, PLAN)

    def end(workflow: int, day: int, *, failed: bool) -> str:
        at = Instant(day * DAY)
        run = RunSnapshot(day, workflow, day, 1, "d" * 40, True, False, failed, at)
        play.tell(RunObserved(home(PLAN.repo), run))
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
    village, _ = planned()
    village.say("anna", "Vault#7", "Part of WAZAA#29")
    village.flow()
    calls = requests(village)
    ran(village, "Vault", "failure")

    assert "Failing" not in village.shown("WAZAA#29")[0]
    assert requests(village) == calls


def requests(village: Village) -> int:
    return sum(isinstance(one, Requested) for one in village.world.journal)


def test_a_pull_request_that_is_no_work_is_listed_and_in_french_too() -> None:
    village, _ = planned(language="fr")
    run = ran(village, pull(village, "Relates to #29"), "failure")
    (text,) = village.shown("WAZAA#29")

    assert "en attente : 0 · en cours : 1" in text
    assert "**Workflows en échec**\n\n- [WAZAA\\#" in text
    assert f" Retry · [CI](https://github.com/gerivdb/WAZAA/actions/runs/{run})\n" in text


UPDATE = "npm_and_yarn in /. - Update #1400188885"


def test_runs_that_github_starts_itself_are_no_failing_workflows() -> None:
    village, _ = planned()
    for name in (UPDATE, "Automatic Dependency Submission"):
        village.act(acts.EndWorkflow("anna", place("WAZAA#0").repo, name, "failure", dynamic=True))
    village.flow()

    assert FAILING not in village.shown("WAZAA#29")[0]


def test_a_run_of_dependabot_that_an_older_ecos_stored_is_not_shown() -> None:
    """The log does not say what started a run."""
    village, _ = planned()
    ran(village, "WAZAA", "failure", UPDATE)
    ran(village, "WAZAA", "failure")

    assert "[CI]" in village.shown("WAZAA#29")[0]
    assert "npm" not in village.shown("WAZAA#29")[0]
