"""Whose turn it is at a plan between its approval and its first filed issue."""

import pytest

from bot.features.agents.runs.turns.finder import TIME_TO_READ, TurnFinder
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS
from bot.features.agents.split_drafts.facts import SPLITS, Split, SplitPart
from bot.orchestrator.say.audience import Audience
from tests.state.harness import ISSUE, NOW, build_state


@pytest.mark.parametrize("is_underway", [True, False])
def test_plan_of_one_sentence_is_not_taken_for_work_while_its_issues_are_filed(is_underway):
    state = build_state((SPLITS, ISSUE, Split("draft", "body", None, NOW, (), underway=is_underway)))
    work = Audience(state, lambda _: None, "", None, NOW).work

    assert (TurnFinder(work, NO_LIVE_FACTS).find_turn(ISSUE).cause == "catching-up") == is_underway


@pytest.mark.parametrize(("age", "is_catching_up"), [(0, True), (TIME_TO_READ, False)])
def test_plan_is_not_taken_for_work_while_its_filed_issues_have_no_link_yet(age, is_catching_up):
    known_part = SplitPart("N1", ISSUE.repo, item=ISSUE)
    state = build_state((SPLITS, ISSUE, Split("draft", "body", None, NOW - age, (known_part,), underway=False)))
    work = Audience(state, lambda _: None, "", None, NOW).work

    assert (TurnFinder(work, NO_LIVE_FACTS).find_turn(ISSUE).cause == "catching-up") == is_catching_up
