"""Finds the links for which a decision may have changed what GitHub's own relations should be.

It names only the link: what to do is determined from the state when the action runs.
"""

from collections.abc import Iterable, Iterator
from itertools import islice

from bot.features.native import wanted
from bot.features.native.facts import Mirror
from bot.orchestrator.inputs import adoption
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.inputs.visibility import ReaderVisibility, get_link_repos
from bot.record.action import Action
from bot.record.inbound import (
    Inbound,
    InstallationChanged,
    ItemDeleted,
    RelationChanged,
    RepositoryChanged,
    SweepDue,
    WorkFailed,
)
from bot.record.link import Link, MirrorEnd
from bot.record.snapshots import ItemSnapshot
from bot.state import places, table
from bot.state.feature_tables import silence
from bot.state.model import State
from bot.vocabulary import IssueId, ItemState


def due(inbound: Inbound, before: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Every link for which something must be done on GitHub."""
    return map(Mirror, _due(inbound, changes.readers))


def _due(inbound: Inbound, readers: ReaderVisibility) -> Iterator[Link]:
    before = readers.before
    after = readers.after
    # Updates were held back in muted threads, and are due when the mute ends.
    heard = silence.find_items_with_changed_silence(before, after)
    moved = (
        before.repositories is not after.repositories
        or before.installations is not after.installations
        or adoption.has_adoption_changed(before, after)
    )
    changed = frozenset(table.find_changed_keys(before.links, after.links))
    turned = _turned(before, after)
    stirred = _stirred(turned, after)
    lets = _lets(inbound, moved)
    yield from _placed(inbound, readers)
    for item in sorted(one.id for one in turned):
        yield from _passed_over(item, before, after)
    every = moved or heard or lets
    candidates = changed.union(after.links if every else _met(before, after) | stirred)
    for link in sorted(candidates):
        if wanted.reverses(link, before, after):
            yield link
        elif wanted.due(link, after):
            fresh = not wanted.due(link, before) or link in stirred
            spoken = link.source in heard or link.target in heard
            if fresh or link in changed or spoken or (lets and _let_in(link, inbound, readers)):
                yield link


def _placed(inbound: Inbound, readers: ReaderVisibility) -> Iterator[Link]:
    """The links that waited for a slot on GitHub where one became free: one link for each free slot."""
    match inbound:
        case RelationChanged(link=link, present=False):
            gone: tuple[Link, ...] = (link,)
        case ItemDeleted(item=item):
            gone = readers.before.links_of.get(item, ())
        case _:
            return
    for one in gone:
        for end in places.list_limited_ends(one):
            ready = (
                other
                for other in places.find_links_waiting_for_slot(one, end, readers.after)
                if wanted.wanted(other, readers.after)
                and all(
                    readers.can_see_all(get_link_repos(one), where)
                    for where in get_link_repos(other)
                )
            )
            yield from islice(ready, places.count_free_slots(one, end, readers.after))


def _met(before: State, after: State) -> set[Link]:
    """The links of items that became known or unknown: only then does ecos learn which are pull requests."""
    kinds = (
        item
        for item in table.find_changed_keys(before.items, after.items)
        if (item in before.items) is not (item in after.items)
    )
    return {link for item in kinds for link in after.links_of.get(item, ())}


def _turned(before: State, after: State) -> list[ItemSnapshot]:
    """The items that were closed or reopened."""
    known = (
        (before.items.get(item), after.items.get(item))
        for item in table.find_changed_keys(before.items, after.items)
    )
    return [
        now
        for was, now in known
        if was is not None and now is not None and was.state is not now.state
    ]


def _stirred(turned: Iterable[ItemSnapshot], after: State) -> set[Link]:
    """The links of ``turned`` items that GitHub refused, and for reopened items those that were left out."""
    return {
        link
        for item in turned
        for link in after.links_of.get(item.id, ())
        if (end := after.links[link].native.end) is MirrorEnd.REFUSED
        or (end is None and item.state is ItemState.OPEN)
    }


def _passed_over(item: IssueId, before: State, after: State) -> Iterator[Link]:
    """The links of ``item`` that missed a free slot because both ends were closed."""
    waiting = (
        link
        for link in after.links_of.get(item, ())
        if after.links[link].native.end is MirrorEnd.FULL
        and wanted.wanted(link, after)
        and not wanted.wanted(link, before)
    )
    for link in islice(waiting, max(places.MAX_RELATIONS_PER_ISSUE.values())):
        if all(places.count_free_slots(link, end, after) for end in places.list_limited_ends(link)):
            yield link


def _lets(inbound: Inbound, moved: bool) -> bool:
    """Whether a failed mirror may succeed after ``inbound``. Adding a relation never makes another possible, nor does
    an edit of a repository's description.
    """
    match inbound:
        case RelationChanged(present=present):
            return not present
        case RepositoryChanged() | InstallationChanged():
            return moved
        case SweepDue() | WorkFailed():
            return True
        case _:
            return False


def _let_in(link: Link, inbound: Inbound, readers: ReaderVisibility) -> bool:
    """Whether :func:`_lets` applies to ``link``. A change hidden from the readers of either end must not affect it."""
    match inbound:
        case RelationChanged(link=gone):
            return all(
                readers.can_see_all(get_link_repos(gone), end) for end in get_link_repos(link)
            )
        case SweepDue() | WorkFailed():
            return True
        case _:
            return all(readers.can_see_event(end) for end in get_link_repos(link))
