"""The peer of ``fold``: the same items as aggregates of the ``eventsourcing`` library, replayed from SQLite.

Run it with the Python of ``make bench-peers``: python eventsourcing_replay.py DATABASE EVENTS. For each line on
its input, which is a number, it replays at least so many events, and prints how many and the CPU seconds.
"""

import os
import sys
import time
from collections.abc import Iterator

from eventsourcing.application import Application
from eventsourcing.domain import Aggregate, event

EVENTS_AN_AGGREGATE = 100
PAGE = 100
"""As with ecos, small pages are slightly faster than large ones."""


class Item(Aggregate):
    """Has the same data as an observed item of ecos."""

    def __init__(self, number: int) -> None:
        self.number = number
        self.state = self.title = self.body = ""
        self.updated_at = 0

    @event("Observed")
    def observe(self, state: str, title: str, body: str, updated_at: int) -> None:
        self.state, self.title, self.body, self.updated_at = state, title, body, updated_at


def main(database: str, events: int) -> None:
    os.environ |= {"PERSISTENCE_MODULE": "eventsourcing.sqlite", "SQLITE_DBNAME": database, "SQLITE_LOCK_TIMEOUT": "10"}
    application: Application = Application()
    for number in range(max(1, events // EVENTS_AN_AGGREGATE)):
        item = Item(number)
        for nth in range(EVENTS_AN_AGGREGATE - 1):
            item.observe("open", f"{nth:064x}", f"{nth:064x}", nth)
        application.save(item)
    pages = _replayed(application)
    for line in sys.stdin:
        start, folded = time.process_time(), 0
        while folded < int(line):
            folded += next(pages)
        print(folded, time.process_time() - start, flush=True)


def _replayed(application: Application) -> Iterator[int]:
    """Replay all events, again and again. Yields the size of each page."""
    while True:
        items: dict[object, Item | None] = {}
        after = 1
        while page := application.recorder.select_notifications(start=after, limit=PAGE):
            for notification in page:
                happened = application.mapper.to_domain_event(notification)
                items[happened.originator_id] = happened.mutate(items.get(happened.originator_id))
            after = page[-1].id + 1
            yield len(page)


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]))
