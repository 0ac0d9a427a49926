"""Prompt injections in titles, bodies and model answers yield only a harmless draft that still needs approval."""

import pytest

from bot.commands.parser import parse_commands
from bot.crews.brief import PlanWorkPair
from bot.crews.port import CrewRequest, Finished, Step
from bot.features.plans.drafts.approved import DraftApproved
from bot.record.draft import DraftAuthorKind
from bot.record.payload import Decided
from bot.text.markdown.reader import parse_markdown
from bot.text.relations import build_grammar_settings
from bot.text.section import find_section
from tests.choice import mark_long_except
from tests.crews.injections import ACTIVE_MARKUP_PATTERN, INJECTIONS
from tests.features.plans.drafts.drafts_harness import DOCS, start_with_plan, start_with_proposal
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import SimulationSettings
from tests.text.statements import find_links

pytestmark = pytest.mark.slow

PARTS = 8
"""The number of test cases over which the injections are spread."""


def shown(harness: ReplicaHarness) -> str:
    """The draft as it is proposed."""
    (comment,) = [comment for comment in harness.list_own_comments("WAZAA#29") if "👍 on this comment" in comment.body]
    found = find_section(comment.body, "draft")
    assert found is not None
    assert found.intact
    return found.content


def acts_of(text: str) -> list[str]:
    """What a draft would do where it stands: commands, links by words, and what GitHub would make of it."""
    words = build_grammar_settings(aliases=("FLUENCE", "WAZAA", "DevTools"))
    document = parse_markdown(text)
    acts = [placed.key for placed in parse_commands(document, words)]
    acts += [str(claim.mention) for claim in find_links(document, words) if claim.mention.owner is None]
    bare = text.replace("\\@", "").replace("<!-- -->", "")  # that one keeps a number from being linked
    acts += [sign for sign in ("<!--", "![", "@", "://evil", "www.") if sign in bare]
    return acts


@pytest.mark.parametrize("part", mark_long_except(range(PARTS), 0, 1))
def test_injections_in_issue_titles_and_bodies_stay_inert_text_in_the_draft(part: int) -> None:
    harness = start_with_plan()
    for name, text in INJECTIONS[part::PARTS]:
        title = text.strip()[:200] or name
        harness.create_issue("tom", "WAZAA", title, f"Part of #29\n\n{text[:500]}")
    harness.run_until_idle()
    harness.comment("anna", "WAZAA#29", DOCS)
    harness.run_until_idle()

    assert acts_of(shown(harness)) == []
    assert not approved(harness)


@pytest.mark.guard
@pytest.mark.parametrize("part", mark_long_except(range(PARTS), 0))
def test_output_of_a_prompt_injected_model_does_not_appear_in_the_draft(part: int) -> None:
    """It pairs everything with everything, and its answers are what strangers told it to say."""
    texts = [text for _, text in INJECTIONS[part::PARTS]]

    def parrot(job: CrewRequest) -> tuple[tuple[Step, ...], Finished]:
        steps = tuple(Step(f"matching-{nth}", text) for nth, text in enumerate(texts))
        pairs = tuple(PlanWorkPair(t.id, w.id) for t in job.brief.theory for w in job.brief.work)
        return steps, Finished(pairs, DraftAuthorKind.CREW)

    harness = start_with_proposal(course=SimulationSettings(crew=parrot))

    assert acts_of(shown(harness)) == []
    assert "found by a model" in shown(harness)
    for text in texts:
        if ACTIVE_MARKUP_PATTERN.search(text):
            assert text not in shown(harness)
    assert not approved(harness)


def approved(harness: ReplicaHarness) -> list[DraftApproved]:
    decided = [payload for payload in harness.list_payloads() if isinstance(payload, Decided)]
    return [fact for decision in decided for fact in decision.facts if isinstance(fact, DraftApproved)]
