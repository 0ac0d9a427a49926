"""Finds what would still keep a pull request from merging after some others are merged. Pure.

It asks the pull request's gate, which is the check of its dependencies.
"""

from collections.abc import Collection, Iterable, Sequence

from bot.basics.vocabulary import Duration, IssueId
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.dependency_report import DependencyReport, build_dependency_report, list_dependencies
from bot.state.feature_tables.claims import find_closing_items, list_issues_closed_by
from bot.state.feature_tables.landings import LANDINGS, list_built_on
from bot.state.feature_tables.shared_runs import list_pull_members
from bot.state.model import State
from bot.work.endings import is_dropped, is_open_by_revert

TIME_TO_READ_CLOSING = Duration(5 * 60_000)
"""How long a poll may take to show that a merge has closed an issue."""


def list_issues_of_pull(pull: IssueId, state: State) -> set[IssueId]:
    """List the issues that ``pull`` closes, including those that joined it before its description says so."""
    return {*list_issues_closed_by(pull, state), *list_pull_members(pull, state)}


def list_items_finished_by(merged: Collection[IssueId], audience: Audience) -> set[IssueId]:
    """List what is done once ``merged`` are on their base branches: these pull requests, and their issues.

    GitHub closes the issues a moment after the merge, and ecos may learn of both much later.
    """
    state = audience.state
    finished = {pull for pull in merged if not is_open_by_revert(pull, state)}
    for issue in {issue for pull in finished for issue in list_issues_of_pull(pull, state)}:
        if not is_dropped(issue, state) and all(
            closer in merged or not audience.is_open(closer) for closer in find_closing_items(issue, state)
        ):
            finished.add(issue)
    return finished


def list_just_finished_items(pulls: Iterable[IssueId], audience: Audience) -> set[IssueId]:
    """List what ecos's own merges of ``pulls`` have finished so lately that the state may still show it as open."""
    landings = LANDINGS.of(audience.state)
    just_merged = {
        pull
        for pull in pulls
        if pull in landings
        if audience.is_open(pull) or audience.work.now - landings[pull].at < TIME_TO_READ_CLOSING
    }
    return list_items_finished_by(just_merged, audience)


def _list_finished_for(pull: IssueId, merged: Collection[IssueId], audience: Audience) -> set[IssueId]:
    """List what ``merged`` finish, unless ``pull`` depends on nothing. They may be hundreds."""
    return list_items_finished_by(merged, audience) if list_dependencies(pull, audience) else set()


def evaluate_gate_after(pull: IssueId, merged: Collection[IssueId], audience: Audience) -> DependencyReport:
    """Return the report of the dependency check of ``pull``, as if the pull requests ``merged`` were merged."""
    repo_audience = audience.move_to_repo(pull.repo)
    return build_dependency_report(pull, repo_audience, _list_finished_for(pull, merged, audience))


def list_visible_dependencies(pull: IssueId, merged: Collection[IssueId], audience: Audience) -> list[IssueId]:
    """List the dependencies of ``pull`` that ``audience`` would still see open once ``merged`` are merged.

    That includes the ones that are hidden from the pull request's own gate.
    """
    dependencies = list_dependencies(pull, audience, _list_finished_for(pull, merged, audience))
    return [dependency.item for dependency in dependencies if not (dependency.done or dependency.waived)]


def list_merge_obstacles(pull: IssueId, merged: Collection[IssueId], audience: Audience) -> list[IssueId]:
    """List what ``pull`` would still wait for once ``merged`` are merged.

    These are its open dependencies, and the items whose texts state a dependency that names nothing.
    """
    gate = evaluate_gate_after(pull, merged, audience)
    open_items = [dependency.item for dependency in gate.open]
    return open_items + [note.origin.item for note in gate.misread]


def list_needed_items(pull: IssueId, audience: Audience) -> set[IssueId]:
    """List the items whose work ``pull`` needs directly. A waiver does not change what a runner has built it on."""
    needed = {need.item for need in list_dependencies(pull, audience) if not need.waived}
    return needed | list_built_on(pull, audience.state)


def select_prerequisites(pull: IssueId, others: Sequence[IssueId], audience: Audience) -> tuple[IssueId, ...]:
    """Return those pull requests of ``others``, merged or not, whose work ``pull`` needs directly."""
    state = audience.state
    needed = list_needed_items(pull, audience)
    if not needed:
        return ()
    return tuple(other for other in others if other != pull and needed & {other, *list_issues_of_pull(other, state)})


def map_dependents(pulls: Sequence[IssueId], audience: Audience) -> dict[IssueId, set[IssueId]]:
    """Map each of ``pulls``, which are in merge order, to the later ones that need it, directly or not."""
    dependents = {pull: set[IssueId]() for pull in pulls}
    for position, pull in reversed(list(enumerate(pulls))):
        for needed in select_prerequisites(pull, pulls[:position], audience):
            dependents[needed] |= {pull, *dependents[pull]}
    return dependents
