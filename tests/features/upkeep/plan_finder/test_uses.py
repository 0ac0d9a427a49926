"""The table of uses follows pushes, at few requests. The private Vault and the public WAZAA use FLUENCE."""

from copy import replace

import pytest

from bot.basics.vocabulary import HOUR, RepoName
from bot.lab.sandbox import acts, faults
from bot.lab.sandbox.journal import Requested
from bot.state.feature_tables.uses import find_newer_target, list_uses
from tests.dashboard.plan_files_harness import start, write
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.runs.run_harness import start_polling
from tests.replica.harness import build_test_policy

pytestmark = pytest.mark.slow

WAZAA = RepoName("gerivdb", "WAZAA")
VAULT = RepoName("gerivdb", "Vault")
FLUENCE = RepoName("gerivdb", "FLUENCE")
LIBRARY = '[project]\nname = "flow"\nversion = "1.2"\n'
FROM_GIT = "flow @ git+https://anna:hunter2@github.com/gerivdb/FLUENCE"


def list_users(harness):
    return sorted(harness.state.repositories[use.user].snapshot.name.name for use in list_uses(harness.state))


def count_file_requests(harness):
    requests = (entry for entry in harness.world.journal if isinstance(entry, Requested))
    return sum("/git/" in request.path and request.status != 304 for request in requests)


def test_uses_follow_pushes_and_renames_and_no_manifest_is_logged():
    harness = start()
    write(harness, WAZAA, "server/requirements.txt", "flow==1.1")
    write(harness, VAULT, "requirements.txt", f"{FROM_GIT}@{'a' * 40}")
    harness.crash_and_restart()
    write(harness, FLUENCE, "pyproject.toml", LIBRARY)
    assert list_users(harness) == ["Vault", "WAZAA"]
    assert all(find_newer_target(harness.state, use) for use in list_uses(harness.state))

    harness.act(acts.RenameRepository("anna", FLUENCE, "flow"))
    write(harness, WAZAA, "server/requirements.txt", None)
    assert list_users(harness) == ["Vault"]
    assert "hunter2" not in repr([*harness.history.read()])


@pytest.mark.parametrize("polls", [pytest.param(False, marks=pytest.mark.long), True])
def test_only_a_push_to_the_default_branch_costs_counted_requests(polls):
    harness = start_polling() if polls else start()
    harness.course = replace(harness.course, limits=replace(harness.course.limits, finds_plan_files=True))
    harness.crash_and_restart()
    write(harness, FLUENCE, "pyproject.toml", LIBRARY)
    write(harness, WAZAA, "requirements.txt", FROM_GIT)
    assert [use.follows_branch for use in list_uses(harness.state)] == [True]
    before = count_file_requests(harness)

    harness.crash_and_restart()
    harness.settle()
    harness.act(acts.Push("anna", WAZAA, 30, files={"requirements.txt": ""}))
    harness.wait(5 * MINUTE if polls else 2 * HOUR)
    assert count_file_requests(harness) == before

    write(harness, WAZAA, "README.md")
    assert count_file_requests(harness) == before + 1
    assert list_users(harness) == ["WAZAA"]


def test_repository_for_which_github_fails_delays_no_other_and_is_read_later():
    harness = start()
    failure = faults.Rule(faults.ErrorStatus(500), "GET", "/Vault/git/blobs", times=1_000)
    harness.world.faults = faults.FaultSchedule(rules=(failure,))
    harness.act(acts.WriteFile("anna", VAULT, "requirements.txt", FROM_GIT))
    harness.wait(10 * MINUTE)
    harness.act(acts.WriteFile("anna", FLUENCE, "pyproject.toml", LIBRARY))
    harness.act(acts.WriteFile("anna", WAZAA, "requirements.txt", "flow"))
    harness.wait(5_000)
    assert list_users(harness) == ["WAZAA"]

    harness.world.faults = faults.NO_FAULTS
    harness.wait(HOUR)
    assert list_users(harness) == ["Vault", "WAZAA"]


def test_map_shows_pins_that_are_behind_and_a_private_user_only_to_its_readers():
    harness = start()
    write(harness, FLUENCE, "pyproject.toml", LIBRARY)
    write(harness, WAZAA, "requirements.txt", "flow==1.1")
    write(harness, VAULT, "requirements.txt", FROM_GIT)
    rita = Visitor(harness, "rita")

    assert "follows the default branch" in Visitor(harness, "anna").html("/map")
    assert "behind 1.2" in rita.html("/map")
    assert "Vault" not in rita.html("/map") + str(rita.json("/map"))


def test_uses_and_plan_files_follow_the_base_once_the_policy_names_it():
    harness = start()
    write(harness, FLUENCE, "pyproject.toml", LIBRARY)
    files = {"requirements.txt": "flow==1.1", "PLAN.md": "- [ ] More"}
    number = harness.act(acts.OpenPull("anna", WAZAA, "Release", files=files, head="develop")).number
    harness.settle()
    assert list_users(harness) == []

    harness.policy = build_test_policy(base_branches={str(WAZAA): "develop"})
    harness.crash_and_restart()
    harness.settle()
    assert list_users(harness) == ["WAZAA"]
    assert "/gerivdb/WAZAA/blob/develop/PLAN.md" in Visitor(harness, "anna").html("/")

    harness.act(acts.Push("anna", WAZAA, number, files={"requirements.txt": ""}))
    harness.wait(MINUTE)
    assert list_users(harness) == []
