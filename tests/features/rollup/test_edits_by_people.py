"""A person edits or deletes what ecos wrote, at any moment: the roll-up is put right, a reply is left as it is."""

from collections.abc import Callable

import pytest

from bot.lab.sandbox import acts
from tests.conftest import LONG
from tests.replica.harness import ReplicaHarness

PLAN = "WAZAA#29"
THEIRS = "Depends on #30, I say."


def began() -> ReplicaHarness:
    """A roll-up stands, another change is on its way to it, and a reply."""
    harness = ReplicaHarness()
    harness.flow()
    harness.say("tom", PLAN, "Depends on #31")
    harness.flow()
    harness.wait(400_000)
    harness.say("tom", PLAN, "Uses FLUENCE#20\n\n/ecos help")
    return harness


def edits(harness: ReplicaHarness) -> None:
    for own in harness.own_comments(PLAN):
        harness.edit("anna", own.id, f"{THEIRS}\n\n{own.body}")


def wipes(harness: ReplicaHarness) -> None:
    for own in harness.own_comments(PLAN):
        harness.edit("anna", own.id, THEIRS)


def deletes(harness: ReplicaHarness) -> None:
    for own in harness.own_comments(PLAN):
        harness.act(acts.DeleteComment("anna", own.id))


CALM = began()
STEPS = 0
while not CALM.quiet():
    CALM.step()
    STEPS += 1
(ROLL_UP,) = CALM.shown(PLAN)


MOMENTS = range(0, STEPS + 1, 1 if LONG else 5)


def replies(harness: ReplicaHarness) -> list[str]:
    """As they stand, marker and all."""
    return [one.body for one in harness.own_comments(PLAN) if "ecos:reply" in one.body]


def meddled(
    meddles: Callable[[ReplicaHarness], None], moment: int
) -> tuple[ReplicaHarness, int, list[str]]:
    """How many replies there were before the person came, and what they said afterwards."""
    harness = began()
    for _ in range(moment):
        harness.step()
    harness.now = type(harness.now)(harness.now + 1_000)
    before = len(replies(harness))
    meddles(harness)
    left = replies(harness)
    harness.flow()
    return harness, before, left


@pytest.mark.long
@pytest.mark.parametrize("meddles", [edits, wipes], ids=lambda function: function.__name__)
def test_whenever_it_is_edited_the_roll_up_is_put_right(
    meddles: Callable[[ReplicaHarness], None],
) -> None:
    for moment in MOMENTS:
        harness, _, _ = meddled(meddles, moment)
        assert harness.shown(PLAN) == [ROLL_UP], moment
        assert harness.links() == CALM.links(), "what stands in a comment of ours proves nothing"


def test_a_reply_that_is_edited_is_left_as_it_is() -> None:
    for moment in MOMENTS:
        harness, before, left = meddled(edits, moment)
        assert len(replies(harness)) == 1
        assert replies(harness)[:before] == left, moment


def test_what_is_deleted_stays_away_until_there_is_something_new_to_show() -> None:
    for moment in MOMENTS:
        harness, before, _ = meddled(deletes, moment)
        assert len(replies(harness)) == 1 - before, moment
        harness.say("anna", PLAN, "Uses ECOYSTEM#236")
        harness.flow()
        (shown,) = harness.shown(PLAN)
        assert "ECOYSTEM" in shown
