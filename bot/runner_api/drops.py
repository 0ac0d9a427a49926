"""Defines the arguments and results of the operations that drop an issue."""

from typing import Literal

from msgspec import Struct

from bot.api.arguments import Arguments, Item
from bot.runner_api.pins import CommitId, PassedTests, ProfileName
from bot.runner_api.pull_job import PullJob

RevertOutcome = Literal["out", "empty", "conflict", "fault"]
"""What has become of a revert. After ``empty``, the work is out and the pull request changes nothing."""


class DropIssue(Arguments, frozen=True):
    """Say what dropping the issue ``item`` does, and with ``confirm`` drop it."""

    item: Item
    confirm: bool = False


class DropPreview(Struct, frozen=True, kw_only=True):
    """What dropping an issue does."""

    item: str
    title: str
    is_dropped: bool
    """Whether the issue was dropped before, so that nothing is left to do."""
    pull_requests: tuple[str, ...]
    """The pull requests that have its work."""
    built_on_it: tuple[str, ...]
    """The issues whose finished work builds on it."""
    waiting_for_it: tuple[str, ...]
    """The other items that depend on it."""
    sentences: tuple[str, ...]
    issues: tuple[str, ...] = ()
    """If it is a plan, the open issues that are closed with it."""


class FollowDrop(Arguments, frozen=True):
    """Ask how far the drop of the issue ``item`` is."""

    item: Item


class DropProgress(Struct, frozen=True, kw_only=True):
    """How far the drop of an issue is."""

    stage: str
    """``closing``, ``due``, ``conflict``, ``fault``, ``out``, ``merged`` or ``reopened``."""
    message: str
    waits_for_runner: bool = False
    """Whether the revert is due, and no connected runner may do it."""


class RevertJob(PullJob, frozen=True, kw_only=True):
    """The job of taking the work of a dropped issue out of a shared pull request."""

    issue: int
    language: str
    joined_issues: tuple[int, ...]
    """The issues whose work the bot takes to be in the pull request."""
    read_head: str
    """The commit in whose files the bot last looked for the work of those issues."""
    asked_at: int
    """When a person last asked for the drop."""


class ReportRevert(Arguments, frozen=True, omit_defaults=True):
    """Report the outcome of the revert of the issue ``item``, after which ``head`` is the newest commit."""

    profile: ProfileName
    item: Item
    head: CommitId
    outcome: RevertOutcome
    passed: PassedTests | None = None
    needs_repair: bool = False
    """Whether the remaining work has tests, and has not passed them."""
