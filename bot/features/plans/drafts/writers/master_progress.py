"""Computes the progress of the master issues that are linked to an issue, and what changed in them. Pure.

It uses only what the readers of that issue may know.
"""

from collections.abc import Iterable, Iterator

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId
from bot.features.plans.drafts.details import MasterStatus, StatusMark
from bot.features.plans.drafts.table import get_seen_marks
from bot.orchestrator.inputs import adoption
from bot.orchestrator.say.audience import Audience, get_other_end
from bot.record.link import Link
from bot.state import repo_settings
from bot.state.imports import find_repos_in_first_import
from bot.work import plan
from bot.work.count import PlanCount, count_plan, list_open_entries_by_plan
from bot.work.endings import get_end_reason
from bot.work.period import list_finished_work, sort_by_last_change
from bot.work.reasons import ReasonKind


class MasterProgress(Record):
    """The status of a master issue, and its work sorted by state."""

    status: MasterStatus
    count: PlanCount
    blockers: tuple[IssueId, ...]
    left: tuple[IssueId, ...]
    """The work that is still open."""
    tasks: tuple[str, ...]
    """The open tasks, gaps and goals that stand for no item, including those of inner plans."""
    ended: tuple[IssueId, ...]
    """The finished and dropped work, and the dependencies that have ended."""


def compute_progress(item: IssueId, audience: Audience) -> MasterProgress:
    plan_progress = plan.compute_progress(item, audience.work)
    state = audience.state
    count = count_plan(item, audience.work)
    work = count.items
    left = tuple(sorted(filter(audience.work.counts_as_open, work)))
    entries_by_plan = list_open_entries_by_plan(item, audience.work)
    tasks = tuple(
        words for whole, entries in entries_by_plan.items() for words in audience.get_entry_texts(whole, entries)
    )
    blockers = tuple(blocker.item for blocker in audience.work.find_blockers(item))
    if not audience.is_open(item):
        status = MasterStatus.CLOSED
    elif audience.work.is_blocked(item):
        status = MasterStatus.BLOCKED
    else:
        status = MasterStatus.DONE if plan.can_be_closed(item, audience.work) else MasterStatus.OPEN
    newest_first = sort_by_last_change(work, state)
    finished = list_finished_work(work, audience.work, Instant(0))
    dropped = tuple(part for part in newest_first if get_end_reason(part, state) is ReasonKind.NOT_PLANNED)
    reverted = tuple(part for part in newest_first if get_end_reason(part, state) is ReasonKind.REVERTED)
    needed = (
        dependency.item for dependency in audience.work.find_direct_dependencies(item) if dependency.item not in work
    )
    ended_dependencies = (
        needed_item for needed_item in needed if get_end_reason(needed_item, state) not in (None, ReasonKind.UNMERGED)
    )
    # A pull request that counts only by its title is no news, since that would propose an edit of other issues.
    ended = (*filter(plan_progress.items.__contains__, (*finished, *dropped, *reverted)), *ended_dependencies)
    return MasterProgress(
        status=status,
        count=count,
        blockers=blockers,
        left=left,
        tasks=tasks,
        ended=ended,
    )


def find_linked_masters(item: IssueId, audience: Audience) -> dict[IssueId, Link]:
    """Return the master issues linked to ``item``, each with one of its links. A link from ``item`` is preferred."""
    masters = repo_settings.find_master_issues(audience.state)
    links = [
        link
        for link in audience.state.links_of.get(item, ())
        if get_other_end(link, item) in masters and audience.can_see_link(link, item)
    ]
    links.sort(key=lambda link: link.source == item)
    link_by_item = {get_other_end(link, item): link for link in links}
    return {master: link_by_item[master] for master in sorted(link_by_item) if audience.get_item_state(master)}


def list_current_marks(item: IssueId, audience: Audience) -> Iterator[StatusMark]:
    """Yield marks for the status and the closed work of each master issue that is watched for ``item``."""
    for master in list_watched_masters(item, audience):
        yield from _list_marks_of_master(master, audience)


def _list_marks_of_master(master: IssueId, audience: Audience) -> Iterator[StatusMark]:
    snapshot = compute_progress(master, audience)
    yield StatusMark(master, master, snapshot.status)
    yield from (StatusMark(master, ended_item, MasterStatus.DONE) for ended_item in snapshot.ended)


def is_first_import_running(audience: Audience) -> bool:
    """Return whether a repository that the readers know is being imported for the first time."""
    return any(map(audience.can_name_repo, find_repos_in_first_import(audience.state)))


def list_watched_masters(item: IssueId, audience: Audience) -> Iterable[IssueId]:
    """Return the linked master issues whose changes may lead to an update of ``item``.

    There are none while updates are off, so that the changes of that time are not reported later. During an
    import, only those with news that was already waiting are returned.
    """
    state = audience.state
    repository = state.repositories[item.repo]
    proposes_updates = (
        audience.is_open(item)
        and repository.installation is not None
        and item in repo_settings.find_master_issues(state)
        and adoption.is_adopted(item.repo, state)
        and repo_settings.should_propose_updates(state, repository.snapshot)
    )
    linked = find_linked_masters(item, audience) if proposes_updates else ()
    if not is_first_import_running(audience):
        return linked
    seen_marks = get_seen_marks(item, state)
    return [master for master in linked if diff_marks(seen_marks, _list_marks_of_master(master, audience))[1]]


def diff_marks(
    before: Iterable[StatusMark], after: Iterable[StatusMark]
) -> tuple[tuple[StatusMark, ...], tuple[StatusMark, ...]]:
    """Compare two sets of marks, and return the changed marks in two groups.

    The first group is for the master issues that only one side has, because they were linked or unlinked. The
    second group is the news: the changed marks of the other master issues.
    """
    old, new = ({(mark.master, mark.item): mark.status for mark in side} for side in (before, after))
    masters_in_both = {master for master, item in old.keys() & new.keys() if master == item}
    changed = [StatusMark(*key, new.get(key)) for key in sorted(old | new) if old.get(key) != new.get(key)]
    return (
        tuple(mark for mark in changed if mark.master not in masters_in_both),
        tuple(mark for mark in changed if mark.master in masters_in_both),
    )
