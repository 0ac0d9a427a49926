"""Determines which issues are closed when a pull request is merged, and whether GitHub or ecos closes them."""

from collections.abc import Callable
from enum import Enum
from typing import Protocol

from bot.basics.vocabulary import IssueId, ItemKind, ItemState, Relation, RepoId
from bot.record.link import Link, Origin
from bot.state.feature_tables.branches import BRANCHES, find_base, has_only_side_branches
from bot.state.feature_tables.claims import is_declared_by_done, list_issues_closed_by
from bot.state.feature_tables.removed_work import is_work_removed
from bot.state.feature_tables.shared_runs import list_pull_members
from bot.state.model import State
from bot.state.repo_settings import should_close_issues
from bot.work.graph import Graph


class IssueClosingOutcome(Enum):
    """Who closes an issue when a pull request is merged, or why nobody does."""

    GITHUB = "github"
    ECOS = "ecos"
    SIDE_BRANCH = "side-branch"
    """The pull request targets neither the base nor the default branch.

    This member and the following ones are reasons why the issue stays open.
    """
    PLAN = "plan"
    """The issue is a master issue, or still has open work."""
    WORDS = "words"
    """GitHub does not recognize the closing words, and ecos may not close issues in that repository."""

    @property
    def closes_issue(self) -> bool:
        """Whether the merge leads to the issue being closed."""
        return self in (IssueClosingOutcome.GITHUB, IssueClosingOutcome.ECOS)


class WorkModelForClosing(Protocol):
    """The part of ``WorkModel`` that this module needs."""

    state: State

    @property
    def sees(self) -> Callable[[RepoId], bool]: ...

    @property
    def masters(self) -> frozenset[IssueId]: ...

    def find_open_child_work_items(self, item: IssueId) -> tuple[IssueId, ...]: ...


def determine_how_pull_closes_issues(pull: IssueId, work: WorkModelForClosing) -> dict[IssueId, IssueClosingOutcome]:
    """Map each open issue that ``pull`` is meant to close to who closes it on merge, or to why it stays open.

    These are the issues that the description of ``pull`` closes, those whose claim holder named ``pull`` in
    ``done``, and those that joined ``pull`` in a shared run. The result is empty while the branches of
    ``pull`` are unknown. Statements that an earlier version of ecos read are left out, and so are issues
    whose work was taken out.
    """
    state = work.state
    branches = BRANCHES.of(state).get(pull)
    statement = state.statements.get(Origin(pull))
    if branches is None:
        return {}
    is_for_side_branch = has_only_side_branches(branches, pull.repo, state)
    closers: dict[IssueId, IssueClosingOutcome] = {}
    stated_evidence = statement.evidence if statement else ()
    for evidence in stated_evidence:
        issue = evidence.link.target
        if evidence.keyword is None or evidence.link.source != pull or not _is_visible_open_issue(issue, work):
            continue
        if is_for_side_branch:
            closers[issue] = IssueClosingOutcome.SIDE_BRANCH
        elif evidence.keyword and not branches.base:
            closers[issue] = IssueClosingOutcome.GITHUB
        else:
            closers[issue] = determine_closer_without_github(issue, work, is_for_other_base=bool(branches.base))
    for issue in list_issues_closed_by(pull, state):
        was_reported_done = is_declared_by_done(Link(pull, Relation.CLOSES, issue), state)
        if (
            was_reported_done
            and _is_visible_open_issue(issue, work)
            and closers.get(issue) is not IssueClosingOutcome.GITHUB
        ):
            closers[issue] = IssueClosingOutcome.ECOS
    closers = {
        issue: closer
        for issue, closer in closers.items()
        if state.links[Link(pull, Relation.CLOSES, issue)].is_in_effect and not is_work_removed(issue, pull, state)
    }
    for issue in list_pull_members(pull, state):
        if _is_visible_open_issue(issue, work):
            closers.setdefault(
                issue, IssueClosingOutcome.SIDE_BRANCH if is_for_side_branch else IssueClosingOutcome.ECOS
            )
    return closers


def is_closed_by_github(pull: IssueId, issue: IssueId, state: State) -> bool:
    """Return whether GitHub itself closes ``issue`` at the merge of ``pull``, and says so in the issue's thread.

    The branches of a pull request that is done are forgotten, so then only its words count.
    """
    if find_base(pull, state):
        return False
    statement = state.statements.get(Origin(pull))
    evidence = statement.evidence if statement else ()
    return any(piece.keyword and piece.link.target == issue for piece in evidence)


def list_issues_pull_is_said_to_close(pull: IssueId, graph: Graph) -> list[IssueId]:
    """List the issues that ``pull`` is said to close, even if only an author without triage access says so.

    The pull request waits for the blockers of these issues.
    """
    neighbours = graph.get_neighbours(pull)
    unconfirmed_links = (link for link in neighbours.unconfirmed if link.source == pull)
    issues = {*neighbours.closes, *(link.target for link in unconfirmed_links if link.relation is Relation.CLOSES)}
    return sorted(issue for issue in issues if not is_work_removed(issue, pull, graph.state))


def determine_closer_without_github(
    issue: IssueId, work: WorkModelForClosing, *, is_for_other_base: bool
) -> IssueClosingOutcome:
    """Return who closes ``issue`` if a description asks for that, and GitHub does not.

    GitHub knows only some words, and none in a pull request for another base than the default branch.
    """
    if issue in work.masters or work.find_open_child_work_items(issue):
        return IssueClosingOutcome.PLAN
    may_close = may_close_issues_in(issue.repo, work.state, is_for_other_base=is_for_other_base)
    return IssueClosingOutcome.ECOS if may_close else IssueClosingOutcome.WORDS


def may_close_issues_in(repo: RepoId, state: State, *, is_for_other_base: bool) -> bool:
    """Return whether ecos closes the issues of ``repo`` that a merged description closes, and GitHub leaves open."""
    repository = state.repositories[repo]
    is_wanted = is_for_other_base or should_close_issues(state, repository.snapshot)
    return is_wanted and repository.installation is not None


def _is_visible_open_issue(item: IssueId, work: WorkModelForClosing) -> bool:
    snapshot = work.state.items.get(item) if work.sees(item.repo) else None
    return snapshot is not None and snapshot.kind is ItemKind.ISSUE and snapshot.state is ItemState.OPEN
