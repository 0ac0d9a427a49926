"""Finds what a pull request waits for, as far as its readers may know it. All functions are pure."""

from collections.abc import Collection, Iterator

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId, ItemState, Relation
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.guesses import find_guessed_links
from bot.orchestrator.say.unresolved import (
    UnresolvedCause,
    UnresolvedDependency,
    find_inherited_unresolved,
    find_unresolved_dependencies,
)
from bot.record.link import Link, Origin
from bot.state.cycles import ItemPath, find_cycle_through_link
from bot.state.feature_tables.branches import list_base_pulls
from bot.state.feature_tables.drops import is_reverted
from bot.state.feature_tables.pull_tests import list_unmerged_libraries
from bot.state.feature_tables.waivers import WAIVERS, Waiver
from bot.state.model import Proof
from bot.work.closing import IssueClosingOutcome, determine_how_pull_closes_issues
from bot.work.merge_dependencies import (
    find_merge_dependencies,
    has_merge_blocker_in_unreachable_repo,
)
from bot.work.references import are_unresolved_references_in_text_waived
from bot.work.status import WorkModel


class DependencyEntry(Record):
    """An item that a pull request or an issue depends on, with the status of that dependency."""

    item: IssueId
    state: ItemState | None
    proof: Proof | None
    """The words that state the dependency, if any."""
    done: bool
    """Whether the dependency is met."""
    since: Instant
    """When the dependency was stated."""
    closes: IssueId | None = None
    """The issue from which the pull request inherits the dependency by closing that issue."""
    waived: bool = False
    either: bool = False
    """Whether the dependency is one of several alternatives."""


class DependencyReport(Record):
    """Everything that decides whether the pull request ``item`` may merge, and the notes that go with it.

    Only ``open`` and ``misread`` block the merge. ``guessed``, ``based_on``, ``left_open`` and ``closed`` are
    notes.
    """

    item: IssueId
    open: tuple[DependencyEntry, ...] = ()
    """The dependencies of ``item`` that are neither met nor waived."""
    waived: tuple[DependencyEntry, ...] = ()
    """The dependencies of ``item`` that are not met, but waived."""
    done: tuple[DependencyEntry, ...] = ()
    """The dependencies of ``item`` that are met."""
    needed_by: tuple[IssueId, ...] = ()
    """The items that depend on ``item``."""
    unread: tuple[UnresolvedDependency, ...] = ()
    """The dependencies that ``item`` states or inherits, and that lead to no link."""
    misread: tuple[UnresolvedDependency, ...] = ()
    """Those of ``unread`` that count as open dependencies."""
    guessed: tuple[tuple[Link, Proof], ...] = ()
    """The dependencies that the words of a text may mean."""
    based_on: tuple[IssueId, ...] = ()
    """The open pull requests from the base branch of ``item``."""
    left_open: tuple[tuple[IssueId, IssueClosingOutcome], ...] = ()
    """The issues that ``item`` says it closes, and that its merge will not close."""
    closed: tuple[IssueId, ...] = ()
    """The issues that ``item`` says it closes, and that ecos will close."""
    circle: ItemPath | None = None
    """A cycle of dependencies through ``item``, if there is one."""
    waiver: Waiver | None = None
    may_have_old_pin: bool = False
    """Whether ``item`` was tested with a stand-in, and its head has not passed without one."""

    @property
    def can_merge(self) -> bool:
        """Whether the pull request may merge."""
        return not self.open and not self.misread

    @property
    def relies_on_waiver(self) -> bool:
        """Whether the pull request would have to wait without the waiver."""
        has_waived_references = not self.misread and any(not reference.inverse for reference in self.unread)
        return bool(self.waived) or has_waived_references

    @property
    def is_empty(self) -> bool:
        """Whether there is nothing to report."""
        notes = self.guessed or self.based_on or self.left_open
        return not (self.open or self.waived or self.done or self.unread or notes)


def build_dependency_report(
    item: IssueId, audience: Audience, merging_together: Collection[IssueId] = ()
) -> DependencyReport:
    """Collect what the pull request ``item`` waits for, as far as ``audience`` may know it.

    ``merging_together`` holds the pull requests that merge together with ``item``, so that it need not wait
    for them.
    """
    state = audience.state
    waiver = WAIVERS.of(audience.state).get(item)
    dependencies = list_dependencies(item, audience, merging_together)
    unmet = [dependency for dependency in dependencies if not dependency.done]
    waived = tuple(dependency for dependency in unmet if dependency.waived)
    inherited = tuple(find_inherited_unresolved(item, audience))
    unread = (*find_unresolved_dependencies(item, audience), *inherited)
    if audience.state.app is not None and not inherited and _has_lost_dependency(item, audience):
        unread += (UnresolvedDependency(Origin(item), 1, "", UnresolvedCause.LOST),)
    closers = determine_how_pull_closes_issues(item, audience.work).items()
    stated_items = {dependency.item for dependency in dependencies}
    return DependencyReport(
        item,
        open=tuple(dependency for dependency in unmet if dependency not in waived),
        waived=waived,
        done=tuple(dependency for dependency in dependencies if dependency.done),
        needed_by=tuple(sorted(audience.work.find_stated_dependents(item))),
        unread=unread,
        misread=tuple(
            reference
            for reference in unread
            if not reference.inverse and not are_unresolved_references_in_text_waived(item, reference.origin, state)
        ),
        guessed=tuple(
            guess for guess in _list_guessed_dependencies(item, audience) if guess[0].target not in stated_items
        ),
        based_on=tuple(base_pull for base_pull in list_base_pulls(item, state) if base_pull not in stated_items),
        left_open=tuple(closing for closing in closers if not closing[1].closes_issue),
        closed=tuple(issue for issue, closer in closers if closer is IssueClosingOutcome.ECOS),
        circle=_find_dependency_cycle(item, unmet, audience),
        waiver=waiver,
        may_have_old_pin=bool(list_unmerged_libraries(item, state.head_commits.get(item, ""), state)),
    )


def list_dependencies(
    item: IssueId, audience: Audience, merging_together: Collection[IssueId] = ()
) -> tuple[DependencyEntry, ...]:
    """Return the dependencies of ``item``, met or not, with one for each item that it depends on."""
    return tuple(
        {
            dependency.item: dependency
            for dependency in _list_inherited_and_own_dependencies(item, audience, merging_together)
        }.values()
    )


def _list_inherited_and_own_dependencies(
    item: IssueId, audience: Audience, merging_together: Collection[IssueId]
) -> Iterator[DependencyEntry]:
    """Yield the dependencies of the issues that ``item`` closes, and then its own, which override them."""
    state = audience.state
    for dependency, closes in find_merge_dependencies(item, audience.work):
        record = state.links[dependency.link]
        is_merging = dependency.item in merging_together and not is_reverted(dependency.item, state)
        done = is_merging or audience.work.is_dependency_met(item, dependency)
        yield DependencyEntry(
            item=dependency.item,
            state=audience.get_item_state(dependency.item),
            proof=next((proof for proof in record.active_proofs if audience.can_see_item(proof.origin.item)), None),
            done=done,
            since=record.began_at,
            closes=closes,
            waived=not done and not audience.work.is_blocked_by(item, dependency),
            either=record.is_alternative,
        )


def _find_dependency_cycle(item: IssueId, unmet: list[DependencyEntry], audience: Audience) -> ItemPath | None:
    """Return a cycle of open items that leads through ``item`` and one of its ``unmet`` dependencies, or None."""

    def list_open_dependencies(step: IssueId) -> Iterator[IssueId]:
        return filter(
            audience.is_open, (dependency.item for dependency in audience.work.find_direct_dependencies(step))
        )

    for dependency in unmet:
        path = find_cycle_through_link(Link(item, Relation.DEPENDS_ON, dependency.item), list_open_dependencies)
        if path is not None:
            return path
    return None


def _list_guessed_dependencies(item: IssueId, audience: Audience) -> Iterator[tuple[Link, Proof]]:
    """Yield the guessed open dependencies of ``item``, from texts by its author or by people with triage access."""
    state = audience.state
    snapshot = state.items.get(item)
    for link, proof in find_guessed_links(audience.list_visible_links(item, confirmed=False), state).items():
        is_trusted = proof.has_triage_rights or (snapshot is not None and proof.provenance.by == snapshot.author.id)
        is_dependency = link.source == item and link.relation is Relation.DEPENDS_ON
        if is_dependency and is_trusted and audience.is_open(link.target):
            yield link, proof


def _has_lost_dependency(item: IssueId, audience: Audience) -> bool:
    """Return whether ``item`` depends on an item that ecos can no longer read.

    That is an item that is out of reach, or an upstream item that is no longer public and that the own texts
    of ``item`` do not name. This reveals nothing, since GitHub answers alike for another owner's private and
    deleted repositories.
    """
    state = audience.state
    if has_merge_blocker_in_unreachable_repo(item, audience.work):
        return True
    lost_repos = {
        repo
        for repo, repository in state.repositories.items()
        if repository.installation is None and not audience.can_name_repo(repo)
        if not name_lookup.is_in_ecosystem(repository.snapshot.name, audience.where, state)
    }
    if not lost_repos:
        return False
    work = WorkModel(state, lambda repo: repo in lost_repos or audience.can_name_repo(repo), audience.now)
    return any(
        dependency.item.repo in lost_repos and not work.is_dependency_met(item, dependency)
        for dependency, _ in find_merge_dependencies(item, work)
        if dependency.of != item or not state.links[dependency.link].active_proofs
    )
