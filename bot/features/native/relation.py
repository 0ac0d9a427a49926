"""GitHub's own relation between two issues: whether it exists, and which calls change that.

Relations name issues by their database ids, which ecos uses nowhere else: they are read when needed.
"""

from typing import Any

from bot.errors import BrokenInvariant
from bot.features.native.facts import Mirror
from bot.frozen import dataclass
from bot.github.objects import Named, parse
from bot.github.port import Call
from bot.github.reader import Summary, repository_path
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


class Issue(Named):
    """An issue's database id, and GitHub's counts of its relations; 0 where an older GitHub has none."""

    sub_issues_summary: Summary | None = None
    issue_dependencies_summary: Summary | None = None

    @property
    def sub_issues(self) -> int:
        return (self.sub_issues_summary or Summary()).total or 0

    @property
    def blocking(self) -> int:
        return (self.issue_dependencies_summary or Summary()).total_blocking or 0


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
    return await ask(task, Call(task.installation, "GET", path), read_issue)


def read_issue(body: Any) -> Issue:
    """Raises Outage if ``body`` is no issue."""
    return parse(body, Issue, "an issue")
