"""Builds the ``Audience`` for which the list of what needs the user is computed."""

from bot.orchestrator.say.audience import Audience


def view(harness):
    return Audience(
        harness.state, harness.history.get_text, "https://github.com", None, harness.now
    )
