"""A change with its id and its place in the log, from which each reader's event is made. Pure."""

import hmac
from collections.abc import Callable, Iterator
from itertools import count

from bot.frozen import dataclass, replace
from bot.messaging.events.event import Event, Item
from bot.record import codec
from bot.state.events import Change, Transition, get_item_state
from bot.state.model import State
from bot.vocabulary import Index, Instant, IssueId, RepoId

Position = tuple[Index, int]
"""The index of an entry, and a place among its events."""
ID_LENGTH = 24


@dataclass(frozen=True, slots=True)
class Record:
    id: str
    position: Position
    time: Instant
    change: Change
    item: Item
    other: Item | None

    def repositories(self) -> set[RepoId]:
        """All those on which it depends what a reader gets."""
        change = self.change
        return change.required_repos.union(change.unless, *change.unless_all, *change.sums.values())

    def event(self, visible: frozenset[RepoId] | None, state: State) -> Event | None:
        """For a reader who sees these repositories, or everything (``None``). Names are the current ones."""
        change = self.change
        seen = self.repositories() if visible is None else visible
        if not change.required_repos <= seen or not change.unless.isdisjoint(seen):
            return None
        if any(group <= seen for group in change.unless_all):
            return None
        sums = {
            name: sum(number for repo, number in numbers.items() if repo in seen)
            for name, numbers in change.sums.items()
        }
        item = _renamed(self.item, state)
        other = self.other and _renamed(self.other, state)
        sequence = "{:012}-{:06}".format(*self.position) if visible is None else None
        data = dict(sorted({**change.data, **sums}.items()))
        return Event(
            id=self.id,
            type=change.type,
            time=self.time,
            item=item,
            other=other,
            data=data,
            sequence=sequence,
        )


def records(
    step: Transition, changes: list[Change], time: Instant, key: bytes, taken: Callable[[str], bool]
) -> Iterator[Record]:
    """An id depends on nothing that its readers may not see. Without ``key``, nobody can guess that of a hidden one."""
    for nth, change in enumerate(changes):
        what = (change.type, change.item, change.other, change.through, time)
        ids = (hmac.digest(key, codec.dump((what, n)), "sha256").hex()[:ID_LENGTH] for n in count())
        yield Record(
            id=next(one for one in ids if not taken(one)),
            position=(step.after.applied, nth),
            time=time,
            change=change,
            item=_item(step, change.item),
            other=_item(step, change.other) if change.other else None,
        )


def _item(step: Transition, item: IssueId) -> Item:
    home = step.after.repositories.get(item.repo) or step.before.repositories.get(item.repo)
    known = step.after.items.get(item) or step.before.items.get(item)
    name = str(home.snapshot.name) if home else ""
    kind = known.kind if known else None
    return Item(name, item.repo, item.number, kind, get_item_state(step.after, item))


def _renamed(item: Item, state: State) -> Item:
    home = state.repositories.get(item.repository_id)
    return item if home is None else replace(item, repository=str(home.snapshot.name))
