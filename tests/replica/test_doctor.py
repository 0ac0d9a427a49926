"""Who asks in a thread how ecos is set up learns what its installation there lacks."""

from dataclasses import replace

from bot.lab.sandbox.faults import NO_FAULTS, FaultPlan, Rule, Status
from tests.replica.harness import Village

PLAN = "WAZAA#29"


def asked(village: Village, by: str = "anna") -> str:
    village.say(by, PLAN, "/ecos doctor")
    village.flow()
    return village.said(PLAN)[-1]


def settled(plan: FaultPlan = NO_FAULTS) -> Village:
    return Village(plan=plan).flow()  # type: ignore[return-value]


def test_where_all_is_given_it_says_so() -> None:
    assert asked(settled()) == "Nothing to fix in gerivdb/WAZAA."


def test_what_is_not_given_is_named_and_given_later_is_named_no_more() -> None:
    village = settled()
    store = village.world.store
    few = replace(
        store.app,
        permissions={**store.app.permissions, "pull_requests": "read"},
        events=("issues", "issue_comment", "pull_request", "repository"),
    )
    village.world.store = replace(store, app=few)

    told = asked(village)
    assert "missing permissions: `pull_requests: write`" in told
    assert "missing events: `sub_issues`, `issue_dependencies`" in told
    village.world.store = replace(village.world.store, app=store.app)
    assert "missing" not in asked(village)


def test_while_github_cannot_tell_nothing_is_made_up() -> None:
    away = Rule(Status(502), "GET", "/app/installations/[0-9]+$", times=3)
    village = settled(FaultPlan((away,)))

    assert "Nothing to fix" in asked(village)
    assert [line for line in village.warnings if "502" in line]
