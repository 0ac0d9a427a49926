"""Configuration files in repositories are read from the default branch and apply until they change."""

from collections import Counter
from copy import replace

import pytest

from bot.basics.vocabulary import CheckLevel, RepoName
from bot.github.port import NoToken
from bot.lab.sandbox import acts
from bot.lab.sandbox.direct import Port
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.model.check_records import CheckRun
from bot.lab.sandbox.model.records import Permissions
from bot.record.policy import CONFIG_FILE_PATHS, ConfigFileLocation, FileKind
from bot.state.repo_settings import get_check_level
from tests.english_words import list_english_lines
from tests.replica.harness import ReplicaHarness, build_seeded_store

pytestmark = pytest.mark.slow

MINUTE = 60_000
HOUR = 60 * MINUTE
OWN = CONFIG_FILE_PATHS[FileKind.REPOSITORY]


def write(harness: ReplicaHarness, repo: str, text: str | None, path: str = OWN) -> None:
    harness.act(acts.WriteFile("anna", RepoName("gerivdb", repo), path, text))
    harness.run_until_idle()


def level(harness: ReplicaHarness) -> CheckLevel:
    return get_check_level(harness.state, harness.get_item_id("WAZAA#29").repo)


@pytest.fixture
def harness() -> ReplicaHarness:
    harness = ReplicaHarness()
    harness.run_until_idle()
    return harness


def test_config_file_applies_from_its_push_until_its_removal(harness: ReplicaHarness) -> None:
    write(harness, "WAZAA", "checks: gate\nmaster_issues: ['#31']\nlanguage: fr\n")
    harness.comment("tom", "WAZAA#31", "Depends on #29")
    harness.run_until_idle()

    assert level(harness) is CheckLevel.GATE
    assert "**Avancement de" in harness.list_roll_up_texts("WAZAA#31")[0]

    write(harness, "WAZAA", None)
    assert level(harness) is CheckLevel.OBSERVE
    assert harness.list_roll_up_texts("WAZAA#31") == []


def test_invalid_config_file_keeps_the_last_valid_version_in_effect(harness: ReplicaHarness) -> None:
    write(harness, "WAZAA", "checks: gate")
    write(harness, "WAZAA", "language: fr\nchecks: maybe\n")
    place = ConfigFileLocation(harness.get_item_id("WAZAA#29").repo, FileKind.REPOSITORY)

    assert harness.state.config_files[place].wrong == (2,)
    assert level(harness) is CheckLevel.GATE


def test_config_file_with_a_lost_push_webhook_is_read_after_a_restart(harness: ReplicaHarness) -> None:
    harness.act(acts.WriteFile("anna", RepoName("gerivdb", "WAZAA"), OWN, "checks: gate"))
    harness.world.due_webhooks(harness.now)
    harness.crash_and_restart()
    harness.run_until_idle()

    assert level(harness) is CheckLevel.GATE


def test_push_while_the_config_file_is_being_read_is_not_missed(harness: ReplicaHarness) -> None:
    for pause in range(0, 600, 75):
        harness.act(acts.WriteFile("anna", RepoName("gerivdb", "WAZAA"), OWN, "checks: gate"))
        harness.wait(pause)
        write(harness, "WAZAA", "checks: advise")

        assert level(harness) is CheckLevel.ADVISE, pause


def test_config_file_without_read_permission_is_requested_only_once_a_day() -> None:
    store = build_seeded_store()
    held: Permissions = {"metadata": "read", "issues": "write", "pull_requests": "write"}
    harness = ReplicaHarness(store=replace(store, app=replace(store.app, permissions=held)))
    harness.wait(23 * HOUR)
    asked = Counter(request.path for request in harness.world.journal if isinstance(request, Requested))

    assert asked[f"/repos/gerivdb/Vault/contents/{OWN}"] == 1
    assert any("configuration files of gerivdb" in warning for warning in harness.warnings)


def test_unreadable_config_file_does_not_delay_other_repositories() -> None:
    broken = Rule(ErrorStatus(500), "GET", f"/repos/gerivdb/WAZAA/contents/{OWN}", times=10**6)
    harness = ReplicaHarness(plan=FaultSchedule(rules=(broken,)))
    harness.wait(HOUR)
    harness.act(acts.WriteFile("anna", RepoName("gerivdb", "Vault"), OWN, "checks: gate"))
    harness.wait(MINUTE)

    assert get_check_level(harness.state, harness.get_item_id("Vault#7").repo) is CheckLevel.GATE


def test_config_file_is_read_after_github_has_once_refused_a_token(harness: ReplicaHarness, monkeypatch) -> None:
    send, refused = Port.send, []

    def refuse_once(github, call, now):
        if refused or not call.path.endswith(f"/WAZAA/contents/{OWN}"):
            return send(github, call, now)
        refused.append(call)
        return NoToken(call.installation, "no token: GitHub answered 403")

    monkeypatch.setattr(Port, "send", refuse_once)
    write(harness, "WAZAA", "checks: gate")
    harness.wait(10 * MINUTE)

    assert (len(refused), level(harness)) == (1, CheckLevel.GATE)


def configuration_checks(harness: ReplicaHarness) -> list[CheckRun]:
    runs = harness.world.store.checks.values()
    return [run for run in runs if run.name == "ecos / configuration"]


def test_pull_request_changing_the_config_file_gets_a_check_that_annotates_each_error(harness: ReplicaHarness) -> None:
    repo = RepoName("gerivdb", "WAZAA")
    wrong = "language: de\nrepositories: {DevTools: [flu]}\ntrust: []\n"
    opened = harness.act(acts.OpenPull("tom", repo, "Settings", files={OWN: wrong}))
    harness.act(acts.OpenPull("tom", repo, "Other things", files={"README.md": "new"}))
    harness.run_until_idle()
    (first,) = configuration_checks(harness)

    assert (first.conclusion, first.output.title) == ("failure", "2 mistakes")
    assert [(annotation.start_line, annotation.annotation_level) for annotation in first.output.annotations] == [
        (1, "failure"),
        (3, "failure"),
        (2, "warning"),
    ]

    assert opened.number is not None
    harness.act(acts.Push("tom", repo, opened.number, files={OWN: "language: fr\n"}))
    harness.run_until_idle()
    assert configuration_checks(harness)[-1].conclusion == "success"


def test_config_check_annotates_only_the_first_fifty_errors(harness: ReplicaHarness) -> None:
    repo = RepoName("gerivdb", "WAZAA")
    wrong = "".join(f"key{number}: x\n" for number in range(120))
    harness.act(acts.OpenPull("tom", repo, "Settings", files={OWN: wrong}))
    harness.run_until_idle()
    (check,) = configuration_checks(harness)

    assert (check.output.title, len(check.output.annotations)) == ("120 mistakes", 50)
    assert "The first 50 mistakes are marked" in str(check.output.summary)


def test_config_check_of_a_french_repository_explains_in_french(harness: ReplicaHarness) -> None:
    write(harness, "WAZAA", "language: fr\n")
    harness.act(acts.OpenPull("tom", RepoName("gerivdb", "WAZAA"), "Réglages", files={OWN: "checks: non\nx: y\n"}))
    harness.run_until_idle()
    first, second = (annotation.message for annotation in configuration_checks(harness)[0].output.annotations)

    assert first == "`checks` : écrivez l’une de ces valeurs : `observe, advise, gate`"
    assert list_english_lines(second) == []
