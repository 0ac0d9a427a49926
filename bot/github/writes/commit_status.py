"""Commit statuses, which stand in for check runs with a user's token: only an App may write those.

A status cannot be edited. GitHub shows the newest of each context, and takes 1,000 of them for a commit.

https://docs.github.com/rest/commits/statuses
"""

from dataclasses import asdict, dataclass, replace
from typing import Any

from bot.github.objects import Named, Shape, parse
from bot.github.port import Call
from bot.github.writes.classify import Denied, Later, Success, ask, ask_all
from bot.github.writes.own_comments import repository_path
from bot.github.writes.task import Task
from bot.text.plain import truncate_line

MOST_DESCRIPTION = 140
_WIDEST = "\uffff"
"""GitHub refuses a description with characters beyond this one, such as most emoji."""


@dataclass(frozen=True, slots=True)
class CommitStatus:
    """The body of the request."""

    context: str
    state: str
    description: str
    target_url: str

    @classmethod
    def of(cls, context: str, words: str, address: str, *, fails: bool) -> "CommitStatus":
        """There is no neutral state, and a pending one would hold a pull request that requires it."""
        line = "".join(sign if sign <= _WIDEST else "?" for sign in " ".join(words.split()))
        state = "failure" if fails else "success"
        return cls(context, state, truncate_line(line, MOST_DESCRIPTION), address)


class _Status(Named):
    context: str
    state: str
    description: str | None = None
    target_url: str | None = None


class _Combined(Shape):
    statuses: list[_Status]


async def shown_status(task: Task, commit: str, wanted: CommitStatus) -> Success | Denied | Later:
    """The id of the newest status of this context if it is the ``wanted`` one, else ``None``."""

    def read(body: Any) -> list[int]:
        return [
            status.id
            for status in parse(body, _Combined, "commit statuses").statuses
            if all(getattr(status, name) == value for name, value in asdict(wanted).items())
        ]

    path = f"{repository_path(task)}/commits/{commit}/status"
    seen = await ask_all(task, Call(task.installation, "GET", path, (("per_page", "100"),)), read)
    if isinstance(seen, Denied) and seen.status in (404, 422):
        # A list that lags behind does not know a new commit yet. If the commit is gone, the write is refused.
        return Success(seen.status, None, seen.at, seen.request_id)
    return replace(seen, body=max(seen.body, default=None)) if isinstance(seen, Success) else seen


async def write_status(task: Task, commit: str, status: CommitStatus) -> Success | Denied | Later:
    """Returns its id."""
    path = f"{repository_path(task)}/statuses/{commit}"
    call = Call(task.installation, "POST", path, body=asdict(status))
    return await ask(task, call, lambda body: parse(body, Named, "a commit status").id)
