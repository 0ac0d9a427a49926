"""Reviews of pull requests, and comments on lines of their diffs. This GitHub has no diffs: each is on line 1."""

from bot.lab.sandbox.model.records import Comment
from bot.lab.sandbox.model.rights import association
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.issue import page_of, rollup
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.pull import branch_of
from bot.lab.sandbox.shapes.repository import api_url
from bot.lab.sandbox.shapes.timestamps import iso
from bot.lab.sandbox.shapes.user import node_id, simple_user
from bot.record.comment import anchor, comment_of


def review(store: Store, one: Comment) -> Json:
    """``webhooks_review``; the REST API has no ``updated_at``, and an empty text where this has ``null``."""
    shown = _common(store, one)
    return shown | {
        "node_id": node_id("PRR", shown["id"]),
        "body": one.body or None,
        "state": "commented",
        "submitted_at": iso(one.created_at),
        "updated_at": iso(one.updated_at),
    }


def review_comment(store: Store, one: Comment) -> Json:
    """``pull-request-review-comment``. Each belongs to an empty review with the same number."""
    shown = _common(store, one)
    url = f"{api_url(store, store.repositories[one.on.repo])}/pulls/comments/{shown['id']}"
    shown["_links"]["self"] = {"href": url}
    return (
        shown
        | dict.fromkeys(("position", "original_position", "line", "original_line"), 1)
        | dict.fromkeys(("start_line", "original_start_line", "start_side"))
        | {
            "url": url,
            "node_id": node_id("PRRC", shown["id"]),
            "pull_request_review_id": shown["id"],
            "diff_hunk": "@@ -0,0 +1 @@\n+A line",
            "path": "README.md",
            "original_commit_id": shown["commit_id"],
            "body": one.body,
            "side": "RIGHT",
            "subject_type": "line",
            "created_at": iso(one.created_at),
            "updated_at": iso(one.updated_at),
            "reactions": rollup(store, one.id, url),
        }
    )


def _common(store: Store, one: Comment) -> Json:
    repo, author = store.repositories[one.on.repo], store.users[one.author]
    pull = store.issues[one.on]
    page = page_of(store, pull) + anchor(one.id)
    url = f"{api_url(store, repo)}/pulls/{one.on.number}"
    return {
        "id": comment_of(one.id)[1],
        "html_url": page,
        "pull_request_url": url,
        "_links": {"html": {"href": page}, "pull_request": {"href": url}},
        "user": simple_user(store, author),
        "commit_id": branch_of(pull).head,
        "author_association": association(store, author, repo),
    }
