"""The cases in which a random story has found views that disagreed."""

import pytest

from bot.features.agents.runs.turn import TurnCause
from bot.features.oversight.awareness.next_step.step import StepKind
from bot.lab.sandbox import acts
from tests.features.oversight.awareness.next_step.starts_harness import start_persons_pull, start_plan
from tests.features.oversight.awareness.next_step.story_harness import Story
from tests.features.oversight.awareness.next_step.world_harness import Flaw

pytestmark = pytest.mark.slow


def test_brief_knows_that_no_runner_takes_the_repair_after_a_stopped_merge(monkeypatch, tmp_path):
    world, pull = start_persons_pull(Flaw.FAILING_TEST, is_tested_early=False)
    story = Story(world, pull, monkeypatch, tmp_path)
    world.rest()
    story.terminal.run("merge", pull)
    world.stop_runner()

    story.terminal.run("repair", pull)

    assert story.look().cause is TurnCause.NO_RUNNER


def test_comment_says_that_the_plan_can_be_closed_if_its_issue_closes_before_the_merge(monkeypatch, tmp_path):
    world, plan = start_plan(is_joint=False)
    story = Story(world, plan, monkeypatch, tmp_path)
    world.work()
    world.do(acts.CloseIssue, *world.list_open_issues())
    world.rest()

    world.do(acts.MergePull, *world.list_open_pulls())

    assert story.look().kind is StepKind.CLOSE
