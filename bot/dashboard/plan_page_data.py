"""Defines the data of a plan's pages. The names of the fields are the keys of their JSON."""

from typing import TypedDict

from bot.dashboard.filters import FilterForm
from bot.dashboard.graphs.plan import PlanGraph
from bot.dashboard.home.rows import Needs
from bot.dashboard.issue.links import ChangeNotice
from bot.dashboard.paging import FirstRows
from bot.dashboard.plan_rows import CheckRow, SilenceRow, SummaryRow, WorkRow
from bot.dashboard.plan_views.board import Board
from bot.dashboard.plan_views.burn_up import BurnUpChart
from bot.dashboard.plan_views.contents import PlanLine
from bot.dashboard.plan_views.counts import ContentCounts
from bot.dashboard.plan_views.tree import PlanTree
from bot.dashboard.runs.rows import ProgramRow, UsageRow
from bot.dashboard.signals import DraftRow, SignalRow
from bot.dashboard.starting.buttons import StartButtons
from bot.dashboard.starting.preflight import BaseTestNotice
from bot.dashboard.suggestions import SuggestionRow
from bot.features.oversight.awareness.stage.description import StageDescription
from bot.features.oversight.review.data import NamedItem, RevertRow


class PlanHead(TypedDict):
    """What each page of a plan has."""

    item: NamedItem
    path: str
    as_of: str | None
    """The time that a view of the past shows."""
    known: bool
    """Whether ecos knew the plan at that time."""


class ChosenView(TypedDict, total=False):
    """One of the three views."""

    graph: PlanGraph
    tree: PlanTree
    board: Board


class PresentDetails(TypedDict, total=False):
    """What a view of the past lacks."""

    advice: FirstRows[SignalRow]
    has_work_to_run: bool
    open_pull_requests: int
    reverts: list[RevertRow]
    checks: FirstRows[CheckRow]
    silences: FirstRows[SilenceRow]
    drafts: list[DraftRow]
    suggested: FirstRows[SuggestionRow]


class PlanBody(ChosenView, PresentDetails):
    """The part of a plan's page that is the same for all who see the same repositories."""

    view: str
    page: int
    filters: FilterForm
    summary: SummaryRow
    counts: ContentCounts
    burn_up: BurnUpChart | None


class HistoryLink(TypedDict):
    days: int
    at: str | None


class PlanControls(TypedDict, total=False):
    """A view of the past has none of these."""

    needs: Needs
    buttons: StartButtons
    may_link: bool
    """Whether the viewer gets the buttons that add issues, and confirm and reject suggestions."""
    change: ChangeNotice | None


class PlanPage(PlanHead, PlanBody, PlanControls):
    stage: StageDescription | None
    usage: UsageRow | None
    programs: list[ProgramRow]
    base_tests: list[BaseTestNotice]
    history_from: str | None
    earlier: list[HistoryLink]
    future: bool
    """Whether the requested time has not come yet."""
    today: str


class WorkListRow(WorkRow):
    line: PlanLine


class WorkList(FirstRows[WorkListRow]):
    status: str
    page: int
    counts: dict[str, int]


class WorkListPage(PlanHead, WorkList):
    """One page of the work of a plan that has one status."""
