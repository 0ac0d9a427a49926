"""Reads what the brief says about CI, and lists the requests that run a workflow again."""

from bot.features.oversight.awareness.ranking import list_signals, render_signal
from bot.lab.sandbox.journal import Requested
from bot.orchestrator.say.audience import Audience

PAGES = "https://github.com"
RULES = ("ci-not-started", "base-fails", "rerun", "unrepaired")


def read_brief(shift, language=None):
    audience = Audience(shift.state, shift.history.get_text, PAGES, None, shift.now)
    found = (signal for signal in list_signals(audience) if signal.rule in RULES)
    return [str(render_signal(signal, audience, language=language)) for signal in found]


def list_reruns(shift):
    requests = (entry for entry in shift.world.journal if isinstance(entry, Requested))
    return [request for request in requests if "/rerun" in request.path]
