"""Defines the data of the pages of queues and replicas. The names of the fields are the keys of their JSON."""

from collections.abc import Sequence
from typing import TypedDict

from bot.basics.vocabulary import InstallationId
from bot.dashboard.paging import PagedRows
from bot.features.oversight.review.data import NamedItem
from bot.messaging.bus.queue import JobRow


class PendingRow(TypedDict):
    what: str
    count: int
    since: str | None
    why: str


class ParkedEventRow(TypedDict):
    cause: str
    url: str
    why: str | None


class RefusedWriteRow(TypedDict):
    item: NamedItem
    what: str
    status: int
    """The HTTP status of GitHub's answer."""


class FailedCallRow(TypedDict):
    call: str
    reason: str
    count: int


class RateLimitRow(TypedDict):
    installation: InstallationId
    limit: str
    left: int
    most: int
    reset: str | None
    account: str


class BacklogLists(TypedDict):
    waiting: PagedRows[PendingRow]
    missed: int
    parked: PagedRows[ParkedEventRow]
    refusals: PagedRows[RefusedWriteRow]


class QueuesPage(BacklogLists):
    detailed: bool
    may_unpark: bool
    """Whether the viewer gets the buttons that retry and drop what is parked."""
    jobs_known: bool
    jobs: PagedRows[JobRow]
    faults: list[str]
    failed_calls: list[FailedCallRow]
    limits: PagedRows[RateLimitRow]


class OwnReplicaRow(TypedDict):
    release: str
    entry: int
    term: int
    recorded_at: str | None
    events_behind: int


class ReplicasPage(OwnReplicaRow):
    summary: str
    group: dict[str, object] | None
    """The fields of ``GroupStatus``. The repositories of its members are only counted."""


class GroupPage(ReplicasPage):
    """The page of replicas on a member of a group."""

    advice: Sequence[str]
    how_to_verify: str
