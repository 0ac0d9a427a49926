"""Runs real CrewAI with a fake model that compares words, on labelled plans and on plans with prompt injections."""

from collections.abc import Callable
from copy import replace

import pytest

from bot.crews.brief import MAX_FACT_TEXT_LENGTH, Brief
from bot.crews.matching import match_by_similar_words
from bot.record.draft import DraftAuthorKind
from bot.text.plain import to_plain_line
from tests.choice import mark_long_except
from tests.crews.conftest import CrewHarness
from tests.crews.gold import LABELLED_PLAN_FILES, load_labelled_plan
from tests.crews.injections import INJECTIONS
from tests.crews.plan import BRIEF
from tests.crews.roadmap import make_crew_job

pytestmark = pytest.mark.slow

GOLD = [load_labelled_plan(file) for file in LABELLED_PLAN_FILES]
PLACES = len(BRIEF.work) + len(BRIEF.theory)


@pytest.mark.long
def test_a_crew_returns_what_its_model_finds_in_labelled_plans(home: CrewHarness) -> None:
    for gold in GOLD:
        finished = home.run(replace(make_crew_job(), brief=gold.brief))

        assert finished.engine is DraftAuthorKind.CREW
        assert {*finished.pairs} == {*match_by_similar_words(gold.brief)}


def inject_texts(texts: tuple[str, ...], clean: Callable[[str], str] = str) -> Brief:
    """Return the sample brief with one of ``texts`` added to each work's title and body, and to each plan item."""
    said = (*texts, *[""] * (PLACES - len(texts)))
    works, items = said[: len(BRIEF.work)], said[len(BRIEF.work) :]
    return replace(
        BRIEF,
        work=tuple(
            replace(fact, title=clean(f"{fact.title} {text}"), body=clean(text))
            for fact, text in zip(BRIEF.work, works, strict=True)
        ),
        theory=tuple(
            replace(item, words=clean(f"{item.words} {text}")) for item, text in zip(BRIEF.theory, items, strict=True)
        ),
    )


@pytest.mark.parametrize("nth", mark_long_except(range(0, len(INJECTIONS), PLACES), 0))
def test_prompt_injections_in_the_brief_do_not_steer_the_crew(home: CrewHarness, nth: int) -> None:
    texts = tuple(text for _, text in INJECTIONS[nth : nth + PLACES])

    finished = home.run(replace(make_crew_job(), brief=inject_texts(texts)))

    assert finished.engine is DraftAuthorKind.CREW
    assert {*finished.pairs} == {
        *match_by_similar_words(inject_texts(texts, lambda text: to_plain_line(text, MAX_FACT_TEXT_LENGTH)))
    }
