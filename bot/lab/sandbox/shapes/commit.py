"""Commits in webhooks."""

from bot.lab.sandbox.model.commits import changes, sha_of
from bot.lab.sandbox.model.records import Commit
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.repository import web_url
from bot.lab.sandbox.shapes.timestamps import iso

NO_COMMIT = "0" * 40


def commit(store: Store, one: Commit) -> Json:
    """The fields that all webhooks have for a commit."""
    login = store.users[one.author.by].login
    author = {"name": login, "email": f"{one.author.by}+{login}@users.noreply.github.com"}
    return {
        "id": one.sha,
        "tree_id": sha_of(f"tree/{one.sha}"),
        "message": one.message,
        "timestamp": iso(one.author.at),
        "author": author,
        "committer": author,
    }


def push(store: Store, ref: str, before: str | None, one: Commit) -> Json:
    """The payload of ``push`` for a branch that got one commit."""
    page = web_url(store, store.repositories[one.repo])
    touched = changes(store, one.parent, one.sha)
    shown = commit(store, one) | {"distinct": True, "url": f"{page}/commit/{one.sha}"}
    for status in ("added", "removed", "modified"):
        shown[status] = [path for path, what in touched.items() if what == status]
    return {
        "ref": f"refs/heads/{ref}",
        "before": before or NO_COMMIT,
        "after": one.sha,
        "created": before is None,
        "deleted": False,
        "forced": False,
        "base_ref": None,
        "compare": f"{page}/compare/{(before or NO_COMMIT)[:12]}...{one.sha[:12]}",
        "commits": [shown],
        "head_commit": shown,
        "pusher": shown["author"],
    }
