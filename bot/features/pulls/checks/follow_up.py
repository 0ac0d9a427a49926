"""Proposes the further decisions that become necessary after a decision about checks.

A new or removed dependency changes the checks at its two ends, and those of the other members of a cycle. A
re-run of a check reads all of its inputs again.
"""

from collections.abc import Iterator
from functools import partial

from bot.basics.vocabulary import IssueId, ItemState, Relation, RepoId
from bot.features.pulls.checks.facts import HEAD_CHECK, CheckWanted, CycleShown
from bot.orchestrator.inputs.texts_to_reread import build_reread_at_origin
from bot.orchestrator.inputs.upstream import is_upstream
from bot.orchestrator.say.audience import Audience, get_other_end
from bot.orchestrator.say.guesses import find_guessed_links
from bot.orchestrator.say.unresolved import UnresolvedCause, find_dependency_texts, find_unresolved_dependencies
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.action import RefreshItemAspect
from bot.record.fact import ItemObserved
from bot.record.inbound import Inbound, ItemPollDue, ItemRefreshSweepDue, TextRereadDue
from bot.record.link import Origin
from bot.record.payload import Decided, Received
from bot.state.cycles import find_cycles, make_successor_function
from bot.state.feature_tables.branches import BRANCHES, BranchesObserved, goes_into_side_branch, is_on_side_branch
from bot.state.model import State
from bot.work.merge_dependencies import (
    find_merge_dependencies,
    list_unresolved_merge_blocker_references,
)
from bot.work.status import build_work_for_readers

CAUSE_PREFIX = "check"
"""The prefix of the causes that this worker proposes. Decisions with such a cause get no further follow-ups."""


class FurtherChecks(FeatureWorker):
    """After each decision, proposes the follow-up decisions that keep other checks up to date."""

    def on_decision(self, decided: Decided) -> None:
        if not (decided.facts or decided.actions) or decided.cause.startswith(f"{CAUSE_PREFIX}:"):
            return
        context = self._context
        for position, inbound in enumerate(_list_follow_ups(decided, context.state)):
            cause = f"{CAUSE_PREFIX}:{decided.cause}:{position}"
            context.scheduler.start(context.propose(Received(inbound), cause))

    async def run(self) -> None:
        """Do nothing, since this worker only reacts to decisions."""


def _list_follow_ups(decided: Decided, state: State) -> Iterator[Inbound]:
    """Yield the inbounds to decide after ``decided``: re-reads for a re-run, and a refresh of other affected checks."""
    for fact in decided.facts:
        if isinstance(fact, CheckWanted):
            yield from _list_rerun_lookups(fact.item, state)
    refreshed = {
        action.item
        for action in decided.actions
        if isinstance(action, RefreshItemAspect) and action.aspect == HEAD_CHECK
    }
    repos_with_branch_changes = {fact.item.repo for fact in decided.facts if isinstance(fact, BranchesObserved)}
    observed_items = (fact.item.id for fact in decided.facts if isinstance(fact, ItemObserved))
    others = {
        *(pull for item in observed_items for pull in _list_pulls_that_may_depend_on(item, state)),
        *(_list_members_of_changed_cycles(refreshed, state) if refreshed else ()),
        *_list_stacked_pulls(repos_with_branch_changes, state),
    } - refreshed
    if others:
        yield ItemRefreshSweepDue(tuple(sorted(others)))


def _list_rerun_lookups(item: IssueId, state: State) -> Iterator[Inbound]:
    """Yield the inbounds that read the inputs of a check again when somebody re-runs it.

    They read the texts of ``item``, and fetch those of its dependencies that may send no webhook.
    """
    work = build_work_for_readers(state, item.repo)
    origins = {
        *find_dependency_texts(item, state),
        *(reference.origin for reference in list_unresolved_merge_blocker_references(item, work)),
    }
    yield from filter(None, (build_reread_at_origin(origin, state) for origin in sorted(origins)))
    dependencies = {dependency.item for dependency, _ in find_merge_dependencies(item, work)}
    yield from (
        ItemPollDue(dependency_id)
        for dependency_id in sorted(dependencies)
        if is_upstream(dependency_id, state) or is_on_side_branch(dependency_id, state)
    )


def request_reread_of_missed_dependencies(item: IssueId, audience: Audience) -> TextRereadDue | None:
    """Return a request to re-read an open pull request's description, if it has dependencies that were missed.

    An earlier version of ecos may have missed them.
    """
    state = audience.state
    origin = Origin(item)
    statement = state.statements.get(origin)
    if not state.items[item].is_open_pull or item.repo in state.imports or (statement and statement.states_dependency):
        return None
    causes = {
        reference.cause for reference in find_unresolved_dependencies(item, audience) if reference.origin == origin
    }
    return build_reread_at_origin(origin, state) if causes & {UnresolvedCause.LATE, UnresolvedCause.FOREIGN} else None


def _list_pulls_that_may_depend_on(item: IssueId, state: State) -> Iterator[IssueId]:
    """Yield the open pull requests with a check that have a guessed dependency on ``item``.

    Their checks name it only while it is open.
    """
    links = state.links_of.get(item, ())
    mentions = (link for link in links if (get_other_end(link, item), HEAD_CHECK) in state.written_aspects)
    for link in find_guessed_links(mentions, state):
        snapshot = state.items.get(link.source)
        if link.relation is Relation.DEPENDS_ON and link.target == item and snapshot and snapshot.is_open_pull:
            yield link.source


def _list_stacked_pulls(repos: set[RepoId], state: State) -> Iterator[IssueId]:
    """Yield the open pull requests of ``repos`` whose base is a side branch.

    Their checks name the pull request of that branch, and so depend on the branches of others.
    """
    if not repos:
        return
    for item, branches in BRANCHES.of(state).items():
        if item.repo in repos and not branches.merged_at and goes_into_side_branch(item, state):
            yield item


def _list_members_of_changed_cycles(items: set[IssueId], state: State) -> Iterator[IssueId]:
    """Yield the members of the dependency cycles about which the checks of ``items`` are out of date.

    Such a cycle is either gone but still shown, or new and not shown yet.
    """
    cycle_by_member = {
        member: path for path in find_cycles(items, partial(_list_open_dependencies, state)) for member in path
    }
    for item in items:
        own_check = state.written_aspects.get((item, HEAD_CHECK))
        shown = own_check.details.get(CycleShown) if own_check else None
        shown_members = {*(shown.path if shown else ())}
        actual_members = {*cycle_by_member.get(item, ())}
        if shown_members != actual_members:
            yield from shown_members | actual_members


def _list_open_dependencies(state: State, item: IssueId) -> Iterator[IssueId]:
    for target in make_successor_function(state, Relation.DEPENDS_ON)(item):
        snapshot = state.items.get(target)
        if snapshot is not None and snapshot.state is ItemState.OPEN:
            yield target
