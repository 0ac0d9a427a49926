"""Renders the lines of the brief, in which questions and blockers of agents appear."""

from bot.features.oversight.awareness import ranking
from bot.orchestrator.say.audience import Audience
from tests.features.agents.claims.harness import AgentHarness


def render_brief_lines(harness: AgentHarness) -> list[str]:
    """Return the lines of the brief, which lists the most important awareness signals."""
    audience = Audience(harness.state, harness.history.get_text, "https://github.com")
    return [
        ranking.render_signal(line.signal, audience)
        for line in ranking.select_brief_lines(ranking.list_signals(audience))
    ]
