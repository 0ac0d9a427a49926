"""Lists the causes of an item's ``ready`` events."""

from bot.messaging.events.reader import EventReader
from bot.record.clients import ApiTokenGrant
from tests.features.agents.claims.harness import AgentHarness


def list_ready_event_causes(harness: AgentHarness, grant: ApiTokenGrant, item: str) -> list[str | None]:
    """Return, for each ``ready`` event of ``item``, the item that had blocked it, or None."""
    while harness.feed.entries_behind:
        harness.feed._process_next_entry()
    reader = EventReader(harness.feed, harness._runner.access, grant, frozenset({"ready"}))
    events = []
    while page := harness.run(reader.read()):
        events += [event for event in page if str(event.item) == f"gerivdb/{item}"]
    return [event.other and str(event.other).removeprefix("gerivdb/") for event in events]
