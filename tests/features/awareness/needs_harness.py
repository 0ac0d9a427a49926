"""Helpers that ``test_needs.py`` shares with other tests."""

from bot.orchestrator.say.audience import Audience


def view(harness):
    return Audience(
        harness.state, harness.history.get_text, "https://github.com", None, harness.now
    )
