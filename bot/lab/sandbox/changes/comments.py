"""Comments on issues and pull requests: created, edited, deleted; those on issues also pinned.

Reviews and review comments are kinds of comments that only pull requests have.
"""

from copy import replace

from bot.basics.vocabulary import CommentId, Instant, ItemKind, Permission
from bot.lab.sandbox.acts import Review
from bot.lab.sandbox.changes.change import By, Change, Effect, EffectKind, Happening
from bot.lab.sandbox.changes.issues import check_body
from bot.lab.sandbox.changes.tell import about
from bot.lab.sandbox.model.records import REVIEW_STANCES, Comment, Issue, Stamp
from bot.lab.sandbox.model.refusal import Refusal, invalid, not_found
from bot.lab.sandbox.model.rights import role_of
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.anchors import build_anchor
from bot.lab.sandbox.shapes.issue import comment as comment_shape
from bot.lab.sandbox.shapes.issue import issue as issue_shape
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.pull import branch_of, pull_request, review_comment
from bot.lab.sandbox.shapes.pull import review as review_shape
from bot.record.comment import CommentKind, make_comment_id, split_comment_id


def _check(body: str) -> None:
    if not body.strip():
        raise invalid("IssueComment", "body", "missing_field")
    check_body("IssueComment", body)


def _happenings(store: Store, by: By, one: Comment, action: str, extra: Json | None = None) -> tuple[Happening, ...]:
    repo, item = store.repositories[one.on.repo], store.issues[one.on]
    payload: Json
    match split_comment_id(one.id)[0]:
        case CommentKind.COMMENT:
            event = "issue_comment"
            payload = {"issue": issue_shape(store, item), "comment": comment_shape(store, one)}
        case CommentKind.REVIEW:
            event = "pull_request_review"
            payload = {"pull_request": pull_request(store, item), "review": review_shape(store, one)}
        case CommentKind.REVIEW_COMMENT:
            event, shown = "pull_request_review_comment", review_comment(store, one)
            payload = {"pull_request": pull_request(store, item), "comment": shown}
    return about(store, repo, (event, action), by.user, payload | (extra or {}))


def _effect(store: Store, kind: EffectKind, one: Comment, by: By) -> Effect:
    login = store.users[by.user].login
    return Effect(kind, one.id, one.on.repo, one.on.number, one.body, login)


def _touched(store: Store, item: Issue, now: Instant) -> Store:
    return store.with_issue(replace(item, updated_at=max(item.updated_at, now)))


def _check_lock(store: Store, by: By, item: Issue) -> None:
    """In a locked conversation, only people with write access may comment. An App is not one of them."""
    if not item.is_locked:
        return
    role = role_of(store, store.users[by.user], store.repositories[item.at.repo])
    if by.app or not role.is_at_least(Permission.WRITE):
        raise Refusal(403, "Unable to create comment because issue is locked.")


def create_comment(store: Store, by: By, item: Issue, now: Instant, body: str) -> Change:
    _check_lock(store, by, item)
    _check(body)
    store, fresh = store.fresh()
    made = Comment(CommentId(fresh), item.at, by.user, body, now, now, by.app)
    store = _touched(store.with_comment(made), item, now)
    effect = _effect(store, "comment-created", made, by)
    return Change(store, effect, _happenings(store, by, made, "created"))


def create_review(store: Store, by: By, item: Issue, now: Instant, act: Review) -> Change:
    store, made = _reviewed(store, by, item, now, act)
    store = _touched(store.with_comment(made), item, now)
    effect = _effect(store, "comment-created", made, by)
    return Change(store, effect, _happenings(store, by, made, "submitted"))


def create_review_comment(store: Store, by: By, item: Issue, now: Instant, act: Review) -> Change:
    """GitHub creates a review for a comment on a line. Here, that review is empty, and has no stance."""
    store, review = _reviewed(store, by, item, now, replace(act, verdict="commented"))
    number = split_comment_id(review.id)[1]
    made = replace(review, id=make_comment_id(CommentKind.REVIEW_COMMENT, number))
    if act.path:
        anchor = build_anchor(store, store.repositories[item.at.repo], branch_of(item), act)
        made = replace(made, anchor=anchor, commit=act.commit or made.commit)
    store = _touched(store.with_comment(made), item, now)
    effect = _effect(store, "comment-created", made, by)
    happenings = _happenings(store, by, replace(review, body=""), "submitted")
    return Change(store, effect, happenings + _happenings(store, by, made, "created"))


def _reviewed(store: Store, by: By, item: Issue, now: Instant, act: Review) -> tuple[Store, Comment]:
    """A stance needs no text. Nobody takes one on their own pull request."""
    if act.verdict not in REVIEW_STANCES:
        raise Refusal(422, f"the verdict must be one of {', '.join(REVIEW_STANCES)}")
    if act.body or act.verdict == "commented":
        _check(act.body)
    if item.branch is None:
        raise not_found()
    if act.verdict != "commented" and item.author == by.user:
        raise Refusal(422, "Can not approve or request changes on your own pull request")
    store, number = store.fresh_review()
    made = Comment(make_comment_id(CommentKind.REVIEW, number), item.at, by.user, act.body, now, now)
    return store, replace(made, verdict=act.verdict, commit=item.branch.head)


def dismiss_review(store: Store, by: By, one: Comment, now: Instant) -> Change:
    if one.verdict in ("commented", "dismissed"):
        raise Refusal(422, f"Can not dismiss a {one.verdict} pull request review")
    after = replace(one, verdict="dismissed")
    store = _touched(store.with_comment(after), store.issues[one.on], now)
    effect = _effect(store, "review-dismissed", after, by)
    return Change(store, effect, _happenings(store, by, after, "dismissed"))


def resolve_thread(store: Store, by: By, one: Comment) -> Change:
    """No webhook is sent, since ecos does not subscribe to this one."""
    if split_comment_id(one.id)[0] is not CommentKind.REVIEW_COMMENT:
        raise Refusal(422, "Only a comment on a line has a thread")
    after = replace(one, resolved=True)
    return Change(store.with_comment(after), _effect(store, "thread-resolved", after, by))


def edit_comment(store: Store, by: By, one: Comment, now: Instant, body: str) -> Change:
    _check(body)
    after = replace(one, body=body, updated_at=now)
    effect = _effect(store, "comment-edited", after, by)
    if body == one.body:
        return Change(store, effect)
    store = _touched(store.with_comment(after), store.issues[one.on], now)
    changes = {"changes": {"body": {"from": one.body}}}
    return Change(store, effect, _happenings(store, by, after, "edited", changes))


def delete_comment(store: Store, by: By, one: Comment, now: Instant) -> Change:
    """The webhook still has the comment, but its issue does not count it. A submitted review cannot be deleted."""
    if split_comment_id(one.id)[0] is CommentKind.REVIEW:
        raise Refusal(422, "Can not delete a non-pending pull request review")
    store = _touched(store.without_comment(one), store.issues[one.on], now)
    effect = _effect(store, "comment-deleted", one, by)
    return Change(store, effect, _happenings(store, by, one, "deleted"))


def pin_comment(store: Store, by: By, one: Comment, now: Instant) -> Change:
    """An issue has one pinned comment: a former one is unpinned first, and its event is sent first."""
    if store.issues[one.on].kind is not ItemKind.ISSUE:
        raise invalid("IssueComment", "pin")
    effect = _effect(store, "comment-pinned", one, by)
    if one.pin is not None:
        return Change(store, effect)
    happenings: tuple[Happening, ...] = ()
    former = store.pinned_on(one.on)
    if former is not None:
        freed = unpin_comment(store, by, former)
        store, happenings = freed.store, freed.happened
    after = replace(one, pin=Stamp(by.user, now))
    store = store.with_comment(after)
    return Change(store, effect, (*happenings, *_happenings(store, by, after, "pinned")))


def unpin_comment(store: Store, by: By, one: Comment) -> Change:
    effect = _effect(store, "comment-unpinned", one, by)
    if one.pin is None:
        return Change(store, effect)
    after = replace(one, pin=None)
    store = store.with_comment(after)
    return Change(store, effect, _happenings(store, by, after, "unpinned"))


def minimize_comment(store: Store, by: By, one: Comment) -> Change:
    """GitHub sends no webhook for it."""
    after = store if one.minimized else store.with_comment(replace(one, minimized=True))
    return Change(after, _effect(store, "comment-minimized", one, by))
