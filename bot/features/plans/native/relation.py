"""Types and helpers for reading whether a native GitHub relation exists, and for the calls that change it.

Relations name issues by their database ids. ecos uses those ids nowhere else, so it reads them when they are
needed.
"""

from typing import Any

from bot.basics.errors import BrokenInvariant
from bot.basics.record import Record
from bot.basics.vocabulary import Instant
from bot.features.plans.native.facts import MirrorLink
from bot.github.objects import ObjectWithId, parse_shape
from bot.github.port import Call
from bot.github.reader import RelationCounts, build_repository_path
from bot.github.writes.classify import CallSuccess, PermanentRefusal, RetryLater, send_and_classify
from bot.github.writes.task import WriteTask
from bot.record.link import Link


class RelationStatus(Record):
    """What GitHub showed about one native relation, with the API calls that would add or remove it."""

    stands: bool
    """Whether the relation exists."""
    add: Call
    remove: Call
    at: Instant
    """When the status was read."""
    taken: bool = False
    """Whether the issue has another parent, so that this relation cannot be added."""
    full: bool = False
    """Whether one end has too many relations to take another."""
    listed: bool = False
    """Whether ``stands`` comes from a list, which may be stale."""


class IssueWithRelationCounts(ObjectWithId):
    """An issue's database id and GitHub's counts of its relations. The counts are 0 on an older GitHub without them."""

    sub_issues_summary: RelationCounts | None = None
    issue_dependencies_summary: RelationCounts | None = None

    @property
    def sub_issue_count(self) -> int:
        return (self.sub_issues_summary or RelationCounts()).total or 0

    @property
    def blocked_issue_count(self) -> int:
        """The number of issues that this issue blocks."""
        return (self.issue_dependencies_summary or RelationCounts()).total_blocking or 0


def get_mirrored_link(task: WriteTask) -> Link:
    """Return the link that the task mirrors. Raises BrokenInvariant if the task is of another kind."""
    if not isinstance(task.action, MirrorLink):
        raise BrokenInvariant(f"{task.id} is no mirror")
    return task.action.link


def build_target_path(task: WriteTask) -> str:
    """Return the API path of the issue that is the target of the task's link."""
    if task.other is None:
        raise BrokenInvariant(f"{task.id} does not know where its target is")
    return f"{build_repository_path(task.other)}/issues/{get_mirrored_link(task).target.number}"


async def fetch_issue(task: WriteTask, path: str) -> CallSuccess | PermanentRefusal | RetryLater:
    """Request the issue at the API path ``path``, to learn its database id and its counts of relations."""
    return await send_and_classify(task, Call(task.installation, "GET", path), parse_issue)


def parse_issue(body: Any) -> IssueWithRelationCounts:
    """Parse the body of a response as an issue. Raises Outage if it is not one."""
    return parse_shape(body, IssueWithRelationCounts, "an issue")
