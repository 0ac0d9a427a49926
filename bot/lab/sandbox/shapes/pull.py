"""Pull requests, their reviews, and comments on diffs."""

from copy import replace

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import IssueId, RepoId
from bot.lab.sandbox.model.commits import changes
from bot.lab.sandbox.model.merging import conflicts, is_behind, is_blocked, is_unstable
from bot.lab.sandbox.model.records import Branch, Comment, Issue, Repository
from bot.lab.sandbox.model.rights import association
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.anchors import follow_line
from bot.lab.sandbox.shapes.issue import issue, page_of, rollup
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.repository import api_url, repository
from bot.lab.sandbox.shapes.timestamps import iso, iso_or_none
from bot.lab.sandbox.shapes.user import node_id, simple_user
from bot.record.comment import build_comment_anchor, split_comment_id

FORKS = 1_000_000_000
"""The id of a fork is made from those of its owner and of the repository."""
_AS_ISSUE = (
    "id", "number", "state", "locked", "title", "user", "body", "labels", "milestone", "assignee",
    "assignees", "active_lock_reason", "created_at", "updated_at", "closed_at", "html_url",
    "author_association", "draft",
)  # fmt: skip
_NUMBERS = ("review_comments", "additions", "deletions")
_NOT_IN_LISTS = (
    *_NUMBERS, "comments", "commits", "changed_files", "merged", "merged_by", "mergeable",
    "mergeable_state", "rebaseable", "maintainer_can_modify",
)  # fmt: skip


def branch_of(one: Issue) -> Branch:
    if one.branch is None:
        raise BrokenInvariant(f"{one.at} is no pull request")
    return one.branch


def fork_of(store: Store, one: Issue) -> Repository:
    """The copy of the repository that has the head. Only pull requests lead there."""
    repo, owner = store.repositories[one.at.repo], branch_of(one).ref.fork or one.author
    return replace(repo, id=RepoId(repo.id + FORKS * owner), owner=owner)


def _side(store: Store, repo: Repository, ref: str, sha: str) -> Json:
    owner = store.users[repo.owner]
    return {
        "label": f"{owner.login}:{ref}",
        "ref": ref,
        "sha": sha,
        "user": simple_user(store, owner),
        "repo": repository(store, repo),
    }


def head(store: Store, one: Issue) -> Json:
    branch = branch_of(one)
    repo = fork_of(store, one) if branch.fork else store.repositories[one.at.repo]
    shown = _side(store, repo, branch.ref.name, branch.head)
    shown["repo"]["fork"] = branch.fork
    return shown


def brief_pull(store: Store, one: Issue) -> Json:
    """``pull-request-minimal``, as check runs and workflow runs name it."""
    repo, branch = store.repositories[one.at.repo], branch_of(one)
    api = api_url(store, repo)
    home = {"id": repo.id, "url": api, "name": repo.name}
    return {
        "id": one.id,
        "number": one.at.number,
        "url": f"{api}/pulls/{one.at.number}",
        "head": {"ref": branch.ref.name, "sha": branch.head, "repo": home},
        "base": {"ref": branch.into, "sha": branch.base, "repo": home},
    }


def pull_request(store: Store, one: Issue) -> Json:
    """``pull-request``, and ``pull-request-webhook`` as well."""
    seen, branch = issue(store, one), branch_of(one)
    api = api_url(store, store.repositories[one.at.repo])
    url, page = f"{api}/pulls/{one.at.number}", page_of(store, one)
    links = {
        "self": url,
        "html": page,
        "issue": f"{api}/issues/{one.at.number}",
        "comments": f"{api}/issues/{one.at.number}/comments",
        "review_comments": f"{url}/comments",
        "review_comment": f"{api}/pulls/comments{{/number}}",
        "commits": f"{url}/commits",
        "statuses": f"{api}/statuses/{branch.head}",
    }
    named = {f"{name}_url": to for name, to in links.items() if name not in ("self", "html")}
    merged = one.merged_at is not None
    by = store.users[one.closed_by] if merged and one.closed_by is not None else None
    shown: Json = {name: seen[name] for name in _AS_ISSUE} | named
    return (
        shown
        | dict.fromkeys(_NUMBERS, 0)
        | ({"stack": _describe_stack(store, one)} if branch.stack else {})
        | {
            "url": url,
            "node_id": seen["node_id"].replace("I_", "PR_"),
            "diff_url": f"{page}.diff",
            "patch_url": f"{page}.patch",
            "comments": seen["comments"],
            "head": head(store, one),
            "base": _side(store, store.repositories[one.at.repo], branch.into, branch.base),
            "_links": {name: {"href": to} for name, to in links.items()},
            "auto_merge": None,
            "requested_reviewers": [],
            "requested_teams": [],
            "merged": merged,
            "merged_at": iso_or_none(one.merged_at),
            "merged_by": None if by is None else simple_user(store, by),
            "merge_commit_sha": branch.merged,
            "mergeable": None if merged else not conflicts(store, branch),
            "mergeable_state": _merge_state(store, one),
            "rebaseable": None,
            "maintainer_can_modify": False,
            "commits": 1,
            "changed_files": len(changes(store, branch.base, branch.head)),
        }
    )


def _describe_stack(store: Store, one: Issue) -> Json:
    """``pull-request-stack``. Here a stack has the id and the number of its lowest pull request."""
    numbers = branch_of(one).stack
    bottom = store.issues[IssueId(one.at.repo, numbers[0])]
    return {
        "id": bottom.id,
        "number": bottom.at.number,
        "base": {"ref": branch_of(bottom).into, "sha": branch_of(bottom).base},
        "size": len(numbers),
        "position": numbers.index(one.at.number) + 1,
    }


def _merge_state(store: Store, one: Issue) -> str:
    if one.merged_at is not None:
        return "unknown"
    if conflicts(store, branch_of(one)):
        return "dirty"
    if branch_of(one).draft:
        return "draft"
    if is_behind(store, branch_of(one)):
        return "behind"
    if is_blocked(store, one, branch_of(one)):
        return "blocked"
    return "unstable" if is_unstable(store, branch_of(one)) else "clean"


def listed_pull(store: Store, one: Issue) -> Json:
    """``pull-request-simple``."""
    shown = pull_request(store, one)
    return {name: value for name, value in shown.items() if name not in _NOT_IN_LISTS}


def review(store: Store, one: Comment) -> Json:
    """``webhooks_review``; the REST API has no ``updated_at``, and an empty text where this has ``null``."""
    shown = _common(store, one)
    return shown | {
        "node_id": node_id("PRR", shown["id"]),
        "body": one.body or None,
        "state": one.verdict,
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
        | _describe_anchor(store, one)
    )


def _describe_anchor(store: Store, comment: Comment) -> Json:
    anchor = comment.anchor
    if anchor is None or comment.commit is None:
        return {}
    head = branch_of(store.issues[comment.on]).head
    line = follow_line(store, anchor, comment.commit, head)
    return {
        "path": anchor.path,
        "side": anchor.side,
        "diff_hunk": anchor.hunk,
        "line": line,
        "original_line": anchor.line,
        "commit_id": head if line else comment.commit,
    }


def _common(store: Store, one: Comment) -> Json:
    repo, author = store.repositories[one.on.repo], store.users[one.author]
    pull = store.issues[one.on]
    page = page_of(store, pull) + build_comment_anchor(one.id)
    url = f"{api_url(store, repo)}/pulls/{one.on.number}"
    return {
        "id": split_comment_id(one.id)[1],
        "html_url": page,
        "pull_request_url": url,
        "_links": {"html": {"href": page}, "pull_request": {"href": url}},
        "user": simple_user(store, author),
        "commit_id": one.commit or branch_of(pull).head,
        "author_association": association(store, author, repo),
    }
