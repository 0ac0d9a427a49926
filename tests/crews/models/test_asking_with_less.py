"""Real CrewAI with a server whose context is smaller than ecos was told: what is asked next, and what a draft says."""

import json
import re
from copy import replace

import pytest

from bot.basics.vocabulary import FactId, ItemState
from bot.crews.brief import PlanLineKind, TheoryFact, WorkSearch
from bot.crews.model_client import MAX_CUTS_IN_A_ROW
from bot.features.plans.drafts.texts import explain_crew_fault
from bot.record.draft import CrewFault, DraftAuthorKind
from tests.crews.provider import Reply, answer_with_word_model, make_completion_reply
from tests.crews.roadmap import PLAN, T2, W2, make_crew_job, make_work_fact

CANDIDATES = tuple(
    replace(
        make_work_fact(FactId(f"W{number}"), 100 + number, "Another chore", ItemState.OPEN),
        body="It tidies the build. " * 20,
        is_unlinked=True,
    )
    for number in range(4, 204)
)
CANDIDATE_IDS = tuple(work.id for work in CANDIDATES)
SEARCHED = replace(PLAN, work=(*PLAN.work, *CANDIDATES), search=WorkSearch(500, 2, CANDIDATE_IDS, CANDIDATE_IDS))
LONG_PLAN = replace(
    PLAN,
    theory=(
        *PLAN.theory,
        *(TheoryFact(FactId(f"T{number}"), PlanLineKind.TASK, "Another aim " * 16) for number in range(4, 90)),
    ),
)


def count_tokens(messages):
    return sum(len(message["content"]) for message in messages) // 4


def answer_in_full(messages):
    text = json.loads(answer_with_word_model(messages).body)["choices"][0]["message"]["content"]
    return make_completion_reply(text, count_tokens(messages))


def cut_prompts_at(context):
    def answer(messages):
        if count_tokens(messages) > context:
            return make_completion_reply('{"pairs": []}', prompt_tokens=context)
        return answer_in_full(messages)

    return answer


def cut_answer(messages):
    body = json.loads(make_completion_reply('{"pairs": []} would be', count_tokens(messages), 50).body)
    body["choices"][0]["finish_reason"] = "length"
    return Reply(body=json.dumps(body).encode())


@pytest.mark.slow
def test_cut_prompt_is_asked_again_with_the_candidates_that_fit(asking, provider):
    provider.behaviour = cut_prompts_at(8_192)

    finished = asking.run(replace(make_crew_job(), brief=SEARCHED))

    assert (finished.engine, finished.pairs) == (DraftAuthorKind.CREW, ((T2, W2),))
    assert [step.spent.calls for step in asking.steps] == [2, 1]


@pytest.mark.slow
def test_plan_is_divided_after_a_cut_answer(asking, provider):
    def answer(messages):
        return cut_answer(messages) if len(provider.asked) == 1 else answer_in_full(messages)

    provider.behaviour = answer

    finished = asking.run(replace(make_crew_job(), brief=LONG_PLAN))

    assert (finished.engine, finished.pairs) == (DraftAuthorKind.CREW, ((T2, W2),))
    assert count_tokens(provider.asked[1]) < 0.7 * count_tokens(provider.asked[0])


@pytest.mark.slow
@pytest.mark.parametrize(
    ("behaviour", "fault", "calls"),
    [(cut_answer, CrewFault.ANSWER_CUT, MAX_CUTS_IN_A_ROW), (cut_prompts_at(512), CrewFault.PROMPT_CUT, 1)],
)
def test_run_ends_soon_with_the_cut_as_its_reason_if_less_does_not_help(asking, provider, behaviour, fault, calls):
    provider.behaviour = behaviour

    finished = asking.run(replace(make_crew_job(), brief=SEARCHED))

    assert (finished.engine, finished.fault) == (DraftAuthorKind.TEMPLATE, fault)
    assert len(provider.asked) == calls


@pytest.mark.slow
def test_plan_with_too_many_parts_for_short_answers_is_asked_whole(asking, provider, monkeypatch):
    provider.behaviour = answer_in_full
    settings = asking.crew_settings
    monkeypatch.setattr(
        asking.crew_pool, "_settings", replace(settings, model=replace(settings.model, answer_tokens=120))
    )

    finished = asking.run(replace(make_crew_job(), brief=LONG_PLAN))

    assert (finished.engine, finished.pairs) == (DraftAuthorKind.CREW, ((T2, W2),))
    assert len(provider.asked) == 2


@pytest.mark.parametrize(
    ("fault", "setting"),
    [
        (CrewFault.PROMPT_CUT, "ECOS_LLM_CONTEXT"),
        (CrewFault.ANSWER_CUT, "ECOS_LLM_CONTEXT"),
        (CrewFault.ANSWER_LIMIT, "ECOS_LLM_ANSWER_TOKENS"),
    ],
)
def test_draft_says_what_was_cut_and_which_setting_helps(fault, setting):
    reason = str(explain_crew_fault(fault))

    assert "cut off" in reason
    assert re.findall(r"ECOS_\w+", reason) == [setting]
