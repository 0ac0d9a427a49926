"""GitHub's own relation between two issues: whether it exists, and which calls change that.

Relations name issues by their database ids, which ecos uses nowhere else: they are read when needed.
"""

from typing import Any

from bot.errors import BrokenInvariant
from bot.features.native.facts import Mirror
from bot.frozen import dataclass
from bot.github.fields import Fields
from bot.github.port import Call
from bot.github.reader import repository_path
from bot.github.writes.classify import Denied, Later, Success, ask
from bot.github.writes.task import Task
from bot.record.link import Link
from bot.vocabulary import Instant


@dataclass(frozen=True, slots=True)
class Seen:
    """``taken``: the issue has another parent, so this relation cannot be added. ``full``: an end has too many
    relations. ``listed``: ``stands`` comes from a list, which may be stale.
    """

    stands: bool
    add: Call
    remove: Call
    at: Instant
    taken: bool = False
    full: bool = False
    listed: bool = False


@dataclass(frozen=True, slots=True)
class Issue:
    """An issue's database id, and GitHub's counts of its relations; 0 where an older GitHub has none."""

    id: int
    sub_issues: int
    blocking: int


def link_of(task: Task) -> Link:
    if not isinstance(task.action, Mirror):
        raise BrokenInvariant(f"{task.id} is no mirror")
    return task.action.link


def target_path(task: Task) -> str:
    """The API path of the link's target."""
    if task.other is None:
        raise BrokenInvariant(f"{task.id} does not know where its target is")
    return f"{repository_path(task.other)}/issues/{link_of(task).target.number}"


async def issue_at(task: Task, path: str) -> Success | Denied | Later:
    """The :class:`Issue` at ``path``."""
    return await ask(task, Call(task.installation, "GET", path), read_issue)


def read_issue(body: Any) -> Issue:
    """Raises Outage if ``body`` is no issue."""
    issue = Fields.of(body, "issue")
    return Issue(
        issue.number("id"),
        _count(issue, "sub_issues_summary", "total"),
        _count(issue, "issue_dependencies_summary", "total_blocking"),
    )


def _count(issue: Fields, summary: str, name: str) -> int:
    return issue.object(summary).number(name) if issue.has(summary) else 0
