"""The commits of the default branch, and comparisons of two commits."""

from bot.basics.persistent_map import Map
from bot.lab.sandbox.call import Call, Outcome
from bot.lab.sandbox.model.commits import ancestry, found, parting, sha_of, sort_oldest_first
from bot.lab.sandbox.model.history import BranchMove
from bot.lab.sandbox.model.records import Commit
from bot.lab.sandbox.model.refusal import Refusal, not_found
from bot.lab.sandbox.model.tree import compute_tree_id
from bot.lab.sandbox.paging import paged
from bot.lab.sandbox.shapes.commit import NO_COMMIT, rest_commit
from bot.lab.sandbox.shapes.diff import list_changed_files
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.repository import api_url, web_url
from bot.lab.sandbox.shapes.timestamps import iso
from bot.lab.sandbox.shapes.user import node_id, simple_user

MOST_COMMITS, MOST_FILES = 250, 300
"""Of a comparison."""


def list_commits(call: Call) -> Outcome:
    """List the commits of the default branch, or those up to ``sha``, the newest first."""
    commits = []
    commit = found(call.listed, call.repo, call.query.get("sha", "HEAD"))
    if commit is None:
        raise not_found()
    while commit is not None:
        commits.append(commit)
        commit = call.listed.commits.get(commit.parent or "")
    return paged(call, commits, lambda commit: _describe_commit(call, commit))


def list_activity(call: Call) -> Outcome:
    """List the moves of all branches, or of ``ref``, the newest first. ``activity_type`` selects one kind."""
    wanted = call.query.get("ref", "").removeprefix("refs/heads/")
    moves = enumerate(call.store.history.moves.get(call.repo.id, ()), start=1)
    listed = [(number, move) for number, move in moves if wanted in ("", move.ref.removeprefix("refs/heads/"))]
    if kind := call.query.get("activity_type"):
        listed = [(number, move) for number, move in listed if _classify_move(move) == kind]
    return paged(call, listed[::-1], lambda row: _describe_move(call, *row))


def _classify_move(move: BranchMove) -> str:
    if NO_COMMIT in (move.before, move.after):
        return "branch_creation" if move.before == NO_COMMIT else "branch_deletion"
    return "force_push" if move.is_forced else "push"


def _describe_move(call: Call, number: int, move: BranchMove) -> Json:
    return {
        "id": number,
        "node_id": node_id("PSH", number),
        "before": move.before,
        "after": move.after,
        "ref": move.ref,
        "timestamp": iso(move.made.at),
        "activity_type": _classify_move(move),
        "actor": simple_user(call.store, call.store.users[move.made.by]),
    }


def list_tags(call: Call) -> Outcome:
    """List the tags, each with its commit. Only real git has any."""
    api, page = api_url(call.store, call.repo), web_url(call.store, call.repo)
    tags = call.store.git.read_tags(call.repo.id) if call.store.git else {}

    def describe_tag(name: str) -> Json:
        return {
            "name": name,
            "commit": {"sha": tags[name], "url": f"{api}/commits/{tags[name]}"},
            "zipball_url": f"{page}/zipball/refs/tags/{name}",
            "tarball_url": f"{page}/tarball/refs/tags/{name}",
            "node_id": f"REF_{name}",
        }

    return paged(call, sorted(tags, reverse=True), describe_tag)


def show_git_commit(call: Call) -> Outcome:
    """Show a commit as git stores it, with the real id of its tree."""
    commit = found(call.store, call.repo, call.args["commit_sha"])
    if commit is None:
        raise not_found()
    api, page = api_url(call.store, call.repo), web_url(call.store, call.repo)
    shown = rest_commit(call.store, call.repo, commit.sha)["commit"]
    del shown["comment_count"]
    tree = compute_tree_id(commit.tree)
    own, *parents = (
        {"sha": sha, "url": f"{api}/git/commits/{sha}", "html_url": f"{page}/commit/{sha}"}
        for sha in filter(None, (commit.sha, commit.parent, commit.merges))
    )
    shown["tree"] = {"sha": tree, "url": f"{api}/git/trees/{tree}"}
    return Outcome(200, {**shown, **own, "node_id": f"C_{commit.sha}", "parents": parents})


def compare(call: Call) -> Outcome:
    """Compare ``BASE...HEAD``: the commits that only the head has, and its changes since the two parted."""
    store, basehead = call.store, call.args["basehead"]
    base_name, _, head_name = basehead.partition("...")
    base, head = (found(store, call.repo, name) for name in (base_name, head_name))
    if base is None or head is None:
        raise not_found()
    of_base, of_head = ancestry(store, base.sha), ancestry(store, head.sha)
    if of_base.isdisjoint(of_head):
        raise Refusal(404, f"No common ancestor between {base_name} and {head_name}.")
    parted = parting(store, head.sha, base.sha)
    ahead = sort_oldest_first(store, of_head - of_base)
    behind = len(of_base - of_head)
    statuses = ("ahead", "diverged") if ahead else ("identical", "behind")
    page = f"{web_url(store, call.repo)}/compare/{basehead}"
    comparison = {
        "url": f"{api_url(store, call.repo)}/compare/{basehead}",
        "html_url": page,
        "permalink_url": page,
        "diff_url": f"{page}.diff",
        "patch_url": f"{page}.patch",
        "base_commit": _describe_commit(call, base),
        "merge_base_commit": _describe_commit(call, found(store, call.repo, parted) or base),
        "status": statuses[behind > 0],
        "ahead_by": len(ahead),
        "behind_by": behind,
        "total_commits": len(ahead),
        "commits": [_describe_commit(call, store.commits[sha]) for sha in ahead[-MOST_COMMITS:]],
        "files": list_changed_files(store, call.repo, parted, head.sha)[:MOST_FILES],
    }
    return Outcome(200, comparison)


def _describe_commit(call: Call, commit: Commit) -> Json:
    login = call.store.users[commit.author.by].login
    email = f"{login}@users.noreply.github.com"
    person = {"name": login, "email": email, "date": iso(commit.author.at)}
    api, page = api_url(call.store, call.repo), web_url(call.store, call.repo)
    tree = sha_of(f"tree/{commit.sha}")
    # A commit that came by `git push` has an address which no account of the sandbox has.
    account = simple_user(call.store, call.store.users[commit.author.by]) if isinstance(commit.source, Map) else None
    return {
        "sha": commit.sha,
        "node_id": f"C_{commit.sha}",
        "url": f"{api}/commits/{commit.sha}",
        "html_url": f"{page}/commit/{commit.sha}",
        "comments_url": f"{api}/commits/{commit.sha}/comments",
        "commit": {
            "url": f"{api}/git/commits/{commit.sha}",
            "author": person,
            "committer": person,
            "message": commit.message,
            "comment_count": 0,
            "tree": {"sha": tree, "url": f"{api}/git/trees/{tree}"},
        },
        "author": account,
        "committer": account,
        "parents": [
            {"sha": parent, "url": f"{api}/commits/{parent}"} for parent in filter(None, (commit.parent, commit.merges))
        ],
    }
