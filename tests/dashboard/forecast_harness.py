"""A plan with weeks of history, from which the dashboard makes a forecast."""

from copy import replace

from bot.basics.vocabulary import DAY, Instant, IssueId, ItemState, Relation
from bot.dashboard.forecast import Forecast, forecast_completion
from bot.orchestrator.say.audience import Audience
from bot.record.fact import ItemObserved
from tests.features.plans.rollup.harness import PLAN, RollUpScene

TODAY = 20_000
"""2024-10-04."""


class Plan(RollUpScene):
    """A plan with ten open items and ``weeks`` weeks of history, in each of which two items were finished on one day.

    All items were linked to the plan ``linked`` days before today.
    """

    def __init__(self, weeks: int = 20, linked: int = 0) -> None:
        super().__init__()
        self._linked_at = (TODAY - linked) * DAY
        self.item(1)
        self.done = [self.part(closed=7 * (nth // 2)) for nth in range(2 * weeks)]
        self.left = [self.part() for _ in range(10)]

    def part(self, opened: int = 300, closed: int | None = None, of: IssueId = PLAN) -> IssueId:
        """Add a sub-issue of ``of`` and return its id. ``opened`` and ``closed`` count days before today."""
        item_id = self.item(len(self.state.items) + 1, at=Instant((TODAY - opened) * DAY))
        if closed is not None:
            ended = replace(self.state.items[item_id], state=ItemState.CLOSED)
            self.tell(ItemObserved(ended, Instant((TODAY - closed) * DAY)))
        self.link(item_id, Relation.PART_OF, of, self._linked_at)
        return item_id

    def compute_forecast(self) -> Forecast:
        return forecast_completion(PLAN, Audience(self.state, self.titles.get, "", now=Instant(TODAY * DAY)))

    def weeks(self) -> int:
        p50 = self.compute_forecast().p50
        assert p50 is not None
        return round((p50 // DAY - TODAY) / 7)

    def refusal(self) -> str:
        said = self.compute_forecast()
        assert (said.p50, said.p85, said.record) == (None, None, "")
        return said.summary
