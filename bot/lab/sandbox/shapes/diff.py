"""The files that differ between two commits, as GitHub lists them (``diff-entry``). It finds no renames."""

from difflib import unified_diff
from io import StringIO
from itertools import islice
from urllib.parse import quote

from bot.lab.sandbox.model.commits import changes, read_tree
from bot.lab.sandbox.model.records import Repository
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.model.tree import Entry
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.repository import api_url, web_url

LONGEST_PATCH = 20_000
"""Lines. GitHub leaves out a longer patch."""


def list_changed_files(store: Store, repo: Repository, base: str, head: str) -> list[Json]:
    api, page = api_url(store, repo), web_url(store, repo)
    before = read_tree(store, base)
    after = read_tree(store, head)
    files = []
    for path, status in changes(store, base, head).items():
        shown = before[path] if status == "removed" else after[path]
        commit = base if status == "removed" else head
        entry: Json = {
            "sha": shown.sha,
            "filename": path,
            "status": status,
            "blob_url": f"{page}/blob/{commit}/{quote(path)}",
            "raw_url": f"{page}/raw/{commit}/{quote(path)}",
            "contents_url": f"{api}/contents/{quote(path)}?ref={commit}",
        }
        if shown.is_submodule:
            entry |= {"blob_url": None, "raw_url": None}
        patch = _describe_patch(_render_entry(before.get(path)), _render_entry(after.get(path)))
        files.append(entry | patch)
    return files


def _render_entry(entry: Entry | None) -> bytes:
    """Return the text that a patch compares for ``entry``."""
    if entry is None:
        return b""
    return b"Subproject commit %b\n" % entry.content if entry.is_submodule else entry.content


def _describe_patch(old: bytes, new: bytes) -> Json:
    """A binary file has no patch, and counts no lines."""
    is_binary = b"\0" in old or b"\0" in new
    lines = [] if is_binary else [*islice(unified_diff(_split(old), _split(new)), 2, None)]
    additions = sum(line.startswith("+") for line in lines)
    deletions = sum(line.startswith("-") for line in lines)
    counts: Json = {"additions": additions, "deletions": deletions, "changes": additions + deletions}
    if not 0 < len(lines) <= LONGEST_PATCH:
        return counts
    ended = (line if line.endswith("\n") else f"{line}\n\\ No newline at end of file\n" for line in lines)
    return counts | {"patch": "".join(ended).removesuffix("\n")}


def _split(content: bytes) -> list[str]:
    """Split into lines as git does: only at line feeds."""
    return StringIO(content.decode(errors="replace")).readlines()
