"""`/ecos confirm`, `/ecos unlink` and `/ecos undo` answer the suggestions that a roll-up lists."""

import pytest

from bot.basics.vocabulary import RepoName, Visibility
from bot.lab.sandbox import acts
from bot.record.inbound import TerminalCommandSubmitted
from bot.record.payload import Received
from bot.state.feature_tables.suggestions import ModelVerdict
from tests.features.plans.suggestions.harness import (
    PLAN,
    PULL,
    command,
    list_suggested,
    read_roll_up,
    settle,
    start_with_plan,
    suggest,
)

pytestmark = pytest.mark.slow

ISSUE = "ECOYSTEM#236"
OTHER = "DevTools#162"


def start_with_pull_for_part():
    """Suggest a pull request for an issue of the plan. Neither is in the plan's repository."""
    harness = start_with_plan()
    command(harness, f"/ecos link {PLAN} as part-of", "FLUENCE#20")
    suggest(harness, PULL, part="FLUENCE#20", implements=True)
    return harness


def test_confirmed_issue_becomes_a_part_and_a_pull_request_implements_the_plan():
    harness = start_with_plan()
    for item in (ISSUE, PULL, OTHER):
        suggest(harness, item)
    assert "3 suggestions to check" in read_roll_up(harness)
    assert not harness.list_own_comments(ISSUE)

    command(harness, f"/ecos confirm {ISSUE}, {PULL}")

    assert harness.list_links() >= {(ISSUE, "part-of", PLAN), (PULL, "implements", PLAN)}
    assert list_suggested(harness) == {OTHER}
    assert "0 of 2 done" in read_roll_up(harness)
    assert "1 suggestion to check" in read_roll_up(harness)


@pytest.mark.parametrize("text", ["/ecos confirm", "/ecos confirm all"])
def test_confirm_without_an_item_leaves_out_what_the_roll_up_did_not_show_yet(text):
    harness = start_with_plan()
    suggest(harness, ISSUE, is_shown=False)
    harness.wait(15_000)
    suggest(harness, OTHER, is_shown=False)
    harness.wait(2_000)
    assert "#236" in read_roll_up(harness)
    assert "#162" not in read_roll_up(harness)

    reply = command(harness, text)

    assert list_suggested(harness) == {OTHER}
    assert "Not confirmed: 1 suggestion" in reply
    assert "Confirm by name: `/ecos confirm <item>`" in reply


def test_confirm_that_arrives_late_takes_only_what_was_listed_when_it_was_written(monkeypatch):
    harness = start_with_plan()
    suggest(harness, ISSUE)
    with monkeypatch.context() as patch:
        patch.setattr("bot.lab.sandbox.outbound.delays", lambda *_: (20_000,))
        harness.comment("anna", PLAN, "/ecos confirm all")
    harness.wait(5_000)
    suggest(harness, OTHER, is_shown=False)
    harness.wait(10_000)
    assert "#162" in read_roll_up(harness)
    assert list_suggested(harness) == {ISSUE, OTHER}
    settle(harness)

    assert list_suggested(harness) == {OTHER}


def test_confirm_without_an_item_takes_nothing_beyond_the_list(monkeypatch):
    monkeypatch.setattr("bot.features.plans.rollup.suggestions.MAX_LISTED_SUGGESTIONS", 1)
    harness = start_with_plan()
    suggest(harness, ISSUE)
    suggest(harness, OTHER)

    command(harness, "/ecos confirm")

    assert list_suggested(harness) == {ISSUE}
    assert "#236" in read_roll_up(harness)


def test_confirm_without_suggestions_says_so():
    assert "No suggestion waits" in command(start_with_plan(), "/ecos confirm")


@pytest.mark.parametrize(
    ("where", "text"),
    [
        (PLAN, "/ecos confirm"),
        (PLAN, f"/ecos confirm {PULL}"),
        (PULL, f"/ecos confirm {PLAN}"),
        (PULL, "/ecos confirm #20"),
    ],
)
def test_pull_request_that_is_suggested_for_an_issue_implements_it_until_that_is_undone(where, text):
    harness = start_with_pull_for_part()

    command(harness, text, where)
    assert (PULL, "implements", "FLUENCE#20") in harness.list_links()
    assert "Suggested" not in read_roll_up(harness)

    command(harness, "/ecos undo", where)
    assert (PULL, "implements", "FLUENCE#20") not in harness.list_links()
    assert ("FLUENCE#20", "part-of", PLAN) in harness.list_links()
    assert "1 suggestion to check" in read_roll_up(harness)


def test_triage_rights_to_the_plan_do_not_link_two_items_of_other_repositories():
    harness = start_with_pull_for_part()
    suggest(harness, OTHER)

    reply = command(harness, "/ecos confirm all", by="tom")

    assert list_suggested(harness) == {PULL}
    assert "needs triage" in reply


def test_triage_rights_for_the_plan_do_not_undo_a_link_between_two_other_repositories():
    harness = start_with_pull_for_part()
    command(harness, "/ecos confirm all")

    reply = command(harness, "/ecos undo", by="tom")

    assert (PULL, "implements", "FLUENCE#20") in harness.list_links()
    assert "Not removed" in reply


def test_status_says_how_many_suggestions_wait():
    harness = start_with_plan()
    assert "suggestion" not in command(harness, "/ecos status")
    suggest(harness, ISSUE)
    suggest(harness, OTHER)

    assert "2 suggestions to check." in command(harness, "/ecos status")


@pytest.mark.parametrize("text", ["/ecos confirm", f"/ecos confirm {ISSUE}", f"/ecos unlink {ISSUE}"])
def test_reader_can_neither_confirm_nor_reject(text):
    harness = start_with_plan()
    suggest(harness, ISSUE)

    assert "triage" in command(harness, text, by="rita")
    assert list_suggested(harness) == {ISSUE}


def test_undo_after_confirm_all_lets_all_suggestions_wait_again():
    harness = start_with_plan()
    suggest(harness, ISSUE)
    suggest(harness, OTHER)
    links = harness.list_links()
    command(harness, "/ecos confirm all")
    assert not list_suggested(harness)

    command(harness, "/ecos undo")

    assert harness.list_links() == links
    assert list_suggested(harness) == {ISSUE, OTHER}


@pytest.mark.parametrize(("where", "named"), [(PLAN, PULL), (PULL, PLAN), (PULL, "FLUENCE#20")])
def test_rejected_suggestion_leaves_the_roll_up_and_never_returns(where, named):
    harness = start_with_pull_for_part()

    assert "It will not be suggested again" in command(harness, f"/ecos unlink {named}", where)
    assert "Suggested" not in read_roll_up(harness)

    suggest(harness, PULL)
    assert not list_suggested(harness)
    assert "/ecos link FLUENCE#90 implements FLUENCE#20" in command(harness, "/ecos undo", where)


def test_unlink_rejects_a_suggestion_whose_item_also_mentions_the_plan():
    harness = start_with_plan()
    harness.edit_body("anna", ISSUE, f"See {PLAN}.")
    settle(harness)
    suggest(harness, ISSUE)

    reply = command(harness, f"/ecos unlink {ISSUE}")

    assert "Link removed" in reply
    assert "Suggestion rejected" in reply
    assert not list_suggested(harness)


def test_models_link_is_confirmed_and_ended_like_a_suggestion():
    harness = start_with_plan()
    suggest(harness, ISSUE, verdict=ModelVerdict.CONFIRMED)
    suggest(harness, OTHER, verdict=ModelVerdict.CONFIRMED)
    assert "linked by a model" in read_roll_up(harness)
    assert "to check" not in read_roll_up(harness)

    command(harness, f"/ecos unlink {OTHER}")
    command(harness, "/ecos confirm")

    assert (ISSUE, "part-of", PLAN) in harness.list_links()
    assert "#162" not in read_roll_up(harness)
    assert "model" not in read_roll_up(harness)


def test_terminal_confirms_and_rejects_suggestions():
    harness = start_with_plan()
    for item in (ISSUE, PULL, OTHER):
        suggest(harness, item)

    for words in (("unlink", OTHER, "from", PLAN), ("confirm", "all", "from", PLAN)):
        harness.propose(Received(TerminalCommandSubmitted("root", words)), f"terminal:{words[0]}")
        settle(harness)

    assert {source for source, _, target in harness.list_links() if target == PLAN} == {ISSUE, PULL}
    assert "Suggested" not in read_roll_up(harness)


def test_item_of_a_repository_that_becomes_private_leaves_the_roll_up_and_cannot_be_confirmed():
    harness = start_with_plan()
    suggest(harness, ISSUE)
    suggest(harness, OTHER)
    (before,) = harness.list_own_comments(PLAN)

    harness.act(acts.ChangeVisibility("anna", RepoName("gerivdb", "DevTools"), Visibility.PRIVATE))
    settle(harness)

    (after,) = harness.list_own_comments(PLAN)
    assert after.id != before.id  # The history of an edited comment would still name it.
    assert "DevTools" not in after.body
    assert "Not confirmed" not in command(harness, "/ecos confirm all")
    assert (OTHER, "part-of", PLAN) not in harness.list_links()


def test_roll_up_follows_a_suggested_item_that_is_dropped():
    harness = start_with_plan()
    suggest(harness, ISSUE)

    harness.act(acts.CloseIssue("anna", RepoName("gerivdb", "ECOYSTEM"), 236, completed=False))
    settle(harness)

    assert "#236" not in read_roll_up(harness)


@pytest.mark.parametrize("item", [ISSUE, PULL])
def test_task_counts_once_with_the_item_that_was_confirmed_for_it(item):
    harness = start_with_plan("## Tasks\n- [ ] Mail invoices\n- [ ] Store gift cards\n")
    suggest(harness, item, passage="Mail invoices")
    assert "0 of 2 done · 2 not filed yet" in read_roll_up(harness)

    command(harness, f"/ecos confirm {item}")
    assert "0 of 2 done" in read_roll_up(harness)
    assert "1 not filed yet" in read_roll_up(harness)
    assert "Mail invoices" not in read_roll_up(harness)

    command(harness, "/ecos undo")
    assert "0 of 2 done · 2 not filed yet" in read_roll_up(harness)


@pytest.mark.parametrize("text", ["/ecos confirm {}", "/ecos link {}"])
def test_command_that_makes_no_work_of_a_plan_gives_the_command_that_does(text):
    harness = start_with_plan()

    reply = command(harness, text.format(ISSUE))

    remedy = f"/ecos link {ISSUE} part-of {PLAN}"
    assert f"`{remedy}`" in reply
    assert (ISSUE, "part-of", PLAN) not in harness.list_links()
    command(harness, remedy)
    assert (ISSUE, "part-of", PLAN) in harness.list_links()


def test_reply_to_confirm_names_the_task_or_says_how_to_tie_one():
    harness = start_with_plan("## Tasks\n- [ ] Mail invoices\n- [ ] Store gift cards\n")
    suggest(harness, ISSUE, passage="Mail invoices")
    suggest(harness, OTHER)

    reply = command(harness, f"/ecos confirm {ISSUE}")
    assert ", for “Mail invoices”." in reply
    assert "quote" not in reply

    remedy = f"/ecos link {OTHER} part-of {PLAN}"
    assert f"quote that task in the plan's thread, and write below it: `{remedy}`" in command(
        harness, f"/ecos confirm {OTHER}"
    )
    command(harness, f"> Store gift cards\n\n{remedy}")
    assert "not filed" not in read_roll_up(harness)
