"""Tests against labelled plans: the findings for the correct pairs, the sentences about them, and matching by
words alone.
"""

import re
from collections import Counter
from collections.abc import Iterable
from copy import replace
from pathlib import Path

import pytest

from bot.basics.vocabulary import FactId, ItemState, Language, Relation
from bot.crews.brief import PlanWorkPair, TheoryFact, WorkFact
from bot.crews.item_results import Found, PlanItemStatus, compute_item_results, counts_as_work
from bot.features.plans.drafts.texts import TEXTS
from bot.record.draft import DraftAuthorKind
from tests.crews.gold import (
    BUNDLED_PLAN_FILES,
    LABELLED_PLAN_FILES,
    REALISTIC_PLAN_FILES,
    LabelledPlan,
    load_labelled_plan,
)
from tests.crews.judge import score_word_matching
from tests.features.plans.drafts.sections import render_finding_sentences

GOLD = [load_labelled_plan(file) for file in LABELLED_PLAN_FILES]
PLANS = pytest.mark.parametrize("gold", GOLD, ids=lambda gold: gold.name)
LANGUAGES = pytest.mark.parametrize("language", Language)


def collect_ids_with_finding(results: Iterable[Found], finding: PlanItemStatus) -> set[FactId]:
    """Return the ids of the plan items that have ``finding``. For unplanned work, return the id of the work."""
    return {result.item.id if result.item else result.works[0].id for result in results if result.finding is finding}


@PLANS
def test_labelled_pairs_produce_the_labelled_findings(gold: LabelledPlan) -> None:
    found = compute_item_results(gold.brief, gold.pairs | gold.given_up)

    assert collect_ids_with_finding(found, PlanItemStatus.CONTRADICTION) == gold.contradictions
    assert collect_ids_with_finding(found, PlanItemStatus.MISSING) == gold.missing
    own_work = {work.id for work in gold.brief.work if work.relation in (Relation.PART_OF, Relation.IMPLEMENTS)}
    assert collect_ids_with_finding(found, PlanItemStatus.UNPLANNED) == gold.unplanned & own_work
    for result in found:
        if result.item is not None:
            works = {PlanWorkPair(result.item.id, work.id) for work in result.works}
            assert works == {p for p in gold.pairs | gold.given_up if p.theory == result.item.id}


@PLANS
def test_a_ticked_item_without_work_is_no_contradiction(gold: LabelledPlan) -> None:
    theory = tuple(replace(item, ticked=True) if item.id in gold.missing else item for item in gold.brief.theory)

    found = compute_item_results(replace(gold.brief, theory=theory), gold.pairs | gold.given_up)

    dropped = {pair.theory for pair in gold.given_up}
    assert collect_ids_with_finding(found, PlanItemStatus.MISSING) == gold.missing - dropped
    assert collect_ids_with_finding(found, PlanItemStatus.CONTRADICTION) == gold.contradictions | (
        gold.missing & dropped
    )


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


def parse_reported_states(sentence: str, works: Iterable[WorkFact], language: Language) -> dict[str, str]:
    """Return the state that ``sentence`` reports for each work that it names, judging by the words after the
    reference.
    """
    states: dict[str, str] = {}
    for clause in re.sub("“[^”]*”", "“”", sentence).rstrip(".").split(";"):
        (said,) = [name for words, name in SAYS[language] if re.search(rf" {words}\Z", clause.strip())]
        for work in works:
            if re.search(rf"(?<![\w/]){re.escape(work.ref)}(?![0-9])", clause):
                assert len(re.findall(rf"{re.escape(work.ref)}(?![0-9])", sentence)) == 1
                states[work.ref] = said
    return states


@LANGUAGES
@PLANS
@pytest.mark.parametrize("ticks", [None, True, False])
def test_generated_sentences_report_the_true_state_of_work_and_checkboxes(
    gold: LabelledPlan, language: Language, ticks: bool | None
) -> None:
    """``ticks`` is the value that every checkbox is set to, or None to keep the plan's own."""
    theory = tuple(
        item if ticks is None or item.ticked is None else replace(item, ticked=ticks) for item in gold.brief.theory
    )
    brief = replace(gold.brief, theory=theory, language=language)
    right = gold.pairs | gold.given_up

    for found, sentence in render_finding_sentences(brief, right, DraftAuthorKind.CREW):
        paired = [work for work in brief.work if found.item and (found.item.id, work.id) in right]
        works = paired if found.item else found.works
        if works:
            assert parse_reported_states(sentence, brief.work, language) == {work.ref: state(work) for work in works}
        elif found.item and found.item.ticked:
            assert TICKED_ALONE[language] in sentence
        if found.item:
            assert_checkbox_wording(found.item, sentence, [work for work in works if counts_as_work(work)], language)
            unnamed = [work for work in works if work.id not in found.item.refers]
            assert sentence.count(TEXTS[language].found_by(engine=DraftAuthorKind.CREW.value)) == len(unnamed)


def assert_checkbox_wording(item: TheoryFact, sentence: str, works: list[WorkFact], language: Language) -> None:
    """Assert that ``sentence`` contrasts the checkbox with the work exactly when they disagree."""
    ticked, unticked = TICKED[language]
    is_open = any(work.state is ItemState.OPEN for work in works)
    alone = TICKED_ALONE[language] in sentence
    assert (ticked in sentence) == (item.ticked is True and not alone and (is_open or not works))
    assert (unticked in sentence) == (item.ticked is False and bool(works) and not is_open)


@pytest.mark.parametrize(
    ("files", "precision", "recall"),
    [(BUNDLED_PLAN_FILES, 0.8, 0.95), (REALISTIC_PLAN_FILES, 0.9, 0.55)],
    ids=["own", "real"],
)
def test_word_matching_meets_precision_and_recall_thresholds_on_labelled_plans(
    files: list[Path], precision: float, recall: float
) -> None:
    """The bundled plans contain decoy work that was written to be mistaken for a plan line's work."""
    total = sum((score_word_matching(load_labelled_plan(file)) for file in files), Counter[str]())

    assert total["right"] >= precision * (total["right"] + total["wrong"])
    assert total["right"] >= recall * total["labelled"]
    assert total["false disagree"] == 0


@PLANS
def test_each_labelled_plan_has_enough_items_and_every_kind_of_label(gold: LabelledPlan) -> None:
    assert 10 <= len(gold.brief.theory) <= 30
    assert 10 <= len(gold.brief.work) <= 40
    assert gold.pairs
    assert gold.contradictions
    assert gold.missing
    assert gold.unplanned
