"""The budget of a crew's run lets no call begin that it does not cover."""

from copy import replace

import pytest

from bot.crews.run_budget import BudgetExhausted, RunBudget
from bot.crews.settings import TokenPrice
from bot.record.draft import ModelUsage

PRICE = TokenPrice(1_000_000, 3_000_000)
TWO_CALLS = ModelUsage(calls=2, tokens=22, millis=9, micros=26)


@pytest.mark.parametrize(("resource", "words"), [("calls", "calls"), ("tokens", "tokens"), ("micros", "dollar")])
def test_call_is_refused_if_one_resource_is_short_after_the_earlier_reservations(resource, words):
    budget = RunBudget(replace(TWO_CALLS, **{resource: getattr(TWO_CALLS, resource) - 1}), PRICE)
    assert budget.reserve(10, 1) == ModelUsage(calls=1, tokens=11, micros=13)

    with pytest.raises(BudgetExhausted, match=words):
        budget.reserve(10, 1)


def test_real_use_replaces_the_reservation_and_its_time_shortens_the_next_call():
    budget = RunBudget(TWO_CALLS, PRICE)

    budget.settle_reservation(budget.reserve(10, 2), budget.compute_usage(4, 1, 6))

    assert budget.spent == ModelUsage(calls=1, tokens=5, millis=6, micros=7)
    assert budget.cap_time(100).millis == 3


def test_budget_of_money_allows_no_call_at_an_unknown_price():
    with pytest.raises(BudgetExhausted, match="nobody said"):
        RunBudget(TWO_CALLS, None).reserve(1, 1)
