"""Each kind of step is brought about once, and every view must show it."""

import pytest

from bot.features.oversight.awareness.next_step.step import StepKind
from bot.lab.sandbox import acts
from tests.features.oversight.awareness.next_step.starts_harness import start_batch, start_plan
from tests.features.oversight.awareness.next_step.story_harness import Story
from tests.features.oversight.awareness.next_step.world_harness import Flaw


def finish_issue(flaw=None, *, can_ci_start=True):
    world, plan = start_plan()
    world.flaws = [flaw]
    world.has_ci = True
    world.can_ci_start = can_ci_start
    world.work()
    return world, plan


def merge_by_hand():
    world, plan = finish_issue()
    world.do(acts.MergePull, *world.list_open_pulls())
    return world, plan


def close_plan():
    world, plan = merge_by_hand()
    world.do(acts.CloseIssue, plan)
    return world, plan


CASES = {
    StepKind.APPROVE: start_batch,
    StepKind.UNBLOCK: lambda: finish_issue(Flaw.QUESTION),
    StepKind.REPAIR: lambda: finish_issue(Flaw.OBJECTION),
    StepKind.FIX: lambda: finish_issue(can_ci_start=False),
    StepKind.MERGE: finish_issue,
    StepKind.CLOSE: merge_by_hand,
    StepKind.WAIT: start_plan,
    StepKind.NONE: close_plan,
}


def test_each_kind_of_step_has_a_case():
    assert set(CASES) == set(StepKind)


@pytest.mark.slow
@pytest.mark.parametrize("kind", CASES)
def test_every_view_shows_the_step(kind, monkeypatch, tmp_path):
    story = Story(*CASES[kind](), monkeypatch, tmp_path)

    assert story.look().kind is kind
