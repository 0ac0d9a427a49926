"""A proposal that a restore has lost gets one reply, which says how to go on."""

import pytest

from bot.lab.sandbox import acts
from bot.record.inbound import TerminalCommandSubmitted
from bot.record.payload import Received
from tests.features.upkeep.polling.restore_harness import PLAN, Laptop

pytestmark = pytest.mark.slow

long = pytest.mark.long
ADVICE = "Comment `/ecos split` for a new draft."


def get_proposal(laptop):
    return next(comment for comment in laptop.list_own_comments(PLAN) if "] N1" in comment.body)


def list_notices(laptop):
    return [reply for reply in laptop.list_reply_texts(PLAN) if "restored from a backup" in reply]


def lose_proposal_of_the_terminal(way):
    """No comment has asked for this proposal, so ecos does not come across it when it catches up."""
    laptop = Laptop(way)
    laptop.propose(Received(TerminalCommandSubmitted("root", ("split", PLAN))), "terminal:1")
    laptop.lose("restore")
    return laptop


@pytest.mark.parametrize("way", ["webhooks", pytest.param("token", marks=long), pytest.param("app", marks=long)])
@pytest.mark.parametrize("is_on_github", [True, False])
def test_lost_split_gets_one_reply_even_after_a_second_restore(way, is_on_github):
    laptop = Laptop(way)
    laptop.tell("/ecos split")
    if not is_on_github:
        laptop.act(acts.DeleteComment("anna", get_proposal(laptop).id))

    laptop.lose("restore")
    laptop.lose("restore")

    (notice,) = list_notices(laptop)
    assert notice.endswith(ADVICE)
    assert not any("👍" in reply for reply in laptop.list_reply_texts(PLAN))


@pytest.mark.parametrize("way", ["webhooks", pytest.param("token", marks=long)])
def test_two_ticks_in_a_lost_proposal_get_one_reply(way):
    laptop = lose_proposal_of_the_terminal(way)

    for key in ("N1", "N2"):
        proposal = get_proposal(laptop)
        laptop.edit_comment("anna", proposal.id, proposal.body.replace(f"[x] {key}", f"[ ] {key}"))

    (notice,) = list_notices(laptop.catch_up())
    assert notice.endswith(ADVICE)


def test_revision_of_a_lost_proposal_says_that_it_starts_again():
    laptop = lose_proposal_of_the_terminal("webhooks")

    laptop.tell("/ecos split leave out the tour")

    (notice,) = list_notices(laptop)
    assert "starts again from the plan" in notice
