"""Turns the order of a plan's lines into dependencies among the issues for them. Pure."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence

from bot.basics.vocabulary import IssueId
from bot.text.sequence.implied_sequence import TaskSequence
from bot.work.graph import find_reachable

LineGroup = tuple[int, ...]
"""The offsets of the plan lines that make up one issue. A line that has an open issue already is a group of its own."""


class LineSequence:
    """The dependency graph among groups of plan lines, each of which stands for one issue.

    ``groups`` are the issues to propose. ``items`` has the open issues that lines have already, by the lines'
    offsets. Nothing waits for the groups that are ``likely_done``.
    """

    def __init__(
        self,
        groups: Sequence[LineGroup],
        sequence: TaskSequence,
        items: Mapping[int, Sequence[IssueId]],
        likely_done: Collection[LineGroup] = (),
    ) -> None:
        self._groups = groups
        self._items = items
        new_lines = {start for group in groups for start in group}
        filed_groups = [(start,) for start in items if items[start] and start not in new_lines]
        all_groups = sorted({*filed_groups, *groups})
        # A model may give one line to several issues, and an issue no line.
        self._groups_by_line = defaultdict[int, set[LineGroup]](set)
        for group in {*all_groups}.difference(likely_done):
            for start in group:
                self._groups_by_line[start].add(group)
        self._predecessors = {group: self._find_open_predecessors(group, sequence.stated) for group in all_groups}
        for group in groups:
            # The nearest come first, since they mostly wait for the others.
            reached = self.collect_with_dependencies(self._predecessors[group])
            for earlier in sorted(self._find_open_predecessors(group, sequence.usual), reverse=True):
                if earlier not in reached and group not in (
                    needed_by_earlier := self.collect_with_dependencies([earlier])
                ):
                    self._predecessors[group].add(earlier)
                    reached |= needed_by_earlier

    def break_cycles(self) -> list[tuple[LineGroup, LineGroup]]:
        """Free each new group from the later ones that wait for it, and return these pairs."""

        def list_new_before(group: LineGroup) -> list[LineGroup]:
            return [other for other in self.list_groups_before(group) if other in self._groups]

        pairs = []
        for group in self._groups:
            for other in list_new_before(group):
                if other > group and group in find_reachable(other, list_new_before):
                    self._predecessors[group].remove(other)
                    pairs.append((group, other))
        return pairs

    def list_groups_waiting_for(self, groups: Collection[LineGroup]) -> list[LineGroup]:
        """List the other groups that wait for any of ``groups``, at any depth."""
        others = (group for group in self._groups if groups and group not in groups)
        return [group for group in others if not self.collect_with_dependencies([group]).isdisjoint(groups)]

    def list_groups_before(self, group: LineGroup) -> list[LineGroup]:
        """List the groups that ``group`` waits for directly."""
        return sorted(self._predecessors[group])

    def list_items_before(self, group: LineGroup) -> list[IssueId]:
        """List the existing open issues that ``group`` waits for directly."""
        starts = (earlier[0] for earlier in self.list_groups_before(group))
        return [item for start in starts for item in self._items.get(start, ())]

    def _find_open_predecessors(self, group: LineGroup, before: Mapping[int, set[int]]) -> set[LineGroup]:
        """Find the open groups that come directly before ``group``, looking through lines that are done."""
        predecessors: set[LineGroup] = set()
        seen = set(group)
        to_visit = list(group)
        while to_visit:
            for start in before.get(to_visit.pop(), set()) - seen:
                seen.add(start)
                if start in self._groups_by_line:
                    predecessors |= self._groups_by_line[start]
                else:
                    to_visit.append(start)
        return predecessors

    def collect_with_dependencies(self, groups: Iterable[LineGroup]) -> set[LineGroup]:
        """Return ``groups`` together with all groups that they wait for, at any depth."""
        collected = set(groups)
        to_visit = list(collected)
        while to_visit:
            earlier = self._predecessors[to_visit.pop()] - collected
            collected |= earlier
            to_visit += earlier
        return collected
