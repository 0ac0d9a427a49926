"""Writes commit statuses, which replace check runs when ecos uses a user's token, since only an App may write
check runs.

A status cannot be edited. GitHub shows the newest status of each context, and accepts 1,000 of them for a
commit.

https://docs.github.com/rest/commits/statuses
"""

from copy import replace
from typing import Any

from msgspec.structs import asdict

from bot.basics.record import Record
from bot.github.objects import GitHubShape, ObjectWithId, parse_shape
from bot.github.port import Call
from bot.github.writes.classify import (
    CallSuccess,
    PermanentRefusal,
    RetryLater,
    fetch_pages_and_classify,
    send_and_classify,
)
from bot.github.writes.own_comments import build_repository_path
from bot.github.writes.task import WriteTask
from bot.text.plain import truncate_line

MAX_DESCRIPTION_LENGTH = 140
_HIGHEST_ALLOWED_CHARACTER = "\uffff"
"""The highest character that GitHub accepts in a description. It refuses those beyond, such as most emoji."""


class CommitStatus(Record):
    """A commit status to write. Its fields are the body of the request."""

    context: str
    state: str
    description: str
    target_url: str

    @classmethod
    def build(cls, context: str, description: str, address: str, *, fails: bool) -> CommitStatus:
        """Build a status that fails or succeeds, with ``description`` reduced to what GitHub accepts.

        Statuses have no neutral state, and a pending one would block a pull request that requires it.
        """
        line = "".join(
            character if character <= _HIGHEST_ALLOWED_CHARACTER else "?" for character in " ".join(description.split())
        )
        state = "failure" if fails else "success"
        return cls(context, state, truncate_line(line, MAX_DESCRIPTION_LENGTH), address)


class _PostedCommitStatus(ObjectWithId):
    context: str
    state: str
    description: str | None = None
    target_url: str | None = None


class _CombinedStatus(GitHubShape):
    statuses: list[_PostedCommitStatus]


async def find_up_to_date_status(
    task: WriteTask, commit: str, wanted: CommitStatus
) -> CallSuccess | PermanentRefusal | RetryLater:
    """Ask GitHub whether the newest status of this context is the ``wanted`` one. The ``body`` of a success
    is its id if so, else None.
    """

    def list_matching_ids(body: Any) -> list[int]:
        return [
            status.id
            for status in parse_shape(body, _CombinedStatus, "commit statuses").statuses
            if all(getattr(status, name) == value for name, value in asdict(wanted).items())
        ]

    path = f"{build_repository_path(task)}/commits/{commit}/status"
    lookup = await fetch_pages_and_classify(
        task, Call(task.installation, "GET", path, (("per_page", "100"),)), list_matching_ids
    )
    if isinstance(lookup, PermanentRefusal) and lookup.status in (404, 422):
        # A list that lags behind does not know a new commit yet. If the commit is gone, the write is refused.
        return CallSuccess(lookup.status, None, lookup.at, lookup.request_id)
    return replace(lookup, body=max(lookup.body, default=None)) if isinstance(lookup, CallSuccess) else lookup


async def write_commit_status(
    task: WriteTask, commit: str, status: CommitStatus
) -> CallSuccess | PermanentRefusal | RetryLater:
    """Create ``status`` on ``commit``. The ``body`` of a success is the id of the new status."""
    path = f"{build_repository_path(task)}/statuses/{commit}"
    call = Call(task.installation, "POST", path, body=asdict(status))
    return await send_and_classify(task, call, lambda body: parse_shape(body, ObjectWithId, "a commit status").id)
