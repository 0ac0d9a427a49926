"""The cases in which a random story has found views that disagreed."""

import pytest

from bot.basics.vocabulary import Permission
from bot.features.agents.runs.turn import TurnCause
from bot.features.oversight.awareness.next_step.step import StepKind
from bot.lab.sandbox import acts
from tests.features.agents.runs.joint_harness import API, WEB
from tests.features.agents.runs.run_harness import WAZAA
from tests.features.oversight.awareness.next_step.starts_harness import (
    AUTHOR,
    start_batch,
    start_persons_pull,
    start_plan,
)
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


def test_plan_is_in_review_while_the_pull_request_of_its_closed_issue_is_open(monkeypatch, tmp_path):
    world, plan = start_plan()
    story = Story(world, plan, monkeypatch, tmp_path)
    world.work()

    world.do(acts.CloseIssue, *world.list_open_issues())

    assert story.look().kind is StepKind.MERGE
    assert "1 of 1 ready for review" in story.terminal.read_text("plan", plan)
    assert "Close it" not in story.terminal.read_text("plan", plan)


def test_comment_soon_says_that_the_script_of_an_approved_batch_does_not_run(monkeypatch, tmp_path):
    world, plan = start_batch(3)
    story = Story(world, plan, monkeypatch, tmp_path)
    world.stop_runner()

    world.bot.comment("anna", plan, "/ecos approve")

    assert story.look().cause is TurnCause.NO_SCRIPT


def test_dropped_work_that_holds_back_its_library_is_the_step(monkeypatch, tmp_path):
    world, plan = start_plan((API, WEB), is_chain=True)
    story = Story(world, plan, monkeypatch, tmp_path)
    world.work()
    world.rest()
    world.work()

    world.drop_issue(world.issues[-1])

    assert story.look().cause is TurnCause.DROPPED_WORK


def test_plan_whose_work_is_all_dropped_is_among_the_needs(monkeypatch, tmp_path):
    world, plan = start_plan()
    story = Story(world, plan, monkeypatch, tmp_path)
    world.rest()

    world.drop_issue(*world.issues)

    assert story.look().cause is TurnCause.NOT_CLOSED
    assert "all its work was dropped" in story.look().words


def test_pull_request_of_a_closed_issue_is_among_the_needs_if_its_ci_does_not_start(monkeypatch, tmp_path):
    world, plan = start_plan()
    story = Story(world, plan, monkeypatch, tmp_path)
    world.has_ci = True
    world.can_ci_start = False
    world.work()

    world.do(acts.CloseIssue, *world.issues)

    assert story.look().kind is StepKind.FIX


def test_no_agent_is_promised_for_a_repair_once_the_author_may_not_write(monkeypatch, tmp_path):
    world, pull = start_persons_pull(Flaw.FAILING_TEST, is_tested_early=False)
    story = Story(world, pull, monkeypatch, tmp_path)
    world.rest()
    story.terminal.run("merge", pull)
    world.stop_runner()
    story.terminal.run("repair", pull)

    world.bot.act(acts.SetRole("anna", WAZAA, AUTHOR, Permission.READ))
    world.has_runner = True

    assert story.look().kind not in (StepKind.WAIT, StepKind.UNBLOCK)
    story.play()
