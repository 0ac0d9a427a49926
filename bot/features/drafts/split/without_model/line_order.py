"""Turns the order of a plan's lines into dependencies among the issues for them. Pure."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence

from bot.text.order.convention import TaskOrder
from bot.vocabulary import IssueId

Group = tuple[int, ...]
"""The starts of the lines of one issue. A line that has an open issue already is a group of its own."""


class LineOrder:
    """``groups``: the issues to propose. ``items``: the open issues that lines have already, by their starts."""

    def __init__(
        self, groups: Sequence[Group], order: TaskOrder, items: Mapping[int, Sequence[IssueId]]
    ) -> None:
        self._groups = groups
        self._items = items
        new_lines = {start for group in groups for start in group}
        filed = [(start,) for start in items if items[start] and start not in new_lines]
        everything = sorted({*filed, *groups})
        # A model may give one line to several issues, and an issue no line.
        self._groups_of = defaultdict[int, set[Group]](set)
        for group in everything:
            for start in group:
                self._groups_of[start].add(group)
        self._before = {group: self._find_open(group, order.stated) for group in everything}
        for group in groups:
            # The nearest come first, since they mostly wait for the others.
            reached = self._reach(self._before[group])
            for earlier in sorted(self._find_open(group, order.usual), reverse=True):
                if earlier not in reached and group not in (behind := self._reach([earlier])):
                    self._before[group].add(earlier)
                    reached |= behind

    def choose_first(self, most: int) -> list[Group]:
        """Choose at most ``most`` groups, in their order, and none without those that it waits for."""
        chosen: set[Group] = set()
        for group in self._groups:
            needed = chosen | self._reach([group]).intersection(self._groups)
            if len(needed) <= most:
                chosen = needed
        return [group for group in self._groups if group in chosen] or [*self._groups[:most]]

    def list_waiting(self, groups: Collection[Group]) -> list[Group]:
        """List the other groups that wait for any of ``groups``, at any depth."""
        others = (group for group in self._groups if groups and group not in groups)
        return [group for group in others if not self._reach([group]).isdisjoint(groups)]

    def list_groups_before(self, group: Group) -> list[Group]:
        return sorted(self._before[group])

    def list_items_before(self, group: Group) -> list[IssueId]:
        starts = (earlier[0] for earlier in self.list_groups_before(group))
        return [item for start in starts for item in self._items.get(start, ())]

    def _find_open(self, group: Group, before: Mapping[int, set[int]]) -> set[Group]:
        """Find the open work right before ``group``. The order passes through lines that are done."""
        found: set[Group] = set()
        seen = set(group)
        ahead = list(group)
        while ahead:
            for start in before.get(ahead.pop(), set()) - seen:
                seen.add(start)
                if start in self._groups_of:
                    found |= self._groups_of[start]
                else:
                    ahead.append(start)
        return found

    def _reach(self, groups: Iterable[Group]) -> set[Group]:
        """Find ``groups`` and all that they wait for."""
        found = set(groups)
        ahead = list(found)
        while ahead:
            earlier = self._before[ahead.pop()] - found
            found |= earlier
            ahead += earlier
        return found
