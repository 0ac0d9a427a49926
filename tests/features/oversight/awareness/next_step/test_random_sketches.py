"""What holds for each step of a plan that is drawn without a bot. ``test_random_stories.py`` has the same with one."""

from functools import cache
from random import Random

import pytest

from bot.basics.vocabulary import Language
from bot.features.agents.runs.turn import Mover, TurnCause
from bot.features.oversight.awareness.next_step.step import StepKind
from bot.features.oversight.awareness.next_step.wording import describe_step
from bot.features.oversight.review.plan_comment.opening import select_turns
from tests.features.oversight.awareness.next_step.sketch_harness import (
    FLAWS_OF_CODE,
    PLAN,
    build_desk,
    draw_sketch,
    find_pull,
    find_step,
    judge,
    list_turns,
    take_step,
)

SEEDS = range(200)
MAX_STEPS = 40


@cache
def list_moments():
    """List each sketch, with its step, on the ways from the drawn ones to their ends."""
    steps = {}
    for seed in SEEDS:
        sketch = draw_sketch(Random(seed))
        while sketch not in steps:
            steps[sketch] = find_step(sketch)
            if steps[sketch].kind is not StepKind.NONE:
                sketch = take_step(sketch, steps[sketch])
    return steps


def select_moments(*kinds):
    return [(sketch, step) for sketch, step in list_moments().items() if step.kind in kinds]


def test_sketches_have_each_kind_of_step():
    assert {step.kind for step in list_moments().values()} == set(StepKind)


def test_steps_lead_to_a_closed_plan_and_none_comes_twice_in_a_row():
    steps = list_moments()
    for seed in SEEDS:
        sketch = draw_sketch(Random(seed))
        for _ in range(MAX_STEPS):
            step = steps[sketch]
            if step.kind is StepKind.NONE:
                break
            sketch = take_step(sketch, step)
            assert steps[sketch] != step, seed
        assert sketch.is_closed, seed
        assert not sketch.pulls, seed


@pytest.mark.parametrize("language", Language)
def test_each_step_but_the_last_has_words_and_a_button(language):
    audience = build_desk().audience
    steps = {(step.kind, step.item, step.cause, step.halt, step.doubt): step for step in list_moments().values()}

    for step in steps.values():
        description = describe_step(step, audience, language)

        assert bool(description.words) == bool(description.button) == (step.kind is not StepKind.NONE), step


def test_plan_can_merge_just_what_the_judge_does_not_stop():
    for sketch, step in list_moments().items():
        assert [*step.merge.mergeable] == [pull for pull, stop in judge(sketch.pulls).items() if not stop], sketch


def test_merge_is_named_only_for_what_the_judge_lets_pass_and_no_agent_changes():
    for sketch, step in select_moments(StepKind.MERGE):
        pulls = sketch.pulls if step.item == PLAN else (find_pull(sketch, step.item),)
        assert not any(judge(pulls).values()), sketch
        assert not any(row.repair for row in pulls), sketch


def test_repair_is_named_only_for_a_fault_that_an_agent_may_and_can_mend():
    for sketch, step in select_moments(StepKind.REPAIR):
        row = find_pull(sketch, step.item)
        assert row.may_be_repaired, sketch
        assert row.flaw in FLAWS_OF_CODE or row.doubt, sketch
        assert not row.repair, sketch


def test_wait_is_named_only_while_somebody_else_moves():
    for sketch, step in select_moments(StepKind.WAIT):
        assert step.mover is not Mover.PERSON, sketch
        assert sketch.is_requested if step.cause is TurnCause.MERGING else step.turns[0] in list_turns(sketch), sketch


def test_turns_that_the_plans_comment_stores_give_the_same_step():
    for sketch, step in list_moments().items():
        stored = find_step(sketch, select_turns(step))

        assert (stored.kind, stored.item, stored.can_merge) == (step.kind, step.item, step.can_merge), sketch
