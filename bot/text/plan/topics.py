"""Follows the headings and labels above a line, which say whether it is work."""

from functools import cached_property

from bot.text import headings
from bot.text.entries import Counts
from bot.text.headings import Topic, topic_of
from bot.text.markdown.document import Line
from bot.text.markdown.lists import is_introduction
from bot.text.markdown.reader import LENGTH_LIMIT

LABEL = 7
"""The level of a line that introduces a list, below those of headings."""
PLAIN = {
    Topic.WORK: Counts.EVERYWHERE,
    Topic.PLAN: Counts.IN_MASTERS,
    Topic.MAYBE_WORK: Counts.IN_MASTERS,
    Topic.SCOPE: Counts.IN_MASTERS,
    Topic.STUCK: Counts.IN_MASTERS,
}
_WEAKER_THAN_WORK = (Topic.PLAN, Topic.MAYBE_WORK, Topic.SCOPE)


def introduces_criteria(line: Line, source: str) -> bool:
    return is_introduction(line, source) and topic_of(line.text) is Topic.CRITERIA


class Topics:
    def __init__(self, source: str) -> None:
        self._source = source
        self._open: list[tuple[int, Topic]] = []
        """(level, topic) of the open headings, followed by the lines that introduce the current list."""
        self.lead_in = ""
        """The last heading or line outside a list."""

    def enter(self, level: int, line: Line) -> None:
        """Open the heading or label ``line``."""
        self._open.append((level, self._topic_of(line)))

    def _topic_of(self, line: Line) -> Topic:
        topic = topic_of(line.text)
        return Topic.EXCLUDED if topic is Topic.STUCK and not self._is_board else topic

    @cached_property
    def _is_board(self) -> bool:
        return headings.is_board(self._source[:LENGTH_LIMIT])

    @property
    def current(self) -> Topic:
        """The topic of the nearest heading, unless a line before the list has one."""
        found = Topic.OTHER
        for level, topic in self._open:
            if found is Topic.CRITERIA and topic not in (Topic.WORK, Topic.EXCLUDED):
                continue  # It names a group of criteria.
            weaker = topic is Topic.OTHER or (found is Topic.WORK and topic in _WEAKER_THAN_WORK)
            if not (weaker and level >= LABEL):
                found = topic
        return found

    def count_plain_entry(self, *, sure: bool) -> Counts:
        """Where an entry without a checkbox counts. ``sure``: it begins with an item, or names none.

        A sure entry also counts in a master issue if its list has no topic: in a text without headings, and under a
        heading such as "Backend" inside "Tasks".
        """
        if (topic := self.current) is not Topic.OTHER:
            return PLAIN.get(topic, Counts.NOWHERE)
        above = [one for level, one in self._open if level < LABEL]
        outer = next((one for one in reversed(above) if one is not Topic.OTHER), None)
        unsaid = not above or outer is Topic.WORK
        return Counts.IN_MASTERS if sure and unsaid else Counts.NOWHERE

    def leave(self, level: int) -> None:
        """Close the headings and labels of this ``level`` and below."""
        while self._open and self._open[-1][0] >= level:
            self._open.pop()

    def is_citing(self, *, explicit: bool) -> bool:
        """Whether an entry here is no sign of a plan. ``explicit``: its own form says that it tracks an item."""
        topic = self.current
        if topic is Topic.WORK:
            return False
        if any(outer in (Topic.SCOPE, Topic.REMARKS) for _, outer in self._open):
            return True
        if headings.introduces_citations(self.lead_in):
            return True
        return not explicit and topic is not Topic.PLAN
