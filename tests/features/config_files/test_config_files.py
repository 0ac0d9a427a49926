"""Settings that people keep in their repositories: read from the default branch, and in force until they change."""

from collections import Counter
from dataclasses import replace

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, Rule, Status
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.model.check_records import CheckRun
from bot.lab.sandbox.model.records import Permissions
from bot.record.policy import CONFIG_FILE_PATHS, FileKind, FilePlace
from bot.state.repo_settings import get_check_level
from bot.vocabulary import CheckLevel, RepoName
from tests.replica.harness import ReplicaHarness, seeded_store

MINUTE = 60_000
HOUR = 60 * MINUTE
OWN = CONFIG_FILE_PATHS[FileKind.REPOSITORY]


def write(harness: ReplicaHarness, repo: str, text: str | None, path: str = OWN) -> None:
    harness.act(acts.WriteFile("anna", RepoName("gerivdb", repo), path, text))
    harness.flow()


def level(harness: ReplicaHarness) -> CheckLevel:
    return get_check_level(harness.state, harness.id("WAZAA#29").repo)


@pytest.fixture
def harness() -> ReplicaHarness:
    harness = ReplicaHarness()
    harness.flow()
    return harness


def test_a_file_is_in_force_as_soon_as_it_is_pushed_until_it_is_removed(
    harness: ReplicaHarness,
) -> None:
    write(harness, "WAZAA", "checks: gate\nmaster_issues: ['#31']\nlanguage: fr\n")
    harness.say("tom", "WAZAA#31", "Depends on #29")
    harness.flow()

    assert level(harness) is CheckLevel.GATE
    assert "**Avancement de" in harness.shown("WAZAA#31")[0]

    write(harness, "WAZAA", None)
    assert level(harness) is CheckLevel.OBSERVE
    assert harness.shown("WAZAA#31") == []


def test_with_a_mistake_in_the_file_its_last_good_version_stays_in_force(
    harness: ReplicaHarness,
) -> None:
    write(harness, "WAZAA", "checks: gate")
    write(harness, "WAZAA", "language: fr\nchecks: maybe\n")
    place = FilePlace(harness.id("WAZAA#29").repo, FileKind.REPOSITORY)

    assert harness.state.files[place].wrong == (2,)
    assert level(harness) is CheckLevel.GATE


def test_a_file_whose_push_was_never_heard_of_is_read_after_a_restart(
    harness: ReplicaHarness,
) -> None:
    harness.act(acts.WriteFile("anna", RepoName("gerivdb", "WAZAA"), OWN, "checks: gate"))
    harness.world.due_webhooks(harness.now)
    harness.die()
    harness.flow()

    assert level(harness) is CheckLevel.GATE


def test_a_push_while_the_file_is_read_is_not_missed(harness: ReplicaHarness) -> None:
    for pause in range(0, 600, 75):
        harness.act(acts.WriteFile("anna", RepoName("gerivdb", "WAZAA"), OWN, "checks: gate"))
        harness.wait(pause)
        write(harness, "WAZAA", "checks: advise")

        assert level(harness) is CheckLevel.ADVISE, pause


def test_a_file_that_github_does_not_show_is_asked_for_once_a_day() -> None:
    store = seeded_store()
    held: Permissions = {"metadata": "read", "issues": "write", "pull_requests": "write"}
    harness = ReplicaHarness(store=replace(store, app=replace(store.app, permissions=held)))
    harness.wait(23 * HOUR)
    asked = Counter(one.path for one in harness.world.journal if isinstance(one, Requested))

    assert asked[f"/repos/gerivdb/Vault/contents/{OWN}"] == 1
    assert any("configuration files of gerivdb" in one for one in harness.warnings)


def test_a_repository_whose_file_cannot_be_read_holds_up_no_other() -> None:
    broken = Rule(Status(500), "GET", f"/repos/gerivdb/WAZAA/contents/{OWN}", times=10**6)
    harness = ReplicaHarness(plan=FaultPlan(rules=(broken,)))
    harness.wait(HOUR)
    harness.act(acts.WriteFile("anna", RepoName("gerivdb", "Vault"), OWN, "checks: gate"))
    harness.wait(MINUTE)

    assert get_check_level(harness.state, harness.id("Vault#7").repo) is CheckLevel.GATE


def configuration_checks(harness: ReplicaHarness) -> list[CheckRun]:
    runs = harness.world.store.checks.values()
    return [run for run in runs if run.name == "ecos / configuration"]


def test_a_pull_request_that_changes_the_file_gets_a_check_with_a_note_at_each_mistake(
    harness: ReplicaHarness,
) -> None:
    repo = RepoName("gerivdb", "WAZAA")
    wrong = "language: de\nrepositories: {DevTools: [flu]}\ntrust: []\n"
    opened = harness.act(acts.OpenPull("tom", repo, "Settings", files={OWN: wrong}))
    harness.act(acts.OpenPull("tom", repo, "Other things", files={"README.md": "new"}))
    harness.flow()
    (first,) = configuration_checks(harness)

    assert (first.conclusion, first.output.title) == ("failure", "2 mistakes")
    assert [(one.start_line, one.annotation_level) for one in first.output.annotations] == [
        (1, "failure"),
        (3, "failure"),
        (2, "warning"),
    ]

    assert opened.number is not None
    harness.act(acts.Push("tom", repo, opened.number, files={OWN: "language: fr\n"}))
    harness.flow()
    assert configuration_checks(harness)[-1].conclusion == "success"


def test_a_file_full_of_mistakes_costs_one_request(harness: ReplicaHarness) -> None:
    repo = RepoName("gerivdb", "WAZAA")
    wrong = "".join(f"key{number}: x\n" for number in range(120))
    harness.act(acts.OpenPull("tom", repo, "Settings", files={OWN: wrong}))
    harness.flow()
    (check,) = configuration_checks(harness)

    assert (check.output.title, len(check.output.annotations)) == ("120 mistakes", 50)
    assert "The first 50 mistakes are marked" in str(check.output.summary)
