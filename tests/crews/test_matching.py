"""Which work is called like which item, one reason at a time."""

from dataclasses import replace

import pytest
from hypothesis import given

from bot.crews.brief import Brief, Theory, TheoryFact, WorkFact
from bot.crews.matching import match_by_similar_words
from bot.vocabulary import ItemState
from tests.crews.briefs import briefs
from tests.crews.plan import BRIEF, theory, work


def pairs(items: list[TheoryFact], works: list[WorkFact]) -> list[tuple[str, str]]:
    return [*match_by_similar_words(replace(BRIEF, theory=tuple(items), work=tuple(works)))]


def one(words: str, title: str, body: str = "") -> list[tuple[str, str]]:
    """The pair of one item and one work, among others that give their words some weight."""
    others = [work(9, "a/b#9", "Colours of buttons", ItemState.OPEN)]
    item = theory(1, words, False, under=0)
    return pairs([item], [replace(work(1, "a/b#1", title, ItemState.OPEN), body=body), *others])


def test_what_an_item_names_is_not_compared() -> None:
    items = [
        theory(1, "Ledger on disk", False, 2, under=0),
        theory(2, "Ledger on disk", False, under=0),
    ]
    works = [work(nth, f"a/b#{nth}", "Ledger on disk", ItemState.OPEN) for nth in (1, 2)]

    assert {work for _, work in pairs(items, works)} == {"W1"}


def test_a_line_that_merely_names_does_not_take_a_work_from_its_task() -> None:
    line = replace(theory(1, "See a/b#1", None, 1, under=0), kind=Theory.REFERENCE)

    found = pairs(
        [line, theory(2, "Ledger", False, under=0)], [work(1, "a/b#1", "Ledger", ItemState.OPEN)]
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
def test_what_is_called_alike_is_one(words: str, title: str) -> None:
    assert one(words, title) == [("T1", "W1")]


@pytest.mark.parametrize(
    ("words", "title"),
    [
        ("Add support", "Add support"),
        ("Upgrade to Python 3.13", "Upgrade to Python 3.12"),
        ("See a/b#5", "Reverts a/b#5"),
        ("", ""),
    ],
)
def test_what_shares_words_and_means_something_else_is_two(words: str, title: str) -> None:
    assert one(words, title) == []


def test_the_start_of_a_body_counts() -> None:
    assert one("SpillJob", "Write segments") == []
    assert one("SpillJob", "Write segments", "Adds spill_job.") == [("T1", "W1")]


def test_one_shared_word_does_not_contradict_a_box() -> None:
    def found(ticked: bool) -> list[tuple[str, str]]:
        line = theory(1, "Resume sessions quickly", ticked, under=0)
        return pairs([line], [work(1, "a/b#1", "Sessions leak memory", ItemState.OPEN)])

    assert (found(False), found(True)) == ([("T1", "W1")], [])


def test_work_may_do_two_lines_and_a_line_drops_work_that_is_far_behind() -> None:
    items = [theory(1, "Dark theme", False, under=0), theory(2, "Large fonts", False, under=0)]
    titles = ("Dark theme and large fonts", "Theme of the conference")
    works = [work(n, f"a/b#{n}", title, ItemState.OPEN) for n, title in enumerate(titles, 1)]

    assert sorted(pairs(items, works)) == [("T1", "W1"), ("T2", "W1")]


def test_of_two_alike_the_task_is_meant_and_not_its_heading() -> None:
    heading = replace(theory(1, "Peer transport", None, under=0), kind=Theory.HEADING)
    items = [heading, theory(2, "Peer transport", False)]

    assert pairs(items, [work(1, "a/b#1", "Peer transport", ItemState.OPEN)])[0][:2] == ("T2", "W1")


@given(briefs())
def test_matching_is_a_function_of_facts_and_names_only_them(brief: Brief) -> None:
    found = match_by_similar_words(brief)
    items = {item.id: item for item in brief.theory}

    assert found == match_by_similar_words(brief)
    assert len({*found}) == len(found)
    for pair in found:
        assert pair.work in {fact.id for fact in brief.work}
        assert pair.work not in items[pair.theory].refers
