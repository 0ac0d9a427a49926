"""The files of a commit: by their path, as a tree, and by the id of their content."""

import configparser
import posixpath
import re
from base64 import encodebytes
from collections.abc import Mapping
from urllib.parse import quote

from bot.lab.sandbox.call import Call, Outcome
from bot.lab.sandbox.model.commits import found
from bot.lab.sandbox.model.records import Commit
from bot.lab.sandbox.model.refusal import Refusal, not_found
from bot.lab.sandbox.model.tree import Entry, Mode, Tree, compute_folder_ids, compute_tree_id
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.repository import api_url, web_url

MOST_BYTES = 1_048_576
"""GitHub leaves out the content of a larger file that is asked for by its path."""


def show_contents(call: Call) -> Outcome:
    """Show a file, a symbolic link or a submodule, or list what is in a folder."""
    ref = call.query.get("ref", call.repo.default_branch)
    path = call.args["path"].strip("/")
    commit = found(call.listed, call.repo, ref)
    if commit is None:
        raise Refusal(404, f"No commit found for the ref {ref}")
    tree = commit.tree
    if path not in tree:
        return Outcome(200, _list_folder(call, ref, tree, path))
    entry = _follow_link(tree, path)
    shown = _describe_path(call, ref, tree, path, entry)
    if entry.is_submodule:
        url = _find_submodule_url(tree, path)
        return Outcome(200, shown | {"type": "submodule", "submodule_git_url": url})
    if entry.mode is Mode.SYMLINK:
        return Outcome(200, shown | {"target": entry.content.decode(errors="replace")})
    if len(entry.content) > MOST_BYTES:
        return Outcome(200, shown | {"encoding": "none", "content": ""})
    return Outcome(200, shown | _encode_content(entry.content))


def _list_folder(call: Call, ref: str, tree: Tree, folder: str) -> list[Json]:
    prefix = f"{folder}/" if folder else ""
    below = (path.removeprefix(prefix) for path in tree if path.startswith(prefix))
    children = sorted({prefix + path.partition("/")[0] for path in below})
    if not children:
        raise not_found()
    return [_describe_path(call, ref, tree, path, tree.get(path)) for path in children]


def _follow_link(tree: Tree, path: str) -> Entry:
    """Return the entry at ``path``, or the regular file of ``tree`` to which it is a symbolic link."""
    entry = tree[path]
    if entry.mode is not Mode.SYMLINK:
        return entry
    target_path = posixpath.join(posixpath.dirname(path), entry.content.decode(errors="replace"))
    target = tree.get(posixpath.normpath(target_path), entry)
    return target if target.mode in (Mode.FILE, Mode.EXECUTABLE) else entry


def _find_submodule_url(tree: Tree, path: str) -> str:
    """Return the address that ``.gitmodules`` has for the submodule at ``path``, or an empty text."""
    parser = configparser.ConfigParser(interpolation=None, strict=False)
    try:
        parser.read_string(tree.get(".gitmodules", Entry(b"")).content.decode(errors="replace"))
    except configparser.Error:
        return ""
    urls = (section.get("url", "") for section in parser.values() if section.get("path") == path)
    return next(urls, "")


def _describe_path(call: Call, ref: str, tree: Tree, path: str, entry: Entry | None) -> Json:
    """Describe ``entry`` as the list of a folder does. ``None`` stands for a folder."""
    api = api_url(call.store, call.repo)
    page = web_url(call.store, call.repo)
    place = f"{quote(ref)}/{quote(path)}"
    git_url: str | None
    html_url: str | None
    shown: Json
    if entry is None:
        below = {name.removeprefix(f"{path}/"): tree[name] for name in tree if name.startswith(f"{path}/")}
        shown = {"type": "dir", "size": 0, "sha": compute_tree_id(below), "download_url": None}
        git_url = f"{api}/git/trees/{shown['sha']}"
        html_url = f"{page}/tree/{place}"
    elif entry.is_submodule:
        # GitHub lists a submodule as a file, for the sake of old clients.
        shown = {"type": "file", "size": 0, "sha": entry.sha, "download_url": None}
        links = call.store.links
        pattern = rf"{re.escape(links.web)}/([^/]+/[^/]+?)(?:\.git)?"
        hosted = re.fullmatch(pattern, _find_submodule_url(tree, path))
        git_url = f"{links.api}/repos/{hosted[1]}/git/trees/{entry.sha}" if hosted else None
        html_url = f"{links.web}/{hosted[1]}/tree/{entry.sha}" if hosted else None
    else:
        shown = {
            "type": "symlink" if entry.mode is Mode.SYMLINK else "file",
            "size": len(entry.content),
            "sha": entry.sha,
            "download_url": f"{page}/raw/{place}",
        }
        git_url = f"{api}/git/blobs/{shown['sha']}"
        html_url = f"{page}/blob/{place}"
    url = f"{api}/contents/{quote(path)}?ref={quote(ref)}"
    return shown | {
        "name": path.rpartition("/")[2],
        "path": path,
        "url": url,
        "html_url": html_url,
        "git_url": git_url,
        "_links": {"self": url, "html": html_url, "git": git_url},
    }


def _encode_content(content: bytes) -> Json:
    return {"encoding": "base64", "content": encodebytes(content).decode()}


def show_tree(call: Call) -> Outcome:
    """List the files, folders and submodules of a commit; without ``recursive``, only those at the top."""
    commit = found(call.listed, call.repo, call.args["ref"])
    if commit is None or not commit.tree:
        raise not_found()
    folder_ids = compute_folder_ids(commit.tree)
    paths = sorted({*commit.tree, *folder_ids} - {""})
    if "recursive" not in call.query:
        paths = [path for path in paths if "/" not in path]
    entries = [_describe_tree_entry(call, commit, path, folder_ids) for path in paths]
    url = f"{api_url(call.store, call.repo)}/git/trees/{commit.sha}"
    return Outcome(200, {"sha": commit.sha, "url": url, "tree": entries, "truncated": False})


def _describe_tree_entry(call: Call, commit: Commit, path: str, folder_ids: Mapping[str, str]) -> Json:
    entry = commit.tree.get(path)
    shown: Json
    if entry is None:
        shown = {"mode": "040000", "type": "tree", "sha": folder_ids[path]}
    elif entry.is_submodule:
        return {"path": path, "mode": entry.mode.value, "type": "commit", "sha": entry.sha}
    else:
        size = len(entry.content)
        shown = {"mode": entry.mode.value, "type": "blob", "sha": entry.sha, "size": size}
    url = f"{api_url(call.store, call.repo)}/git/{shown['type']}s/{shown['sha']}"
    return {"path": path, **shown, "url": url}


def show_blob(call: Call) -> Outcome:
    """Show the content with an id, at any size."""
    sha = call.args["file_sha"]
    if not re.fullmatch("[0-9a-f]{40}", sha):
        raise Refusal(422, "The sha parameter must be exactly 40 characters and contain only [0-9a-f].")
    content = _find_blob(call, sha)
    if content is None:
        raise not_found()
    url = f"{api_url(call.store, call.repo)}/git/blobs/{sha}"
    blob = {"sha": sha, "node_id": f"B_{sha}", "size": len(content), "url": url}
    return Outcome(200, blob | _encode_content(content))


def _find_blob(call: Call, sha: str) -> bytes | None:
    if call.store.git is not None:
        return call.store.git.read_blob(call.repo.id, sha)
    trees = (commit.tree for commit in call.store.commits.values() if commit.repo == call.repo.id)
    files = {entry for tree in trees for entry in tree.values() if not entry.is_submodule}
    return next((file.content for file in files if file.sha == sha), None)
