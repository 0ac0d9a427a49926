"""Commits in webhooks."""

from bot.lab.sandbox.model.commits import ancestry, changes, sha_of
from bot.lab.sandbox.model.records import Commit, Repository
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.repository import api_url, web_url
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
        "forced": before not in (None, one.parent) and before not in ancestry(store, one.sha),
        "base_ref": None,
        "compare": f"{page}/compare/{(before or NO_COMMIT)[:12]}...{one.sha[:12]}",
        "commits": [shown],
        "head_commit": shown,
        "pusher": shown["author"],
    }


def describe_deletion(store: Store, ref: str, last: Commit) -> Json:
    """Return the payload of ``push`` for a branch that was deleted at the commit ``last``."""
    page = web_url(store, store.repositories[last.repo])
    return push(store, ref, last.sha, last) | {
        "after": NO_COMMIT,
        "deleted": True,
        "compare": f"{page}/compare/{last.sha[:12]}...{NO_COMMIT[:12]}",
        "commits": [],
        "head_commit": None,
    }


def rest_commit(store: Store, repo: Repository, sha: str) -> Json:
    """A commit as ``status`` has it, without its people and parents."""
    known, api = store.commits.get(sha), api_url(store, repo)
    login = store.users[known.author.by if known else repo.owner].login
    at = known.author.at if known else repo.created_at
    person = {"name": login, "email": f"{login}@users.noreply.github.com", "date": iso(at)}
    tree = sha_of(f"tree/{sha}")
    is_signed = known is not None and known.is_signed
    verification = {"verified": is_signed, "reason": "valid" if is_signed else "unsigned"}
    return {
        "sha": sha,
        "node_id": f"C_{sha}",
        "url": f"{api}/commits/{sha}",
        "html_url": f"{web_url(store, repo)}/commit/{sha}",
        "comments_url": f"{api}/commits/{sha}/comments",
        "author": None,
        "committer": None,
        "parents": [],
        "commit": {
            "author": person,
            "committer": person,
            "message": known.message if known else "",
            "tree": {"sha": tree, "url": f"{api}/git/trees/{tree}"},
            "url": f"{api}/git/commits/{sha}",
            "comment_count": 0,
            "verification": verification | dict.fromkeys(("signature", "payload", "verified_at")),
        },
    }
