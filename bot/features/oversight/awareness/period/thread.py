"""Gives the weekly digest its beginning. Pure."""

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId
from bot.features.agents.runs.turn import TurnCause
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS
from bot.features.oversight.awareness.next_step.finder import StepFinder
from bot.features.oversight.awareness.next_step.step import NextStep
from bot.features.oversight.awareness.period.status import PeriodStatus, build_period_status
from bot.features.oversight.awareness.period.texts import render_period_status
from bot.orchestrator.say.audience import Audience


class PreparedStatus(Record):
    """A status, and the ``audience`` for which it was built a moment before its comment is written."""

    period: PeriodStatus
    audience: Audience

    def is_safe_for(self, audience: Audience) -> bool:
        """Return whether nothing that it may name has been hidden from ``audience``, or deleted, since."""
        items = audience.state.items
        return self.audience.view == audience.view and all(item in items for item in self.audience.state.items)


def prepare_status(since: Instant, audience: Audience) -> PreparedStatus:
    """Build the status of all plans that the readers of a thread may see. With many plans, that is slow."""
    finder = StepFinder(audience, NO_LIVE_FACTS)

    def find_step(plan: IssueId) -> NextStep | None:
        step = finder.find_step(plan)
        # A comment follows from the log alone, which does not say whether a runner is there.
        return None if step.cause in (TurnCause.NO_RUNNER, TurnCause.NO_SCRIPT) else step

    return PreparedStatus(build_period_status(since, audience, find_step), audience)


def render_status_in_thread(since: Instant, audience: Audience, prepared: PreparedStatus | None = None) -> str:
    """Render the status of all plans that the readers of a thread may see."""
    if prepared is None or not prepared.is_safe_for(audience):
        prepared = prepare_status(since, audience)
    return render_period_status(prepared.period, audience, is_short=True)
