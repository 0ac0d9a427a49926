"""With a user's token, each check is a commit status."""

from dataclasses import replace

import pytest

from bot.github.writes.commit_status import CommitStatus
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import Fault, FaultPlan, LateWrite, Rule, TimeoutAfter, TimeoutBefore
from bot.lab.sandbox.model.merging import missing_on
from bot.vocabulary import Duration, RepoName
from tests.features.polling.harness import PollingHarness
from tests.replica.harness import policy

WAZAA, FLUENCE = RepoName("gerivdb", "WAZAA"), RepoName("gerivdb", "FLUENCE")
DEPENDENCIES, PULL = "ecos / dependencies", "WAZAA#30"


def waiting(level: str, description: str = "Depends-On: FLUENCE#20") -> PollingHarness:
    harness = PollingHarness("anna", policy=policy(checks=level))
    harness.act(acts.RequireCheck("anna", WAZAA, DEPENDENCIES))
    harness.rewrite("anna", PULL, description)
    return harness.catch_up()


def written(harness: PollingHarness, context: str = DEPENDENCIES) -> list[tuple[str, str, str]]:
    """Oldest first: state, description, and the path of the address."""
    statuses = (effect.status for effect in harness.deeds() if effect.content == context)
    return [
        (status.state, status.description or "", (status.target_url or "").split("/", 4)[4])
        for status in filter(None, statuses)
    ]


def is_held(harness: PollingHarness) -> bool:
    branch = harness.world.store.issues[harness.id(PULL)].branch
    assert branch is not None
    return bool(missing_on(harness.world.store, branch))


def test_a_gate_holds_until_the_dependency_is_done() -> None:
    harness = waiting("gate")
    assert is_held(harness)
    harness.act(acts.CloseIssue("anna", FLUENCE, 20))
    assert not is_held(harness.catch_up())
    assert written(harness)[-2:] == [
        ("failure", "Waits for FLUENCE#20", "FLUENCE/issues/20"),
        ("success", "All that it depends on is done", "WAZAA/issues/30"),
    ]
    assert (harness.warnings, dict(harness.world.store.checks)) == ([], {})


@pytest.mark.parametrize("level", ["observe", "advise"])
def test_advice_holds_nothing(level: str) -> None:
    harness = waiting(level)
    assert written(harness) == [
        ("success", "Does not block. Waits for FLUENCE#20", "FLUENCE/issues/20")
    ]
    assert not is_held(harness)


def test_it_says_why_a_dependency_names_nothing_and_shows_a_cycle() -> None:
    harness = waiting("gate", "Depends-On: FLUENSE#20")
    said = '1 dependency names nothing: "FLUENSE#20". Did you mean "FLUENCE#20"?'
    assert written(harness)[-1] == ("failure", said, "WAZAA/issues/30")
    harness.rewrite("anna", PULL, "Depends-On: #31")
    harness.rewrite("anna", "WAZAA#31", "Depends-On: #30")
    assert (
        written(harness.catch_up())[-1][1]
        == "Waits for WAZAA#31. Cycle: WAZAA#30 → WAZAA#31 → WAZAA#30"
    )


def test_a_status_is_added_only_if_it_says_something_else_or_the_commit_is_new() -> None:
    harness = waiting("gate")
    before = written(harness)
    harness.act(acts.EditIssue("anna", FLUENCE, 20, title="Only the whole check shows this"))
    harness.catch_up().die()
    assert written(harness.catch_up()) == before
    harness.act(acts.Push("tom", WAZAA, 30))
    assert written(harness.catch_up()) == [*before, before[-1]]


@pytest.mark.parametrize("fault", [TimeoutBefore(), TimeoutAfter()])
def test_a_write_without_an_answer_shows_once(fault: Fault) -> None:
    harness = waiting("gate")
    before = len(written(harness))
    harness.world.faults = FaultPlan((Rule(fault, "POST", "/statuses/"),))
    harness.act(acts.CloseIssue("anna", FLUENCE, 20))
    assert [state for state, *_ in written(harness.catch_up())[before:]] == ["success"]


def test_a_status_that_lands_late_does_not_open_a_gate_that_is_shut_again() -> None:
    harness = waiting("gate")
    before = len(written(harness))
    harness.world.faults = FaultPlan((Rule(LateWrite(Duration(30_000)), "POST", "/statuses/"),))
    harness.act(acts.CloseIssue("anna", FLUENCE, 20))
    while len(written(harness)) == before:
        harness.wait(1_000)
    harness.act(acts.ReopenIssue("anna", FLUENCE, 20))
    states = [state for state, *_ in written(harness.catch_up())[before:]]
    assert states == ["success", "success", "failure"]


def test_an_app_that_takes_over_writes_check_runs() -> None:
    harness = waiting("gate")
    harness.course = replace(harness.course, token=None)
    harness.die()
    (run,) = harness.catch_up().world.store.checks.values()
    assert (run.name, run.conclusion) == (DEPENDENCIES, "failure")


def test_the_status_of_a_configuration_file_leads_to_its_first_mistake() -> None:
    harness = PollingHarness("anna")
    for text in ("language: fr\nchecks: " + "🚀" * 200, "language: fr\n"):
        harness.act(acts.Push("tom", WAZAA, 30, {".github/ecos.yml": text}))
        harness.catch_up()
    (failed, why, line), passed = written(harness, "ecos / configuration")
    assert (failed, why[:19]) == ("failure", "1 mistake. Line 2: ")
    assert line.endswith("/.github/ecos.yml#L2")
    assert passed[:2] == ("success", "No mistakes")


def test_any_words_fit_into_a_description() -> None:
    status = CommitStatus.build("gate", "two\nlines 🚀 " + "x" * 200, "", fails=False)
    assert status.description == "two lines ? " + "x" * 127 + "…"
