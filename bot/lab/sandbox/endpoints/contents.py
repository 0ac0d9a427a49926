"""The files of a commit."""

from base64 import encodebytes
from typing import Literal
from urllib.parse import quote

from bot.lab.sandbox.call import Call, Outcome
from bot.lab.sandbox.model.commits import blob, found, sha_of
from bot.lab.sandbox.model.records import Commit
from bot.lab.sandbox.model.refusal import Refusal, not_found
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.repository import api_url, web_url

MOST_BYTES = 1_048_576
"""GitHub leaves out the content of larger files here."""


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
