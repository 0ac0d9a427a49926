"""Finds what the home page offers to start: checklists, plan files, and the next step of a new installation."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import islice

from bot.basics.vocabulary import IssueId
from bot.dashboard.page import BotParts, Viewer
from bot.dashboard.starting.buttons import StartButtons, offer_buttons
from bot.dashboard.starting.plan_files import PlanFileRow, build_file_rows, list_visible_files
from bot.features.oversight.review.data import NamedItem
from bot.features.oversight.review.issue_review import name_item
from bot.features.upkeep.plan_finder.report import FileListGap, list_incomplete_repositories
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.state.reachability import is_importing
from bot.work.plan import compute_progress
from bot.work.reasons import WorkStatus
from bot.work.status import WorkModel, is_open_issue_in_served_repo

MAX_ROWS_PER_LIST = 5
MIN_OPEN_ENTRIES = 2


@dataclass(frozen=True)
class Candidates:
    """The items with which one could begin."""

    is_new: bool
    checklists: Sequence[IssueId]
    plans: Sequence[IssueId] = ()
    issues: Sequence[IssueId] = ()


@dataclass(frozen=True)
class CandidateRow:
    """An item with the buttons that start it."""

    item: NamedItem
    open_entries: int
    buttons: StartButtons


@dataclass(frozen=True)
class FirstSteps:
    """The rows of :class:`Candidates` for one viewer."""

    is_new: bool
    checklists: list[CandidateRow]
    plans: list[CandidateRow]
    issues: list[CandidateRow]
    importing: bool


@dataclass(frozen=True)
class PlanFileList:
    """The first few plan files, and the number of all."""

    rows: list[PlanFileRow]
    total: int
    gaps: list[FileListGap]
    """The repositories whose files could not all be listed."""


def find_first_steps(viewer: Viewer) -> Candidates:
    """Find the checklists to offer, and in a new installation also the plans to split and the issues that are ready.

    An installation is new until an agent has worked, or a plan has issues. The result does not depend on the
    viewer's access.
    """
    work = viewer.audience.work
    state = work.state
    plans = _list_open_issues_newest_first(work.masters, work)
    has_begun = AGENT_RUNS.of(state) or CLAIMS.of(state) or any(map(work.find_child_work_items, work.masters))
    checklists = [*islice(_find_checklists(work), MAX_ROWS_PER_LIST)]
    if has_begun:
        return Candidates(is_new=False, checklists=checklists)
    unsplit = (plan for plan in plans if compute_progress(plan, work).open_count)
    others = (issue.id for issue in work.open_items_including_hidden if issue.id not in checklists)
    ready = (item for item in _list_open_issues_newest_first(others, work) if work.get_status(item) is WorkStatus.READY)
    return Candidates(
        is_new=True,
        checklists=checklists,
        plans=[*islice(unsplit, MAX_ROWS_PER_LIST)],
        issues=[*islice(ready, MAX_ROWS_PER_LIST)],
    )


async def add_buttons(candidates: Candidates, viewer: Viewer) -> FirstSteps:
    """Turn ``candidates`` into rows, with the buttons that the viewer may press."""
    return FirstSteps(
        is_new=candidates.is_new,
        checklists=await _build_rows(candidates.checklists, viewer),
        plans=await _build_rows(candidates.plans, viewer),
        issues=await _build_rows(candidates.issues, viewer),
        importing=is_importing(viewer.audience.state),
    )


async def offer_plan_files(viewer: Viewer, parts: BotParts) -> PlanFileList:
    files = list_visible_files(viewer)
    return PlanFileList(
        rows=await build_file_rows(viewer, parts, files[:MAX_ROWS_PER_LIST]),
        total=len(files),
        gaps=list_incomplete_repositories(viewer.audience.state, viewer.sees),
    )


async def _build_rows(items: Sequence[IssueId], viewer: Viewer) -> list[CandidateRow]:
    work = viewer.audience.work
    return [
        CandidateRow(
            item=name_item(item, viewer.audience),
            open_entries=compute_progress(item, work).open_count,
            buttons=await offer_buttons(viewer, item, has_work_to_run=False),
        )
        for item in items
        if item in work.state.items
    ]


def _find_checklists(work: WorkModel) -> Iterator[IssueId]:
    """Find the open issues that list work, and are neither a plan nor a part of one."""
    listed = (item for item, entries in PLAN_ENTRIES.of(work.state).items() if not entries.by_bot)
    for item in _list_open_issues_newest_first(listed, work):
        is_apart = item not in work.masters and not work.find_containing_items(item)
        if is_apart and compute_progress(item, work).open_count >= MIN_OPEN_ENTRIES:
            yield item


def _list_open_issues_newest_first(items: Iterable[IssueId], work: WorkModel) -> list[IssueId]:
    """Return the open issues among ``items``, the newest first."""
    issues = [item for item in items if is_open_issue_in_served_repo(item, work.state)]
    return sorted(issues, key=lambda item: (-work.state.items[item].created_at, item))
