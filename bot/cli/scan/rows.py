"""Defines what ``ecos scan`` and ``ecos status`` say of plans. The names of the fields are the keys of ``--json``."""

from collections.abc import Sequence
from typing import Literal, TypedDict, final

from bot.basics.vocabulary import ItemKind, ItemState, Relation
from bot.features.plans.rollup.data import PlanCounts
from bot.features.upkeep.plan_finder.report import FileListGap, PlanFileLink
from bot.work.breakdown import OpenParts, WorkApart


class ScannedItem(TypedDict):
    item: str
    """Its name, as ``OWNER/REPO#12``."""
    kind: ItemKind
    state: ItemState
    title: str | None
    trusted: bool
    """Whether its author has triage rights."""
    url: str
    status: str
    reasons: list[str]


class ReadyIssue(ScannedItem):
    why: str
    """The reasons for its rank."""
    active: str
    """The day of its last change."""


class WaitingItem(ScannedItem):
    waits_for: list[str]


class ItemInProgress(ScannedItem):
    by: str
    can_be_closed: bool


@final
class WorkTask(TypedDict):
    """A task, a gap or a goal that has no issue."""

    title: str


class ScannedPlan(ScannedItem, PlanCounts):
    open_parts: OpenParts
    not_in_total: WorkApart
    suggestions: int
    """The number of suggestions that wait for a person. They count for nothing."""
    can_be_closed: bool
    activity: str
    last_progress: str | None


WorkGroup = Literal[
    "waiting",
    "in_progress",
    "on_hold",
    "ready",
    "tasks",
    "goals",
    "done",
    "uncounted_ticked",
    "uncounted_pulls",
    "dropped",
]


class PlanRollUp(ScannedPlan):
    work: dict[WorkGroup, Sequence[ScannedItem | WorkTask]]
    indirect: int


class ScannedLink(TypedDict):
    source: str
    relation: Relation
    target: str
    confirmed: bool


class ItemsAndLinks(TypedDict):
    items: list[ScannedItem]
    links: list[ScannedLink]


class ItemReminder(ScannedItem):
    """A line of the brief that is about an item."""

    rule: str
    text: str


class GeneralReminder(TypedDict):
    """A line of the brief that is about no item, such as that of a paused profile."""

    item: None
    url: None
    rule: str
    text: str


class ScanCounts(TypedDict):
    items: int
    open: int
    links: int
    ready: int
    blocked: int
    parked: int


class ScanSummary(TypedDict):
    repositories: list[str]
    partial: bool
    rights_unknown: bool
    counts: ScanCounts
    plans: list[ScannedPlan]
    plan_files: list[PlanFileLink]
    plan_file_gaps: list[FileListGap]
    attention: list[ItemReminder | GeneralReminder]
    blocked: list[WaitingItem]
    ready: list[ReadyIssue]
