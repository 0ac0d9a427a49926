"""However an attempt was interrupted, the next agent is told what work exists."""

import pytest

from bot.record.clients import AgentAttemptEnding
from bot.runner_api.agent_tools import Ask
from bot.runner_api.runs import Beat, BeatResult

pytestmark = pytest.mark.anyio

KEPT_WORK = "## Work that is here already"


@pytest.mark.parametrize(
    "turn", ["half limit", "half quota", "half sign-in", "half silent", "half exited QUESTION: Which?"]
)
async def test_next_prompt_names_the_files_of_an_attempt_that_did_not_finish(attempt, turn):
    attempt.answers[Ask] = {"ok": True}
    await attempt.run(turn)

    await attempt.run("all", token=11)

    first, second = attempt.prompts
    assert KEPT_WORK not in first
    assert "`git diff base`" in second
    assert "\n> a.py\n" in second.partition(KEPT_WORK)[2]


async def test_prompt_names_the_work_of_a_runner_that_was_killed_before_it_saved_anything(attempt):
    attempt.workspace.record.commit = "half"

    await attempt.run("all")

    assert KEPT_WORK in attempt.prompts[0]


@pytest.mark.parametrize("has_passed_review", [False, True])
async def test_work_that_a_remark_has_overtaken_is_not_pushed_and_goes_to_an_agent_with_its_summary(
    attempt, has_passed_review
):
    answer = attempt.answer
    late = BeatResult(stop=AgentAttemptEnding.STOPPED, has_late_remark=True)

    async def answer_with_remark(operation, request, *token):
        is_late = isinstance(request, Beat) and request.token == 10 and request.text_digest
        return late if is_late else await answer(operation, request, *token)

    attempt.repository.parts.bot.call_with_retry = answer_with_remark
    result = await attempt.run("half exited Wrote the soup.")
    assert (result.ending, attempt.workspace.pushes) == (AgentAttemptEnding.STOPPED, [])
    if has_passed_review:  # Such work would otherwise be published without an agent.
        attempt.files.update_attempt(unpushed_turn=0)

    await attempt.run("all", token=11)

    assert all(words in attempt.prompts[1] for words in (KEPT_WORK, "has new feedback", "> Wrote the soup."))
    assert attempt.workspace.pushes == ["all"]
