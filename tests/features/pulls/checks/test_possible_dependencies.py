"""The title of a check names what the pull request may depend on, although it does not wait for that."""

import pytest

from bot.basics.vocabulary import HOUR, RepoName
from bot.features.pulls.checks import rendering
from bot.lab.sandbox import acts
from tests.features.pulls.checks.harness import NAME
from tests.features.upkeep.polling.harness import PollingHarness
from tests.replica.harness import ReplicaHarness, build_test_policy

pytestmark = pytest.mark.slow

WAZAA = RepoName("gerivdb", "WAZAA")
PULL = "WAZAA#30"
GUESS = "Has to wait for #31 to land first."
DOUBT = "May depend on WAZAA#31, but does not wait"


def read_check(harness: ReplicaHarness, pull: str = PULL) -> tuple[str | None, str | None]:
    """Return the conclusion and the title of the newest check of ``pull``."""
    store = harness.world.store
    branch = store.issues[harness.get_item_id(pull)].branch
    newest = max((run for run in store.checks_of(branch.head) if run.name == NAME), key=lambda run: run.id)
    return newest.conclusion, newest.output.title


def count_check_writes(harness: ReplicaHarness) -> int:
    return sum(effect.content == NAME or effect.check is not None for effect in harness.iter_app_writes())


def test_title_names_a_guessed_dependency_until_that_is_closed() -> None:
    harness = ReplicaHarness(policy=build_test_policy(checks="gate")).run_until_idle()
    harness.edit_body("anna", PULL, "")
    harness.comment("anna", PULL, GUESS)
    assert read_check(harness.run_until_idle()) == ("success", DOUBT)

    harness.act(acts.CloseIssue("anna", WAZAA, 31))
    assert read_check(harness.run_until_idle()) == ("success", "Depends on nothing")


def test_title_names_the_open_pull_request_of_the_base_branch() -> None:
    harness = ReplicaHarness(policy=build_test_policy(checks="gate")).run_until_idle()
    harness.act(acts.OpenPull("anna", WAZAA, "Lower", "", 60, head="lower"))
    harness.act(acts.OpenPull("anna", WAZAA, "Upper", "", 61, base="lower"))

    assert read_check(harness.run_until_idle(), "WAZAA#61") == ("success", "May depend on WAZAA#60, but does not wait")

    harness.act(acts.CloseIssue("anna", WAZAA, 60))
    assert read_check(harness.run_until_idle(), "WAZAA#61") == ("success", "Depends on nothing")


@pytest.mark.parametrize("has_app", [True, False], ids=["check run", "commit status"])
def test_upgrade_does_not_write_a_check_again_only_for_its_title(
    has_app: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    policy = build_test_policy(checks="gate")
    harness = ReplicaHarness(policy=policy) if has_app else PollingHarness("anna", policy=policy)
    with monkeypatch.context() as earlier_version:
        earlier_version.setattr(rendering, "_list_possible_dependencies", lambda reports: [])
        harness.edit_body("anna", PULL, GUESS)
        harness.wait(HOUR)
    writes_before = count_check_writes(harness)

    harness.crash_and_restart()
    harness.wait(HOUR)

    assert count_check_writes(harness) == writes_before > 0
