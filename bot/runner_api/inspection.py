"""Defines the arguments and results of the operations that inspect an issue before it is worked on."""

from msgspec import Struct

from bot.api.arguments import Arguments, Item


class IsPlan(Arguments, frozen=True):
    item: Item


class Inspect(Arguments, frozen=True):
    """Show the open issues of an issue or a plan, and what each lacks before an agent may take it."""

    item: Item
    """An issue or a plan."""


class UnapprovedText(Struct, frozen=True):
    """The description of an issue that nobody with triage rights wrote or approved."""

    author: str
    body: str
    digest: str
    """Identifies this version of the description, together with the issue's title."""


class InspectedIssue(Struct, frozen=True, kw_only=True):
    """An open issue, and what it lacks before an agent may take it."""

    item: str
    title: str
    text_digest: str
    """Identifies the issue's text as ecos knows it."""
    lacks_label: bool
    unapproved: UnapprovedText | None


class InspectionResult(Struct, frozen=True):
    """The result of inspecting an issue or a plan before a run: the open issues, and what each of them lacks."""

    label: str | None
    """The label that the policy requires on issues for agents, if any."""
    issues: tuple[InspectedIssue, ...]
