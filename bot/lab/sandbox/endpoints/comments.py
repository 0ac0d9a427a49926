"""Comments on issues and pull requests, and the pin on one of them."""

from collections.abc import Callable
from copy import replace

from bot.basics.vocabulary import CommentId
from bot.lab.sandbox.acts import Review
from bot.lab.sandbox.call import Call, Outcome, changed
from bot.lab.sandbox.changes import comments
from bot.lab.sandbox.endpoints.issues import pull_at
from bot.lab.sandbox.endpoints.listing import Keys, ordered, since
from bot.lab.sandbox.model.records import Comment
from bot.lab.sandbox.model.refusal import invalid, not_found
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.paging import paged
from bot.lab.sandbox.shapes.issue import comment as shape
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.pull import review, review_comment
from bot.record.comment import CommentKind, make_comment_id, split_comment_id


def list_of_issue(call: Call) -> Outcome:
    """Oldest first. The issue is read from the current state, its comments from what lists show."""
    item, start = call.issue(), since(call)
    thread = (call.listed.comments[one] for one in call.listed.conversation(item.at))
    found = [one for one in thread if one.updated_at // 1000 * 1000 >= start]
    return paged(call, found, lambda one: shape(call.listed, one))


_KEYS: Keys[Comment] = {
    "created": lambda one: (one.created_at, one.id),
    "updated": lambda one: (one.updated_at, one.id),
}


def list_of_repository(call: Call) -> Outcome:
    return _listed(call, CommentKind.COMMENT, shape)


def list_review_comments(call: Call) -> Outcome:
    return _listed(call, CommentKind.REVIEW_COMMENT, review_comment)


def _listed(call: Call, kind: CommentKind, shown: Callable[[Store, Comment], Json]) -> Outcome:
    """Of the repository, or of the pull request of the path. Oldest first; ``direction`` needs ``sort``."""
    start, on = since(call), pull_at(call).at if "pull_number" in call.args else None
    found = [
        one
        for one in call.listed.comments.values()
        if (one.on.repo, split_comment_id(one.id)[0]) == (call.repo.id, kind)
        and on in (None, one.on)
        and one.updated_at // 1000 * 1000 >= start
    ]
    asked = call if "sort" in call.query else replace(call, query={})
    return paged(call, ordered(asked, found, _KEYS, "asc"), lambda one: shown(call.listed, one))


def comment_at(call: Call) -> Comment:
    """The comment of the path, if it is in the repository of the path."""
    (name,) = _KINDS.keys() & call.args.keys()
    one = call.store.comments.get(make_comment_id(_KINDS[name], call.number(name)))
    if one is None or one.on.repo != call.repo.id:
        raise not_found()
    return one


_KINDS = {
    "comment_id": CommentKind.COMMENT,
    "review_id": CommentKind.REVIEW,
    "review_comment_id": CommentKind.REVIEW_COMMENT,
}


def show(call: Call) -> Outcome:
    return Outcome(200, shape(call.store, comment_at(call)))


def show_review(call: Call) -> Outcome:
    one = comment_at(call)
    if one.on != call.issue().at:
        raise not_found()
    return Outcome(200, _review(call.store, one))


def list_reviews(call: Call) -> Outcome:
    return _listed(call, CommentKind.REVIEW, _review)


def _review(store: Store, one: Comment) -> Json:
    shown = review(store, one) | {"body": one.body, "state": one.verdict.upper()}
    del shown["updated_at"]
    return shown


def show_review_comment(call: Call) -> Outcome:
    return Outcome(200, review_comment(call.store, comment_at(call)))


def create(call: Call) -> Outcome:
    item = call.issue()
    body = call.text("body", "IssueComment")
    made = comments.create_comment(call.store, call.by, item, call.now, body)
    one = made.store.comments[CommentId(made.effect.id)]
    return changed(made, 201, shape(made.store, one))


def create_review_comment(call: Call) -> Outcome:
    resource = "PullRequestReviewComment"
    pull = pull_at(call)
    line = call.body.get("line")
    if not isinstance(line, int):
        raise invalid(resource, "line")
    act = Review(
        by=call.store.users[call.by.user].login,
        repo=call.store.full_name(call.repo),
        number=pull.at.number,
        body=call.text("body", resource),
        path=call.text("path", resource),
        line=line,
        side=str(call.body.get("side", "RIGHT")),
        commit=call.text("commit_id", resource),
    )
    made = comments.create_review_comment(call.store, call.by, pull, call.now, act)
    comment = made.store.comments[CommentId(made.effect.id)]
    return changed(made, 201, review_comment(made.store, comment))


def update(call: Call) -> Outcome:
    body = call.text("body", "IssueComment")
    made = comments.edit_comment(call.store, call.by, comment_at(call), call.now, body)
    one = made.store.comments[CommentId(made.effect.id)]
    return changed(made, 200, shape(made.store, one))


def delete(call: Call) -> Outcome:
    made = comments.delete_comment(call.store, call.by, comment_at(call), call.now)
    return changed(made, 204)


def pin(call: Call) -> Outcome:
    """200 also if it is pinned already."""
    made = comments.pin_comment(call.store, call.by, comment_at(call), call.now)
    return changed(made, 200, shape(made.store, made.store.comments[CommentId(made.effect.id)]))


def unpin(call: Call) -> Outcome:
    return changed(comments.unpin_comment(call.store, call.by, comment_at(call)), 204)
