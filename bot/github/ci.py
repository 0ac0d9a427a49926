"""Check runs and commit statuses of any CI. Like :mod:`bot.github.reader`, it never sends.

https://docs.github.com/rest/checks/runs and https://docs.github.com/rest/commits/statuses
"""

from datetime import datetime

from bot.github.changes import ChangeList
from bot.github.objects import Id, Shape

FAILED = {
    "success": False,
    **dict.fromkeys(("failure", "error", "timed_out", "startup_failure"), True),
}
"""Other ends, such as ``cancelled`` or ``pending``, say nothing about the code: the result before them still counts."""


class Output(Shape):
    title: str | None = None
    summary: str | None = None


class CiApp(Shape):
    slug: str | None = None

    @property
    def is_actions(self) -> bool:
        return self.slug == "github-actions"


class Check(Shape):
    id: Id
    name: str
    conclusion: str | None = None
    completed_at: datetime | None = None
    html_url: str | None = None
    output: Output | None = None
    app: CiApp | None = None


class Status(Shape):
    id: Id
    context: str
    state: str
    updated_at: datetime
    description: str | None = None
    target_url: str | None = None


def is_gate(name: str) -> bool:
    """Whether a check, status or workflow is ecos's own, as ``ecos / dependencies`` and the workflow ``ecos`` are."""
    return name.partition(" / ")[0] == "ecos"


def checks_of(commit: str) -> ChangeList[Check]:
    """The newest run of each check. ``commit`` may be the quoted name of a branch."""
    return ChangeList("check runs", f"commits/{commit}/check-runs", Check, (), "check_runs", 100)


def statuses_of(commit: str) -> ChangeList[Status]:
    """The newest status of each context."""
    return ChangeList("commit statuses", f"commits/{commit}/status", Status, (), "statuses", 100)
