"""Determines which work people have reverted on GitHub, and whether it is still to be done.

Nothing of that is stored, so the order in which ecos learns of merges does not matter. The work that ``ecos revert``
takes back is dropped on purpose instead: see ``is_reverted``.
"""

from bot.basics.vocabulary import Instant, IssueId, ItemKind, ItemState, Relation
from bot.record.link import Link
from bot.state.feature_tables.branches import is_on_side_branch
from bot.state.feature_tables.claims import CLOSED_BY_MERGE_WINDOW, get_stored_marks, list_issues_closed_by
from bot.state.feature_tables.drops import is_reverted
from bot.state.feature_tables.joint_runs import has_state
from bot.state.feature_tables.removed_work import is_work_removed
from bot.state.feature_tables.reverts import REVERT_ISSUES
from bot.state.feature_tables.stated_reverts import STATED_REVERTS, list_revert_targets, list_stated_reverts
from bot.state.model import State
from bot.state.repo_settings import find_master_issues
from bot.state.visibility import may_readers_know_if_reachable
from bot.work.pulls import is_valid_implementation_link

_SOLVING_RELATIONS = (Relation.CLOSES, Relation.IMPLEMENTS)


def is_revert(item: IssueId, state: State) -> bool:
    """Return whether ``item`` is a pull request, merged or not, by which a person takes back a merged one."""
    if item not in STATED_REVERTS.of(state):
        return False
    # The title of a pull request of `ecos revert` quotes a title that may come from another repository.
    if any(issue in REVERT_ISSUES.of(state) for issue in list_issues_closed_by(item, state)):
        return False
    return any(has_state(target, ItemState.MERGED, state) for target in list_revert_targets(item, state))


def is_merged_revert(item: IssueId, state: State) -> bool:
    """Return whether ``item`` is a revert that has reached the default branch or the base. That is no progress."""
    return is_revert(item, state) and _has_landed(item, state)


def list_reverts_in_effect(pull: IssueId, state: State) -> list[IssueId]:
    """List the merged reverts of the merged ``pull`` that are not reverted themselves."""
    return [
        revert
        for revert in list_stated_reverts(pull, state)
        if _has_landed(pull, state) and is_merged_revert(revert, state) and not _is_taken_back(revert, state)
    ]


def list_reverted_solutions(issue: IssueId, state: State) -> list[IssueId]:
    """List the reverted pull requests for which ``issue`` is to be done again, although nobody has reopened it.

    There are none if another merged pull request for it stands, or if it was closed or reopened since. One that
    was merged before the first that closes it has only prepared the work.
    """
    if not STATED_REVERTS.of(state):
        return []
    pulls = _list_merged_solutions(issue, state)
    closing_pulls = (pull for pull in pulls if Link(pull, Relation.CLOSES, issue) in state.links)
    solved_at = min((_get_merge_time(pull, state) for pull in closing_pulls), default=0)
    pulls = [pull for pull in pulls if _get_merge_time(pull, state) >= solved_at]
    if state.items[issue].state is ItemState.OPEN:
        opened_at = state.in_state_since.get(issue, 0)
        pulls = [pull for pull in pulls if _get_merge_time(pull, state) >= opened_at]
    if not all(_is_taken_back(pull, state) for pull in pulls):
        return []
    reverted = (pull for pull in pulls if list_reverts_in_effect(pull, state) and not is_reverted(pull, state))
    return [pull for pull in reverted if not _is_closed_since_revert(issue, pull, state)]


def is_revert_settled(pull: IssueId, state: State) -> bool:
    """Return whether nothing is left to do about the reverted ``pull``: its issues were done again or given up.

    If it has solved no issue, the issues that it is part of must have been closed since the revert.
    """
    if is_revert(pull, state):
        return True  # The work that it had taken back is restored.

    def is_visible(issue: IssueId) -> bool:
        return may_readers_know_if_reachable(state, issue.repo, pull.repo)

    if issues := [*filter(is_visible, _list_solved_issues(pull, state))]:
        return all(_is_issue_settled(issue, pull, state) for issue in issues)
    parents = [*filter(is_visible, list_parents_of_pull(pull, state))]
    return bool(parents) and all(_is_closed_since_revert(parent, pull, state) for parent in parents)


def list_parents_of_pull(pull: IssueId, state: State) -> list[IssueId]:
    """List the items of which ``pull`` is confirmed to be a part."""
    links = (link for link in state.links_of.get(pull, ()) if link.relation is Relation.PART_OF and link.source == pull)
    return [link.target for link in links if state.links[link].is_confirmed]


def _is_issue_settled(issue: IssueId, pull: IssueId, state: State) -> bool:
    """Return whether ``issue`` was given up, or done again since the revert of ``pull``."""
    is_given_up = has_state(issue, ItemState.CLOSED, state) and get_stored_marks(issue, state).marks.not_planned
    if is_given_up or _is_closed_since_revert(issue, pull, state):
        return True
    if issue in find_master_issues(state):
        return False  # The next pull request for a plan is most likely another piece of it.
    reverted_at = _get_revert_time(pull, state)
    return any(
        _get_merge_time(other, state) >= reverted_at and not _is_taken_back(other, state)
        for other in _list_merged_solutions(issue, state)
    )


def _has_landed(pull: IssueId, state: State) -> bool:
    return has_state(pull, ItemState.MERGED, state) and not is_on_side_branch(pull, state)


def _is_taken_back(pull: IssueId, state: State) -> bool:
    """Return whether a person's revert or ``ecos revert`` has taken ``pull`` back."""
    return is_reverted(pull, state) or bool(list_reverts_in_effect(pull, state))


def _get_merge_time(pull: IssueId, state: State) -> Instant:
    return state.in_state_since.get(pull, state.items[pull].updated_at)


def _get_revert_time(pull: IssueId, state: State) -> Instant:
    """Return since when ``pull`` is reverted. A revert that was taken back and restored counts from its restoring."""
    reverts = (revert for revert in list_stated_reverts(pull, state) if is_merged_revert(revert, state))
    times = (max(_get_merge_time(revert, state), _get_revert_time(revert, state)) for revert in reverts)
    return max(times, default=Instant(0))


def _is_closed_since_revert(issue: IssueId, pull: IssueId, state: State) -> bool:
    closed_at = state.in_state_since.get(issue, 0)
    return has_state(issue, ItemState.CLOSED, state) and closed_at > _get_revert_time(pull, state)


def list_solving_links(item: IssueId, state: State) -> list[Link]:
    """List the "closes" and "implements" links from and to ``item``, confirmed or not."""
    return [link for link in state.links_of.get(item, ()) if link.relation in _SOLVING_RELATIONS]


def _list_merged_solutions(issue: IssueId, state: State) -> list[IssueId]:
    """List the merged pull requests for ``issue`` that all its readers may know of, reverted or not."""
    links = (link for link in list_solving_links(issue, state) if link.target == issue)
    pulls = {link.source for link in links if _is_merged_solution(link, state)}
    return sorted(pull for pull in pulls if may_readers_know_if_reachable(state, pull.repo, issue.repo))


def _list_solved_issues(pull: IssueId, state: State) -> list[IssueId]:
    links = (link for link in list_solving_links(pull, state) if link.source == pull)
    return [link.target for link in links if _is_merged_solution(link, state)]


def _is_merged_solution(link: Link, state: State) -> bool:
    """Return whether ``link`` leads from a merged pull request that is no revert to an issue that it has worked on."""
    pull = link.source
    issue = state.items.get(link.target)
    if issue is None or issue.kind is not ItemKind.ISSUE or not _has_landed(pull, state):
        return False
    if is_revert(pull, state) or is_work_removed(issue.id, pull, state):
        return False
    if link.relation is Relation.IMPLEMENTS:
        return is_valid_implementation_link(link, state)
    record = state.links[link]
    if record.is_confirmed or not record.is_in_effect:
        return record.is_confirmed
    # An outsider's "Fixes #4" counts if whoever merged could read it, or if the merge has closed the issue.
    merged_at = _get_merge_time(pull, state)
    closed_at = state.in_state_since.get(issue.id, 0) if issue.state is ItemState.CLOSED else 0
    return record.began_at <= merged_at or 0 <= closed_at - merged_at <= CLOSED_BY_MERGE_WINDOW
