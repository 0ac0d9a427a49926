"""The commits of the default branch, the files of a commit, and comparisons of two commits."""

from base64 import encodebytes
from pathlib import PurePosixPath
from typing import Literal
from urllib.parse import quote

from bot.lab.sandbox.call import Call, Outcome
from bot.lab.sandbox.model.commits import ancestry, blob, found, parting, sha_of
from bot.lab.sandbox.model.records import Commit
from bot.lab.sandbox.model.refusal import Refusal, not_found
from bot.lab.sandbox.paging import paged
from bot.lab.sandbox.shapes.diff import list_changed_files
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.repository import api_url, web_url
from bot.lab.sandbox.shapes.timestamps import iso

MOST_BYTES = 1_048_576
"""GitHub leaves out the content of larger files here."""
MOST_COMMITS, MOST_FILES = 250, 300
"""Of a comparison."""


def show(call: Call) -> Outcome:
    """A file, or the list of what is in a folder."""
    ref, path = call.query.get("ref", call.repo.default_branch), call.args["path"].strip("/")
    commit = found(call.listed, call.repo, ref)
    if commit is None:
        raise Refusal(404, f"No commit found for the ref {ref}")
    content = commit.files.get(path)
    if content is not None:
        shown = _entry(call, ref, path, "file", content)
        small = len(content) <= MOST_BYTES
        text = encodebytes(content).decode() if small else ""
        return Outcome(200, shown | {"encoding": "base64" if small else "none", "content": text})
    below = f"{path}/" if path else ""
    names = {one[len(below) :].partition("/")[0] for one in commit.files if one.startswith(below)}
    if not names:
        raise not_found()
    return Outcome(200, [_child(call, ref, commit, below + name) for name in sorted(names)])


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
    ahead = sorted(of_head - of_base, key=lambda sha: (len(ancestry(store, sha)), sha))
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
        "author": None,
        "committer": None,
        "parents": [
            {"sha": parent, "url": f"{api}/commits/{parent}"}
            for parent in filter(None, (commit.parent, commit.merges))
        ],
    }


def show_tree(call: Call) -> Outcome:
    """List the files and folders of a commit; without ``recursive``, only those at the top."""
    commit = found(call.listed, call.repo, call.args["ref"])
    if commit is None or not commit.files:
        raise not_found()
    folders = {str(folder) for path in commit.files for folder in PurePosixPath(path).parents}
    paths = sorted({*commit.files, *folders} - {"."})
    if "recursive" not in call.query:
        paths = [path for path in paths if "/" not in path]
    entries = [_describe_tree_entry(call, commit, path) for path in paths]
    url = f"{api_url(call.store, call.repo)}/git/trees/{commit.sha}"
    return Outcome(200, {"sha": commit.sha, "url": url, "tree": entries, "truncated": False})


def _describe_tree_entry(call: Call, commit: Commit, path: str) -> Json:
    content = commit.files.get(path)
    entry: Json
    if content is None:
        entry = {"mode": "040000", "type": "tree", "sha": sha_of(f"{commit.sha}/{path}")}
    else:
        entry = {"mode": "100644", "type": "blob", "sha": blob(content), "size": len(content)}
    url = f"{api_url(call.store, call.repo)}/git/{entry['type']}s/{entry['sha']}"
    return {"path": path, **entry, "url": url}


def _child(call: Call, ref: str, commit: Commit, path: str) -> Json:
    content = commit.files.get(path)
    if content is None:
        return _entry(call, ref, path, "dir", b"")
    return _entry(call, ref, path, "file", content)


def _entry(call: Call, ref: str, path: str, kind: Literal["file", "dir"], content: bytes) -> Json:
    api, page = (shown(call.store, call.repo) for shown in (api_url, web_url))
    sha = blob(content) if kind == "file" else sha_of(f"{ref}/{path}")
    url = f"{api}/contents/{quote(path)}?ref={quote(ref)}"
    where = "blob" if kind == "file" else "tree"
    html = f"{page}/{where}/{quote(ref)}/{quote(path)}"
    git = f"{api}/git/{where}s/{sha}"
    return {
        "type": kind,
        "name": path.rpartition("/")[2],
        "path": path,
        "size": len(content),
        "sha": sha,
        "url": url,
        "html_url": html,
        "git_url": git,
        "download_url": f"{page}/raw/{quote(ref)}/{quote(path)}" if kind == "file" else None,
        "_links": {"self": url, "html": html, "git": git},
    }
