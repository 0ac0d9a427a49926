"""Finds the pull requests that build on merged work which an open revert reverts. Pure."""

from collections.abc import Collection, Iterable, Iterator

from bot.basics.vocabulary import IssueId
from bot.findings.finding import Finding
from bot.findings.kinds import FindingKind
from bot.state.feature_tables.drops import is_reverted
from bot.work.graph import find_reachable
from bot.work.merge_dependencies import find_merge_dependencies
from bot.work.merged_work import find_work, is_merged, list_contributing_items
from bot.work.pulls import list_issues_worked_on
from bot.work.revert_states import map_open_reverts
from bot.work.reverts import is_revert
from bot.work.status import WorkModel


class RevertFinding(Finding):
    """The finding that a pull request builds on the merged ``bases``, which ``reverts`` revert."""

    bases: tuple[IssueId, ...] = ()
    reverts: tuple[IssueId, ...] = ()


def list_revert_findings(pulls: Collection[IssueId], work: WorkModel) -> Iterator[RevertFinding]:
    open_reverts = map_open_reverts(work) if pulls else {}
    if not open_reverts:
        return
    for pull in pulls:
        if is_revert(pull, work.state):
            continue
        worked_on = list_issues_worked_on(pull, work.state, with_inferred=True)
        issues = [issue for issue in worked_on if work.sees(issue.repo)]
        built_on = {*_find_needed_work(pull, issues, work), *_find_earlier_work(pull, issues, open_reverts, work)}
        if bases := tuple(sorted(built_on & open_reverts.keys())):
            reverts = tuple(sorted({open_reverts[base] for base in bases}))
            version = " ".join(f"{base.repo}#{base.number}" for base in bases)
            yield RevertFinding(FindingKind.BUILDS_ON_REVERT, pull, version=version, bases=bases, reverts=reverts)


def _find_needed_work(pull: IssueId, issues: Iterable[IssueId], work: WorkModel) -> set[IssueId]:
    """Find all work that ``pull`` and its ``issues`` depend on, at any depth."""

    def list_needed_items(item: IssueId) -> Iterator[IssueId]:
        if item == pull:
            yield from (dependency.item for dependency, _ in find_merge_dependencies(pull, work))
            yield from (row.item for issue in issues for row in work.find_own_and_inherited_dependencies(issue))
        elif item in work.state.items and work.sees(item.repo):
            yield from (*list_contributing_items(item, work), *work.find_stated_dependencies(item))

    return {*find_reachable(pull, list_needed_items)}


def _find_earlier_work(
    pull: IssueId, issues: Iterable[IssueId], being_reverted: Collection[IssueId], work: WorkModel
) -> Iterator[IssueId]:
    """Yield the merged work in the plan of ``pull`` that it goes on from, although no dependency says so.

    That is the work in its own repository, or all of it if nothing of the plan stays.
    """
    plans = {plan for item in (pull, *issues) for plan in work.find_stated_parents(item)}
    for whole in (*issues, *plans):
        merged = [part for part in find_work(whole, work) if is_merged(part, work.state)]
        is_all_taken = all(part in being_reverted or is_reverted(part, work.state) for part in merged)
        yield from (part for part in merged if is_all_taken or part.repo == pull.repo)
