"""The planner answers a wish in real CrewAI, against a fake provider on loopback."""

from copy import replace

import pytest

from bot.crews.split_draft import IssueAtWork, SplitDraft, SplitInstructions
from tests.crews.roadmap import PLAN, make_crew_job
from tests.crews.split.script import join_message_contents, reply_in_order

BRIEF = replace(PLAN, text="Weigh the harvest.")


async def find_no_problem(question):
    return '{"problems": []}'


@pytest.mark.long
def test_wish_that_needs_no_new_issue_takes_one_call_and_no_critic(asking, provider):
    provider.behaviour = reply_in_order([{"issues": [], "left_out": [], "concerned": "api#2", "reply": "Yes."}])
    issue = IssueAtWork(BRIEF.target, "api#2", "begun", "Weigh", "Weigh it.", "It uses grams.")
    wish = SplitInstructions("Use kilos", None, (), (issue,))

    finished = asking.run(replace(make_crew_job(), ask=find_no_problem, brief=replace(BRIEF, wish=wish)))

    assert finished.proposal == SplitDraft((), (), concerned=("api#2",), reply="Yes.")
    [prompt] = map(join_message_contents, provider.asked)
    assert ("It uses grams." in prompt, '"concerned":[' in prompt) == (True, True)
