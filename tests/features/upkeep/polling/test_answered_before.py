"""A command that ecos already answered, in another installation or before a restore, gets no second reply or draft."""

from unittest.mock import patch

import pytest

from bot.basics.vocabulary import DAY, HOUR
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.lab.sandbox import acts
from bot.orchestrator.inputs import correction
from bot.orchestrator.say import replies
from bot.orchestrator.say.audience import Audience
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import TerminalCommandSubmitted
from bot.record.message import MistakeKind
from bot.record.payload import Decided, Received
from bot.state.feature_tables.claims import CLAIMS
from tests.features.upkeep.polling.restore_harness import CHORE, PLAN, WAZAA, Laptop
from tests.features.upkeep.standing_back.harness import Installation
from tests.features.weeks.people import list_outcome_reactions

pytestmark = pytest.mark.slow

long = pytest.mark.long


def work_at_the_desktop(laptop, commands, pause=2 * DAY):
    """The laptop is stopped meanwhile, and starts ``pause`` after the desktop has stopped."""
    laptop.sleep(DAY)
    desktop = Installation(laptop).catch_up()
    for command in commands:
        desktop.comment("anna", PLAN, f"/ecos {command}")
        desktop.wait(90_000).run_until_idle()
    laptop.now = desktop.now
    laptop.sleep(pause)
    said = list_comments(laptop)
    laptop.crash_and_restart()
    laptop.catch_up().catch_up()
    return said


def list_comments(laptop, where=PLAN):
    """The ids of the replies and proposals."""
    comments = laptop.list_own_comments(where)
    return [comment.id for comment in comments if "ecos:reply" in comment.body]


@pytest.mark.parametrize(
    ("commands", "pause"),
    [
        (["split", "approve"], 2 * DAY),
        pytest.param(["split"], 2 * DAY, marks=long),
        pytest.param(["split"], 0, marks=long),
    ],
)
def test_split_answered_by_another_installation_creates_no_second_draft(commands, pause):
    laptop = Laptop("token")
    said = work_at_the_desktop(laptop, commands, pause)

    assert said
    assert list_comments(laptop) == said
    assert not OPEN_DRAFTS.of(laptop.state)


def test_approval_handled_by_another_installation_does_not_file_the_local_proposal():
    laptop = Laptop("token")
    laptop.tell("/ecos split")
    before = laptop.count_issues()
    said = work_at_the_desktop(laptop, ["approve", "split", "approve"])

    assert (list_comments(laptop), laptop.count_issues()) == (said, before + 2)
    assert not OPEN_DRAFTS.of(laptop.state)


@long
@pytest.mark.parametrize("age", [HOUR, 20 * DAY])
def test_claim_command_handled_before_a_restore_gets_no_reply_afterwards(age):
    laptop = Laptop("token")
    laptop.sleep(DAY)
    laptop.tell("/ecos claim", CHORE)
    assert CLAIMS.of(laptop.state)
    laptop.sleep(age)
    laptop.lose("restore")

    assert laptop.list_reply_texts(CHORE) == []


@long
def test_proposal_from_another_installation_marks_a_command_answered_even_without_reactions():
    laptop = Laptop("token")
    laptop.sleep(DAY)
    desktop = Installation(laptop).catch_up()
    with patch.object(correction, "add_reaction", return_value=()):
        desktop.comment("anna", PLAN, "/ecos split")
        desktop.catch_up()
    said = list_comments(laptop)
    laptop.now = desktop.now + DAY
    laptop.crash_and_restart()

    assert list_comments(laptop.catch_up().catch_up()) == said
    assert not OPEN_DRAFTS.of(laptop.state)


def tell_without_reactions(laptop, text):
    """Have ``text`` answered by a reply alone, as if the lid closed right after it. Return its id."""
    comment = laptop.comment("anna", PLAN, text)
    laptop.catch_up()
    store = laptop.world.store
    for reaction in store.reactions_on(comment):
        store = store.without_reaction(reaction)
    laptop.world.store = store
    assert not list_outcome_reactions(store, comment)
    return comment


@pytest.mark.parametrize("way", ["token", pytest.param("app", marks=long)])
def test_answered_approval_gets_its_missing_reaction_but_is_not_rerun_after_a_restore(way):
    laptop = Laptop(way)
    laptop.tell("/ecos split")
    approval = tell_without_reactions(laptop, "/ecos approve")
    before = laptop.count_issues(), laptop.list_reply_texts(PLAN)

    laptop.lose("restore")

    assert list_outcome_reactions(laptop.world.store, approval) == ["rocket"]
    assert (laptop.count_issues(), laptop.list_reply_texts(PLAN)) == before


def test_previously_refused_command_does_not_run_after_a_restore():
    laptop = Laptop("token")
    command = tell_without_reactions(laptop, "/ecos uses #32")
    laptop.create_issue("anna", "WAZAA", "Now it exists", "")
    before = laptop.catch_up().list_links(), laptop.list_reply_texts(PLAN)

    laptop.lose("restore")

    assert list_outcome_reactions(laptop.world.store, command) == ["confused"]
    assert (laptop.list_links(), laptop.list_reply_texts(PLAN)) == before


@pytest.mark.parametrize(("verdict", "language"), [("approve", "en"), pytest.param("reject", "fr", marks=long)])
def test_restore_does_not_reopen_a_proposal_approved_or_rejected_on_the_terminal(verdict, language):
    laptop = Laptop("token", language)
    laptop.tell("/ecos split")
    laptop.back_up()
    (draft,) = OPEN_DRAFTS.of(laptop.state)
    laptop.propose(Received(TerminalCommandSubmitted("root", (verdict, draft))), "terminal:1")
    before = laptop.catch_up().count_issues(), laptop.list_reply_texts(PLAN)

    laptop.lose("restore")

    assert not OPEN_DRAFTS.of(laptop.state)
    assert (laptop.count_issues(), laptop.list_reply_texts(PLAN)) == before


@pytest.mark.parametrize("was_approved", [True, pytest.param(False, marks=long)])
def test_terminal_split_lost_in_a_restore_can_be_repeated_without_duplicate_issues(was_approved):
    laptop = Laptop("token")
    before = laptop.count_issues()

    def type_command(*words):
        cause = f"terminal:{laptop.now}"
        laptop.propose(Received(TerminalCommandSubmitted("root", words)), cause)
        laptop.catch_up()
        decisions = (payload for payload in laptop.list_payloads() if isinstance(payload, Decided))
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
def test_open_proposal_in_the_backup_can_be_approved_after_a_restore():
    laptop = Laptop("token")
    laptop.tell("/ecos split")
    laptop.back_up()
    before = laptop.count_issues()
    laptop.lose("restore")
    laptop.tell("/ecos approve")

    assert laptop.count_issues() == before + 2


@long
def test_approving_a_proposal_lost_in_a_restore_suggests_splitting_again():
    laptop = Laptop("token")
    laptop.tell("/ecos split")
    (draft,) = OPEN_DRAFTS.of(laptop.state)
    before = laptop.count_issues()
    laptop.lose("restore")
    _, notice = laptop.list_reply_texts(PLAN)
    assert f"no longer knows the draft `{draft}`" in notice

    laptop.tell(f"/ecos approve {draft}")
    assert "This installation of ecos knows no such open draft" in laptop.list_reply_texts(PLAN)[-1]
    assert "`/ecos split`" in laptop.list_reply_texts(PLAN)[-1]
    laptop.tell("/ecos drafts")
    assert "`/ecos split`" in laptop.list_reply_texts(PLAN)[-1]
    laptop.tell("/ecos split")
    laptop.tell("/ecos approve")
    assert laptop.count_issues() == before + 2


@long
def test_terminal_approve_asks_for_a_draft_name_if_two_drafts_are_open():
    laptop = Laptop("token")
    laptop.edit_body("anna", CHORE, "- [ ] Sweep the floor\n")
    laptop.tell("/ecos split")
    laptop.tell("/ecos split", CHORE)
    laptop.propose(Received(TerminalCommandSubmitted("root", ("approve",))), "terminal:1")
    decisions = (payload for payload in laptop.catch_up().list_payloads() if isinstance(payload, Decided))
    facts = (fact for decision in decisions for fact in decision.facts)
    (answer,) = (fact for fact in facts if isinstance(fact, TerminalCommandAnswered))

    audience = Audience(laptop.state, laptop.history.get_text, "", now=laptop.now)
    (message,) = answer.messages
    assert "Several drafts are open" in replies._render_mistake(message, audience)


@long
def test_undo_and_release_reply_that_no_record_exists_after_a_restore():
    laptop = Laptop("token")
    laptop.tell("/ecos split")
    laptop.tell("/ecos approve")
    laptop.act(acts.Assign("anna", WAZAA, 31, "anna"))
    laptop.lose("restore")

    laptop.tell("/ecos undo split")
    assert "I have no record" in laptop.list_reply_texts(PLAN)[-1]
    laptop.tell("/ecos release", CHORE)
    assert laptop.list_reply_texts(CHORE)[-1].startswith("I know of no claim of")


def test_new_proposal_follows_its_reaction_at_once_if_the_earlier_proposal_was_deleted():
    """A restore between the two would leave the command without a proposal."""
    laptop = Laptop("token")
    laptop.tell("/ecos split")
    (deleted,) = list_comments(laptop)
    laptop.act(acts.DeleteComment("anna", deleted))
    command = laptop.comment("anna", PLAN, "/ecos split")
    store = laptop.catch_up().world.store

    (proposal,) = list_comments(laptop)
    reacted_at = max(reaction.created_at for reaction in store.reactions_on(command))
    assert store.comments[proposal].created_at - reacted_at <= 2_000
