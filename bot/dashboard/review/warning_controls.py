"""Gives the warnings of a merge the links that replace their commands, for a viewer who may use them."""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Literal

from bot.basics.vocabulary import IssueId
from bot.dashboard.operation import Operation
from bot.dashboard.page import Viewer
from bot.dashboard.submitting import FORM_PERMISSION, find_listed_item, format_item_path
from bot.features.oversight.review.data import NamedItem
from bot.features.pulls.merging.findings.warnings import may_agent_change
from bot.findings.kinds import FindingKind, Weight
from bot.state.feature_tables.repairs import get_right_to_ask

type WarningOperation = Literal["answer", "drop", "send-feedback"]


@dataclass(frozen=True, kw_only=True)
class WarningControl:
    """The link to the page on which a person acts on a warning about ``item``."""

    item: NamedItem
    operation: WarningOperation
    path: str


async def list_warning_controls(
    warnings: Iterable[tuple[str, FindingKind]], reviewed: IssueId, viewer: Viewer
) -> list[WarningControl]:
    """List a control for each of ``warnings`` that advises an operation. Each has the path of its item.

    Feedback is given in the review of ``reviewed``.
    """
    found = ((find_listed_item(viewer, path), kind) for path, kind in warnings)
    controls = [await _build_control(item, kind, reviewed, viewer) for item, kind in found if item]
    return [*dict.fromkeys(filter(None, controls))]


async def _build_control(item: IssueId, kind: FindingKind, reviewed: IssueId, viewer: Viewer) -> WarningControl | None:
    state = viewer.audience.state
    target = format_item_path(viewer, item)
    operation: WarningOperation
    if kind in (FindingKind.QUESTION, FindingKind.NO_CHANGE):
        operation, path, permission = "answer", f"/issues/{target}#question", FORM_PERMISSION
    elif kind is FindingKind.LOCAL_CHANGES_LOST:
        operation, path, permission = "drop", f"/drop/{target}", Operation.DROP.permission
    elif (kind is FindingKind.ANSWERED_UNCHANGED or kind.weight is Weight.DOUBT) and may_agent_change(item, state):
        path = f"/review/{format_item_path(viewer, reviewed)}#remarks"
        operation, permission = "send-feedback", get_right_to_ask(item, state)
    else:
        return None
    if viewer.user is None or not await viewer.has_permission(permission, item.repo):
        return None
    return WarningControl(item=viewer.describe_item(item), operation=operation, path=path)
