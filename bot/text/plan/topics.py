"""Tracks the headings and labels above a line of a plan, whose topics say whether the line is work."""

from functools import cached_property

from bot.text import headings
from bot.text.entries import WhereCountsAsWork
from bot.text.headings import HeadingTopic, classify_heading
from bot.text.markdown.document import VisibleLine
from bot.text.markdown.lists import is_list_introduction
from bot.text.markdown.reader import MAX_SOURCE_CHARS

LABEL_LEVEL = 7
"""The nesting level of a line that introduces a list. It is deeper than the level of any heading."""
PLAIN_ENTRY_COUNTS_BY_TOPIC = {
    HeadingTopic.WORK: WhereCountsAsWork.EVERYWHERE,
    HeadingTopic.PLAN: WhereCountsAsWork.IN_MASTERS,
    HeadingTopic.MAYBE_WORK: WhereCountsAsWork.IN_MASTERS,
    HeadingTopic.SCOPE: WhereCountsAsWork.IN_MASTERS,
    HeadingTopic.STUCK: WhereCountsAsWork.IN_MASTERS,
}
"""For each topic, where an entry without a checkbox counts as work."""
_WEAKER_THAN_WORK = (HeadingTopic.PLAN, HeadingTopic.MAYBE_WORK, HeadingTopic.SCOPE)


def is_acceptance_criteria_label(line: VisibleLine, source: str) -> bool:
    """Return whether ``line`` is a label such as "Acceptance criteria:"."""
    return is_list_introduction(line, source) and classify_heading(line.text) is HeadingTopic.CRITERIA


class HeadingTopicTracker:
    """Keeps the topics of the headings and labels that are open while a text is read line by line."""

    def __init__(self, source: str) -> None:
        self._source = source
        self._open_topics: list[tuple[int, HeadingTopic]] = []
        """The level and topic of each open heading, followed by those of the lines that introduce the current list."""
        self.lead_in = ""
        """The text of the latest heading or line outside a list."""

    def open_heading(self, level: int, line: VisibleLine) -> None:
        """Open the heading or label ``line``, so that its topic applies to the lines that follow."""
        self._open_topics.append((level, self._classify_heading_or_label(line)))

    def _classify_heading_or_label(self, line: VisibleLine) -> HeadingTopic:
        """Return the topic of ``line``. "Blocked" can list work only if the text is a status board."""
        topic = classify_heading(line.text)
        return HeadingTopic.EXCLUDED if topic is HeadingTopic.STUCK and not self._is_status_board else topic

    @cached_property
    def _is_status_board(self) -> bool:
        return headings.has_status_board_headings(self._source[:MAX_SOURCE_CHARS])

    @property
    def current_topic(self) -> HeadingTopic:
        """The topic that applies to the current line: that of the nearest heading, unless a label before the
        list has its own.
        """
        effective_topic = HeadingTopic.OTHER
        for level, topic in self._open_topics:
            if effective_topic is HeadingTopic.CRITERIA and topic not in (HeadingTopic.WORK, HeadingTopic.EXCLUDED):
                continue  # It names a group of criteria.
            is_weaker = topic is HeadingTopic.OTHER or (
                effective_topic is HeadingTopic.WORK and topic in _WEAKER_THAN_WORK
            )
            if not (is_weaker and level >= LABEL_LEVEL):
                effective_topic = topic
        return effective_topic

    def decide_where_plain_entry_counts_as_work(self, *, is_unambiguous: bool) -> WhereCountsAsWork:
        """Return where an entry without a checkbox counts as work, if it stands at the current line.

        ``is_unambiguous`` says that the entry begins with an item or mentions none. Such an entry also counts
        in a master issue if its list has no topic: in a text without headings, and under a heading such as
        "Backend" inside "Tasks".
        """
        if (topic := self.current_topic) is not HeadingTopic.OTHER:
            return PLAIN_ENTRY_COUNTS_BY_TOPIC.get(topic, WhereCountsAsWork.NOWHERE)
        heading_topics = [heading_topic for level, heading_topic in self._open_topics if level < LABEL_LEVEL]
        outer_topic = next(
            (heading_topic for heading_topic in reversed(heading_topics) if heading_topic is not HeadingTopic.OTHER),
            None,
        )
        may_be_work = not heading_topics or outer_topic is HeadingTopic.WORK
        return WhereCountsAsWork.IN_MASTERS if is_unambiguous and may_be_work else WhereCountsAsWork.NOWHERE

    def close_headings(self, level: int) -> None:
        """Close the headings and labels that have this ``level`` or a deeper one."""
        while self._open_topics and self._open_topics[-1][0] >= level:
            self._open_topics.pop()

    def may_entry_only_cite_items(self, *, explicit: bool) -> bool:
        """Return whether an entry at the current line may merely cite its items, and so is no sign that the
        text is a plan.

        ``explicit`` says that the entry's own form shows that it tracks an item.
        """
        topic = self.current_topic
        if topic is HeadingTopic.WORK:
            return False
        if any(outer in (HeadingTopic.SCOPE, HeadingTopic.REMARKS) for _, outer in self._open_topics):
            return True
        if headings.introduces_list_of_cited_items(self.lead_in):
            return True
        return not explicit and topic is not HeadingTopic.PLAN
