"""Says which work of a plan was finished in a period, and when each item joined the plan.

Changelogs, summaries and ``ecos status --since`` all take their work from here.
"""

from collections.abc import Collection, Iterable

from bot.basics.vocabulary import Instant, IssueId
from bot.state.feature_tables.removed_work import is_work_removed
from bot.state.imports import get_link_times_known_since
from bot.state.model import State
from bot.work.count import PlanCount, count_plan
from bot.work.endings import is_open_by_revert
from bot.work.plan import find_contained_work, find_pulls_that_solve_issues, has_own_work_items, is_pull_request
from bot.work.reasons import WorkStatus
from bot.work.reverts import is_merged_revert
from bot.work.status import WorkModel


def find_counted_work(plan: IssueId, work: WorkModel) -> dict[IssueId, IssueId]:
    """Return the items that count for ``plan`` or for its work, at any depth, each mapped to its nearest parent.

    Parents come before their parts. An issue and the pull request that solves it are one, for which the issue stands.
    """
    parents: dict[IssueId, IssueId] = {}
    queue = [plan]
    for parent in queue:
        for item in sorted(count_plan(parent, work).items):
            if item != plan and item not in parents:
                parents[item] = parent
                if _may_have_pieces(item, work):
                    queue.append(item)
    pulls = {item for item in parents if is_pull_request(item, work)}
    # The pull requests for a master issue are its pieces.
    solving_pulls = find_pulls_that_solve_issues(pulls, parents.keys() - pulls - work.masters, work)
    return {item: parent for item, parent in parents.items() if item not in solving_pulls}


def find_reverted_pulls_beside(counted: Collection[IssueId], plan: IssueId, work: WorkModel) -> dict[IssueId, IssueId]:
    """Return the reverted pull requests that keep ``plan`` open beside its ``counted`` work, each with its parent.

    One example is one of two pull requests for an issue, which stays done.
    """
    contained = find_contained_work(plan, work)
    reverted = {item for item in contained if item not in counted and is_open_by_revert(item, work.state)}
    reverted -= find_pulls_that_solve_issues(reverted, set(filter(work.counts_as_open, counted)), work)
    return {pull: contained[pull] for pull in sorted(reverted)}


def find_pulls_beside_issues(count: PlanCount, work: WorkModel) -> set[IssueId]:
    """Return the pull requests that share a piece with an issue that stands for them, as it ends no earlier."""

    def stands_for(issue: IssueId, pull: IssueId) -> bool:
        if is_pull_request(issue, work) or work.get_final_status(issue) is WorkStatus.DROPPED:
            return False
        changed_at = work.state.in_state_since
        return work.is_open(issue) or (not work.is_open(pull) and changed_at.get(issue, 0) >= changed_at.get(pull, 0))

    return {
        item
        for piece in count.pieces
        for item in piece.items
        if is_pull_request(item, work) and any(stands_for(other, item) for other in piece.items)
    }


def find_merged_pulls(issues: Iterable[IssueId], work: WorkModel) -> set[IssueId]:
    """Find the merged pull requests that close or implement ``issues``. Those of a master issue are its pieces."""
    return {
        pull
        for issue in issues
        if issue not in work.masters
        for pull in work.get_neighbours(issue).closing_or_implementing_items
        if is_pull_request(pull, work)
        and work.get_final_status(pull) is WorkStatus.DONE
        and not is_merged_revert(pull, work.state)
        and not is_work_removed(issue, pull, work.state)
    }


def find_merged_pulls_of_open_issues(items: Iterable[IssueId], work: WorkModel) -> set[IssueId]:
    """Find the merged work of the open issues among ``items``, which do not stand for it until they are closed."""
    return find_merged_pulls(filter(work.is_open, items), work)


def _may_have_pieces(item: IssueId, work: WorkModel) -> bool:
    is_kept_master = item in work.masters and work.get_final_status(item) is not WorkStatus.DROPPED
    return is_kept_master or has_own_work_items(item, work)


def list_finished_work(items: Iterable[IssueId], work: WorkModel, since: Instant) -> list[IssueId]:
    """List those of ``items`` that were finished at ``since`` or later, and still are, the newest first."""
    done = (item for item in items if work.get_final_status(item) is WorkStatus.DONE)
    return sort_by_last_change((item for item in done if work.state.in_state_since.get(item, 0) >= since), work.state)


def list_changelog_work(plan: IssueId, work: WorkModel, since: Instant) -> list[IssueId]:
    """List the work of ``plan``, at any depth, that was finished or merged at ``since`` or later, the newest first."""
    counted = find_counted_work(plan, work)
    pulls = find_merged_pulls_of_open_issues(counted, work)
    own_pulls = find_merged_pulls((plan,), work)
    pulls |= own_pulls - find_pulls_that_solve_issues(own_pulls, set(counted), work)
    return list_finished_work(pulls.union(counted), work, since)


def sort_by_last_change(items: Iterable[IssueId], state: State) -> list[IssueId]:
    """Sort ``items`` by the time at which they were last opened, closed or merged, the newest first."""
    return sorted(items, key=lambda item: (-state.in_state_since.get(item, 0), item))


def find_join_time(item: IssueId, plan: IssueId, state: State) -> Instant:
    """Return when ``item`` became work of ``plan``.

    Where that is not known, this is the earliest possible time, so that an old item never counts as added.
    """
    links = (state.links[link] for link in state.links_of.get(item, ()) if plan in (link.source, link.target))
    linked_at = min((record.began_at for record in links if record.is_confirmed), default=Instant(0))
    if all(linked_at > get_link_times_known_since(state, end.repo) for end in (plan, item)):
        return linked_at
    return max(state.items[end].created_at for end in (plan, item))
