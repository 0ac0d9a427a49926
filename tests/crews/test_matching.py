"""Tests each rule by which word similarity pairs work with plan items."""

from copy import replace

import pytest
from hypothesis import given

from bot.basics.vocabulary import ItemState
from bot.crews.brief import Brief, PlanLineKind, TheoryFact, WorkFact
from bot.crews.matching import match_by_similar_words
from tests.crews.briefs import briefs
from tests.crews.plan import BRIEF, make_task_fact, make_work_fact


def pairs(items: list[TheoryFact], works: list[WorkFact]) -> list[tuple[str, str]]:
    return [*match_by_similar_words(replace(BRIEF, theory=tuple(items), work=tuple(works)))]


def match_single_item(words: str, title: str, body: str = "") -> list[tuple[str, str]]:
    """Match one plan item against one work, beside an unrelated work that gives their words some weight."""
    others = [make_work_fact(9, "a/b#9", "Colours of buttons", ItemState.OPEN)]
    item = make_task_fact(1, words, False, under=0)
    return pairs([item], [replace(make_work_fact(1, "a/b#1", title, ItemState.OPEN), body=body), *others])


def test_work_already_referenced_by_a_task_is_excluded_from_word_matching() -> None:
    items = [
        make_task_fact(1, "Ledger on disk", False, 2, under=0),
        make_task_fact(2, "Ledger on disk", False, under=0),
    ]
    works = [make_work_fact(nth, f"a/b#{nth}", "Ledger on disk", ItemState.OPEN) for nth in (1, 2)]

    assert {work for _, work in pairs(items, works)} == {"W1"}


def test_work_mentioned_in_a_plain_reference_line_can_still_match_a_task() -> None:
    line = replace(make_task_fact(1, "See a/b#1", None, 1, under=0), kind=PlanLineKind.REFERENCE)

    found = pairs(
        [line, make_task_fact(2, "Ledger", False, under=0)], [make_work_fact(1, "a/b#1", "Ledger", ItemState.OPEN)]
    )

    assert found == [("T2", "W1")]


@pytest.mark.parametrize(
    ("words", "title"),
    [
        ("Parse comments", "Parsing of comments"),
        ("Analyser les commentaires", "Analyse des commentaires"),
        ("Séparer les répliques", "Separer les repliques"),
        ("Crash of the parser", "Fix the parser's crash"),
        ("Statuses", "Status"),
        ("Dark theme", "Add a dark theme"),
        ("Upgrade to Python 3.13", "Upgrade to 3.13"),
        ("Parser (a/b#77)", "Parser"),
        ("Remove the jQuery plugin", "Drop jQuery plugin"),
    ],
)
def test_plan_item_matches_a_reworded_issue_title(words: str, title: str) -> None:
    assert match_single_item(words, title) == [("T1", "W1")]


@pytest.mark.parametrize(
    ("words", "title"),
    [
        ("Add support", "Add support"),
        ("Upgrade to Python 3.13", "Upgrade to Python 3.12"),
        ("See a/b#5", "Reverts a/b#5"),
        ("", ""),
    ],
)
def test_generic_words_different_versions_or_shared_references_do_not_match(words: str, title: str) -> None:
    assert match_single_item(words, title) == []


def test_word_matching_also_uses_the_start_of_the_issue_body() -> None:
    assert match_single_item("SpillJob", "Write segments") == []
    assert match_single_item("SpillJob", "Write segments", "Adds spill_job.") == [("T1", "W1")]


def test_single_shared_word_is_no_match_if_issue_state_contradicts_the_checkbox() -> None:
    def found(ticked: bool) -> list[tuple[str, str]]:
        line = make_task_fact(1, "Resume sessions quickly", ticked, under=0)
        return pairs([line], [make_work_fact(1, "a/b#1", "Sessions leak memory", ItemState.OPEN)])

    assert (found(False), found(True)) == ([("T1", "W1")], [])


def test_issue_can_match_two_plan_items_and_much_weaker_matches_are_dropped() -> None:
    items = [make_task_fact(1, "Dark theme", False, under=0), make_task_fact(2, "Large fonts", False, under=0)]
    titles = ("Dark theme and large fonts", "Theme of the conference")
    works = [make_work_fact(n, f"a/b#{n}", title, ItemState.OPEN) for n, title in enumerate(titles, 1)]

    assert sorted(pairs(items, works)) == [("T1", "W1"), ("T2", "W1")]


def test_task_is_preferred_over_a_heading_with_the_same_words() -> None:
    heading = replace(make_task_fact(1, "Peer transport", None, under=0), kind=PlanLineKind.HEADING)
    items = [heading, make_task_fact(2, "Peer transport", False)]

    assert pairs(items, [make_work_fact(1, "a/b#1", "Peer transport", ItemState.OPEN)])[0][:2] == ("T2", "W1")


@given(briefs())
def test_word_matching_is_deterministic_and_returns_unique_new_pairs_from_the_brief(brief: Brief) -> None:
    found = match_by_similar_words(brief)
    items = {item.id: item for item in brief.theory}

    assert found == match_by_similar_words(brief)
    assert len({*found}) == len(found)
    for pair in found:
        assert pair.work in {fact.id for fact in brief.work}
        assert pair.work not in items[pair.theory].refers


@pytest.mark.parametrize(
    ("heading", "entry", "title", "is_matched"),
    [
        ("Sub-issues, in order", "named", "Export issues nightly", False),
        ("Sub-issues", "named", "Show sub-issues in the menu", False),
        ("Open issues", "unnamed", "Export issues nightly", False),
        ("Billing", "unnamed", "Rename the billing mailbox", False),
        ("Notes", None, "Translate the release notes", False),
        ("Payment methods", None, "Sort the methods", False),
        ("Billing", None, "Billing by the month", True),
        ("Payment methods", "unnamed", "Payment methods for shops", True),
        ("Phase 2: billing", "named", "Billing", True),
    ],
)
def test_heading_is_not_matched_by_a_stray_word_or_if_its_entries_name_their_work(heading, entry, title, is_matched):
    lines = [replace(make_task_fact(1, heading, None, under=0), kind=PlanLineKind.HEADING)]
    if entry:
        lines.append(make_task_fact(2, "Colours of buttons", False, *([2] if entry == "named" else [])))
    works = [make_work_fact(1, "a/b#1", title, ItemState.OPEN), make_work_fact(2, "a/b#2", "Paint", ItemState.OPEN)]

    assert (("T1", "W1") in pairs(lines, works)) is is_matched


def test_task_with_confirmed_work_gets_no_further_work_by_words() -> None:
    task = replace(make_task_fact(1, "Workflow flag of the installer", False, under=0), confirmed=("W1",))
    titles = ("Gate the creation of dev", "Guard the workflow flag", "Colours of buttons")
    works = [make_work_fact(nth, f"a/b#{nth}", title, ItemState.OPEN) for nth, title in enumerate(titles, start=1)]

    assert pairs([replace(task, confirmed=())], works) == [("T1", "W2")]
    assert pairs([task], works) == []
