"""Turns the changes of one item into the payloads of the webhooks that GitHub would send. This module is pure.

Each payload has the item as it is now, like a webhook that comes late.
"""

from collections.abc import Iterator, Mapping

from msgspec import Struct, field

from bot.basics.record import Record, replace
from bot.basics.vocabulary import FOREVER, CommentId, Instant, ItemState, UserId, Visibility
from bot.github.changes import ChangedComment, ChangedItem, IssueEvent, Json, LastEdit, ListEntry, Review
from bot.github.ci import WorkflowRun
from bot.github.objects import FetchedItem, to_instant
from bot.record.comment import CommentKind, make_comment_id
from bot.record.snapshots import RepositorySnapshot

SAME_ACTION_TOLERANCE_MS = 2_000
"""The milliseconds by which GitHub's timestamps for one and the same action may differ."""
RELATION_WEBHOOKS = {
    "sub_issue": ("sub_issues", "parent_issue", "sub_issue"),
    "parent_issue": ("sub_issues", "sub_issue", "parent_issue"),
    "blocked_by": ("issue_dependencies", "blocked_issue", "blocking_issue"),
    "blocking": ("issue_dependencies", "blocking_issue", "blocked_issue"),
}
"""Maps the field of an issue event that holds the other end to the webhook and its keys for this end and the other."""
LABEL_AND_ASSIGNEE_EVENTS = ("labeled", "unlabeled", "assigned", "unassigned")
_COMMENT_WEBHOOKS = {
    CommentKind.COMMENT: ("issue_comment", "issue"),
    CommentKind.REVIEW_COMMENT: ("pull_request_review_comment", "pull_request"),
    CommentKind.REVIEW: ("pull_request_review", "pull_request"),
}
"""For each kind of comment, the name of its webhook and the key of the payload that holds the item."""


class PolledWebhook(Record):
    """A webhook that polling has built for a change that it found."""

    name: str | None
    """Identifies the change, so that it is logged only once if it is found again.

    A webhook without a name only brings the state up to date.
    """
    at: Instant
    event: str
    payload: Json
    listed: bool = False
    """Whether the comment is logged as an import would log it, so that none of its commands run."""
    unread: bool = False
    """Whether this is an edit of a text whose commands may never have been read."""


class PolledComment(Record):
    """A comment of any kind that polling has fetched: an issue comment, a review comment or a review."""

    kind: CommentKind
    json: Json
    number: int
    node: str
    """The node id of the comment in GitHub's GraphQL API."""
    created_at: Instant
    updated_at: Instant | None
    """When the comment was last changed. It is ``None`` for a review, since GitHub does not say when one was edited."""

    @classmethod
    def from_comment(cls, kind: CommentKind, comment: ListEntry[ChangedComment]) -> PolledComment:
        parsed = comment.read
        times = to_instant(parsed.created_at), to_instant(parsed.updated_at)
        return cls(kind, comment.json, parsed.id, parsed.node_id, *times)

    @classmethod
    def from_review(cls, review: ListEntry[Review], submitted_at: Instant) -> PolledComment:
        return cls(CommentKind.REVIEW, review.json, review.read.id, review.read.node_id, submitted_at, None)

    @property
    def id(self) -> CommentId:
        return make_comment_id(self.kind, self.number)

    @property
    def may_be_edited(self) -> bool:
        return self.updated_at != self.created_at


class ItemDifferences(Record):
    """The respects in which an item in the state differs from the item on GitHub."""

    body: bool = False
    other: bool = False
    """Whether the title, the state, or being a draft differs."""
    marks: bool = False
    """Whether the labels or assignees differ, or the commit and branches of a pull request."""
    time: bool = False
    """Whether GitHub's last change is later than the one in the state."""


class ChangedThread(Struct):
    """An item that a poll found changed, with its new comments and events."""

    item: ListEntry[ChangedItem]
    read: FetchedItem
    """The item, parsed into ecos's own type."""
    pull: Json | None = None
    """The item as the API of pull requests shows it, if it is a pull request."""
    comments: list[PolledComment] = field(default_factory=list)
    events: list[ListEntry[IssueEvent]] = field(default_factory=list)
    differs: ItemDifferences = ItemDifferences()
    new: bool = False
    """Whether the item was opened since the last poll."""
    explained: Instant = Instant(0)
    """When the item's newest comment or event was made."""
    arrived: Instant = Instant(0)
    """When the item was transferred to this repository, or 0."""
    dismissed: list[PolledComment] = field(default_factory=list)
    """The dismissed reviews that the state still has as requests for changes."""

    @property
    def has_unexplained_update(self) -> bool:
        """Whether the item was updated without a comment or event that explains it. A comment may have been deleted."""
        return self.differs.time and self.read.updated_at > self.explained + SAME_ACTION_TOLERANCE_MS

    @property
    def last_activity_at(self) -> Instant:
        """When the item was opened, or got the newest of the collected comments and events."""
        comments = (comment.updated_at or comment.created_at for comment in self.comments)
        events = (to_instant(event.read.created_at) for event in self.events)
        return max((self.read.created_at, *comments, *events))

    def list_possibly_edited_nodes(self) -> Iterator[str]:
        """Yield the node ids of the body and the comments for which ecos needs to know who edited them last."""
        if self.read.updated_at > self.read.created_at and (
            self.new or self.differs.body or self.has_unexplained_update
        ):
            yield self.item.read.node_id
        yield from (comment.node for comment in self.comments if comment.may_be_edited)


class PollWindow(Record):
    """The time limits and other context with which one poll turns changes into webhooks."""

    since: Instant
    """The time from which on changes count as new."""
    commands: Instant
    """Commands get an answer only if they were written at this time or later."""
    edits: Mapping[str, LastEdit | None]
    """The last edit of each text by node id, as ``read_editors`` returns them."""
    me: UserId | None
    """The id of ecos's own account."""


def build_thread_webhooks(thread: ChangedThread, window: PollWindow) -> list[PolledWebhook]:
    """Build the webhooks for the edits, comments and events of one changed item.

    An edit of the body comes first, so that no other payload shows the new text as its author's.
    """
    edits = [*_build_body_webhooks(thread, window), *_build_rename_webhooks(thread)]
    events = [
        *_build_close_webhooks(thread, window),
        *_build_issue_event_webhooks(thread),
        *_build_dismissal_webhooks(thread),
    ]
    comments = [_build_comment_webhook(thread, comment, window) for comment in thread.comments]
    return [*edits, *sorted([*comments, *events], key=lambda hook: hook.at)]


def build_catch_up_webhook(
    thread: ChangedThread, hooks: list[PolledWebhook], window: PollWindow
) -> Iterator[PolledWebhook]:
    """Yield one more webhook if the item in the state would still differ from GitHub after ``hooks``.

    Neither ecos's own actions nor comments that are logged as imported update an item.
    """
    differs = thread.differs
    edit = window.edits.get(thread.item.read.node_id)
    updates_item = any(_get_account_id(hook.payload.get("sender")) != window.me for hook in hooks if not hook.listed)
    updates_marks = any(hook.event in ("issues", "pull_request") for hook in hooks)
    is_own_edit = (
        edit and _get_account_id(edit.by) == window.me and edit.at + SAME_ACTION_TOLERANCE_MS >= thread.read.updated_at
    )
    has_changed = differs.body or differs.other or (thread.has_unexplained_update and not is_own_edit)
    if (has_changed and not updates_item) or (differs.marks and not updates_marks):
        # GitHub does not say who pushed to a pull request
        sender = thread.item.json.get("user") if thread.pull and differs.marks else None
        yield _build_item_webhook(thread, None, thread.read.updated_at, {"action": "changed", "sender": sender})


def build_relation_webhook(
    event: ListEntry[IssueEvent], other_end_field: str, this_item: Json, other_item: Json
) -> PolledWebhook:
    """Build the webhook for an issue event that added or removed a sub-issue or a dependency.

    Both ends get the time of the event, since GitHub may not advance their own, and the later of two changes
    must win.
    """
    name, this_key, other_key = RELATION_WEBHOOKS[other_end_field]
    event_time = {"updated_at": event.json["created_at"]}
    payload = {
        "action": event.read.event,
        "sender": event.json.get("actor"),
        this_key: this_item | event_time,
        other_key: other_item | event_time,
        f"{other_key}_repo": event.json[other_end_field]["repository"],
    }
    return PolledWebhook(f"event/{event.read.id}", to_instant(event.read.created_at), name, payload)


def build_workflow_run_webhook(finished_run: ListEntry[WorkflowRun]) -> PolledWebhook:
    payload = {"action": "completed", "workflow_run": finished_run.json, "sender": finished_run.json.get("actor")}
    name = f"run/{finished_run.read.id}/{finished_run.read.run_attempt}"
    return PolledWebhook(name, to_instant(finished_run.read.updated_at), "workflow_run", payload)


def build_push_webhook(default_branch: str, now: Instant) -> PolledWebhook:
    """Build the webhook of a forced push to the default branch.

    GitHub does not say what was pushed. A forced push has ecos read the configuration files again.
    """
    return PolledWebhook(None, now, "push", {"ref": f"refs/heads/{default_branch}", "forced": True})


def merge_webhooks_by_time(hook_lists: list[list[PolledWebhook]]) -> list[PolledWebhook]:
    """Merge several lists of webhooks by time, keeping the order within each list."""
    dated = []
    for hooks in hook_lists:
        sort_time = FOREVER
        for position in reversed(range(len(hooks))):
            sort_time = min(sort_time, hooks[position].at)
            dated.append((sort_time, position, hooks[position]))
    return [hook for *_, hook in sorted(dated, key=lambda entry: entry[:2])]


def build_payload_envelope(snapshot: RepositorySnapshot, installation: int, default_branch: str) -> Json:
    """Build the fields that all webhook payloads of a repository share."""
    repository = {
        "id": snapshot.id,
        "name": snapshot.name.name,
        "owner": {"id": snapshot.owner, "login": snapshot.name.owner},
        "private": snapshot.visibility is not Visibility.PUBLIC,
        "visibility": snapshot.visibility.value,
        "archived": snapshot.archived,
        "has_pull_requests": snapshot.has_pull_requests,
        "default_branch": default_branch,
    }
    enterprise = {"id": snapshot.enterprise} if snapshot.enterprise else None
    return {"repository": repository, "installation": {"id": installation}, "enterprise": enterprise}


def _build_body_webhooks(thread: ChangedThread, window: PollWindow) -> Iterator[PolledWebhook]:
    """Yield the webhook for the opening of the item or for an edit of its body, if either happened.

    A new item whose commands must not run counts as edited. A text that ecos edited last counts as its
    author's.
    """
    parsed_item = thread.read
    node = thread.item.read.node_id
    author = thread.item.json.get("user")
    edit = window.edits.get(node)
    editor = edit.by if edit is not None and _get_account_id(edit.by) != window.me else None
    edit_payload: Json = {"action": "edited", "sender": editor or author, "changes": {"body": {}}}
    if thread.new:
        is_unedited = parsed_item.updated_at == parsed_item.created_at or (node in window.edits and edit is None)
        may_run_commands = is_unedited and parsed_item.created_at >= window.commands
        payload = {"action": "opened", "sender": author} if may_run_commands else edit_payload
        hook = _build_item_webhook(thread, "opened", parsed_item.created_at, payload)
        yield replace(hook, unread=not is_unedited and parsed_item.created_at >= window.commands)
    elif thread.differs.body and editor is not None:
        yield _build_item_webhook(thread, None, parsed_item.updated_at, edit_payload)


def _build_rename_webhooks(thread: ChangedThread) -> Iterator[PolledWebhook]:
    """Yield a webhook for each change of the item's title.

    If the body may have changed too, a person's renaming is attributed to the item's author. All payloads
    carry the item's last update time, so the edit of the body would otherwise pass for that person's.
    """
    for event in thread.events:
        if event.read.event == "renamed":
            actor = event.json.get("actor") or {}
            is_ambiguous = (thread.new or thread.differs.body) and actor.get("type") != "Bot"
            payload = {"action": "edited", "sender": thread.item.json.get("user") if is_ambiguous else actor or None}
            yield _build_item_webhook(thread, f"event/{event.read.id}", to_instant(event.read.created_at), payload)


def _build_close_webhooks(thread: ChangedThread, window: PollWindow) -> Iterator[PolledWebhook]:
    """Yield the webhook for the closing of the item, if it was closed within the window."""
    closed_at = thread.read.closed_at
    if thread.read.state is not ItemState.OPEN and closed_at is not None and closed_at >= window.since:
        close_events = [event.json for event in thread.events if event.read.event == "closed"]
        sender = close_events[-1].get("actor") if close_events else thread.item.json.get("closed_by")
        yield _build_item_webhook(thread, f"closed@{closed_at}", closed_at, {"action": "closed", "sender": sender})


def _build_issue_event_webhooks(thread: ChangedThread) -> Iterator[PolledWebhook]:
    """Yield the webhooks for changes of labels and assignees, and for the reopening of the item.

    Only the last event about each label and each assignee counts, since the item shows no earlier state.
    """
    last_events: dict[tuple[str, str], ListEntry[IssueEvent]] = {}
    for event in thread.events:
        parsed_event = event.read
        if parsed_event.event in LABEL_AND_ASSIGNEE_EVENTS:
            person = parsed_event.assignee.login if parsed_event.assignee else None
            last_events[parsed_event.label.name if parsed_event.label else "", person or ""] = event
        elif parsed_event.event == "reopened" and thread.read.state is ItemState.OPEN:
            last_events["", ""] = event
    for event in last_events.values():
        # for an assignment, GitHub may name the assignee as the actor
        sender = event.json.get("assigner") or event.json.get("actor")
        subjects = {name: event.json.get(name) for name in ("label", "assignee")}
        payload = {"action": event.read.event, "sender": sender, **subjects}
        yield _build_item_webhook(thread, f"event/{event.read.id}", to_instant(event.read.created_at), payload)


def _build_dismissal_webhooks(thread: ChangedThread) -> Iterator[PolledWebhook]:
    """Yield a webhook for each dismissed review. It has no sender, since the list of reviews does not say who
    did it.
    """
    for review in thread.dismissed:
        payload = {"action": "dismissed", "pull_request": thread.item.json, "review": review.json}
        yield PolledWebhook(f"dismissed/{review.id}", thread.read.updated_at, "pull_request_review", payload)


def _build_comment_webhook(thread: ChangedThread, comment: PolledComment, window: PollWindow) -> PolledWebhook:
    """Build the webhook for a new or edited comment or review.

    The payload of an edit has no earlier text, so none of its commands run.
    """
    edit = window.edits.get(comment.node)
    author = comment.json.get("user")
    is_edited = edit is not None if comment.node in window.edits else comment.may_be_edited
    event, item_key = _COMMENT_WEBHOOKS[comment.kind]
    is_review = comment.kind is CommentKind.REVIEW
    # GraphQL may name a later edit than the listed text has: that one is still to be logged
    times = (edit and edit.at, comment.updated_at) if is_edited else ()
    edited_at = min((time for time in times if time), default=None)
    creation_action = "submitted" if is_review else "created"
    payload = {
        "action": "edited" if is_edited else creation_action,
        "sender": edit.by if edit else author,
        item_key: thread.item.json,
        "review" if is_review else "comment": comment.json,
    }
    if is_review and not is_edited:
        payload["review"] = comment.json | {"updated_at": comment.json["submitted_at"]}
    name = f"comment/{comment.id}@{edited_at or 0}" if is_edited else f"comment/{comment.id}"
    is_old = comment.created_at < max(window.commands, thread.arrived)
    listed = is_old and not is_edited
    unread = is_edited and not is_old
    return PolledWebhook(
        name=name, at=edited_at or comment.created_at, event=event, payload=payload, listed=listed, unread=unread
    )


def _build_item_webhook(thread: ChangedThread, name: str | None, at: Instant, payload: Json) -> PolledWebhook:
    """Build an ``issues`` or ``pull_request`` webhook from ``payload`` and the item as it is now."""
    full_name = name and f"{thread.read.number}/{name}"
    if thread.pull is not None:
        return PolledWebhook(full_name, at, "pull_request", payload | {"pull_request": thread.pull})
    return PolledWebhook(full_name, at, "issues", payload | {"issue": thread.item.json})


def _get_account_id(account: Json | None) -> int | None:
    return account.get("id") if account else None
