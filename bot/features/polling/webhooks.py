"""Turns what changed at one item into the payloads of the webhooks that GitHub sends for it. Pure.

Each has the item as it is now, like a webhook that comes late.
"""

from collections.abc import Iterator, Mapping

from bot.frozen import dataclass, field, replace
from bot.github.changes import (
    ChangedComment,
    ChangedItem,
    Edit,
    IssueEvent,
    Json,
    Listed,
    Review,
)
from bot.github.ci import WorkflowRun
from bot.github.objects import ItemRead, instant
from bot.record.comment import CommentKind, make_comment_id
from bot.record.snapshots import RepositorySnapshot
from bot.vocabulary import FOREVER, CommentId, Instant, ItemState, UserId, Visibility

SAME_ACT = 2_000
"""Milliseconds by which GitHub's times of one act may differ."""
RELATIONS = {
    "sub_issue": ("sub_issues", "parent_issue", "sub_issue"),
    "parent_issue": ("sub_issues", "sub_issue", "parent_issue"),
    "blocked_by": ("issue_dependencies", "blocked_issue", "blocking_issue"),
    "blocking": ("issue_dependencies", "blocking_issue", "blocked_issue"),
}
"""The field of an issue event that has the other end → the webhook, and its names for this end and the other."""
MARKS = ("labeled", "unlabeled", "assigned", "unassigned")
_EVENTS = {
    CommentKind.COMMENT: ("issue_comment", "issue"),
    CommentKind.REVIEW_COMMENT: ("pull_request_review_comment", "pull_request"),
    CommentKind.REVIEW: ("pull_request_review", "pull_request"),
}


@dataclass(frozen=True, slots=True)
class Hook:
    """``name`` says which change it is, so that one which is found again is logged once. Without a name, it only
    brings the state up to date. ``listed``: as an import would log it, so that no command runs.
    ``unread``: an edit of a text whose commands may never have been read.
    """

    name: str | None
    at: Instant
    event: str
    payload: Json
    listed: bool = False
    unread: bool = False


@dataclass(frozen=True, slots=True)
class Written:
    """A comment of any kind. ``updated_at`` is ``None`` for a review: GitHub does not say when it was edited."""

    kind: CommentKind
    json: Json
    number: int
    node: str
    created_at: Instant
    updated_at: Instant | None

    @classmethod
    def comment(cls, kind: CommentKind, comment: Listed[ChangedComment]) -> "Written":
        read = comment.read
        times = instant(read.created_at), instant(read.updated_at)
        return cls(kind, comment.json, read.id, read.node_id, *times)

    @classmethod
    def review(cls, review: Listed[Review], at: Instant) -> "Written":
        return cls(CommentKind.REVIEW, review.json, review.read.id, review.read.node_id, at, None)

    @property
    def id(self) -> CommentId:
        return make_comment_id(self.kind, self.number)

    @property
    def may_be_edited(self) -> bool:
        return self.updated_at != self.created_at


@dataclass(frozen=True, slots=True)
class Differences:
    """In what the state differs from GitHub. ``other``: the title, the state, or being a draft. ``marks``: labels,
    assignees, or the commit and branches of a pull request. ``time``: GitHub's last change is later.
    """

    body: bool = False
    other: bool = False
    marks: bool = False
    time: bool = False


@dataclass(slots=True)
class Thread:
    """An item with its new comments and events. ``pull``: a pull request as itself.

    ``new``: it was opened since the last poll. ``explained``: when its newest comment or event was made.
    ``arrived``: when it was transferred here. ``dismissed``: reviews that the state has as requests for changes.
    """

    item: Listed[ChangedItem]
    read: ItemRead
    pull: Json | None = None
    comments: list[Written] = field(default_factory=list)
    events: list[Listed[IssueEvent]] = field(default_factory=list)
    differs: Differences = Differences()
    new: bool = False
    explained: Instant = Instant(0)
    arrived: Instant = Instant(0)
    dismissed: list[Written] = field(default_factory=list)

    @property
    def unexplained(self) -> bool:
        """Whether something changed that is no comment and no event: maybe a comment was deleted."""
        return self.differs.time and self.read.updated_at > self.explained + SAME_ACT

    @property
    def last_act(self) -> Instant:
        """When it was opened, or got the newest of these comments and events."""
        comments = (comment.updated_at or comment.created_at for comment in self.comments)
        events = (instant(event.read.created_at) for event in self.events)
        return max((self.read.created_at, *comments, *events))

    def to_ask(self) -> Iterator[str]:
        """The texts whose editor matters."""
        if self.read.updated_at > self.read.created_at and (
            self.new or self.differs.body or self.unexplained
        ):
            yield self.item.read.node_id
        yield from (comment.node for comment in self.comments if comment.may_be_edited)


@dataclass(frozen=True, slots=True)
class Window:
    """What changed ``since`` then is new. Commands get an answer if they were written from ``commands`` on.

    ``edits``: by node id, as ``read_editors`` returns them. ``me``: ecos's account.
    """

    since: Instant
    commands: Instant
    edits: Mapping[str, Edit | None]
    me: UserId | None


def hooks_of(thread: Thread, window: Window) -> list[Hook]:
    """An edit of the body comes first, so that no other payload shows the new text as its author's."""
    first = [*_text(thread, window), *_renamings(thread)]
    acts = [*_closing(thread, window), *_marks(thread), *_dismissals(thread)]
    comments = [_comment(thread, comment, window) for comment in thread.comments]
    return [*first, *sorted([*comments, *acts], key=lambda hook: hook.at)]


def rest_of(thread: Thread, hooks: list[Hook], window: Window) -> Iterator[Hook]:
    """One more payload if ``hooks`` leave a difference. Neither ecos's acts nor listed comments update an item."""
    differs = thread.differs
    edit = window.edits.get(thread.item.read.node_id)
    shown = any(_id(hook.payload.get("sender")) != window.me for hook in hooks if not hook.listed)
    marked = any(hook.event in ("issues", "pull_request") for hook in hooks)
    own_edit = edit and _id(edit.by) == window.me and edit.at + SAME_ACT >= thread.read.updated_at
    moved = differs.body or differs.other or (thread.unexplained and not own_edit)
    if (moved and not shown) or (differs.marks and not marked):
        # GitHub does not say who pushed to a pull request
        by = thread.item.json.get("user") if thread.pull and differs.marks else None
        yield _of_item(thread, None, thread.read.updated_at, {"action": "changed", "sender": by})


def relation(event: Listed[IssueEvent], field_: str, here: Json, there: Json) -> Hook:
    """The ends get the time of the event: GitHub may not move theirs, and the later of two changes must win."""
    name, near, far = RELATIONS[field_]
    dated = {"updated_at": event.json["created_at"]}
    payload = {
        "action": event.read.event,
        "sender": event.json.get("actor"),
        near: here | dated,
        far: there | dated,
        f"{far}_repo": event.json[field_]["repository"],
    }
    return Hook(f"event/{event.read.id}", instant(event.read.created_at), name, payload)


def run(ended: Listed[WorkflowRun]) -> Hook:
    payload = {"action": "completed", "workflow_run": ended.json, "sender": ended.json.get("actor")}
    name = f"run/{ended.read.id}/{ended.read.run_attempt}"
    return Hook(name, instant(ended.read.updated_at), "workflow_run", payload)


def push(default_branch: str, now: Instant) -> Hook:
    """GitHub does not say what was pushed. A forced push has ecos read the configuration files again."""
    return Hook(None, now, "push", {"ref": f"refs/heads/{default_branch}", "forced": True})


def in_order(each: list[list[Hook]]) -> list[Hook]:
    """Merge the lists by time. Each keeps its own order."""
    dated = []
    for hooks in each:
        at = FOREVER
        for place in reversed(range(len(hooks))):
            at = min(at, hooks[place].at)
            dated.append((at, place, hooks[place]))
    return [hook for *_, hook in sorted(dated, key=lambda entry: entry[:2])]


def envelope(home: RepositorySnapshot, installation: int, default_branch: str) -> Json:
    """What all payloads of a repository have."""
    repository = {
        "id": home.id,
        "name": home.name.name,
        "owner": {"id": home.owner, "login": home.name.owner},
        "private": home.visibility is not Visibility.PUBLIC,
        "visibility": home.visibility.value,
        "archived": home.archived,
        "default_branch": default_branch,
    }
    enterprise = {"id": home.enterprise} if home.enterprise else None
    return {
        "repository": repository,
        "installation": {"id": installation},
        "enterprise": enterprise,
    }


def _text(thread: Thread, window: Window) -> Iterator[Hook]:
    """A new item whose commands must not run counts as edited. A text that ecos edited last is its author's."""
    read = thread.read
    node = thread.item.read.node_id
    author = thread.item.json.get("user")
    edit = window.edits.get(node)
    editor = edit.by if edit is not None and _id(edit.by) != window.me else None
    rewritten: Json = {"action": "edited", "sender": editor or author, "changes": {"body": {}}}
    if thread.new:
        original = read.updated_at == read.created_at or (node in window.edits and edit is None)
        fresh = original and read.created_at >= window.commands
        opened = {"action": "opened", "sender": author} if fresh else rewritten
        hook = _of_item(thread, "opened", read.created_at, opened)
        yield replace(hook, unread=not original and read.created_at >= window.commands)
    elif thread.differs.body and editor is not None:
        yield _of_item(thread, None, read.updated_at, rewritten)


def _renamings(thread: Thread) -> Iterator[Hook]:
    """If the body may have changed too, a person's renaming counts as the author's: all have the item's last time,
    so the edit of the body would pass for that person's.
    """
    for event in thread.events:
        if event.read.event == "renamed":
            by = event.json.get("actor") or {}
            mixed = (thread.new or thread.differs.body) and by.get("type") != "Bot"
            payload = {
                "action": "edited",
                "sender": thread.item.json.get("user") if mixed else by or None,
            }
            yield _of_item(
                thread, f"event/{event.read.id}", instant(event.read.created_at), payload
            )


def _closing(thread: Thread, window: Window) -> Iterator[Hook]:
    at = thread.read.closed_at
    if thread.read.state is not ItemState.OPEN and at is not None and at >= window.since:
        closed = [event.json for event in thread.events if event.read.event == "closed"]
        by = closed[-1].get("actor") if closed else thread.item.json.get("closed_by")
        yield _of_item(thread, f"closed@{at}", at, {"action": "closed", "sender": by})


def _marks(thread: Thread) -> Iterator[Hook]:
    """Only the last event about each label and each assignee counts: the item shows no earlier state."""
    last: dict[tuple[str, str], Listed[IssueEvent]] = {}
    for event in thread.events:
        read = event.read
        if read.event in MARKS:
            person = read.assignee.login if read.assignee else None
            last[read.label.name if read.label else "", person or ""] = event
        elif read.event == "reopened" and thread.read.state is ItemState.OPEN:
            last["", ""] = event
    for event in last.values():
        # for an assignment, GitHub may name the assignee as the actor
        by = event.json.get("assigner") or event.json.get("actor")
        named = {name: event.json.get(name) for name in ("label", "assignee")}
        payload = {"action": event.read.event, "sender": by, **named}
        yield _of_item(thread, f"event/{event.read.id}", instant(event.read.created_at), payload)


def _dismissals(thread: Thread) -> Iterator[Hook]:
    """The list of reviews does not say who dismissed one."""
    for review in thread.dismissed:
        payload = {"action": "dismissed", "pull_request": thread.item.json, "review": review.json}
        yield Hook(f"dismissed/{review.id}", thread.read.updated_at, "pull_request_review", payload)


def _comment(thread: Thread, comment: Written, window: Window) -> Hook:
    """The payload of an edit has no earlier text, so none of its commands run."""
    edit = window.edits.get(comment.node)
    author = comment.json.get("user")
    edited = edit is not None if comment.node in window.edits else comment.may_be_edited
    event, holder = _EVENTS[comment.kind]
    review = comment.kind is CommentKind.REVIEW
    # GraphQL may name a later edit than the listed text has: that one is still to be logged
    times = (edit and edit.at, comment.updated_at) if edited else ()
    at = min((time for time in times if time), default=None)
    creation_action = "submitted" if review else "created"
    payload = {
        "action": "edited" if edited else creation_action,
        "sender": edit.by if edit else author,
        holder: thread.item.json,
        "review" if review else "comment": comment.json,
    }
    if review and not edited:
        payload["review"] = comment.json | {"updated_at": comment.json["submitted_at"]}
    name = f"comment/{comment.id}@{at or 0}" if edited else f"comment/{comment.id}"
    is_old = comment.created_at < max(window.commands, thread.arrived)
    listed = is_old and not edited
    unread = edited and not is_old
    return Hook(
        name=name,
        at=at or comment.created_at,
        event=event,
        payload=payload,
        listed=listed,
        unread=unread,
    )


def _of_item(thread: Thread, name: str | None, at: Instant, payload: Json) -> Hook:
    full = name and f"{thread.read.number}/{name}"
    if thread.pull is not None:
        return Hook(full, at, "pull_request", payload | {"pull_request": thread.pull})
    return Hook(full, at, "issues", payload | {"issue": thread.item.json})


def _id(account: Json | None) -> int | None:
    return account.get("id") if account else None
