"""Commands that were mistakes and are corrected: ecos takes back what it said about them, and nothing else."""

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import Requested
from bot.state.fold.facts import MAX_MISTAKEN_COMMENTS
from tests.replica.harness import ReplicaHarness


@pytest.fixture
def harness() -> ReplicaHarness:
    made = ReplicaHarness()
    made.flow()
    return made


def deleted(harness: ReplicaHarness) -> int:
    """How many comments ecos asked GitHub to delete."""
    return sum(
        isinstance(one, Requested) and one.method == "DELETE" and "/reactions" not in one.path
        for one in harness.world.journal
    )


@pytest.mark.parametrize("wait", [100, 300, 600, 2_000])
def test_an_edit_takes_back_the_answer_whenever_it_comes(
    harness: ReplicaHarness, wait: int
) -> None:
    typo = harness.say("tom", "WAZAA#31", "/ecos stauts")
    harness.wait(wait)
    harness.edit("tom", typo, "/ecos status")
    harness.flow()

    (answer,) = harness.said("WAZAA#31")
    assert "is **open**" in answer
    assert harness.reactions(typo) == ["eyes", "rocket"]


def test_many_mistakes_deleted_at_once_cost_one_call_each(harness: ReplicaHarness) -> None:
    typos = [harness.say("tom", "WAZAA#31", f"/ecos stauts {nth}") for nth in range(10)]
    harness.flow()
    for typo in typos:
        harness.act(acts.DeleteComment("tom", typo))
    harness.flow()

    assert harness.said("WAZAA#31") == []
    assert deleted(harness) == 10


def test_a_mistake_that_is_forgotten_keeps_its_answer() -> None:
    harness = ReplicaHarness()
    harness.flow()
    for nth in range(MAX_MISTAKEN_COMMENTS + 2):
        harness.say("tom", "WAZAA#31", f"/ecos stauts {nth}")
        harness.flow()
        harness.wait(4 * 60_000)

    assert len(harness.said("WAZAA#31")) == MAX_MISTAKEN_COMMENTS + 2


def test_an_edit_that_comes_before_its_comment_leaves_no_old_mistake(
    harness: ReplicaHarness,
) -> None:
    typo = harness.say("tom", "WAZAA#31", "/ecos stauts")
    harness.edit("tom", typo, "/ecos status")
    made, edited = harness.world.due_webhooks(harness.now)
    harness._doorstep += [edited, made]
    harness.flow()

    assert len(harness.said("WAZAA#31")) == 1
    assert harness.reactions(typo) == ["eyes", "rocket"]
