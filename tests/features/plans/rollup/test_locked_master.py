"""GitHub lets no App comment on a locked issue. The operator is told, and the roll-up comes once it is unlocked."""

import pytest

from bot.basics.vocabulary import Language, RepoName
from bot.cli.checkup.roll_ups import check_roll_ups
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.oversight.awareness.needs import list_needs
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.refusal import Refusal
from bot.orchestrator.say.audience import Audience
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.harness import AgentHarness
from tests.features.upkeep.polling.harness import PollingHarness
from tests.replica.harness import ReplicaHarness

pytestmark = pytest.mark.slow

WAZAA = RepoName("gerivdb", "WAZAA")
MASTER, PART = "WAZAA#29", "WAZAA#31"


def let_ecos_act(harness: ReplicaHarness) -> None:
    harness.wait(120_000).run_until_idle()


def set_lock(harness: ReplicaHarness, *, locked: bool) -> None:
    harness.act(acts.LockIssue("anna", WAZAA, 29, locked))
    let_ecos_act(harness)


def link_part_to_locked_master(harness: ReplicaHarness) -> None:
    let_ecos_act(harness)
    set_lock(harness, locked=True)
    harness.comment("anna", PART, f"/ecos link {MASTER} as part-of")
    let_ecos_act(harness)


def has_roll_up(harness: ReplicaHarness) -> bool:
    return any("#31" in comment.body for comment in harness.world.store.comments_on(harness.get_item_id(MASTER)))


def describe_needs(harness: ReplicaHarness, language: Language | None = None) -> list[str]:
    audience = Audience(harness.state, harness.history.get_text, "https://github.com", None, harness.now)
    needs = (entry for entry in list_needs(audience, NO_LIVE_FACTS) if entry.item == harness.get_item_id(MASTER))
    return [describe_entry(entry, audience, language=language) for entry in needs]


@pytest.mark.parametrize("build_harness", [ReplicaHarness, PollingHarness])
def test_app_writes_the_roll_up_when_its_master_issue_is_unlocked(build_harness):
    harness = build_harness()
    link_part_to_locked_master(harness)
    assert not has_roll_up(harness)

    set_lock(harness, locked=False)

    assert has_roll_up(harness)
    assert (describe_needs(harness), [*check_roll_ups(harness.state)]) == ([], [])


def test_operator_is_told_to_unlock_the_master_issue_as_long_as_it_is_open():
    harness = AgentHarness()
    link_part_to_locked_master(harness)

    (need,) = describe_needs(harness)
    (diagnosis,) = check_roll_ups(harness.state)
    for text in (need, str(diagnosis), Visitor(harness, "anna").html("/")):
        assert "WAZAA#29" in text
        assert "unlock it" in text
    assert "déverrouillez-la" in describe_needs(harness, Language.FRENCH)[0]

    harness.act(acts.CloseIssue("anna", WAZAA, 29))
    let_ecos_act(harness)
    assert (describe_needs(harness), [*check_roll_ups(harness.state)]) == ([], [])


def test_token_with_write_access_writes_the_roll_up_of_a_locked_master_issue():
    harness = PollingHarness("anna")
    link_part_to_locked_master(harness)

    assert has_roll_up(harness)
    assert describe_needs(harness) == []
    with pytest.raises(Refusal, match="issue is locked"):
        harness.comment("tom", MASTER, "I only triage here.")
