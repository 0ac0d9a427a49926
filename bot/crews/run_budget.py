"""Tracks the budget of one crew run: a call's maximum cost is reserved before it, and its real cost booked after it.

The budget fails closed: a call without an answer stays paid, and no call is made that the budget does not
cover.
"""

from collections.abc import Sequence

from bot.crews.settings import UNBOUNDED, TokenPrice
from bot.record.draft import ModelUsage

NO_LIMIT_THRESHOLD_MICROS = UNBOUNDED // 2
"""If more money than this is left, no limit was set, however much has been spent."""


class BudgetExhausted(Exception):
    """Raised if the budget does not cover the next call, which is then not made. The message is one line for people."""


class RunBudget:
    """Counts the calls, tokens, time and money that one crew run has spent, against its allowance."""

    def __init__(self, allowance: ModelUsage, price: TokenPrice | None) -> None:
        self._allowance = allowance
        self._price = price
        self.spent = ModelUsage()

    def reserve(self, prompt_tokens: int, answer_tokens: int) -> ModelUsage:
        """Count the maximum cost of one call as spent, and return it. Raises :class:`BudgetExhausted`."""
        if self._price is None and self._allowance.micros < NO_LIMIT_THRESHOLD_MICROS:
            raise BudgetExhausted("there is a budget of money, but nobody said what the model costs")
        cost = self.compute_call_cost(prompt_tokens, answer_tokens)
        for resource, left, needed in self._list_remaining_and_needed(cost):
            if needed > left:
                show = format_dollars if resource == "dollars" else str
                raise BudgetExhausted(f"the budget of {resource} is used up: {show(left)} left, {show(needed)} needed")
        self.spent += cost
        return cost

    def covers(self, cost: ModelUsage) -> bool:
        """Return whether enough is left to reserve ``cost`` for a call."""
        return all(needed <= left for _, left, needed in self._list_remaining_and_needed(cost))

    def settle_reservation(self, reserved: ModelUsage, used: ModelUsage) -> ModelUsage:
        """Replace what was ``reserved`` for a call by what it ``used``, and return the latter."""
        self.spent = ModelUsage(
            *(
                spent_amount - reserved_amount + used_amount
                for spent_amount, reserved_amount, used_amount in zip(
                    *map(_list_amounts, (self.spent, reserved, used)), strict=True
                )
            )
        )
        return used

    @property
    def remaining(self) -> ModelUsage:
        return self._allowance.subtract(self.spent)

    def cap_time(self, millis: int) -> ModelUsage:
        """Return ``millis`` as a cost, reduced to the time that is left in the budget."""
        return ModelUsage(millis=millis).cap_at(self.remaining)

    def compute_usage(self, prompt_tokens: int, answer_tokens: int, millis: int) -> ModelUsage:
        """Return the cost of one finished call, including its time."""
        return self.compute_call_cost(prompt_tokens, answer_tokens) + ModelUsage(millis=millis)

    def compute_call_cost(self, prompt_tokens: int, answer_tokens: int) -> ModelUsage:
        """Return the cost of one call without its time, which is what the call reserves."""
        micros = self._price.compute_cost(prompt_tokens, answer_tokens) if self._price else 0
        return ModelUsage(1, prompt_tokens + answer_tokens, 0, micros)

    def _list_remaining_and_needed(self, cost: ModelUsage) -> Sequence[tuple[str, int, int]]:
        """Return for each resource its name, how much of it is left, and how much a call of this ``cost`` needs."""
        allowance = self._allowance
        spent = self.spent
        return (
            ("calls", allowance.calls - spent.calls, cost.calls),
            ("tokens", allowance.tokens - spent.tokens, cost.tokens),
            ("milliseconds", allowance.millis - spent.millis, 1),
            ("dollars", allowance.micros - spent.micros, cost.micros),
        )


def format_dollars(micros: int) -> str:
    """Format millionths of a dollar as dollars, exactly and with at least two decimals."""
    whole, fraction = divmod(max(0, micros), 1_000_000)
    return f"{whole}.{f'{fraction:06}'.rstrip('0'):0<2}"


def add_budget_advice(trouble: str, allowance: ModelUsage, left_of_run: ModelUsage) -> str:
    """Add to ``trouble`` which setting to raise, if it says that a budget is used up.

    A crew knows only its ``allowance``. Where that was less than ``left_of_run``, the day's budget was the limit.
    """
    for resource, unit, is_limited_by_day in (
        ("calls", "calls", allowance.calls < left_of_run.calls),
        ("tokens", "tokens", allowance.tokens < left_of_run.tokens),
        ("milliseconds", "seconds", allowance.millis < left_of_run.millis),
        ("dollars", "dollars", allowance.micros < left_of_run.micros),
    ):
        if f"the budget of {resource} is used up" in trouble:
            setting = "ECOS_LLM_DAY_BUDGET" if is_limited_by_day else "ECOS_LLM_RUN_BUDGET"
            return f"{trouble}; raise `{unit}` in {setting}, and restart ecos"
    return trouble


def _list_amounts(spent: ModelUsage) -> tuple[int, int, int, int]:
    return (spent.calls, spent.tokens, spent.millis, spent.micros)
