"""A text with many references is processed despite intermittent GitHub errors, since successful lookups are cached."""

from types import SimpleNamespace

import pytest

from bot.basics.vocabulary import Duration, Permission, RepoId, RepoName, UserId, Visibility
from bot.github.port import GitHubAnswer
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rates, Rule
from bot.lab.sandbox.journal import Requested
from bot.orchestrator.decide.decision_worker import RESPONSE_CACHE_TTL
from bot.orchestrator.decide.writer_rights import fetch_permissions
from bot.record.snapshots import Actor, RepositorySnapshot
from bot.state.imports import make_scan_installation_id
from tests.replica.harness import ReplicaHarness

pytestmark = pytest.mark.slow

SAID = "Depends on #30, #300 and FLUENCE#200"
"""Of these only the first is there; whether the others are, only GitHub can tell."""
HOUR = Duration(3_600_000)


def asked(harness: ReplicaHarness, path: str) -> list[int | None]:
    """What each question for ``path`` was answered."""
    return [
        entry.status
        for entry in harness.world.journal
        if isinstance(entry, Requested) and entry.method == "GET" and entry.path.endswith(path)
    ]


def failing(times: int) -> FaultSchedule:
    return FaultSchedule(rules=(Rule(ErrorStatus(502), method="GET", path="/FLUENCE/issues/200", times=times),))


def said_while(plan: FaultSchedule) -> ReplicaHarness:
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.world.faults = plan
    harness.comment("tom", "WAZAA#29", SAID)
    harness.run_until_idle()
    return harness


def test_comment_with_sixty_references_is_processed_when_one_request_in_five_fails() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.world.faults = FaultSchedule(rates=Rates(server_error=0.2), seed=1)
    named = ["#31", *(f"#{number}" for number in range(100, 160))]
    harness.comment("tom", "WAZAA#29", "\n".join(f"- Depends on {reference}" for reference in named))
    harness.run_until_idle(HOUR)

    assert harness.list_links() == {("WAZAA#29", "depends-on", "WAZAA#31")}


def test_only_failed_lookups_are_retried() -> None:
    harness = said_while(failing(3))

    assert asked(harness, "/FLUENCE/issues/200") == [502, 502, 502, 404]
    assert asked(harness, "/WAZAA/issues/300") == [404]
    assert asked(harness, "/collaborators/tom/permission") == [200]
    assert harness.list_links() == {("WAZAA#29", "depends-on", "WAZAA#30")}


def test_cached_lookup_expires_while_another_lookup_keeps_failing() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.world.faults = failing(1_000)
    harness.comment("tom", "WAZAA#29", SAID)
    harness.wait(RESPONSE_CACHE_TTL // 2)
    assert asked(harness, "/WAZAA/issues/300") == [404]
    harness.wait(20 * RESPONSE_CACHE_TTL)

    assert 1 < len(asked(harness, "/WAZAA/issues/300")) < 20


@pytest.mark.anyio
async def test_scan_treats_owner_as_admin_when_missing_from_collaborator_list():
    owner = Actor(UserId(7), "marie")
    snapshot = RepositorySnapshot(RepoId(1), RepoName("marie", "api"), owner.id, Visibility.PRIVATE)
    home = SimpleNamespace(snapshot=snapshot, installation=make_scan_installation_id(owner.id))

    async def list_nobody(_):
        return GitHubAnswer(200, body=[])

    rights = await fetch_permissions(home, owner, list_nobody)
    assert (rights.get_permission(owner.id), rights.get_permission(UserId(8))) == (Permission.ADMIN, Permission.NONE)
