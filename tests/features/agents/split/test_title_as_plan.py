"""`/ecos split` on an issue that has a sentence as its title, and no description."""

from copy import replace

import pytest

from bot.crews.port import Finished
from bot.crews.split_draft import Passage, SplitDraft
from bot.lab.sandbox import acts
from bot.record.draft import DraftAuthorKind
from tests.features.agents.split.split_harness import FIRST, SplitHarness
from tests.replica.harness import parse_issue_name
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

SENTENCE = "Find out how fast agents are"


def split_sentence_of(author: str, body: str = "") -> tuple[SplitHarness, str, list[str]]:
    """Return the harness, the plan, and the texts that the planner got."""
    texts = []

    def crew(job):
        texts.append(job.brief.text)
        return (), Finished(
            (), DraftAuthorKind.CREW, proposal=SplitDraft((replace(FIRST, lines=(), passages=(Passage(1, 1),)),), ())
        )

    world = SplitHarness(SimulationSettings(crew=crew))
    plan = world.create_issue(author, "WAZAA", SENTENCE, body)
    if not body:
        world.comment("anna", plan, "/ecos split")
    world.run_until_idle()
    return world, plan, texts


@pytest.mark.parametrize("body", ["", "/ecos split"])
def test_title_of_an_issue_without_description_is_planned_and_filed(body):
    world, plan, texts = split_sentence_of("anna", body)
    world.tell("/ecos approve", where=plan)

    assert texts == [SENTENCE]
    assert [issue.title for issue in world.filed()] == [FIRST.title]
    assert SENTENCE in world.filed()[0].body


@pytest.mark.guard
def test_title_of_an_outsider_reaches_no_planner():
    _, _, texts = split_sentence_of("stranger")

    assert texts == []


def test_sentence_is_told_which_open_issue_it_repeats_and_may_repeat_a_closed_one():
    world, _, _ = split_sentence_of("anna")
    earlier = parse_issue_name(world.create_issue("anna", "FLUENCE", FIRST.title, ""))
    plan = world.create_issue("anna", "WAZAA", SENTENCE, "")
    assert "It repeats" in world.tell("/ecos split", where=plan)

    world.act(acts.CloseIssue("anna", earlier.repo, earlier.number))

    assert "[x] N1" in world.tell("/ecos split", where=plan)
