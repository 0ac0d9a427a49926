"""Of GitHub's GraphQL API, only three mutations and four queries. Its errors have the status 200."""

import re
from base64 import urlsafe_b64decode
from copy import replace

from bot.basics.vocabulary import ItemKind, Permission, RepoName
from bot.lab.sandbox.call import Call, Outcome, can_see, changed, reaches
from bot.lab.sandbox.caller import AsInstallation
from bot.lab.sandbox.changes.branches import delete_branch
from bot.lab.sandbox.changes.code import mark_ready
from bot.lab.sandbox.changes.comments import minimize_comment
from bot.lab.sandbox.model.commits import found, tip_of
from bot.lab.sandbox.model.records import Comment, Issue, Ref, Repository, Stamp
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.commit import NO_COMMIT
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.pull import branch_of
from bot.lab.sandbox.shapes.timestamps import iso
from bot.lab.sandbox.shapes.user import node_id
from bot.record.comment import CommentKind, make_comment_id, split_comment_id

_MINIMIZE = re.compile(
    r"mutation\(\$id:ID!\)\{minimizeComment\(input:\{subjectId:\$id,classifier:OUTDATED\}\)"
    r"\{clientMutationId\}\}"
)
_MARK_READY = "mutation($id:ID!){markPullRequestReadyForReview(input:{pullRequestId:$id}){clientMutationId}}"
_DELETE_REF = (
    "mutation($repository:ID!,$name:GitRefname!,$commit:GitObjectID!){updateRefs(input:{repositoryId:$repository,"
    f'refUpdates:[{{name:$name,beforeOid:$commit,afterOid:"{NO_COMMIT}"}}]}}){{clientMutationId}}}}'
)
_EDITORS = (
    "query($ids:[ID!]!){nodes(ids:$ids){id...onComment{bodylastEditedAteditor{"
    "__typenamelogin...onUser{databaseId}...onBot{databaseId}}}}}"
)
_THREADS = (
    "query($id:ID!){node(id:$id){...onPullRequestReviewComment{pullRequest{"
    "reviewThreads(last:100){nodes{isResolvedcomments(first:100){nodes{id}}}}}}}}"
)
_FILES = re.compile(
    r"query\(\$owner:String!,\$name:String!(?:,\$f\d+:String!)+\)\{repository\(owner:\$owner,name:\$name\)"
    r"\{(?:(f\d+):object\(expression:\$\1\)\{\.\.\.onBlob\{textisTruncated\}\})+\}\}"
)
_HISTORIES = re.compile(
    r"query\((?:\$owner\d+:String!,\$name\d+:String!,?)+\)"
    r"\{(?:r(\d+):repository\(owner:\$owner\1,name:\$name\1\)\{\.\.\.history\})+\}"
    + re.escape(
        "fragmenthistoryonRepository{defaultBranchRef{name}mergeCommitAllowedsquashMergeAllowed"
        "pullRequests(states:MERGED,first:20,orderBy:{field:CREATED_AT,direction:DESC}){nodes{"
        "baseRefNamebaseRef{name}headRefNameisCrossRepositoryauthor{__typename}"
        "mergeCommit{messageparents(first:1){totalCount}}commits(last:1){nodes{commit{message}}}}}}"
    )
)
_MOST_TEXT = 512_000
"""Bytes of a file after which GitHub cuts its text."""
_COMMENTS = {"IC": CommentKind.COMMENT, "PRR": CommentKind.REVIEW, "PRRC": CommentKind.REVIEW_COMMENT}


def answer(call: Call) -> Outcome:
    query, variables = "".join(call.text("query", "Query").split()), call.body.get("variables")
    if query == _EDITORS and isinstance(variables, dict):
        return Outcome(200, {"data": {"nodes": [_text(call, node) for node in variables["ids"]]}})
    if query == _THREADS and isinstance(variables, dict):
        return Outcome(200, {"data": {"node": _threads(call, variables["id"])}})
    if query == _MARK_READY and isinstance(variables, dict):
        return _mark_ready(call, variables["id"])
    if query == _DELETE_REF and isinstance(variables, dict):
        return _delete_ref(call, variables)
    if _FILES.fullmatch(query) and isinstance(variables, dict):
        return _show_files(call, variables)
    if _HISTORIES.fullmatch(query) and isinstance(variables, dict):
        return _show_histories(call, variables)
    if not _MINIMIZE.fullmatch(query) or not isinstance(variables, dict):
        raise Refusal(
            422,
            "Of GraphQL, the sandbox has only minimizeComment as OUTDATED, "
            "markPullRequestReadyForReview, updateRefs that deletes one branch, editors, threads, files "
            "and merged pull requests",
        )
    store, node = call.store, variables.get("id")
    one = next((one for one in store.comments.values() if node_id("IC", one.id) == node), None)
    if one is None or not can_see(store, call.caller, store.repositories[one.on.repo]):
        return _error("NOT_FOUND", "Could not resolve to a node with this global id")
    if not _may(replace(call, found=store.repositories[one.on.repo]), store.issues[one.on].kind):
        return _error("FORBIDDEN", "Resource not accessible by integration")
    done = {"data": {"minimizeComment": {"clientMutationId": None}}}
    return changed(minimize_comment(store, call.by, one), 200, done)


def _mark_ready(call: Call, node: str) -> Outcome:
    """An App needs to write both pull requests and contents."""
    field, pull = "markPullRequestReadyForReview", _node(call, node)
    if not isinstance(pull, Issue) or pull.branch is None:
        return _error("NOT_FOUND", "Could not resolve to a node with this global id", field)
    may_write = _may(replace(call, found=call.store.repositories[pull.at.repo]), pull.kind)
    if isinstance(call.caller, AsInstallation):
        may_write = may_write and call.caller.token.permissions.get("contents") == "write"
    if not may_write:
        return _error("FORBIDDEN", "Resource not accessible by integration", field)
    done = {"data": {field: {"clientMutationId": None}}}
    if not (pull.open and pull.branch.draft):
        return Outcome(200, done)
    return changed(mark_ready(call.store, call.by, pull, call.now), 200, done)


def _delete_ref(call: Call, variables: dict[str, str]) -> Outcome:
    """Delete a branch if it is at the commit that the caller names. The pull requests that use it are closed."""
    field, store = "updateRefs", call.store
    repo = next(
        (repo for repo in store.repositories.values() if node_id("R", repo.id) == variables["repository"]), None
    )
    if repo is None or not can_see(store, call.caller, repo):
        return _error("NOT_FOUND", "Could not resolve to a node with this global id", field)
    if isinstance(call.caller, AsInstallation):
        may_write = call.caller.token.permissions.get("contents") == "write" and reaches(store, call.caller, repo)
    else:
        may_write = replace(call, found=repo).covers(Permission.WRITE)
    if repo.archived or not may_write:
        return _error("FORBIDDEN", "Resource not accessible by integration", field)
    ref = Ref(repo.id, variables["name"].removeprefix("refs/heads/"))
    if store.tips.get(ref) != variables["commit"]:  # GitHub does not document this error.
        error = {"message": "Something went wrong while executing your query."}
        return Outcome(200, {"data": {field: None}, "errors": [error]})
    done = {"data": {field: {"clientMutationId": None}}}
    return changed(delete_branch(store, Stamp(call.by.user, call.now), ref), 200, done)


def _show_files(call: Call, variables: dict[str, str]) -> Outcome:
    """Give the text of each file that a variable names as ``COMMIT:PATH``."""
    repo = call.store.repository_named(RepoName(variables["owner"], variables["name"]))
    if repo is None or not can_see(call.store, call.caller, repo):
        return _error("NOT_FOUND", "Could not resolve to a Repository", "repository")
    if isinstance(call.caller, AsInstallation) and "contents" not in call.caller.token.permissions:
        return _error("FORBIDDEN", "Resource not accessible by integration", "repository")
    files: Json = {}
    for name in variables.keys() - {"owner", "name"}:
        ref, _, path = variables[name].partition(":")
        commit = found(call.listed, repo, ref)
        entry = commit.tree.get(path) if commit else None
        files[name] = None if entry is None or entry.is_submodule else _describe_blob(entry.content)
    return Outcome(200, {"data": {"repository": dict(sorted(files.items()))}})


def _show_histories(call: Call, variables: dict[str, str]) -> Outcome:
    """Give the merged pull requests of each repository. One that the caller cannot see is null, with an error."""
    data: Json = {}
    errors = []
    for index in range(len(variables) // 2):
        alias = f"r{index}"
        repo = call.store.repository_named(RepoName(variables[f"owner{index}"], variables[f"name{index}"]))
        if repo is None or not can_see(call.store, call.caller, repo):
            data[alias] = None
            errors.append({"type": "NOT_FOUND", "path": [alias], "message": "Could not resolve to a Repository"})
        else:
            data[alias] = _describe_history(call.store, repo)
    return Outcome(200, {"data": data} | ({"errors": errors} if errors else {}))


def _describe_history(store: Store, repo: Repository) -> Json:
    merged = [pull for pull in store.issues.values() if pull.at.repo == repo.id and pull.merged_at is not None]
    merged.sort(key=lambda pull: (pull.created_at, pull.at.number), reverse=True)
    return {
        "defaultBranchRef": {"name": repo.default_branch},
        "mergeCommitAllowed": "merge" in repo.merge_methods,
        "squashMergeAllowed": "squash" in repo.merge_methods,
        "pullRequests": {"nodes": [_describe_merged_pull(store, pull) for pull in merged[:20]]},
    }


def _describe_merged_pull(store: Store, pull: Issue) -> Json:
    branch = branch_of(pull)
    merge = store.commits[branch.merged or branch.head]
    # Without real git, the model keeps only the first parent of a merge commit.
    has_two_parents = merge.merges or merge.message.startswith("Merge pull request #")
    return {
        "baseRefName": branch.into,
        "baseRef": {"name": branch.into} if tip_of(store, Ref(pull.at.repo, branch.into)) else None,
        "headRefName": branch.ref.name,
        "isCrossRepository": branch.fork,
        "author": {"__typename": store.users[pull.author].kind},
        "mergeCommit": {"message": merge.message, "parents": {"totalCount": 2 if has_two_parents else 1}},
        "commits": {"nodes": [{"commit": {"message": store.commits[branch.head].message}}]},
    }


def _describe_blob(content: bytes) -> Json:
    text = None if b"\0" in content else content[:_MOST_TEXT].decode(errors="replace")
    return {"text": text, "isTruncated": len(content) > _MOST_TEXT}


def _node(call: Call, node: str) -> Comment | Issue | None:
    """``None`` if the caller cannot see it."""
    store, (kind, _, coded) = call.store, node.partition("_")
    number = int(urlsafe_b64decode(f"{coded}=="))
    text: Comment | Issue | None = store.issue_with_id(number)
    if kind in _COMMENTS:
        text = store.comments.get(make_comment_id(_COMMENTS[kind], number))
    if text is None:
        return None
    place = text.on if isinstance(text, Comment) else text.at
    return text if can_see(store, call.caller, store.repositories[place.repo]) else None


def _threads(call: Call, node: str) -> Json | None:
    """Those of the pull request that has this comment."""
    if not isinstance(named := _node(call, node), Comment):
        return None
    threads = [
        {"isResolved": comment.resolved, "comments": {"nodes": [{"id": node_id("PRRC", number)}]}}
        for comment in call.store.comments_on(named.on)
        for kind, number in (split_comment_id(comment.id),)
        if kind is CommentKind.REVIEW_COMMENT
    ]
    return {"pullRequest": {"reviewThreads": {"nodes": threads[-100:]}}}


def _text(call: Call, node: str) -> Json | None:
    """An item or comment with its last edit."""
    store = call.store
    if (text := _node(call, node)) is None:
        return None
    shown: Json = {"id": node, "body": text.body or "", "lastEditedAt": None, "editor": None}
    if (edit := store.history.edits.get(node)) is not None:
        by = store.users[edit.by]
        editor = {"__typename": by.kind, "login": by.login.removesuffix("[bot]"), "databaseId": by.id}
        shown |= {"lastEditedAt": iso(edit.at), "editor": editor}
    return shown


def _may(call: Call, kind: ItemKind) -> bool:
    if call.repo.archived:
        return False
    if not isinstance(call.caller, AsInstallation):
        return call.covers(Permission.WRITE)
    held = call.caller.token.permissions.get("issues" if kind is ItemKind.ISSUE else "pull_requests")
    return held == "write" and reaches(call.store, call.caller, call.repo)


def _error(kind: str, message: str, field: str = "minimizeComment") -> Outcome:
    error = {"type": kind, "path": [field], "message": message}
    return Outcome(200, {"data": {field: None}, "errors": [error]})
