"""A command that ecos has answered, in another installation or before a restore, has no second answer or draft."""

import pytest

from bot.features.drafts.table import OPEN
from bot.state.feature_tables.claims import CLAIMS
from bot.vocabulary import DAY, HOUR
from tests.features.polling.test_restore import CHORE, PLAN, Laptop
from tests.features.standing_back.harness import Installation

long = pytest.mark.long


def work_at_the_desktop(laptop, commands, pause=2 * DAY):
    """The laptop is stopped meanwhile, and starts ``pause`` after the desktop has stopped."""
    laptop.sleep(DAY)
    desktop = Installation(laptop).catch_up()
    for command in commands:
        desktop.say("anna", PLAN, f"/ecos {command}")
        desktop.wait(90_000).flow()
    laptop.now = desktop.now
    laptop.sleep(pause)
    said = list_comments(laptop)
    laptop.die()
    laptop.catch_up().catch_up()
    return said


def list_comments(laptop, where=PLAN):
    """The ids of the replies and proposals."""
    comments = laptop.own_comments(where)
    return [comment.id for comment in comments if "ecos:reply" in comment.body]


@pytest.mark.parametrize(
    ("commands", "pause"),
    [
        (["split", "approve"], 2 * DAY),
        pytest.param(["split"], 2 * DAY, marks=long),
        pytest.param(["split"], 0, marks=long),
    ],
)
def test_what_the_desktop_has_answered_makes_no_draft_on_the_laptop(commands, pause):
    laptop = Laptop("token")
    said = work_at_the_desktop(laptop, commands, pause)

    assert said
    assert list_comments(laptop) == said
    assert not OPEN.of(laptop.state)


@long
def test_an_approval_at_the_desktop_is_none_of_the_laptops_proposal():
    laptop = Laptop("token")
    laptop.tell("/ecos split")
    before = laptop.count_issues()
    said = work_at_the_desktop(laptop, ["approve", "split", "approve"])

    assert (list_comments(laptop), laptop.count_issues()) == (said, before + 2)
    assert not OPEN.of(laptop.state)


@long
@pytest.mark.parametrize("age", [HOUR, 20 * DAY])
def test_a_claim_that_ran_before_a_restore_gets_no_reply(age):
    laptop = Laptop("token")
    laptop.sleep(DAY)
    laptop.tell("/ecos claim", CHORE)
    assert CLAIMS.of(laptop.state)
    laptop.sleep(age)
    laptop.lose("restore")

    assert laptop.said(CHORE) == []
