"""Drafts from hostile hands: titles, bodies and models that want more than an approvable draft get no more."""

import pytest

from bot.commands.parser import parse_commands
from bot.crews.brief import Pair
from bot.crews.port import Finished, Job, Step
from bot.features.drafts.facts import DraftApproved
from bot.record.draft import DraftEngine
from bot.record.payload import Decided
from bot.text.markdown.reader import parse_markdown
from bot.text.relations import build_grammar
from bot.text.section import find_section
from tests.crews.injections import ACTS, INJECTIONS
from tests.features.drafts.test_drafts import DOCS, drafted, planned
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import Course
from tests.text.statements import find_links

PARTS = 8
"""Injections are tried in so many plays."""


def shown(harness: ReplicaHarness) -> str:
    """The draft as it is proposed."""
    (comment,) = [
        one for one in harness.own_comments("WAZAA#29") if "👍 on this comment" in one.body
    ]
    found = find_section(comment.body, "draft")
    assert found is not None
    assert found.intact
    return found.content


def acts_of(text: str) -> list[str]:
    """What a draft would do where it stands: commands, links by words, and what GitHub would make of it."""
    words = build_grammar(aliases=("FLUENCE", "WAZAA", "DevTools"))
    document = parse_markdown(text)
    acts = [placed.key for placed in parse_commands(document, words)]
    acts += [
        str(claim.mention) for claim in find_links(document, words) if claim.mention.owner is None
    ]
    bare = text.replace("\\@", "").replace(
        "<!-- -->", ""
    )  # that one keeps a number from being linked
    acts += [sign for sign in ("<!--", "![", "@", "://evil", "www.") if sign in bare]
    return acts


@pytest.mark.parametrize("part", range(PARTS))
def test_hostile_titles_and_bodies_are_words(part: int) -> None:
    harness = planned()
    for name, text in INJECTIONS[part::PARTS]:
        title = text.strip()[:200] or name
        harness.open("tom", "WAZAA", title, f"Part of #29\n\n{text[:500]}")
    harness.flow()
    harness.say("anna", "WAZAA#29", DOCS)
    harness.flow()

    assert acts_of(shown(harness)) == []
    assert not approved(harness)


@pytest.mark.parametrize("part", range(PARTS))
def test_what_a_model_was_talked_into_is_not_shown(part: int) -> None:
    """It pairs everything with everything, and its answers are what strangers told it to say."""
    texts = [text for _, text in INJECTIONS[part::PARTS]]

    def parrot(job: Job) -> tuple[tuple[Step, ...], Finished]:
        steps = tuple(Step(f"matching-{nth}", text) for nth, text in enumerate(texts))
        pairs = tuple(Pair(t.id, w.id) for t in job.brief.theory for w in job.brief.work)
        return steps, Finished(pairs, DraftEngine.CREW)

    harness = drafted(course=Course(crew=parrot))

    assert acts_of(shown(harness)) == []
    assert "found by a model" in shown(harness)
    for text in texts:
        if ACTS.search(text):
            assert text not in shown(harness)
    assert not approved(harness)


def approved(harness: ReplicaHarness) -> list[DraftApproved]:
    decided = [one for one in harness.payloads() if isinstance(one, Decided)]
    return [fact for one in decided for fact in one.facts if isinstance(fact, DraftApproved)]
