"""Determines which work people have reverted on GitHub, and whether it is still to be done.

Nothing of that is stored, so the order in which ecos learns of merges does not matter. The work that ``ecos revert``
reverts is dropped on purpose instead: see ``is_reverted``.
"""

from collections.abc import Iterator

from bot.basics.vocabulary import Instant, IssueId, ItemKind, ItemState, Relation
from bot.record.link import Link
from bot.record.text import Span
from bot.state.feature_tables.branches import is_on_side_branch
from bot.state.feature_tables.claims import CLOSED_BY_MERGE_WINDOW, get_stored_marks, list_issues_closed_by
from bot.state.feature_tables.drops import is_reverted
from bot.state.feature_tables.plans import PASSAGE_WORK, PLAN_ENTRIES
from bot.state.feature_tables.removed_work import is_work_removed
from bot.state.feature_tables.reverts import REVERT_ISSUES
from bot.state.feature_tables.shared_runs import has_state
from bot.state.feature_tables.stated_reverts import STATED_REVERTS, list_revert_targets, list_stated_reverts
from bot.state.model import State
from bot.state.repo_settings import find_master_issues
from bot.state.visibility import may_readers_know_if_reachable
from bot.work.pulls import is_valid_implementation_link
from bot.work.reasons import RedoTarget

_SOLVING_RELATIONS = (Relation.CLOSES, Relation.IMPLEMENTS)
_WORK_RELATIONS = (Relation.PART_OF, Relation.IMPLEMENTS)


def is_revert(item: IssueId, state: State) -> bool:
    """Return whether ``item`` is a pull request, merged or not, by which a person reverts a merged one."""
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

    If it has solved no issue, the issues that it is part of must have been closed since the revert, or have
    later work for its passages.
    """
    if is_revert(pull, state):
        return True  # The work that it had reverted is restored.

    def is_visible(issue: IssueId) -> bool:
        return may_readers_know_if_reachable(state, issue.repo, pull.repo)

    if issues := [*filter(is_visible, _list_solved_issues(pull, state))]:
        return all(_is_issue_settled(issue, pull, state) for issue in issues)
    parents = [*filter(is_visible, list_parents_of_pull(pull, state))]
    return bool(parents) and all(
        _is_closed_since_revert(parent, pull, state) or _are_passages_done_again(pull, parent, state)
        for parent in parents
    )


def find_redo_target(pull: IssueId, state: State) -> RedoTarget | None:
    """Return what another pull request must be for to do the reverted ``pull`` again, or None if none can."""

    def is_visible(issue: IssueId) -> bool:
        return may_readers_know_if_reachable(state, issue.repo, pull.repo)

    issues = [*filter(is_visible, _list_solved_issues(pull, state))]
    if not find_master_issues(state).issuperset(issues):
        return RedoTarget.ISSUE
    plans = issues or filter(is_visible, list_parents_of_pull(pull, state))
    return RedoTarget.TASK if any(_list_passages_of(pull, plan, state) for plan in plans) else None


def _list_passages_of(pull: IssueId, plan: IssueId, state: State) -> list[Span]:
    """List the passages of ``plan`` that name ``pull``, or for which a person has linked it."""
    passages = [row.passage for row in PASSAGE_WORK.of(state).get(plan, ()) if row.item == pull]
    if stored := PLAN_ENTRIES.of(state).get(plan):
        passages += (Span(stored.text, entry.start, entry.end) for entry in stored.entries if pull in entry.items)
    return passages


def _are_passages_done_again(pull: IssueId, plan: IssueId, state: State) -> bool:
    """Return whether each passage of ``pull`` in ``plan`` has other work that was finished since the revert."""
    passages = _list_passages_of(pull, plan, state)
    redone = [*_find_passages_done_since_revert(pull, plan, state)]
    return bool(passages) and all(any(map(passage.overlaps, redone)) for passage in passages)


def _find_passages_done_since_revert(pull: IssueId, plan: IssueId, state: State) -> Iterator[Span]:
    for row in PASSAGE_WORK.of(state).get(plan, ()):
        records = (state.links.get(Link(row.item, relation, plan)) for relation in _WORK_RELATIONS)
        is_linked = any(record is not None and record.is_confirmed for record in records)
        is_visible = all(may_readers_know_if_reachable(state, row.item.repo, end.repo) for end in (pull, plan))
        if is_linked and is_visible and not row.is_partial and _is_done_since_revert(row.item, pull, state):
            yield row.passage


def _is_done_since_revert(item: IssueId, pull: IssueId, state: State) -> bool:
    if _has_landed(item, state):
        is_later = _get_merge_time(item, state) >= _get_revert_time(pull, state)
        return is_later and not (is_revert(item, state) or _is_taken_back(item, state))
    if not _is_closed_since_revert(item, pull, state) or state.items[item].kind is not ItemKind.ISSUE:
        return False
    return not (get_stored_marks(item, state).marks.not_planned or list_reverted_solutions(item, state))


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
        # Any other pull request for a plan is most likely another piece of it.
        return _are_passages_done_again(pull, issue, state)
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
    """Return since when ``pull`` is reverted. A revert that was reverted and restored counts from its restoring."""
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
