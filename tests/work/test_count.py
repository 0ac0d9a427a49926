"""What counts towards the progress of a plan, and what is only shown beside it."""

import pytest

from bot.basics.vocabulary import ItemKind, Relation
from bot.work.count import count_filled_cells, count_plan
from bot.work.plan import can_be_closed, find_contained_work, find_remaining_items
from tests.features.plans.rollup.harness import PLAN
from tests.work.count_harness import CLOSED, MERGED, OPEN, PlanScene


@pytest.mark.parametrize(("kind", "state"), [(ItemKind.ISSUE, CLOSED), (ItemKind.PULL_REQUEST, MERGED)])
@pytest.mark.parametrize(
    ("lines", "pieces"),
    [
        ([(2,), (2,), (3,), (2,)], [(2,), (3,), (4,)]),
        ([(2, 3), (3, 2)], [(2, 3), (4,)]),
        ([(2, 3), (2,), (3,)], [(2,), (3,), (4,)]),
        ([(2,), (3,), (2, 3)], [(2,), (3,), (4,)]),
        ([(2, 3), (3, 4)], [(2, 3), (4,)]),
        ([(2, 3, 4), (3,)], [(2, 4), (3,)]),
    ],
)
def test_item_that_several_lines_name_is_in_one_piece(kind, state, lines, pieces):
    scene = PlanScene()
    for number in (2, 3, 4):
        scene.add_part(number, state, kind)
    scene.write_lines(*lines)

    assert [tuple(item.number for item in piece.items) for piece in count_plan(PLAN, scene.work).pieces] == pieces


@pytest.mark.parametrize(
    ("states", "count"),
    [([MERGED, MERGED], (2, 2, 0)), ([MERGED, OPEN], (1, 2, 0)), ([MERGED, CLOSED], (1, 1, 0)), ([CLOSED], (0, 0, 0))],
)
def test_pull_requests_with_the_plan_in_their_title_count_if_it_has_no_other_work(states, count):
    scene = PlanScene()
    for number, state in enumerate(states, start=2):
        scene.add_pull_with_plan_in_title(number, state)

    assert scene.count() == count
    assert not count_plan(PLAN, scene.work).uncounted_pulls


@pytest.mark.parametrize("other_work", ["sub-issue", "checkbox"])
def test_pull_request_with_the_plan_in_its_title_is_only_shown_beside_other_work(other_work):
    scene = PlanScene()
    pull = scene.add_pull_with_plan_in_title(2, MERGED)
    if other_work == "checkbox":
        scene.write_lines(())
    else:
        scene.add_part(3, OPEN)

    assert scene.count() == (0, 1, 0)
    assert count_plan(PLAN, scene.work).uncounted_pulls == (pull,)


def test_pull_request_for_the_plan_that_closes_one_of_its_issues_is_not_listed_beside_the_total():
    scene = PlanScene()
    scene.link(scene.add_pull_with_plan_in_title(2, OPEN), Relation.CLOSES, scene.add_part(3, OPEN))

    assert not count_plan(PLAN, scene.work).uncounted_pulls


def test_pull_request_with_the_plan_in_its_title_counts_beside_dropped_work():
    scene = PlanScene()
    scene.add_pull_with_plan_in_title(2, MERGED)
    scene.add_part(3, CLOSED, ItemKind.PULL_REQUEST)

    assert scene.count() == (1, 1, 0)


def test_ordinary_issue_gets_no_count_from_the_title_of_its_pull_request():
    scene = PlanScene(is_master=False)
    scene.add_pull_with_plan_in_title(2, MERGED)

    assert scene.count() == (0, 0, 0)


@pytest.mark.parametrize("state", [OPEN, MERGED])
def test_pull_request_that_counts_by_its_title_is_no_work_to_act_on_and_does_not_finish_the_plan(state):
    scene = PlanScene()
    scene.add_pull_with_plan_in_title(2, state)

    assert count_plan(PLAN, scene.work).total == 1
    assert not find_contained_work(PLAN, scene.work)
    assert not find_remaining_items(PLAN, scene.work)
    assert not can_be_closed(PLAN, scene.work)


def test_unticked_checkbox_beside_a_finished_sub_issue_is_also_open():
    scene = PlanScene()
    scene.add_part(2, CLOSED)
    scene.write_lines((2,), ())

    assert scene.count() == (1, 1, 1)


def test_open_issue_below_a_closed_sub_issue_is_also_open_once_with_its_pull_request():
    scene = PlanScene()
    inner_plan = scene.add_part(2, CLOSED)
    issue = scene.add_part(3, OPEN, of=inner_plan)
    scene.link(scene.add_part(4, OPEN, ItemKind.PULL_REQUEST, of=inner_plan), Relation.CLOSES, issue)

    assert scene.count() == (1, 1, 1)


@pytest.mark.parametrize(
    ("done", "total", "also_open", "filled"), [(0, 0, 0, 0), (3, 3, 0, 12), (3, 3, 1, 9), (999, 999, 1, 11)]
)
def test_bar_is_full_only_if_nothing_is_open(done, total, also_open, filled):
    assert count_filled_cells(12, done=done, total=total, also_open=also_open) == filled
