"""What the agents of a crew get of the items that a search has found, and what their sentences may say of them."""

from copy import replace

from bot.basics.vocabulary import ItemState
from bot.crews.answers import Part
from bot.crews.brief import Explanation, PlanWorkPair, WorkSearch
from bot.crews.chunking import MIN_CANDIDATES, select_candidates
from bot.crews.port import Finished
from bot.crews.sentences import check_crew_result
from bot.record.draft import DraftAuthorKind
from tests.crews.answering import make_matching_answer, make_review_answer
from tests.crews.plan import BRIEF, make_task_fact, make_work_fact

LINKED = make_work_fact(1, "a/b#1", "Linked", ItemState.OPEN)
FOUND = [replace(make_work_fact(nth, f"a/b#{nth}", "Found", ItemState.OPEN), is_unlinked=True) for nth in range(2, 102)]
FOUND_IDS = tuple(work.id for work in FOUND)
SEARCHED = replace(
    BRIEF,
    theory=(make_task_fact(1, "Log", False, under=0),),
    work=(LINKED, *FOUND),
    search=WorkSearch(500, 2, FOUND_IDS, FOUND_IDS),
)


def test_small_context_gets_the_linked_work_and_the_likeliest_candidates():
    fitting = select_candidates(SEARCHED, Part.MATCHING, None, lambda brief: len(brief.work) <= 50)
    smallest = select_candidates(SEARCHED, Part.MATCHING, None, lambda _: False)

    assert 35 < len(fitting.work) <= 50
    assert fitting.work == SEARCHED.work[: len(fitting.work)]
    assert smallest.work == (LINKED, *FOUND[:MIN_CANDIDATES])
    assert select_candidates(SEARCHED, Part.MATCHING, None, lambda _: True) == SEARCHED


def test_later_steps_get_only_the_candidates_that_the_matcher_has_paired():
    review = make_review_answer({"T1": ["W7"]}, {"T1": ["W9"]})

    reviewed = select_candidates(SEARCHED, Part.REVIEW, make_matching_answer(T1=["W7", "W9"]), lambda _: True)
    matched_again = select_candidates(SEARCHED, Part.MATCHING, review, lambda _: True)

    assert [work.id for work in reviewed.work] == [work.id for work in matched_again.work] == ["W1", "W7", "W9"]


def test_sentence_that_names_a_candidate_without_a_pair_is_dropped():
    explanation = Explanation("T1", how="W7 writes it. W8 only reads it. So does a/b#9.")
    finished = Finished((PlanWorkPair("T1", "W7"),), DraftAuthorKind.CREW, explanations=(explanation,))

    assert check_crew_result(finished, SEARCHED).explanations == (Explanation("T1", how="a/b#7 writes it."),)
