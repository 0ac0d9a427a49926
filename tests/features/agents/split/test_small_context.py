"""A plan that does not fit the model's context. CrewAI and ecos are real."""

from pathlib import Path

import pytest

from bot.crews.split.due_steps import MAX_DRAFTS
from tests.crews.provider import Behaviour, Messages, Provider, Reply
from tests.crews.split.script import build_planner_answer, build_proposed_issue, join_message_contents, reply_in_order
from tests.features.agents.split.wazaa_lab import comment_on_plan, map_filed_issues, open_wazaa_lab

pytestmark = pytest.mark.anyio

CONTEXT = 8_192
TOPICS = [f"topic{letter}" for letter in "abcdefghijklmnop"]
SECTIONS = [f"## On {topic}\n\n{f'All about {topic}. ' * 150}\n\n" for topic in TOPICS]


def small(behaviour: Behaviour) -> Behaviour:
    def answer(messages: Messages) -> Reply:
        if len(join_message_contents(messages)) > 3 * CONTEXT:
            words = f"maximum context length is {CONTEXT} tokens"
            return Reply(400, f'{{"error":{{"message":"{words}"}}}}'.encode())
        return behaviour(messages)

    return answer


@pytest.mark.long
async def test_plan_exceeding_the_model_context_is_split_in_batches_of_lines_with_their_sections(
    tmp_path: Path,
) -> None:
    text = "".join(f"{section}- [ ] Build {name}\n\n" for section, name in zip(SECTIONS, TOPICS, strict=True))
    first, second = (
        build_planner_answer(build_proposed_issue("N1", title, repository="WAZAA", quote=title))
        for title in ("Build topica", "Build topicb")
    )
    answers = [*[first] * MAX_DRAFTS, *[second] * MAX_DRAFTS]
    with Provider(small(reply_in_order(answers))) as provider:
        async with open_wazaa_lab(tmp_path, provider, text) as lab:
            shown = await comment_on_plan(lab, "/ecos split")
            read = join_message_contents(provider.asked[-1])
            await comment_on_plan(lab, "/ecos approve")
            await comment_on_plan(lab, "/ecos split")
            then = join_message_contents(provider.asked[-1])
            await comment_on_plan(lab, "/ecos approve")

            assert [*map_filed_issues(lab)] == ["Build topica", "Build topicb"]
    assert "Written by the model" in shown
    assert "ECOS_LLM_CONTEXT" in shown
    assert "The line `Build topicp`" in shown
    assert ("about topica" in read, "topicp" in read, "T16" in read) == (True, False, False)
    assert ("about topica" in then, "about topicb" in then) == (False, True)


@pytest.mark.long
async def test_reply_names_the_context_setting_when_a_prose_plan_exceeds_the_model_context(tmp_path: Path) -> None:
    with Provider(small(reply_in_order([]))) as provider:
        async with open_wazaa_lab(tmp_path, provider, "".join(SECTIONS)) as lab:
            assert "ECOS_LLM_CONTEXT" in await comment_on_plan(lab, "/ecos split")
