"""A command that ecos has answered, in another installation or before a restore, has no second answer or draft."""

from unittest.mock import patch

import pytest

from bot.features.drafts.table import OPEN_DRAFTS
from bot.lab.sandbox import acts
from bot.orchestrator.inputs import correction
from bot.orchestrator.say import replies
from bot.orchestrator.say.audience import Audience
from bot.record.fact import OperatorAnswered
from bot.record.inbound import OperatorSpoke
from bot.record.message import MistakeKind
from bot.record.payload import Decided, Received
from bot.state.feature_tables.claims import CLAIMS
from bot.vocabulary import DAY, HOUR
from tests.features.polling.test_restore import CHORE, PLAN, WAZAA, Laptop
from tests.features.standing_back.harness import Installation
from tests.features.weeks.people import list_faces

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
    assert not OPEN_DRAFTS.of(laptop.state)


def test_an_approval_at_the_desktop_is_none_of_the_laptops_proposal():
    laptop = Laptop("token")
    laptop.tell("/ecos split")
    before = laptop.count_issues()
    said = work_at_the_desktop(laptop, ["approve", "split", "approve"])

    assert (list_comments(laptop), laptop.count_issues()) == (said, before + 2)
    assert not OPEN_DRAFTS.of(laptop.state)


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


@long
def test_a_proposal_is_an_answer_though_the_desktop_stopped_before_its_reactions():
    laptop = Laptop("token")
    laptop.sleep(DAY)
    desktop = Installation(laptop).catch_up()
    with patch.object(correction, "add_reaction", return_value=()):
        desktop.say("anna", PLAN, "/ecos split")
        desktop.catch_up()
    said = list_comments(laptop)
    laptop.now = desktop.now + DAY
    laptop.die()

    assert list_comments(laptop.catch_up().catch_up()) == said
    assert not OPEN_DRAFTS.of(laptop.state)


def tell_without_reactions(laptop, text):
    """Have ``text`` answered by a reply alone, as if the lid closed right after it. Return its id."""
    comment = laptop.say("anna", PLAN, text)
    laptop.catch_up()
    store = laptop.world.store
    for reaction in store.reactions_on(comment):
        store = store.without_reaction(reaction)
    laptop.world.store = store
    assert not list_faces(store, comment)
    return comment


@pytest.mark.parametrize("way", ["token", pytest.param("app", marks=long)])
def test_an_approval_with_only_its_reply_gets_a_rocket_after_a_restore(way):
    laptop = Laptop(way)
    laptop.tell("/ecos split")
    approval = tell_without_reactions(laptop, "/ecos approve")
    before = laptop.count_issues(), laptop.said(PLAN)

    laptop.lose("restore")

    assert list_faces(laptop.world.store, approval) == ["rocket"]
    assert (laptop.count_issues(), laptop.said(PLAN)) == before


def test_a_command_whose_reply_refused_it_does_not_run_after_a_restore():
    laptop = Laptop("token")
    command = tell_without_reactions(laptop, "/ecos uses #32")
    laptop.open("anna", "WAZAA", "Now it exists", "")
    before = laptop.catch_up().links(), laptop.said(PLAN)

    laptop.lose("restore")

    assert list_faces(laptop.world.store, command) == ["confused"]
    assert (laptop.links(), laptop.said(PLAN)) == before


@pytest.mark.parametrize(
    ("verdict", "language"), [("approve", "en"), pytest.param("reject", "fr", marks=long)]
)
def test_a_proposal_that_was_judged_on_the_terminal_after_the_backup_is_not_open(verdict, language):
    laptop = Laptop("token", language)
    laptop.tell("/ecos split")
    laptop.back_up()
    (draft,) = OPEN_DRAFTS.of(laptop.state)
    laptop.propose(Received(OperatorSpoke("root", (verdict, draft))), "terminal:1")
    before = laptop.catch_up().count_issues(), laptop.said(PLAN)

    laptop.lose("restore")

    assert not OPEN_DRAFTS.of(laptop.state)
    assert (laptop.count_issues(), laptop.said(PLAN)) == before


@pytest.mark.parametrize("was_approved", [True, pytest.param(False, marks=long)])
def test_a_split_of_the_terminal_after_the_backup_is_unknown_and_filed_once(was_approved):
    laptop = Laptop("token")
    before = laptop.count_issues()

    def type_command(*words):
        cause = f"terminal:{laptop.now}"
        laptop.propose(Received(OperatorSpoke("root", words)), cause)
        laptop.catch_up()
        decisions = (payload for payload in laptop.payloads() if isinstance(payload, Decided))
        return next(decision for decision in decisions if decision.cause == cause)

    type_command("split", PLAN)
    (draft,) = OPEN_DRAFTS.of(laptop.state)
    if was_approved:
        type_command("approve", draft)
    laptop.lose("restore")

    (answer,) = type_command("approve", draft).facts
    assert [message.kind for message in answer.messages] == [MistakeKind.NO_SUCH_DRAFT]
    type_command("split", PLAN)
    type_command("approve")
    assert laptop.count_issues() == before + 2


@long
def test_a_proposal_in_the_backup_that_nobody_judged_can_be_approved():
    laptop = Laptop("token")
    laptop.tell("/ecos split")
    laptop.back_up()
    before = laptop.count_issues()
    laptop.lose("restore")
    laptop.tell("/ecos approve")

    assert laptop.count_issues() == before + 2


@long
def test_a_proposal_from_after_the_backup_is_unknown_and_the_replies_say_what_to_do():
    laptop = Laptop("token")
    laptop.tell("/ecos split")
    (draft,) = OPEN_DRAFTS.of(laptop.state)
    before = laptop.count_issues()
    laptop.lose("restore")
    assert len(laptop.said(PLAN)) == 1

    laptop.tell(f"/ecos approve {draft}")
    assert "This installation of ecos knows no such open draft" in laptop.said(PLAN)[-1]
    assert "`/ecos split`" in laptop.said(PLAN)[-1]
    laptop.tell("/ecos drafts")
    assert "`/ecos split`" in laptop.said(PLAN)[-1]
    laptop.tell("/ecos split")
    laptop.tell("/ecos approve")
    assert laptop.count_issues() == before + 2


@long
def test_the_terminal_asks_for_a_name_if_two_drafts_are_open():
    laptop = Laptop("token")
    laptop.rewrite("anna", CHORE, "- [ ] Sweep the floor\n")
    laptop.tell("/ecos split")
    laptop.tell("/ecos split", CHORE)
    laptop.propose(Received(OperatorSpoke("root", ("approve",))), "terminal:1")
    decisions = (
        payload for payload in laptop.catch_up().payloads() if isinstance(payload, Decided)
    )
    facts = (fact for decision in decisions for fact in decision.facts)
    (answer,) = (fact for fact in facts if isinstance(fact, OperatorAnswered))

    audience = Audience(laptop.state, laptop.history.get_text, "", now=laptop.now)
    (message,) = answer.messages
    assert "Several drafts are open" in replies._render_mistake(message, audience)


@long
def test_the_replies_are_true_about_a_claim_and_a_split_that_a_restore_lost():
    laptop = Laptop("token")
    laptop.tell("/ecos split")
    laptop.tell("/ecos approve")
    laptop.act(acts.Assign("anna", WAZAA, 31, "anna"))
    laptop.lose("restore")

    laptop.tell("/ecos undo split")
    assert "I have no record" in laptop.said(PLAN)[-1]
    laptop.tell("/ecos release", CHORE)
    assert laptop.said(CHORE)[-1].startswith("I know of no claim of")
