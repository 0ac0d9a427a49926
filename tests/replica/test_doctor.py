"""``/ecos doctor`` reports the permissions and events that the App's installation lacks."""

from copy import replace

import pytest

from bot.lab.sandbox.faults import NO_FAULTS, ErrorStatus, FaultSchedule, Rule
from tests.replica.harness import ReplicaHarness

pytestmark = pytest.mark.slow

PLAN = "WAZAA#29"


def asked(harness: ReplicaHarness, by: str = "anna") -> str:
    harness.comment(by, PLAN, "/ecos doctor")
    harness.run_until_idle()
    return harness.list_reply_texts(PLAN)[-1]


def settled(plan: FaultSchedule = NO_FAULTS) -> ReplicaHarness:
    return ReplicaHarness(plan=plan).run_until_idle()


def test_doctor_reports_nothing_to_fix_for_a_complete_installation() -> None:
    assert asked(settled()) == "Nothing to fix in gerivdb/WAZAA."


def test_doctor_lists_missing_permissions_and_events_until_they_are_granted() -> None:
    harness = settled()
    store = harness.world.store
    few = replace(
        store.app,
        permissions={**store.app.permissions, "pull_requests": "read"},
        events=("issues", "issue_comment", "pull_request", "repository"),
    )
    harness.world.store = replace(store, app=few)

    told = asked(harness)
    assert "missing permissions: `pull_requests: write`" in told
    assert "missing events: `sub_issues`, `issue_dependencies`" in told
    harness.world.store = replace(harness.world.store, app=store.app)
    assert "missing" not in asked(harness)


def test_doctor_reports_no_false_problems_when_github_answers_502() -> None:
    away = Rule(ErrorStatus(502), "GET", "/app/installations/[0-9]+$", times=3)
    harness = settled(FaultSchedule((away,)))

    assert "Nothing to fix" in asked(harness)
    assert [line for line in harness.warnings if "502" in line]
