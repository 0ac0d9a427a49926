"""Defines the arguments and results with which the terminal shows and approves changes of workflows."""

from msgspec import Struct

from bot.api.arguments import Arguments, Item


class ListWorkflowDiffs(Arguments, frozen=True):
    item: Item


class ApproveWorkflowDiffs(Arguments, frozen=True):
    item: Item
    versions: tuple[str, ...]


class WaitingDiff(Struct, frozen=True, kw_only=True):
    """One change of workflows, with all issues that make it."""

    issues: tuple[str, ...]
    versions: tuple[str, ...]
    """For each issue, the name by which exactly this change is approved."""
    agent_diff: str
