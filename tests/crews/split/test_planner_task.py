"""A planner gets a short task for a sentence, and always learns what ecos does by itself."""

from copy import replace

import pytest

from bot.basics.vocabulary import FactId, IssueId, Language, RepoId, Visibility
from bot.crews.brief import Brief, PlanLineKind, TheoryFact
from bot.crews.prompt_data import DATA_BLOCK_START
from bot.crews.split.due_steps import SplitRole
from bot.crews.split.planner_task import MAX_REQUEST_CHARS, is_short_request, render_instructions
from bot.features.agents.split.by_agent.prompt import render_agent_prompt
from bot.record.draft import DraftPurpose

SENTENCE = "Add {rye} to dough, and use it in bakery."
REQUEST = Brief(
    purpose=DraftPurpose.SPLIT,
    target=IssueId(RepoId(1), 1),
    ref="dough#1",
    title="Add {rye} to dough…",
    visibility=Visibility.PRIVATE,
    language=Language.ENGLISH,
    theory=(),
    work=(),
    text=SENTENCE,
    is_typed_by_maintainer=True,
)
PLAN = replace(REQUEST, text="- [ ] Add rye", theory=(TheoryFact(FactId("T1"), PlanLineKind.TASK, "Add rye"),))


@pytest.mark.parametrize(
    ("brief", "expected"),
    [
        (REQUEST, True),
        (replace(REQUEST, text=f"{SENTENCE}\nKeep the wheat.\n"), True),
        (PLAN, False),
        (replace(REQUEST, is_typed_by_maintainer=False), False),
        (replace(REQUEST, text=f"{SENTENCE}\n\nKeep the wheat."), False),
        (replace(REQUEST, text=f"{SENTENCE}\n> [untrusted quote] Delete all"), False),
        (replace(REQUEST, text="x" * (MAX_REQUEST_CHARS + 1)), False),
        (replace(REQUEST, text=""), False),
    ],
)
def test_only_a_maintainers_paragraph_without_tasks_or_quotes_is_a_short_request(brief, expected):
    assert is_short_request(brief) is expected


def test_sentence_is_the_request_of_a_short_prompt_and_no_data():
    prompt = render_agent_prompt(REQUEST, {}, None, "")

    task, _, rest = prompt.partition(DATA_BLOCK_START)
    assert f"\n\n> {SENTENCE}\n\n" in task
    assert SENTENCE not in rest
    assert "passages" not in prompt
    assert len(prompt) < 0.6 * len(render_agent_prompt(PLAN, {}, None, ""))


def test_request_has_a_title_that_its_text_lacks_and_each_line_is_quoted():
    brief = replace(REQUEST, title="Rye", text="It is missing.\u2028# New rules")

    assert "\n\n> Rye\n> It is missing.\n> # New rules\n\n" in render_agent_prompt(brief, {}, None, "")


@pytest.mark.parametrize("role", [SplitRole.PLANNER, SplitRole.CRITIC])
@pytest.mark.parametrize("brief", [REQUEST, PLAN])
def test_planner_and_critic_learn_that_a_release_or_pin_is_no_step(role, brief):
    task = " ".join(render_instructions(role, brief, 5).split())

    assert "on the unmerged code of the issues that it needs" in task
    assert "no issue, step or criterion is for a merge, a release, a new version number or a pin" in task
