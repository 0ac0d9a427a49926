"""What the status over a period says about each plan, and which plans it has."""

import pytest

from bot.features.oversight.awareness.period.texts import render_period_status
from bot.features.plans.suggestions.facts import WorkCompared
from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from bot.record.payload import Received
from bot.state.feature_tables.suggestions import ModelVerdict, Suggestion
from tests.features.oversight.awareness.period.harness import (
    BOARD,
    CARDS,
    INVOICES,
    MANUAL,
    REDEEM,
    SELL,
    SEND,
    STORE,
    Week,
)

pytestmark = pytest.mark.slow


@pytest.fixture
def week():
    return Week()


def test_work_is_listed_under_its_nearest_plan_at_any_depth(week):
    nested = week.add("Print a receipt", f"Part of {SELL}")
    week.close(nested)

    board, cards = week.build_status(BOARD).plans

    assert (board.finished, week.name(board.inner_plans)) == ((), [CARDS, INVOICES])
    assert week.name(cards.finished) == [nested, STORE]


@pytest.mark.parametrize("relation", ["Closes", "Implements"])
def test_issue_and_its_pull_request_are_one_piece(week, relation):
    week.merge(week.pull(f"{relation} {SELL}"))
    week.close(SELL)

    assert week.name(week.get_plan_status(CARDS).finished) == [SELL, STORE]


def test_dropped_and_reopened_work_is_not_finished(week):
    week.close(SELL, completed=False)
    week.act_and_settle(acts.ReopenIssue, "anna", STORE)

    cards = week.get_plan_status(CARDS)

    assert (cards.finished, cards.new) == ((), ())


def revert(week, pull):
    week.merge(week.pull(f"Reverts gerivdb/{pull}"))


def test_reverted_work_is_on_hold_and_neither_it_nor_the_revert_is_finished(week):
    pull = week.pull("Fixes #36")
    week.merge(pull)
    revert(week, pull)

    cards = week.get_plan_status(CARDS)

    assert (week.name(cards.finished), week.name(cards.on_hold), cards.new) == ([STORE], [SELL], ())


def test_reverted_pull_request_is_listed_if_its_issue_stays_done(week):
    week.merge(week.pull("Fixes #36"))
    pull = week.pull("Fixes #36\nPart of #32")
    week.merge(pull)
    revert(week, pull)

    cards = week.get_plan_status(CARDS)

    assert (week.name(cards.finished), week.name(cards.on_hold)) == ([SELL, STORE], [pull])


def test_old_issue_is_new_when_it_is_linked_but_not_when_the_plan_is_edited(week):
    week.edit_body("anna", MANUAL, "- [ ] Write it\n- [ ] WAZAA#31")
    assert week.name(week.get_plan_status(MANUAL).new) == ["WAZAA#31"]

    week.skip(10)
    week.edit_body("anna", MANUAL, "For all.\n\n- [x] Write it\n- [ ] WAZAA#31")

    assert week.get_plan_status(MANUAL).new == ()


def test_closed_plan_appears_only_while_the_period_has_its_end_or_that_of_its_work(week):
    week.close(INVOICES)
    assert INVOICES in week.name_plans(week.build_status().plans)

    week.skip(10)
    period = week.build_status()
    assert INVOICES not in week.name_plans((*period.plans, *period.quiet))

    week.close(SEND)
    assert INVOICES in week.name_plans(week.build_status().plans)


def test_blocked_plan_is_never_quiet_and_stands_for_the_parts_that_wait_with_it(week):
    week.edit_body("anna", CARDS, "Depends on WAZAA#31")
    week.skip(10)

    (cards,) = week.build_status().plans

    assert week.name(cards.blocked) == [CARDS, REDEEM]
    assert not cards.has_changed


def test_plans_that_coordinate_each_other_are_listed_once(week):
    week.edit_body("anna", CARDS, f"Coordinates: {BOARD}")

    period = week.build_status(BOARD)

    assert sorted(week.name_plans((*period.plans, *period.quiet))) == [INVOICES, BOARD, CARDS]


def test_suggestion_is_counted_and_is_no_work(week):
    before = week.get_plan_status(INVOICES)
    suggestion = Suggestion(week.get_item_id("WAZAA#31"), week.now)
    week.propose(Received(WorkCompared(week.get_item_id(INVOICES), (suggestion,))), "suggestion")

    after = week.get_plan_status(INVOICES)

    assert after.suggestion_count == before.suggestion_count + 1
    assert (after.new, after.count, after.is_quiet) == ((), before.count, True)


def test_work_that_a_model_has_linked_is_marked_in_the_status_and_the_changelog(week):
    chore = week.get_item_id("WAZAA#31")
    link = Suggestion(chore, week.now, verdict=ModelVerdict.CONFIRMED)
    week.propose(Received(WorkCompared(week.get_item_id(INVOICES), (link,))), "link")
    invoices = week.get_plan_status(INVOICES)
    assert (invoices.new, invoices.model_links) == ((chore,), {chore})

    week.close("WAZAA#31")
    week.comment_and_settle("anna", BOARD, "/ecos docs --changelog")
    week.settle()

    assert "“A chore” (found by a model)" in week.list_reply_texts(BOARD)[-1]


def test_hidden_work_changes_nothing_for_the_readers_of_a_public_thread(week):
    before = week.build_status(thread=BOARD)
    week.add_plan("Vault", "Keys", f"Part of gerivdb/{BOARD}")
    secret = week.add("Rotate the keys", f"Part of gerivdb/{INVOICES}", "Vault")
    week.close(secret)

    after = week.build_status(thread=BOARD)
    assert (after.plans, after.quiet) == (before.plans, before.quiet)
    assert week.name(week.get_plan_status(INVOICES).finished) == [secret]


def render(week):
    audience = Audience(week.state, week.history.get_text, "", None, week.now)
    return render_period_status(week.build_status(), audience, is_short=False)


def test_issue_that_is_still_open_after_its_merge_says_so(week):
    pull = week.pull(f"Implements {SELL}")
    assert "still open after" not in render(week)

    week.merge(pull)

    assert f"still open after {pull} was merged" in render(week)


def test_heading_counts_the_pieces_that_the_plans_count(week):
    issue = week.add("Write chapter one")
    pull = week.pull("The first draft.")
    week.comment_and_settle("anna", MANUAL, f"> Write it\n\n/ecos link {issue} as contains")
    week.comment_and_settle("anna", MANUAL, f"> Write it\n\n/ecos link {pull} as implemented-by")
    week.merge(pull)
    week.close(issue)
    week.close(week.add("Print a receipt", f"Part of {SELL}"))

    text = render(week)

    assert ": 2 finished," in text
    assert text.count("- Finished: ") == 2
    assert "- Parts finished: " in text
    assert week.name(week.get_plan_status(MANUAL).finished) == [issue]


def test_text_says_why_work_is_on_hold_but_not_how_to_repair_it(week):
    pull = week.pull("Part of #32")
    week.merge(pull)
    revert(week, pull)

    assert "reverted it\n" in render(week)


@pytest.mark.parametrize("issue", [REDEEM, SELL])
def test_merged_pull_request_of_an_open_issue_is_told_in_its_period_and_not_counted(week, issue):
    pull = week.pull(f"Implements {issue}")
    week.merge(pull)
    period = week.build_status(CARDS)

    text = render_period_status(period, Audience(week.state, week.history.get_text, "", None, week.now), is_short=True)

    assert week.name(period.plans[0].finished) == [pull, STORE]
    assert ": 1 finished" in text
    assert f"- Merged for open issues: {pull}" in text
    assert "Parts finished" not in text
    week.skip(10)
    assert week.get_plan_status(CARDS).finished == ()
