"""Commands that were mistakes and are corrected: ecos takes back what it said about them, and nothing else."""

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import Requested
from bot.state.fold.facts import MISTAKEN
from tests.replica.harness import Village


@pytest.fixture
def village() -> Village:
    made = Village()
    made.flow()
    return made


def deleted(village: Village) -> int:
    """How many comments ecos asked GitHub to delete."""
    return sum(
        isinstance(one, Requested) and one.method == "DELETE" and "/reactions" not in one.path
        for one in village.world.journal
    )


@pytest.mark.parametrize("wait", [100, 300, 600, 2_000])
def test_an_edit_takes_back_the_answer_whenever_it_comes(village: Village, wait: int) -> None:
    typo = village.say("tom", "WAZAA#31", "/ecos stauts")
    village.wait(wait)
    village.edit("tom", typo, "/ecos status")
    village.flow()

    (answer,) = village.said("WAZAA#31")
    assert "is **open**" in answer
    assert village.reactions(typo) == ["eyes", "rocket"]


def test_many_mistakes_deleted_at_once_cost_one_call_each(village: Village) -> None:
    typos = [village.say("tom", "WAZAA#31", f"/ecos stauts {nth}") for nth in range(10)]
    village.flow()
    for typo in typos:
        village.act(acts.DeleteComment("tom", typo))
    village.flow()

    assert village.said("WAZAA#31") == []
    assert deleted(village) == 10


def test_a_mistake_that_is_forgotten_keeps_its_answer() -> None:
    village = Village()
    village.flow()
    for nth in range(MISTAKEN + 2):
        village.say("tom", "WAZAA#31", f"/ecos stauts {nth}")
        village.flow()
        village.wait(4 * 60_000)

    assert len(village.said("WAZAA#31")) == MISTAKEN + 2


def test_an_edit_that_comes_before_its_comment_leaves_no_old_mistake(village: Village) -> None:
    typo = village.say("tom", "WAZAA#31", "/ecos stauts")
    village.edit("tom", typo, "/ecos status")
    made, edited = village.world.due_webhooks(village.now)
    village._doorstep += [edited, made]
    village.flow()

    assert len(village.said("WAZAA#31")) == 1
    assert village.reactions(typo) == ["eyes", "rocket"]
