"""Computes what one decision changes and who can see it, so that ecos knows what to update on GitHub.

All functions are pure. A ``LastRule`` says what to check, never what to write: that is determined when the
action runs.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, Relation, RepoId
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.inputs.visibility import ReaderVisibility, build_reader_visibility, get_link_repos
from bot.record.action import Action
from bot.record.inbound import (
    BackgroundWorkFailed,
    Inbound,
    InstallationChanged,
    ItemRefreshSweepDue,
    RepositoryChanged,
)
from bot.record.link import Link
from bot.state import table
from bot.state.feature_tables import silence
from bot.state.feature_tables.branches import BRANCHES, is_on_side_branch
from bot.state.model import State

RequiredRepos = frozenset[RepoId]
"""The repositories that a reader must know of to see something."""


class VisibleChange(Record):
    """A change at one item, with the repositories that a reader must know of to see it."""

    item: IssueId
    needed: RequiredRepos
    """The change is visible only to readers who know of all of these repositories."""
    face: bool = False
    """Whether the item's title or state may have changed."""
    waits: bool = False
    """Whether the item's dependencies changed."""
    reported: bool = False
    """Whether readers must also know of one of the repositories that the event is about."""


class DecisionChanges(Record):
    """Everything that one decision changes, as input for the rules that keep something up to date on GitHub."""

    before: State
    after: State
    readers: ReaderVisibility
    faces: frozenset[IssueId]
    """The items whose title or state changed."""
    moved: tuple[VisibleChange, ...]
    """The changes to items and links that readers may see."""
    again: tuple[IssueId, ...]
    """The items at which everything that ecos maintains must be checked again."""

    def is_visible_at(self, change: VisibleChange, where: IssueId) -> bool:
        """Return whether the readers of the item ``where`` can see ``change``.

        A hidden change must have no effect there.
        """
        knows_of_event = not change.reported or self.readers.can_see_event(where.repo)
        return knows_of_event and self.readers.can_see_all(change.needed, where.repo)

    def list_dependency_links(self, item: IssueId) -> Iterator[Link]:
        """Yield the dependency links from and to ``item`` that exist before or after the decision."""
        for link in {*self.before.links_of.get(item, ()), *self.after.links_of.get(item, ())}:
            if link.relation is Relation.DEPENDS_ON:
                yield link


LastRule = Callable[[Inbound, Situation, DecisionChanges], Iterable[Action]]
"""A rule that runs after all else is decided, and returns the actions on GitHub that the changes call for.

It gets the situation from before the decision.
"""


def compute_changes(inbound: Inbound, before: State, after: State) -> DecisionChanges:
    """Compute what the decision on ``inbound`` changed, by comparing the states before and after it.

    A new ``updated_at`` alone does not count as a change.
    """
    items = {*table.find_changed_keys(before.items, after.items), *BRANCHES.find_changed_keys(before, after)}
    changed_items = frozenset(
        [item for item in items if _get_item_appearance(before, item) != _get_item_appearance(after, item)]
    )
    items_to_recheck = inbound.items if isinstance(inbound, ItemRefreshSweepDue) else ()
    if isinstance(inbound, BackgroundWorkFailed) and inbound.item is not None:
        items_to_recheck = (inbound.item,)
    return DecisionChanges(
        before=before,
        after=after,
        readers=build_reader_visibility(inbound, before, after),
        faces=changed_items,
        moved=tuple(_list_visible_changes(inbound, before, after, changed_items)),
        again=(*items_to_recheck, *_list_items_with_changed_mute(before, after)),
    )


def _list_visible_changes(
    inbound: Inbound, before: State, after: State, changed_items: frozenset[IssueId]
) -> Iterator[VisibleChange]:
    """Yield a change for each of ``changed_items``, and for both ends of each link that looks different now.

    If a repository or an installation changed, the ends of all links are included.
    """
    for item in changed_items:
        yield VisibleChange(item, frozenset((item.repo,)), face=True)
    for link in table.find_changed_keys(before.links, after.links):
        if _get_link_appearance(before, link) != _get_link_appearance(after, link):
            yield VisibleChange(link.source, get_link_repos(link), waits=link.relation is Relation.DEPENDS_ON)
            yield VisibleChange(link.target, get_link_repos(link))
    if isinstance(inbound, (RepositoryChanged, InstallationChanged)):
        # Any linked item may show the repository's name, or have readers who may now know more or less.
        yield from {
            VisibleChange(item, get_link_repos(link), face=True, reported=True)
            for link in before.links
            for item in (link.source, link.target)
        }


def _list_items_with_changed_mute(before: State, after: State) -> Sequence[IssueId]:
    """Return the muted items whose mute ended or changed, since updates were held back there."""
    return sorted(
        item for item in silence.find_items_with_changed_silence(before, after) if silence.get_silence_end(item, before)
    )


def _get_item_appearance(state: State, item: IssueId) -> object:
    """Return a comparable value for what readers see of ``item``: its title, its state and any side branch."""
    snapshot = state.items.get(item)
    return snapshot and (snapshot.title, snapshot.state, _get_side_branches(state, item))


def _get_side_branches(state: State, item: IssueId) -> object:
    """Return the branches of ``item`` if it is a pull request whose change is on a side branch, or else None."""
    return BRANCHES.of(state)[item] if is_on_side_branch(item, state) else None


def _get_link_appearance(state: State, link: Link) -> object:
    """Return a comparable value for what readers see of ``link``, or None if the link is not in effect."""
    record = state.links.get(link)
    if record is None or not record.is_in_effect:
        return None
    return record.is_confirmed, record.is_alternative, record.is_inferred
