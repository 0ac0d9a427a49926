"""Collects the messages that ``ecos up`` would send for a simulated bot."""

from bot.basics.record import replace
from bot.cli.notify.outbox import Outbox
from bot.cli.notify.record import AddressRecord
from bot.cli.notify.wording import render_message
from bot.features.oversight.awareness.needs import list_needs
from bot.features.oversight.awareness.news.events import list_events
from tests.features.oversight.awareness.needs_harness import view

DASHBOARD = "http://127.0.0.1:8040"


class Phone:
    """An address for which messages are turned on now."""

    def __init__(self, harness):
        self.harness = harness
        self.outbox = Outbox(AddressRecord(harness.now))
        assert self.read() == []

    def read(self, after=0):
        """Let the time ``after`` pass, and return the new messages."""
        harness = self.harness
        harness.wait(after)
        audience = view(harness)
        live = replace(harness.collect_live_facts(), dashboard_url=DASHBOARD)
        events = list_events(list_needs(audience, live), audience)
        self.outbox.observe(events, harness.state.repositories, harness.now)
        due = iter(lambda: self.outbox.take_next(harness.now), [])
        return ["\n".join(render_message(group, audience, DASHBOARD)) for group in due]
