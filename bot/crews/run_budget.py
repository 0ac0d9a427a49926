"""The budget of one run: the maximum cost of a call is reserved before it, and the real cost is booked after it.

It fails closed: a call without an answer stays paid, and no call is made that the budget does not cover.
"""

from collections.abc import Sequence

from bot.crews.settings import UNBOUNDED, Price
from bot.record.draft import ModelUsage

AMPLE = UNBOUNDED // 2
"""If more money than this is left, no limit was set, however much has been spent."""


class Exhausted(Exception):
    """The next call is not made. The message is one line for people."""


class RunBudget:
    def __init__(self, allowance: ModelUsage, price: Price | None) -> None:
        self._allowance = allowance
        self._price = price
        self.spent = ModelUsage()

    def reserve(self, prompt_tokens: int, answer_tokens: int) -> ModelUsage:
        """The maximum cost of one call; it counts as spent from now on. Raises :class:`Exhausted`."""
        if self._price is None and self._allowance.micros < AMPLE:
            raise Exhausted("there is a budget of money, but nobody said what the model costs")
        asked = self._cost(prompt_tokens, answer_tokens)
        for what, left, needed in self._left(asked):
            if needed > left:
                raise Exhausted(f"the budget of {what} is used up: {left} left, {needed} needed")
        self.spent += asked
        return asked

    def settle(self, reserved: ModelUsage, used: ModelUsage) -> ModelUsage:
        """Replace what was ``reserved`` for a call by what it ``used``, and return the latter."""
        self.spent = ModelUsage(
            *(s - r + u for s, r, u in zip(*map(_tuple, (self.spent, reserved, used)), strict=True))
        )
        return used

    @property
    def left(self) -> ModelUsage:
        return self._allowance.subtract(self.spent)

    def longest(self, millis: int) -> ModelUsage:
        """The time of a call that may take so long, as far as time is left."""
        return ModelUsage(millis=millis).cap_at(self.left)

    def used(self, prompt_tokens: int, answer_tokens: int, millis: int) -> ModelUsage:
        return self._cost(prompt_tokens, answer_tokens) + ModelUsage(millis=millis)

    def _cost(self, prompt_tokens: int, answer_tokens: int) -> ModelUsage:
        micros = self._price.of(prompt_tokens, answer_tokens) if self._price else 0
        return ModelUsage(1, prompt_tokens + answer_tokens, 0, micros)

    def _left(self, asked: ModelUsage) -> Sequence[tuple[str, int, int]]:
        left = self._allowance
        spent = self.spent
        return (
            ("calls", left.calls - spent.calls, asked.calls),
            ("tokens", left.tokens - spent.tokens, asked.tokens),
            ("milliseconds", left.millis - spent.millis, 1),
            ("millionths of a dollar", left.micros - spent.micros, asked.micros),
        )


def _tuple(spent: ModelUsage) -> tuple[int, int, int, int]:
    return (spent.calls, spent.tokens, spent.millis, spent.micros)
