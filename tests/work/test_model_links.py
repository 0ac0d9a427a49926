"""A model's links count in what is shown, and in nothing that acts."""

import pytest

from bot.basics.vocabulary import Index, Instant, ItemKind, Relation
from bot.state.feature_tables.suggestions import PLAN_SUGGESTIONS, ModelVerdict, Suggestion
from bot.work.count import count_plan
from bot.work.plan import can_be_closed, compute_progress, find_contained_work, is_plan_open_with_all_work_done
from tests.features.plans.rollup.harness import PLAN
from tests.work.count_harness import CLOSED, MERGED, OPEN, PlanScene


def suggest(scene, item, verdict=ModelVerdict.CONFIRMED, *, solves=None):
    row = Suggestion(item, Instant(0), part=solves, implements_part=solves is not None, verdict=verdict)
    PLAN_SUGGESTIONS.put(scene.state, PLAN, (*PLAN_SUGGESTIONS.of(scene.state).get(PLAN, ()), row), Index(1))
    return item


@pytest.mark.parametrize(
    ("verdict", "state", "count", "is_closable"),
    [
        (ModelVerdict.CONFIRMED, OPEN, (1, 2, 0), False),
        (ModelVerdict.CONFIRMED, CLOSED, (2, 2, 0), False),
        (ModelVerdict.REJECTED, OPEN, (1, 1, 0), True),
        (None, OPEN, (1, 1, 0), True),
    ],
)
def test_only_confirmed_suggestion_counts_and_keeps_the_plan_open(verdict, state, count, is_closable):
    scene = PlanScene()
    part = scene.add_part(2, CLOSED)

    suggest(scene, scene.item(3, state=state), verdict)

    assert scene.count() == count
    assert can_be_closed(PLAN, scene.work) is is_closable
    assert is_plan_open_with_all_work_done(PLAN, scene.work) is (count[0] == count[1])
    assert compute_progress(PLAN, scene.work).items == find_contained_work(PLAN, scene.work).keys() == {part}


def test_model_link_that_a_person_has_stated_counts_once_and_lets_the_plan_close():
    scene = PlanScene()

    suggest(scene, scene.add_part(2, CLOSED))

    assert scene.count() == (1, 1, 0)
    assert can_be_closed(PLAN, scene.work)


@pytest.mark.parametrize(("issue_state", "pull_state", "count"), [(OPEN, MERGED, (0, 1, 0)), (CLOSED, OPEN, (1, 1, 1))])
def test_pull_request_that_a_model_links_for_an_issue_is_no_piece_and_fills_no_bar(issue_state, pull_state, count):
    scene = PlanScene()
    issue = scene.add_part(2, issue_state)

    pull = suggest(scene, scene.item(3, state=pull_state, kind=ItemKind.PULL_REQUEST), solves=issue)

    assert scene.count() == count
    assert count_plan(PLAN, scene.work).uncounted_pulls == (pull,)


def test_closed_issue_that_a_model_links_brings_its_open_part_once():
    scene = PlanScene()
    issue = suggest(scene, scene.item(2, state=CLOSED))

    suggest(scene, scene.add_part(3, OPEN, of=issue))

    assert scene.count() == (1, 1, 1)


def test_issue_and_its_pull_request_are_one_piece_if_a_model_links_both():
    scene = PlanScene()
    issue = suggest(scene, scene.item(2, state=OPEN))
    pull = suggest(scene, scene.item(3, state=OPEN, kind=ItemKind.PULL_REQUEST))

    scene.link(pull, Relation.IMPLEMENTS, issue)

    assert scene.count() == (0, 1, 0)


def test_model_link_settles_no_task():
    scene = PlanScene()
    scene.write_lines(())

    suggest(scene, scene.item(2, state=CLOSED))

    assert scene.count() == (1, 2, 0)
