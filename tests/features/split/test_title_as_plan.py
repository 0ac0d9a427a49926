"""`/ecos split` on an issue that has a sentence as its title, and no description."""

from dataclasses import replace

import pytest

from bot.crews.port import Finished
from bot.crews.proposal import Proposal
from bot.record.draft import DraftAuthorKind
from tests.features.split.split_harness import FIRST, SplitHarness
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

SENTENCE = "Find out how fast agents are"


def split_sentence_of(author: str) -> tuple[SplitHarness, str, list[str]]:
    """Return the harness, the plan, and the texts that the planner got."""
    texts = []

    def crew(job):
        texts.append(job.brief.text)
        return (), Finished((), DraftAuthorKind.CREW, proposal=Proposal((replace(FIRST, lines=()),), ()))

    world = SplitHarness(SimulationSettings(crew=crew, may_have_model=True))
    plan = world.create_issue(author, "WAZAA", SENTENCE, "")
    world.tell("/ecos split", where=plan)
    return world, plan, texts


def test_title_of_an_issue_without_description_is_planned_and_filed():
    world, plan, texts = split_sentence_of("anna")
    world.tell("/ecos approve", where=plan)

    assert texts == [SENTENCE]
    assert [issue.title for issue in world.filed()] == [FIRST.title]


@pytest.mark.guard
def test_title_of_an_outsider_reaches_no_planner():
    _, _, texts = split_sentence_of("stranger")

    assert texts == []
