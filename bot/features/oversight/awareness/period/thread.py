"""Gives the weekly digest its beginning. Pure."""

from bot.basics.vocabulary import Instant, IssueId
from bot.features.agents.runs.turn import TurnCause
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS
from bot.features.oversight.awareness.next_step.finder import StepFinder
from bot.features.oversight.awareness.next_step.step import NextStep
from bot.features.oversight.awareness.period.status import build_period_status
from bot.features.oversight.awareness.period.texts import render_period_status
from bot.orchestrator.say.audience import Audience


def render_status_in_thread(since: Instant, audience: Audience) -> str:
    """Render the status of all plans that the readers of a thread may see."""
    finder = StepFinder(audience, NO_LIVE_FACTS)

    def find_step(plan: IssueId) -> NextStep | None:
        step = finder.find_step(plan)
        # A comment follows from the log alone, which does not say whether a runner is there.
        return None if step.cause in (TurnCause.NO_RUNNER, TurnCause.NO_SCRIPT) else step

    return render_period_status(build_period_status(since, audience, find_step), audience, is_short=True)
