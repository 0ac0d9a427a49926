"""Proposes the follow-up decisions of a decision on checks.

A new or removed dependency changes the checks at its two ends, and those of the other members of a cycle. A re-run of a
check reads all of its inputs again.
"""

from collections.abc import Iterator
from functools import partial

from bot.features.checks.facts import CHECK, CheckWanted, CycleShown
from bot.orchestrator.inputs.texts_to_reread import build_reread_at_origin
from bot.orchestrator.inputs.upstream import is_upstream
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.unresolved import (
    UnresolvedCause,
    find_dependency_texts,
    find_unresolved_dependencies,
)
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.action import Refresh
from bot.record.inbound import Inbound, LookDue, SweepDue, TextDue
from bot.record.link import Origin
from bot.record.payload import Decided, Received
from bot.state.cycles import find_cycles, make_successor_function
from bot.state.feature_tables.branches import BRANCHES, BranchesObserved, is_on_side_branch
from bot.state.model import State
from bot.vocabulary import IssueId, ItemState, Relation, RepoId
from bot.work.status import build_work_for_readers

PREFIX = "check"
"""The prefix of the causes that this worker proposes. They lead to no further ones."""


class FurtherChecks(FeatureWorker):
    """Proposes what is to be decided next."""

    def on_decision(self, decided: Decided) -> None:
        if not (decided.facts or decided.actions) or decided.cause.startswith(f"{PREFIX}:"):
            return
        context = self._context
        for nth, inbound in enumerate(_further(decided, context.state)):
            cause = f"{PREFIX}:{decided.cause}:{nth}"
            context.scheduler.start(context.propose(Received(inbound), cause))

    async def run(self) -> None:
        """Nothing to do: this worker only reacts to decisions."""


def _further(decided: Decided, state: State) -> Iterator[Inbound]:
    for fact in decided.facts:
        if isinstance(fact, CheckWanted):
            yield from _asked_again(fact.item, state)
    items = {
        action.item
        for action in decided.actions
        if isinstance(action, Refresh) and action.aspect == CHECK
    }
    moved = {one.item.repo for one in decided.facts if isinstance(one, BranchesObserved)}
    others = {*(_in_cycles(items, state) if items else ()), *_stacked(moved, state)} - items
    if others:
        yield SweepDue(tuple(sorted(others)))


def _asked_again(item: IssueId, state: State) -> Iterator[Inbound]:
    """For a re-run: read the texts of ``item`` again, and fetch the dependencies that may send no webhook."""
    work = build_work_for_readers(state, item.repo)
    origins = {
        *find_dependency_texts(item, state),
        *(found.origin for found in work.list_unresolved_merge_references(item)),
    }
    yield from filter(None, (build_reread_at_origin(origin, state) for origin in sorted(origins)))
    needed = {one.item for one, _ in work.find_merge_dependencies(item)}
    yield from (
        LookDue(one)
        for one in sorted(needed)
        if is_upstream(one, state) or is_on_side_branch(one, state)
    )


def unlinked(item: IssueId, audience: Audience) -> TextDue | None:
    """Re-read an open pull request's description if an earlier version of ecos missed dependencies in it."""
    state = audience.state
    origin = Origin(item)
    statement = state.statements.get(origin)
    if (
        not state.items[item].is_open_pull
        or item.repo in state.imports
        or (statement and statement.waits)
    ):
        return None
    causes = {
        one.cause for one in find_unresolved_dependencies(item, audience) if one.origin == origin
    }
    return (
        build_reread_at_origin(origin, state)
        if causes & {UnresolvedCause.LATE, UnresolvedCause.FOREIGN}
        else None
    )


def _stacked(repos: set[RepoId], state: State) -> Iterator[IssueId]:
    """The open pull requests into side branches: their checks name the pull request of that branch."""
    if not repos:
        return
    for item, branches in BRANCHES.of(state).items():
        if item.repo in repos and branches.base and not branches.merged_at:
            yield item


def _in_cycles(items: set[IssueId], state: State) -> Iterator[IssueId]:
    """The members of cycles that the checks of ``items`` show wrongly: gone but shown, or new and not shown."""
    there = {one: path for path in find_cycles(items, partial(_steps, state)) for one in path}
    for item in items:
        own = state.own.get((item, CHECK))
        shown = own.details.get(CycleShown) if own else None
        before = {*(shown.path if shown else ())}
        now = {*there.get(item, ())}
        if before != now:
            yield from before | now


def _steps(state: State, item: IssueId) -> Iterator[IssueId]:
    for target in make_successor_function(state, Relation.DEPENDS_ON)(item):
        known = state.items.get(target)
        if known is not None and known.state is ItemState.OPEN:
            yield target
