"""Held to labelled plans: what follows from the right pairs, what is written of it, and what words alone find."""

import re
from collections import Counter
from collections.abc import Iterable
from dataclasses import replace
from pathlib import Path

import pytest

from bot.crews.brief import Pair, TheoryFact, WorkFact
from bot.crews.findings import Finding, Found, compute_findings, counts_as_work
from bot.features.drafts.texts import TEXTS
from bot.record.draft import DraftEngine
from bot.vocabulary import FactId, ItemState, Language
from tests.crews.gold import FILES, OWN, REAL_SHAPED, Gold, load
from tests.crews.judge import counted
from tests.features.drafts.sections import sentences

GOLD = [load(file) for file in FILES]
PLANS = pytest.mark.parametrize("gold", GOLD, ids=lambda gold: gold.name)
LANGUAGES = pytest.mark.parametrize("language", Language)


def ids(found: Iterable[Found], finding: Finding) -> set[FactId]:
    """Of the items that have this finding; of unplanned work, its own."""
    return {one.item.id if one.item else one.works[0].id for one in found if one.finding is finding}


@PLANS
def test_the_right_pairs_give_the_right_findings(gold: Gold) -> None:
    found = compute_findings(gold.brief, gold.pairs | gold.given_up)

    assert ids(found, Finding.CONTRADICTION) == gold.contradictions
    assert ids(found, Finding.MISSING) == gold.missing
    assert ids(found, Finding.UNPLANNED) == gold.unplanned
    for one in found:
        if one.item is not None:
            works = {Pair(one.item.id, work.id) for work in one.works}
            assert works == {p for p in gold.pairs | gold.given_up if p.theory == one.item.id}


@PLANS
def test_a_ticked_item_without_work_is_no_contradiction(gold: Gold) -> None:
    theory = tuple(
        replace(item, ticked=True) if item.id in gold.missing else item
        for item in gold.brief.theory
    )

    found = compute_findings(replace(gold.brief, theory=theory), gold.pairs | gold.given_up)

    dropped = {pair.theory for pair in gold.given_up}
    assert ids(found, Finding.MISSING) == gold.missing - dropped
    assert ids(found, Finding.CONTRADICTION) == gold.contradictions | (gold.missing & dropped)


# What a section says, read back without the code that wrote it.

SAYS = {
    Language.ENGLISH: (
        (r"(is|are) still open", "open"),
        (r"(is|are) merged", "merged"),
        (r"(is|are) closed", "closed"),
        (r"(was|were) closed without being merged", "given up"),
    ),
    Language.FRENCH: (
        (r"(est|sont) encore ouverts?", "open"),
        (r"(est|sont) fusionnés?", "merged"),
        (r"(est|sont) fermés?", "closed"),
        (r"(a été|ont été) fermés? sans être fusionnés?", "given up"),
    ),
}
TICKED = {
    Language.ENGLISH: ("is ticked, but", "is not ticked, but"),
    Language.FRENCH: ("est coché, mais", "n'est pas coché, mais"),
}
TICKED_ALONE = {Language.ENGLISH: "(ticked)", Language.FRENCH: "(coché)"}


def state(work: WorkFact) -> str:
    if work.pull_request and work.state is ItemState.CLOSED:
        return "given up"
    return work.state.value


def told(sentence: str, works: Iterable[WorkFact], language: Language) -> dict[str, str]:
    """What the sentence says of each work that it names, by the words behind it."""
    states: dict[str, str] = {}
    for clause in re.sub("“[^”]*”", "“”", sentence).rstrip(".").split(";"):
        (said,) = [
            name for words, name in SAYS[language] if re.search(rf" {words}\Z", clause.strip())
        ]
        for work in works:
            if re.search(rf"(?<![\w/]){re.escape(work.ref)}(?![0-9])", clause):
                assert len(re.findall(rf"{re.escape(work.ref)}(?![0-9])", sentence)) == 1
                states[work.ref] = said
    return states


@LANGUAGES
@PLANS
@pytest.mark.parametrize("ticks", [None, True, False])
def test_every_sentence_is_true(gold: Gold, language: Language, ticks: bool | None) -> None:
    """``ticks``: as the plan has them, or all boxes so."""
    theory = tuple(
        item if ticks is None or item.ticked is None else replace(item, ticked=ticks)
        for item in gold.brief.theory
    )
    brief = replace(gold.brief, theory=theory, language=language)
    right = gold.pairs | gold.given_up

    for found, sentence in sentences(brief, right, DraftEngine.CREW):
        paired = [work for work in brief.work if found.item and (found.item.id, work.id) in right]
        works = paired if found.item else found.works
        if works:
            assert told(sentence, brief.work, language) == {work.ref: state(work) for work in works}
        elif found.item and found.item.ticked:
            assert TICKED_ALONE[language] in sentence
        if found.item:
            assert_about(
                found.item, sentence, [work for work in works if counts_as_work(work)], language
            )
            unnamed = [work for work in works if work.id not in found.item.refers]
            assert sentence.count(TEXTS[language].found_by(engine=DraftEngine.CREW.value)) == len(
                unnamed
            )


def assert_about(
    item: TheoryFact, sentence: str, works: list[WorkFact], language: Language
) -> None:
    """The box is told where it disagrees with the work, and nowhere else."""
    ticked, unticked = TICKED[language]
    is_open = any(work.state is ItemState.OPEN for work in works)
    alone = TICKED_ALONE[language] in sentence
    assert (ticked in sentence) == (item.ticked is True and not alone and (is_open or not works))
    assert (unticked in sentence) == (item.ticked is False and bool(works) and not is_open)


@pytest.mark.parametrize(
    ("files", "precision", "recall"),
    [(OWN, 0.8, 0.95), (REAL_SHAPED, 0.9, 0.55)],
    ids=["own", "real"],
)
def test_words_alone_find_most_pairs(files: list[Path], precision: float, recall: float) -> None:
    """Our own plans have work that was written to be mistaken for a line's."""
    total = sum((counted(load(file)) for file in files), Counter[str]())

    assert total["right"] >= precision * (total["right"] + total["wrong"])
    assert total["right"] >= recall * total["labelled"]
    assert total["false disagree"] == 0


@PLANS
def test_the_labelled_plans_are_of_a_size_to_mean_something(gold: Gold) -> None:
    assert 10 <= len(gold.brief.theory) <= 30
    assert 10 <= len(gold.brief.work) <= 40
    assert gold.pairs
    assert gold.contradictions
    assert gold.missing
    assert gold.unplanned
