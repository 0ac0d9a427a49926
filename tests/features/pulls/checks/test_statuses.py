"""With a user's token, each check is a commit status."""

from copy import replace

import pytest

from bot.basics.vocabulary import Duration, RepoName, Visibility
from bot.github.writes.commit_status import CommitStatus
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import Fault, FaultSchedule, LateWrite, Rule, TimeoutAfter, TimeoutBefore
from bot.lab.sandbox.model.merging import missing_on
from tests.features.upkeep.polling.harness import PollingHarness
from tests.replica.harness import build_test_policy

WAZAA, FLUENCE = RepoName("gerivdb", "WAZAA"), RepoName("gerivdb", "FLUENCE")
DEPENDENCIES, PULL = "ecos / dependencies", "WAZAA#30"


def build_waiting_pull(level: str, description: str = "Depends-On: FLUENCE#20") -> PollingHarness:
    harness = PollingHarness("anna", policy=build_test_policy(checks=level))
    harness.act(acts.RequireCheck("anna", WAZAA, DEPENDENCIES))
    harness.edit_body("anna", PULL, description)
    return harness.catch_up()


def list_written_statuses(harness: PollingHarness, context: str = DEPENDENCIES) -> list[tuple[str, str, str]]:
    """Return the state, the description and the path of the URL of each written commit status, oldest first."""
    statuses = (effect.status for effect in harness.iter_app_writes() if effect.content == context)
    return [
        (status.state, status.description or "", (status.target_url or "").split("/", 4)[4])
        for status in filter(None, statuses)
    ]


def is_held(harness: PollingHarness) -> bool:
    branch = harness.world.store.issues[harness.get_item_id(PULL)].branch
    assert branch is not None
    return bool(missing_on(harness.world.store, branch))


def test_commit_status_blocks_merging_until_the_dependency_is_closed() -> None:
    harness = build_waiting_pull("gate")
    assert is_held(harness)
    harness.act(acts.CloseIssue("anna", FLUENCE, 20))
    assert not is_held(harness.catch_up())
    assert list_written_statuses(harness)[-2:] == [
        ("failure", "Waits for FLUENCE#20", "FLUENCE/issues/20"),
        ("success", "All that it depends on is done", "WAZAA/issues/30"),
    ]
    assert (harness.warnings, dict(harness.world.store.checks)) == ([], {})


@pytest.mark.slow
@pytest.mark.parametrize("level", ["observe", "advise"])
def test_commit_status_does_not_block_merging_at_the_observe_and_advise_levels(level: str) -> None:
    harness = build_waiting_pull(level)
    assert list_written_statuses(harness) == [("success", "Does not block. Waits for FLUENCE#20", "FLUENCE/issues/20")]
    assert not is_held(harness)


@pytest.mark.slow
def test_commit_status_explains_an_unknown_dependency_and_a_cycle() -> None:
    harness = build_waiting_pull("gate", "Depends-On: FLUENSE#20")
    said = '1 dependency names nothing: "FLUENSE#20". Did you mean "FLUENCE#20"?'
    assert list_written_statuses(harness)[-1] == ("failure", said, "WAZAA/issues/30")
    harness.edit_body("anna", PULL, "Depends-On: #31")
    harness.edit_body("anna", "WAZAA#31", "Depends-On: #30")
    assert (
        list_written_statuses(harness.catch_up())[-1][1] == "Waits for WAZAA#31. Cycle: WAZAA#30 → WAZAA#31 → WAZAA#30"
    )


@pytest.mark.slow
def test_commit_status_is_written_only_for_changed_content_or_a_new_commit() -> None:
    harness = build_waiting_pull("gate")
    before = list_written_statuses(harness)
    harness.act(acts.EditIssue("anna", FLUENCE, 20, title="Only the whole check shows this"))
    harness.catch_up().crash_and_restart()
    assert list_written_statuses(harness.catch_up()) == before
    harness.act(acts.Push("tom", WAZAA, 30))
    assert list_written_statuses(harness.catch_up()) == [*before, before[-1]]


@pytest.mark.slow
@pytest.mark.parametrize("fault", [TimeoutBefore(), TimeoutAfter()])
def test_commit_status_is_written_exactly_once_after_a_timeout(fault: Fault) -> None:
    harness = build_waiting_pull("gate")
    before = len(list_written_statuses(harness))
    harness.world.faults = FaultSchedule((Rule(fault, "POST", "/statuses/"),))
    harness.act(acts.CloseIssue("anna", FLUENCE, 20))
    assert [state for state, *_ in list_written_statuses(harness.catch_up())[before:]] == ["success"]


@pytest.mark.slow
def test_delayed_success_status_is_overwritten_when_the_dependency_was_reopened() -> None:
    harness = build_waiting_pull("gate")
    before = len(list_written_statuses(harness))
    harness.world.faults = FaultSchedule((Rule(LateWrite(Duration(30_000)), "POST", "/statuses/"),))
    harness.act(acts.CloseIssue("anna", FLUENCE, 20))
    while len(list_written_statuses(harness)) == before:
        harness.wait(1_000)
    harness.act(acts.ReopenIssue("anna", FLUENCE, 20))
    states = [state for state, *_ in list_written_statuses(harness.catch_up())[before:]]
    assert states == ["success", "success", "failure"]


@pytest.mark.slow
def test_switching_from_a_user_token_to_an_app_writes_check_runs() -> None:
    harness = build_waiting_pull("gate")
    harness.course = replace(harness.course, token=None)
    harness.crash_and_restart()
    (run,) = harness.catch_up().world.store.checks.values()
    assert (run.name, run.conclusion) == (DEPENDENCIES, "failure")


@pytest.mark.slow
def test_configuration_status_links_to_the_line_of_the_first_error() -> None:
    harness = PollingHarness("anna")
    for text in ("language: fr\nchecks: " + "🚀" * 200, "language: fr\n"):
        harness.act(acts.Push("tom", WAZAA, 30, {".github/ecos.yml": text}))
        harness.catch_up()
    (failed, why, line), passed = list_written_statuses(harness, "ecos / configuration")
    assert (failed, why[:19]) == ("failure", "1 mistake. Line 2: ")
    assert line.endswith("/.github/ecos.yml#L2")
    assert passed[:2] == ("success", "No mistakes")


def test_status_description_is_one_truncated_line_without_emoji() -> None:
    status = CommitStatus.build("gate", "two\nlines 🚀 " + "x" * 200, "", fails=False)
    assert status.description == "two lines ? " + "x" * 127 + "…"


@pytest.mark.slow
def test_suggested_repository_is_no_longer_named_once_it_is_private() -> None:
    harness = build_waiting_pull("gate", "Depends-On: FLUENSE#20")
    harness.act(acts.ChangeVisibility("anna", FLUENCE, Visibility.PRIVATE))
    _, said, _ = list_written_statuses(harness.catch_up())[-1]
    assert "FLUENSE#20" in said
    assert "FLUENCE" not in said
