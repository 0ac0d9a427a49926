"""Who asks in a thread how ecos is set up learns what its installation there lacks."""

from dataclasses import replace

from bot.lab.sandbox.faults import NO_FAULTS, FaultPlan, Rule, Status
from tests.replica.harness import ReplicaHarness

PLAN = "WAZAA#29"


def asked(harness: ReplicaHarness, by: str = "anna") -> str:
    harness.say(by, PLAN, "/ecos doctor")
    harness.flow()
    return harness.said(PLAN)[-1]


def settled(plan: FaultPlan = NO_FAULTS) -> ReplicaHarness:
    return ReplicaHarness(plan=plan).flow()


def test_where_all_is_given_it_says_so() -> None:
    assert asked(settled()) == "Nothing to fix in gerivdb/WAZAA."


def test_what_is_not_given_is_named_and_given_later_is_named_no_more() -> None:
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


def test_while_github_cannot_tell_nothing_is_made_up() -> None:
    away = Rule(Status(502), "GET", "/app/installations/[0-9]+$", times=3)
    harness = settled(FaultPlan((away,)))

    assert "Nothing to fix" in asked(harness)
    assert [line for line in harness.warnings if "502" in line]
