"""All views name the same step, a merge does what they say, and whoever takes only the steps comes to an end."""

from random import Random

import pytest

from bot.basics.vocabulary import Permission
from bot.lab.sandbox import acts
from tests.choice import mark_long_except
from tests.features.agents.runs.joint_harness import API, WEB
from tests.features.agents.runs.run_harness import WAZAA
from tests.features.oversight.awareness.next_step import starts_harness as starts
from tests.features.oversight.awareness.next_step.story_harness import Story
from tests.features.oversight.awareness.next_step.world_harness import Flaw

pytestmark = pytest.mark.slow


def cause_conflict(world):
    pulls = world.list_open_pulls()
    if pulls:
        world.cause_conflict(pulls[-1])
    return bool(pulls)


def stop_runner(world):
    world.stop_runner()
    return True


def close_issue(world):
    issues = world.list_open_issues()
    if issues:
        world.drop_issue(issues[0])
    return bool(issues)


def close_issue_as_done(world):
    issues = world.list_open_issues()
    if issues:
        world.do(acts.CloseIssue, issues[-1])
    return bool(issues)


def close_pull(world):
    pulls = world.list_open_pulls()
    if pulls:
        world.do(acts.CloseIssue, pulls[0])
    return bool(pulls)


def push_failing_commit(world):
    pulls = world.list_open_pulls()
    if pulls:
        world.push(pulls[0], Flaw.FAILING_TEST)
    return bool(pulls)


def take_right_from_ecos(world):
    world.set_contents_right("read")
    return True


def take_right_from_author(world):
    world.bot.act(acts.SetRole("anna", WAZAA, starts.AUTHOR, Permission.READ))
    return True


MISHAPS = (
    cause_conflict,
    stop_runner,
    close_issue,
    close_issue_as_done,
    close_pull,
    push_failing_commit,
    take_right_from_ecos,
    take_right_from_author,
)


def draw_plan(dice, *, is_joint):
    repositories = (API, *dice.choices((API, WEB), k=dice.randrange(3)))
    return starts.start_plan(repositories, is_joint=is_joint, is_chain=dice.random() < 0.5)


def draw_persons_pull(dice):
    flaw = dice.choice((None, Flaw.FAILING_TEST, Flaw.FAILING_CI))
    return starts.start_persons_pull(flaw, is_tested_early=dice.random() < 0.6, has_issue=dice.random() < 0.5)


DRAWS = {
    "joint-plan": lambda dice: draw_plan(dice, is_joint=True),
    "plan": lambda dice: draw_plan(dice, is_joint=False),
    "batch": lambda dice: starts.start_batch(dice.randint(1, 3), is_script=dice.random() < 0.7),
    "copies": lambda dice: starts.start_copies(dice.randint(1, 3)),
    "persons-pull": draw_persons_pull,
}
STORIES = [f"{kind}-{number}" for number in range(20) for kind in DRAWS]


@pytest.mark.parametrize("seed", mark_long_except(STORIES, "joint-plan-0", "persons-pull-0"))
def test_person_who_takes_only_the_named_steps_comes_to_an_end(seed, monkeypatch, tmp_path):
    dice = Random(seed)
    world, item = DRAWS[seed.rpartition("-")[0]](dice)
    world.flaws = dice.choices((None, *Flaw), k=dice.randrange(4))
    world.has_ci = dice.random() < 0.7
    world.can_ci_start = dice.random() < 0.7
    story = Story(world, item, monkeypatch, tmp_path, dice)
    story.mishaps = dice.sample(MISHAPS, k=dice.randint(1, 3))

    story.play()
