"""Finds the links for which a decision may have changed what GitHub's own relations should be.

It names only the link: what to do is determined from the state when the action runs.
"""

from collections.abc import Iterable, Iterator
from itertools import islice

from bot.basics.vocabulary import IssueId, ItemState
from bot.features.plans.native import mirror_rules
from bot.features.plans.native.facts import MirrorLink
from bot.orchestrator.inputs import adoption
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.inputs.visibility import ReaderVisibility, get_link_repos
from bot.record.action import Action
from bot.record.inbound import (
    BackgroundWorkFailed,
    Inbound,
    InstallationChanged,
    ItemDeleted,
    ItemRefreshSweepDue,
    RelationChanged,
    RepositoryChanged,
)
from bot.record.link import Link, MirrorEnd
from bot.record.snapshots import ItemSnapshot
from bot.state import relation_limits, table
from bot.state.feature_tables import silence
from bot.state.model import State


def list_mirror_actions(inbound: Inbound, before: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Return a ``MirrorLink`` for each link whose relation on GitHub must be made or removed after a decision."""
    return map(MirrorLink, _list_links_to_mirror(inbound, changes.readers))


def _list_links_to_mirror(inbound: Inbound, readers: ReaderVisibility) -> Iterator[Link]:
    """Yield the links whose relation on GitHub must be made or removed because of this decision."""
    before = readers.before
    after = readers.after
    # Updates were held back in muted threads, and are due when the mute ends.
    mute_changes = silence.find_items_with_changed_silence(before, after)
    has_setup_changed = (
        before.repositories is not after.repositories
        or before.installations is not after.installations
        or adoption.has_adoption_changed(before, after)
    )
    changed_links = frozenset(table.find_changed_keys(before.links, after.links))
    closed_or_reopened = _list_closed_or_reopened_items(before, after)
    links_to_retry = _find_links_to_retry(closed_or_reopened, after)
    may_retry = _may_enable_failed_mirrors(inbound, has_setup_changed)
    yield from _list_links_for_freed_slots(inbound, readers)
    for item in sorted(snapshot.id for snapshot in closed_or_reopened):
        yield from _list_links_that_missed_slot(item, before, after)
    must_check_all = has_setup_changed or mute_changes or may_retry
    candidates = changed_links.union(
        after.links if must_check_all else _find_links_of_added_or_removed_items(before, after) | links_to_retry
    )
    for link in sorted(candidates):
        if mirror_rules.must_reverse_pending_write(link, before, after):
            yield link
        elif mirror_rules.is_mirror_due(link, after):
            is_newly_due = not mirror_rules.is_mirror_due(link, before) or link in links_to_retry
            has_mute_changed = link.source in mute_changes or link.target in mute_changes
            if (
                is_newly_due
                or link in changed_links
                or has_mute_changed
                or (may_retry and _may_retry_link(link, inbound, readers))
            ):
                yield link


def _list_links_for_freed_slots(inbound: Inbound, readers: ReaderVisibility) -> Iterator[Link]:
    """Yield one waiting link for each slot that ``inbound`` frees under GitHub's limit on an issue's relations."""
    match inbound:
        case RelationChanged(link=link, present=False):
            removed_links: tuple[Link, ...] = (link,)
        case ItemDeleted(item=item):
            removed_links = readers.before.links_of.get(item, ())
        case _:
            return
    for removed_link in removed_links:
        for end in relation_limits.list_limited_ends(removed_link):
            ready = (
                other
                for other in relation_limits.find_links_waiting_for_slot(removed_link, end, readers.after)
                if mirror_rules.should_mirror(other, readers.after)
                and all(readers.can_see_all(get_link_repos(removed_link), repo) for repo in get_link_repos(other))
            )
            yield from islice(ready, relation_limits.count_free_slots(removed_link, end, readers.after))


def _find_links_of_added_or_removed_items(before: State, after: State) -> set[Link]:
    """Return the links of the items that became known or unknown. Only then does ecos learn which are pull requests."""
    added_or_removed = (
        item
        for item in table.find_changed_keys(before.items, after.items)
        if (item in before.items) is not (item in after.items)
    )
    return {link for item in added_or_removed for link in after.links_of.get(item, ())}


def _list_closed_or_reopened_items(before: State, after: State) -> list[ItemSnapshot]:
    """Return the items that were closed or reopened between the two states."""
    snapshot_pairs = (
        (before.items.get(item), after.items.get(item)) for item in table.find_changed_keys(before.items, after.items)
    )
    return [new for old, new in snapshot_pairs if old is not None and new is not None and old.state is not new.state]


def _find_links_to_retry(closed_or_reopened: Iterable[ItemSnapshot], after: State) -> set[Link]:
    """Return the links to mirror again because one of their items was closed or reopened.

    These are the links that GitHub refused, and for a reopened item also those that were never mirrored.
    """
    return {
        link
        for item in closed_or_reopened
        for link in after.links_of.get(item.id, ())
        if (end := after.links[link].native.end) is MirrorEnd.REFUSED or (end is None and item.state is ItemState.OPEN)
    }


def _list_links_that_missed_slot(item: IssueId, before: State, after: State) -> Iterator[Link]:
    """Yield the links of ``item`` that missed a free slot on GitHub because both ends were closed, and that fit now."""
    waiting = (
        link
        for link in after.links_of.get(item, ())
        if after.links[link].native.end is MirrorEnd.FULL
        and mirror_rules.should_mirror(link, after)
        and not mirror_rules.should_mirror(link, before)
    )
    for link in islice(waiting, max(relation_limits.MAX_RELATIONS_PER_ISSUE.values())):
        if all(relation_limits.count_free_slots(link, end, after) for end in relation_limits.list_limited_ends(link)):
            yield link


def _may_enable_failed_mirrors(inbound: Inbound, has_setup_changed: bool) -> bool:
    """Return whether a link that could not be mirrored may succeed after ``inbound``.

    Adding a relation never makes another one possible, nor does an edit of a repository's description.
    """
    match inbound:
        case RelationChanged(present=present):
            return not present
        case RepositoryChanged() | InstallationChanged():
            return has_setup_changed
        case ItemRefreshSweepDue() | BackgroundWorkFailed():
            return True
        case _:
            return False


def _may_retry_link(link: Link, inbound: Inbound, readers: ReaderVisibility) -> bool:
    """Return whether ``link`` may be retried after an inbound that :func:`_may_enable_failed_mirrors` accepts.

    A change that is hidden from the readers of either end must not affect the link.
    """
    match inbound:
        case RelationChanged(link=removed_link):
            return all(readers.can_see_all(get_link_repos(removed_link), end) for end in get_link_repos(link))
        case ItemRefreshSweepDue() | BackgroundWorkFailed():
            return True
        case _:
            return all(readers.can_see_event(end) for end in get_link_repos(link))
