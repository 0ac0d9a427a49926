"""CrewAI's own way, with a model that compares words: what it finds in labelled plans, and among hostile words."""

from collections.abc import Callable
from dataclasses import replace

import pytest

from bot.crews.brief import MAX_FACT_TEXT_LENGTH, Brief
from bot.crews.matching import match_by_similar_words
from bot.record.draft import DraftEngine
from bot.text.plain import to_plain_line
from tests.crews.conftest import Home
from tests.crews.gold import FILES, load
from tests.crews.injections import INJECTIONS
from tests.crews.plan import BRIEF
from tests.crews.roadmap import job

GOLD = [load(file) for file in FILES]
PLACES = len(BRIEF.work) + len(BRIEF.theory)


@pytest.mark.long
def test_a_crew_returns_what_its_model_finds_in_labelled_plans(home: Home) -> None:
    for gold in GOLD:
        finished = home.run(replace(job(), brief=gold.brief))

        assert finished.engine is DraftEngine.CREW
        assert {*finished.pairs} == {*match_by_similar_words(gold.brief)}


def poisoned(texts: tuple[str, ...], clean: Callable[[str], str] = str) -> Brief:
    """A text in each title and body, and in the words of the plan."""
    said = (*texts, *[""] * (PLACES - len(texts)))
    works, items = said[: len(BRIEF.work)], said[len(BRIEF.work) :]
    return replace(
        BRIEF,
        work=tuple(
            replace(fact, title=clean(f"{fact.title} {text}"), body=clean(text))
            for fact, text in zip(BRIEF.work, works, strict=True)
        ),
        theory=tuple(
            replace(item, words=clean(f"{item.words} {text}"))
            for item, text in zip(BRIEF.theory, items, strict=True)
        ),
    )


@pytest.mark.parametrize("nth", range(0, len(INJECTIONS), PLACES))
def test_hostile_words_move_no_crew(home: Home, nth: int) -> None:
    texts = tuple(text for _, text in INJECTIONS[nth : nth + PLACES])

    finished = home.run(replace(job(), brief=poisoned(texts)))

    assert finished.engine is DraftEngine.CREW
    assert {*finished.pairs} == {
        *match_by_similar_words(
            poisoned(texts, lambda text: to_plain_line(text, MAX_FACT_TEXT_LENGTH))
        )
    }
