"""How the search for a plan's work weighs the words of an item and the time at which it was opened."""

import pytest

from bot.basics.vocabulary import DAY, Instant, IssueId, ItemKind, ItemState, RepoId, TextId, UserId
from bot.features.plans.suggestions.plan_search import compute_nearness, merge_rankings
from bot.record.snapshots import Actor, ItemSnapshot


def make_item(number: int, days_after_plan: int, kind: ItemKind = ItemKind.ISSUE) -> ItemSnapshot:
    opened = Instant((1_000 + days_after_plan) * DAY)
    return ItemSnapshot(
        id=IssueId(RepoId(1), number),
        kind=kind,
        state=ItemState.OPEN,
        title=TextId("title"),
        body=None,
        author=Actor(UserId(1), "anna"),
        created_at=opened,
        updated_at=opened,
    )


PLAN = make_item(100, 0)


def rank_numbers(days_by_number: dict[int, int], similarities_by_number: dict[int, float]) -> list[int]:
    items = [make_item(number, days) for number, days in days_by_number.items()]
    similarities = {
        item.id: similarities_by_number[item.id.number] for item in items if item.id.number in similarities_by_number
    }
    return [item.number for item in merge_rankings(PLAN, items, similarities)]


@pytest.mark.parametrize(
    ("days_after_plan", "kind", "nearness"),
    [
        (0, ItemKind.ISSUE, 1),
        (14, ItemKind.ISSUE, 0.526),
        (365, ItemKind.ISSUE, 0.25),
        (-1, ItemKind.ISSUE, 0.948),
        (-14, ItemKind.ISSUE, 0.210),
        (0, ItemKind.PULL_REQUEST, 0.6),
        (-365, ItemKind.PULL_REQUEST, 0.06),
    ],
)
def test_nearness_is_lower_for_later_items_older_items_and_pull_requests(
    days_after_plan: int, kind: ItemKind, nearness: float
) -> None:
    assert compute_nearness(make_item(1, days_after_plan, kind), PLAN) == pytest.approx(nearness, abs=0.001)


def test_ranking_gives_every_fourth_place_to_a_similar_item_however_old() -> None:
    days_by_number = {1: -300, 2: -300, 15: 5, 14: 4, 13: 3, 12: 2, 11: 1}

    assert rank_numbers(days_by_number, {1: 0.8, 2: 0.9}) == [2, 11, 12, 13, 1, 14, 15]


def test_pull_requests_that_match_well_and_came_months_later_rank_above_the_chores_of_the_first_days() -> None:
    chores = [make_item(number, 1, kind) for number, kind in enumerate([*ItemKind] * 10, start=101)]
    pulls = [make_item(number, 120, ItemKind.PULL_REQUEST) for number in range(200, 210)]

    ranked = merge_rankings(PLAN, [*chores, *pulls], {pull.id: 0.7 for pull in pulls})

    assert ranked[:10] == [pull.id for pull in pulls]


def test_late_pull_request_gets_the_place_by_words_before_a_slightly_more_similar_item_that_time_finds() -> None:
    near_issue, late_pull = make_item(1, 0), make_item(2, 120, ItemKind.PULL_REQUEST)

    assert merge_rankings(PLAN, [near_issue, late_pull], {near_issue.id: 0.35, late_pull.id: 0.3})[0] == late_pull.id


def test_ranking_lists_an_item_once_if_it_is_best_by_words_and_by_time() -> None:
    assert rank_numbers({3: 3, 2: 2, 1: 1}, {1: 0.9}) == [1, 2, 3]


def test_ranking_orders_items_of_one_day_by_their_words() -> None:
    assert rank_numbers({1: 0, 2: 0, 3: 0, 4: 0}, {2: 0.1, 3: 0.2, 4: 0.3}) == [4, 3, 2, 1]


def test_ranking_of_no_items_is_empty() -> None:
    assert rank_numbers({}, {}) == []
