"""Tracks how long each member's streams are.

Each member numbers the changes of its streams' lengths. The others keep a copy, and ask only for what has
changed.
"""

from collections.abc import Mapping
from itertools import takewhile

from bot.consensus.gossip.messages import (
    MAX_CONTENT_BYTES,
    Ask,
    LengthsVersion,
    Report,
    StreamId,
    StreamLength,
    estimate_row_bytes,
)

_MAX_DELETED_STREAMS = 1_000
"""How many deleted streams are remembered. With more, a new epoch begins without them."""


def count_missing_updates(lengths: Mapping[str, int], other_lengths: Mapping[str, int]) -> int:
    """Return how many updates of a topic ``other_lengths`` has beyond ``lengths``. Both map origins to lengths."""
    return sum(max(0, length - lengths.get(origin, 0)) for origin, length in other_lengths.items())


class LengthChangeLog:
    """Numbers the changes of this member's own stream lengths. A deleted stream has length 0."""

    def __init__(self, epoch: int) -> None:
        self._epoch = epoch
        self._change_count = 0
        self._topics: dict[str, dict[str, int]] = {}
        self._latest_changes: dict[StreamId, tuple[int, int]] = {}

    @property
    def version(self) -> LengthsVersion:
        return self._epoch, self._change_count

    def refresh(self, lengths: Mapping[str, Mapping[str, int]]) -> None:
        """Record each difference between ``lengths`` and the lengths of the last call as a numbered change."""
        if lengths == self._topics:
            return
        if len(self._latest_changes) > sum(map(len, lengths.values())) + _MAX_DELETED_STREAMS:
            self._epoch, self._topics, self._latest_changes = self._epoch + 1, {}, {}
        self._change_count += 1  # a new topic without streams is a change too
        for topic in {**self._topics, **lengths}:
            if self._topics.get(topic) != lengths.get(topic):
                self._record_topic_changes(topic, self._topics.pop(topic, {}), lengths.get(topic, {}))
                if topic in lengths:
                    self._topics[topic] = dict(lengths[topic])

    def _record_topic_changes(self, topic: str, old: Mapping[str, int], new: Mapping[str, int]) -> None:
        for origin in {**old, **new}:
            if old.get(origin, 0) != new.get(origin, 0):
                self._change_count += 1
                # Keeps the rows in the order of their changes.
                self._latest_changes.pop((topic, origin), None)
                self._latest_changes[topic, origin] = self._change_count, new.get(origin, 0)

    def build_report(self, ask: Ask) -> Report:
        """Answer ``ask`` with the lengths that changed after the asker's version, as many as fit into a message."""
        since = ask.since[1] if ask.since[0] == self._epoch else 0
        newer = [*takewhile(lambda row: row[1][0] > since, reversed(self._latest_changes.items()))]
        rows: list[StreamLength] = []
        bytes_left = MAX_CONTENT_BYTES
        for stream, (number, length) in reversed(newer):
            bytes_left -= estimate_row_bytes(stream)
            if bytes_left < 0:
                return Report(ask.ticket, since, (self._epoch, number - 1), rows, more=True)
            rows.append((stream, length))
        return Report(ask.ticket, since, self.version, rows, more=False)


class PeerLengths:
    """This member's copy of another member's stream lengths."""

    def __init__(self) -> None:
        self.topics: dict[str, dict[str, int]] = {}
        self.version: LengthsVersion = (0, 0)
        self.confirmed_at: int | None = None
        """The time at which the copy was last known to be right, or None if it never was."""
        self.ticket = 0
        """The ticket of the question whose answer last confirmed the copy."""

    def apply_report(self, report: Report, now: int) -> bool:
        """Update the copy from ``report``, and return whether the report was new."""
        if report.since == 0 and report.version[0] != self.version[0]:
            self.topics, self.version, self.confirmed_at = {}, (report.version[0], 0), None
        epoch, count = self.version
        if epoch != report.version[0] or not report.since <= count <= report.version[1]:
            return False
        for (topic, origin), length in report.rows:
            origins = self.topics.setdefault(topic, {})
            origins[origin] = length
            if not length:
                del origins[origin]
            if not origins:
                del self.topics[topic]
        self.version = report.version
        if not report.more:
            self.confirmed_at, self.ticket = now, report.ticket
        return count < report.version[1]
