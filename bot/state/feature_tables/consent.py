"""The tables of what people have asked of runners, who has allowed that, and what waits for consent.

``features/agents/runs/consent`` writes them, and ``bot/work/requests.py`` reads them.
"""

from collections.abc import Iterable
from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import CommentId, Index, Instant, IssueId, TextId
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter, name_actor
from bot.record.snapshots import Actor
from bot.state.model import State
from bot.state.tables import FeatureTable


class RequestKind(StrEnum):
    """What a person has done that would have something run on a runner's machine."""

    TEXT = "text"
    """They wrote the issue, or approved one that ecos filed."""
    EDIT = "edit"
    START = "start"
    """They set the label for agents, or commented ``/ecos run``."""
    RESUME = "resume"
    """They reopened it, ended its stop, or removed a label that put it on hold."""
    FEEDBACK = "feedback"
    ANSWER = "answer"
    SPLIT = "split"
    TEST = "test"
    """They opened the pull request, or gave a command that has it tested."""
    MERGE = "merge"
    PUSH = "push"
    SOURCE = "source"
    """They changed the source of a repeated copy."""

    @property
    def is_about_commits(self) -> bool:
        """Whether a consent to tests alone is enough for it."""
        return self in (RequestKind.TEST, RequestKind.MERGE, RequestKind.PUSH, RequestKind.SOURCE)

    @property
    def has_words(self) -> bool:
        """Whether it adds to what an agent reads in its context."""
        return self in (RequestKind.EDIT, RequestKind.FEEDBACK, RequestKind.ANSWER)


class RequestComment(Record):
    """The comment or review with which a request was made, in the thread of the request's item."""

    id: CommentId
    text: TextId | None


class WorkRequest(Record):
    """Something that ``by`` has done at ``item``. A runner acts on it only for a person whom its user has named."""

    kind: RequestKind
    by: Actor
    at: Instant
    item: IssueId
    head: str = ""
    """For a push to a pull request, the newest commit that ecos knew. The request ends when that changes."""
    allowed_by: tuple[Actor, ...] = ()
    """Who else has allowed it. This is found anew each time, and is not stored."""
    comment: RequestComment | None = None

    @property
    def comment_id(self) -> CommentId | None:
        return self.comment.id if self.comment else None

    @property
    def people(self) -> tuple[Actor, ...]:
        return self.by, *self.allowed_by


class Consent(Record):
    """A person's permission for runners to work on an item as it stood then."""

    by: Actor
    at: Instant
    content_at: Instant
    """The time of the last edit or push that it covers. The terminal and the dashboard show an item with a delay."""
    is_for_tests: bool = False
    """Whether it allows only the tests of the commits, and starts no agent on anybody's words."""


class RequestWait(Record):
    """Says that the runner of ``profile`` would act on a request, but does not work for whoever made it."""

    item: IssueId
    kind: RequestKind
    by: Actor
    at: Instant
    profile: str
    logins: tuple[str, ...]
    """The people who can allow it, besides the operator."""
    includes_writers: bool = False
    """Whether everybody with write access can too."""
    names_others: bool = False
    """Whether the profile names anybody at all."""
    is_over: bool = False
    """Whether no runner is held up by it now. It is kept so that its thread is told only once."""
    comment: RequestComment | None = None
    earlier_count: int = 0
    """How many earlier requests with words for the agent are allowed along with it."""

    def names(self, person: Actor) -> bool:
        """Return whether ``person`` is known to be one of those whom it waits for."""
        return person.is_operator or person.login.casefold() in map(str.casefold, self.logins)

    def is_for_same_request(self, other: RequestWait) -> bool:
        return (self.kind, self.by.id, self.at) == (other.kind, other.by.id, other.at)


@kind("consent-given")
class ConsentGiven(Fact):
    """``by`` allows runners to work on ``item`` as it stands."""

    item: IssueId
    by: Actor
    written_at: Instant | None = None
    """When they said so on GitHub. On the terminal and the dashboard, they allow what ecos has read."""
    is_for_tests: bool = False

    def describe(self, log: LogFormatter) -> str:
        allowed = "tests" if self.is_for_tests else "work"
        return f"{name_actor(self.by)} allowed {allowed} on {log.format_item(self.item)}"


@kind("request-noted")
class RequestNoted(Fact):
    """Work on ``item`` involves ``request``, of which no other table tells."""

    item: IssueId
    request: WorkRequest

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        request = self.request
        kept = []
        for earlier in NOTED_REQUESTS.of(branch).get(self.item, ()):
            # A label is there, and work goes on, because of whoever has asked for that last.
            is_by_same = earlier.by.id == request.by.id or request.kind in (RequestKind.START, RequestKind.RESUME)
            is_alike = (earlier.kind, earlier.item, earlier.comment_id) == (
                request.kind,
                request.item,
                request.comment_id,
            )
            if not (is_alike and is_by_same):
                kept.append(earlier)
            elif earlier.at > request.at and earlier.head == request.head:
                request = earlier
        NOTED_REQUESTS.put(branch, self.item, (*kept, request), index)

    def describe(self, log: LogFormatter) -> str:
        person = self.request.by.login or "an unknown account"
        return f"work on {log.format_item(self.item)} involves a request of {person}: {self.request.kind}"


@kind("comment-withdrawn")
class CommentWithdrawn(Fact):
    """The ``comment`` that was noted as a request at ``item`` is deleted. What an attempt has noted of it stays."""

    item: IssueId
    comment: CommentId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        noted = NOTED_REQUESTS.of(branch).get(self.item, ())
        NOTED_REQUESTS.put(branch, self.item, tuple(row for row in noted if row.comment_id != self.comment), index)

    def describe(self, log: LogFormatter) -> str:
        return f"a deleted comment no longer holds up work on {log.format_item(self.item)}"


NOTED_REQUESTS = FeatureTable("noted-requests", IssueId, tuple[WorkRequest, ...])
"""For each item, each person's last label, edit, comment and push that its work involves, and each comment that was
noted on arrival.
"""
WORK_CONSENTS = FeatureTable("work-consents", IssueId, tuple[Consent, ...])
"""Each person's last consents to an item. Like an approval, they do not move with a transferred issue."""
REQUEST_WAITS = FeatureTable("request-waits", IssueId, RequestWait)
"""The newest request at each item that has held up a runner."""


def find_request_wait(item: IssueId, state: State) -> RequestWait | None:
    wait = REQUEST_WAITS.of(state).get(item)
    return wait if wait and not wait.is_over else None


def list_unnoted_requests(item: IssueId, requests: Iterable[WorkRequest], state: State) -> tuple[WorkRequest, ...]:
    """List the ``requests`` that are newer than what is noted of their people at ``item``."""
    # A row with a comment ends when that is deleted, although an attempt may have read it by then.
    lasting = (row for row in NOTED_REQUESTS.of(state).get(item, ()) if row.comment is None)
    noted = {(row.kind, row.by.id, row.item, row.head): row.at for row in lasting}
    return tuple(
        request
        for request in requests
        if request.at > noted.get((request.kind, request.by.id, request.item, request.head), -1)
    )


def find_time_of_last_request(item: IssueId, state: State) -> Instant:
    """Return the time of the newest request that is known at ``item``. It identifies what a page has shown."""
    wait = find_request_wait(item, state)
    times = (request.at for request in NOTED_REQUESTS.of(state).get(item, ()))
    return max((wait.at if wait else Instant(0), *times))


def list_request_waits(state: State) -> list[RequestWait]:
    return [wait for item, wait in sorted(REQUEST_WAITS.of(state).items()) if not wait.is_over and item in state.items]


def move_to_end_of_second(time: Instant) -> Instant:
    """Return the last millisecond of the second of ``time``.

    GitHub's times are whole seconds. An edit in the second of a comment may have come after it, so it counts as later.
    """
    return Instant(time // 1_000 * 1_000 + 999)
