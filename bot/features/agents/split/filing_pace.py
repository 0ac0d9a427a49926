"""Says how many issues of approved splits wait for their turn at GitHub, and about when the last will be filed."""

from collections import Counter
from collections.abc import Callable

from bot.basics.record import Record
from bot.basics.vocabulary import Duration, Instant, IssueId
from bot.features.agents.split.writes import FilePart
from bot.github.limits import format_end_of_wait
from bot.github.pacer import Pacer
from bot.state.model import State
from bot.state.reachability import is_action_out_of_reach

SHORTEST_TOLD_FILING = Duration(15_000)
"""A filing that ends sooner is not worth a sentence."""


class Filing(Record):
    """The issues that ecos has yet to file."""

    count: int
    until: Instant

    def describe(self, now: Instant) -> str | None:
        """Return a sentence for the user, or None if the filing is nearly over."""
        if self.until < now + SHORTEST_TOLD_FILING:
            return None
        issues = "1 more issue" if self.count == 1 else f"{self.count} more issues"
        end = format_end_of_wait(self.until)
        return f"ecos files {issues} as fast as GitHub's rate limit allows, until about {end}."


def estimate_filing(
    state: State, pacer: Pacer, now: Instant, is_wanted: Callable[[IssueId], bool] = lambda _: True
) -> Filing | None:
    """Estimate the filing of the plans that ``is_wanted`` accepts, or return None if none waits for GitHub's pace.

    A plan is left out while something else holds one of its issues, and so all after it.
    """
    counts = Counter[IssueId]()
    stuck_plans = set[IssueId]()
    for pending in state.outbox.values():
        if not isinstance(pending.action, FilePart) or pending.settle_at is not None:
            continue
        plan = pending.action.item
        counts[plan] += 1
        if pending.postponed or is_action_out_of_reach(pending, state):
            stuck_plans.add(plan)
    plans = [plan for plan in counts if plan not in stuck_plans and is_wanted(plan)]
    if not plans:
        return None
    count = sum(counts[plan] for plan in plans)
    return Filing(count, pacer.estimate_end_of_issues(state.repositories[plans[0].repo].installation, count, now))
