"""Defines the stored record of a change, from which each reader's event is made. The module has no side effects."""

import hmac
from collections.abc import Callable, Iterator
from itertools import count

from bot.basics.record import Record, replace
from bot.basics.vocabulary import Index, Instant, IssueId, RepoId
from bot.messaging.events.event import EventItem, FeedEvent
from bot.record import codec
from bot.state.events import Change, StateTransition, get_item_state
from bot.state.model import State

EventPosition = tuple[Index, int]
"""The place of an event in the feed: the index of its log entry, and its number among that entry's events."""
EVENT_ID_LENGTH = 24


class EventRecord(Record):
    """A stored change with its event id and its position in the log, before it is filtered for a reader."""

    id: str
    position: EventPosition
    time: Instant
    change: Change
    item: EventItem
    other: EventItem | None

    def collect_relevant_repositories(self) -> set[RepoId]:
        """Return all repositories whose visibility affects which event a reader gets from this record."""
        change = self.change
        return change.required_repos.union(change.unless, *change.unless_all, *change.sums.values())

    def build_event(self, visible: frozenset[RepoId] | None, state: State) -> FeedEvent | None:
        """Return the event for a reader who sees the repositories in ``visible``, or None if that reader gets none.

        A ``visible`` of None means that the reader sees everything. Repositories have their current names in
        the event.
        """
        change = self.change
        visible_repos = self.collect_relevant_repositories() if visible is None else visible
        if not change.required_repos <= visible_repos or not change.unless.isdisjoint(visible_repos):
            return None
        if any(group <= visible_repos for group in change.unless_all):
            return None
        sums = {
            name: sum(number for repo, number in numbers.items() if repo in visible_repos)
            for name, numbers in change.sums.items()
        }
        item = _apply_current_name(self.item, state)
        other = self.other and _apply_current_name(self.other, state)
        sequence = "{:012}-{:06}".format(*self.position) if visible is None else None
        data = dict(sorted({**change.data, **sums}.items()))
        return FeedEvent(
            id=self.id, type=change.type, time=self.time, item=item, other=other, data=data, sequence=sequence
        )


def build_records(
    step: StateTransition, changes: list[Change], time: Instant, secret_key: bytes, is_taken: Callable[[str], bool]
) -> Iterator[EventRecord]:
    """Yield a record with an unused event id for each of ``changes``.

    An id depends on nothing that the event's readers may not see. Without ``secret_key``, nobody can guess
    the id of a hidden event.
    """
    for event_number, change in enumerate(changes):
        identity = (change.type, change.item, change.other, change.through, time)
        candidate_ids = (
            hmac.digest(secret_key, codec.encode_document((identity, attempt)), "sha256").hex()[:EVENT_ID_LENGTH]
            for attempt in count()
        )
        yield EventRecord(
            id=next(candidate for candidate in candidate_ids if not is_taken(candidate)),
            position=(step.after.applied_index, event_number),
            time=time,
            change=change,
            item=_describe_item(step, change.item),
            other=_describe_item(step, change.other) if change.other else None,
        )


def _describe_item(step: StateTransition, item: IssueId) -> EventItem:
    """Return the repository name, kind and state of ``item``, as an event shows them."""
    repository = step.after.repositories.get(item.repo) or step.before.repositories.get(item.repo)
    snapshot = step.after.items.get(item) or step.before.items.get(item)
    name = str(repository.snapshot.name) if repository else ""
    kind = snapshot.kind if snapshot else None
    return EventItem(name, item.repo, item.number, kind, get_item_state(step.after, item))


def _apply_current_name(item: EventItem, state: State) -> EventItem:
    """Return ``item`` with the name that its repository has in ``state``."""
    repository = state.repositories.get(item.repository_id)
    return item if repository is None else replace(item, repository=str(repository.snapshot.name))
