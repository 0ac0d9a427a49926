"""A plan that does not fit the model's context. CrewAI and ecos are real."""

from pathlib import Path

import pytest

from bot.crews.split.course import MAX_PROPOSALS
from tests.crews.provider import Behaviour, Messages, Provider, Reply
from tests.crews.split.script import in_turn, issue, proposal, text_of
from tests.features.drafts.split.wazaa_lab import filed, say, wazaa_lab

pytestmark = [pytest.mark.anyio, pytest.mark.long]

CONTEXT = 8_192
TOPICS = [f"topic{letter}" for letter in "abcdefghijklmnop"]
SECTIONS = [f"## On {one}\n\n{f'All about {one}. ' * 150}\n\n" for one in TOPICS]


def small(behaviour: Behaviour) -> Behaviour:
    def answer(messages: Messages) -> Reply:
        if len(text_of(messages)) > 3 * CONTEXT:
            words = f"maximum context length is {CONTEXT} tokens"
            return Reply(400, f'{{"error":{{"message":"{words}"}}}}'.encode())
        return behaviour(messages)

    return answer


async def test_each_split_takes_the_next_lines_with_their_sections(tmp_path: Path) -> None:
    text = "".join(
        f"{one}- [ ] Build {name}\n\n" for one, name in zip(SECTIONS, TOPICS, strict=True)
    )
    first, second = (
        proposal(issue("N1", title, repository="WAZAA", quote=title))
        for title in ("Build topica", "Build topicb")
    )
    answers = [*[first] * MAX_PROPOSALS, *[second] * MAX_PROPOSALS]
    with Provider(small(in_turn(answers))) as provider:
        async with wazaa_lab(tmp_path, provider, text) as lab:
            shown = await say(lab, "/ecos split")
            read = text_of(provider.asked[-1])
            await say(lab, "/ecos approve")
            await say(lab, "/ecos split")
            then = text_of(provider.asked[-1])
            await say(lab, "/ecos approve")

            assert [*filed(lab)] == ["Build topica", "Build topicb"]
    assert "Written by the model" in shown
    assert "ECOS_LLM_CONTEXT" in shown
    assert "The line `Build topicp`" in shown
    assert ("about topica" in read, "topicp" in read, "T16" in read) == (True, False, False)
    assert ("about topica" in then, "about topicb" in then) == (False, True)


async def test_prose_that_does_not_fit_gets_the_name_of_the_setting(tmp_path: Path) -> None:
    with Provider(small(in_turn([]))) as provider:
        async with wazaa_lab(tmp_path, provider, "".join(SECTIONS)) as lab:
            assert "ECOS_LLM_CONTEXT" in await say(lab, "/ecos split")
