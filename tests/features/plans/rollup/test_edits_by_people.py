"""When a person edits or deletes comments of ecos, at any moment, the roll-up is restored and a reply is left
as it is.
"""

from collections.abc import Callable

import pytest

from bot.lab.sandbox import acts
from tests.conftest import LONG
from tests.replica.harness import ReplicaHarness

pytestmark = pytest.mark.slow

PLAN = "WAZAA#29"
THEIRS = "Depends on #30, I say."


def began() -> ReplicaHarness:
    """A roll-up stands, another change is on its way to it, and a reply."""
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.comment("tom", PLAN, "Depends on #31")
    harness.run_until_idle()
    harness.wait(400_000)
    harness.comment("tom", PLAN, "Uses FLUENCE#20\n\n/ecos help")
    return harness


def edits(harness: ReplicaHarness) -> None:
    for own in harness.list_own_comments(PLAN):
        harness.edit_comment("anna", own.id, f"{THEIRS}\n\n{own.body}")


def wipes(harness: ReplicaHarness) -> None:
    for own in harness.list_own_comments(PLAN):
        harness.edit_comment("anna", own.id, THEIRS)


def deletes(harness: ReplicaHarness) -> None:
    for own in harness.list_own_comments(PLAN):
        harness.act(acts.DeleteComment("anna", own.id))


CALM = began()
STEPS = 0
while not CALM.is_simulation_idle():
    CALM.step()
    STEPS += 1
(ROLL_UP,) = CALM.list_roll_up_texts(PLAN)


MOMENTS = range(0, STEPS + 1, 1 if LONG else 5)


def replies(harness: ReplicaHarness) -> list[str]:
    """As they stand, marker and all."""
    return [comment.body for comment in harness.list_own_comments(PLAN) if "ecos:reply" in comment.body]


def meddled(meddles: Callable[[ReplicaHarness], None], moment: int) -> tuple[ReplicaHarness, int, list[str]]:
    """How many replies there were before the person came, and what they said afterwards."""
    harness = began()
    for _ in range(moment):
        harness.step()
    harness.now = type(harness.now)(harness.now + 1_000)
    before = len(replies(harness))
    meddles(harness)
    left = replies(harness)
    harness.run_until_idle()
    return harness, before, left


@pytest.mark.long
@pytest.mark.parametrize("meddles", [edits, wipes], ids=lambda function: function.__name__)
def test_rollup_is_restored_after_a_person_edits_it_at_any_moment(meddles: Callable[[ReplicaHarness], None]) -> None:
    for moment in MOMENTS:
        harness, _, _ = meddled(meddles, moment)
        assert harness.list_roll_up_texts(PLAN) == [ROLL_UP], moment
        assert harness.list_links() == CALM.list_links(), "what stands in a comment of ours proves nothing"


def test_reply_edited_by_a_person_is_not_overwritten() -> None:
    for moment in MOMENTS:
        harness, before, left = meddled(edits, moment)
        assert len(replies(harness)) == 1
        assert replies(harness)[:before] == left, moment


@pytest.mark.long
def test_deleted_reply_is_not_reposted_and_deleted_rollup_returns_on_the_next_change() -> None:
    for moment in MOMENTS:
        harness, before, _ = meddled(deletes, moment)
        assert len(replies(harness)) == 1 - before, moment
        harness.comment("anna", PLAN, "Uses ECOYSTEM#236")
        harness.run_until_idle()
        (shown,) = harness.list_roll_up_texts(PLAN)
        assert "ECOYSTEM" in shown
