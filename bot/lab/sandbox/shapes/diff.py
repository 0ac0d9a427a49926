"""The files that differ between two commits, as GitHub lists them (``diff-entry``). It finds no renames."""

from difflib import unified_diff
from io import StringIO
from itertools import islice
from urllib.parse import quote

from bot.lab.sandbox.model.commits import blob, changes
from bot.lab.sandbox.model.records import Repository
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.repository import api_url, web_url

LONGEST_PATCH = 20_000
"""Lines. GitHub leaves out a longer patch."""


def list_changed_files(store: Store, repo: Repository, base: str, head: str) -> list[Json]:
    api, page = api_url(store, repo), web_url(store, repo)
    files = []
    for path, status in changes(store, base, head).items():
        old, new = _read_file(store, base, path), _read_file(store, head, path)
        commit = base if status == "removed" else head
        entry = {
            "sha": blob(old if status == "removed" else new),
            "filename": path,
            "status": status,
            "blob_url": f"{page}/blob/{commit}/{quote(path)}",
            "raw_url": f"{page}/raw/{commit}/{quote(path)}",
            "contents_url": f"{api}/contents/{quote(path)}?ref={commit}",
        }
        files.append(entry | _describe_patch(old, new))
    return files


def _read_file(store: Store, sha: str, path: str) -> bytes:
    commit = store.commits.get(sha)
    return commit.files.get(path, b"") if commit else b""


def _describe_patch(old: bytes, new: bytes) -> Json:
    """A binary file has no patch, and counts no lines."""
    is_binary = b"\0" in old or b"\0" in new
    lines = [] if is_binary else [*islice(unified_diff(_split(old), _split(new)), 2, None)]
    additions = sum(line.startswith("+") for line in lines)
    deletions = sum(line.startswith("-") for line in lines)
    counts: Json = {
        "additions": additions,
        "deletions": deletions,
        "changes": additions + deletions,
    }
    if not 0 < len(lines) <= LONGEST_PATCH:
        return counts
    ended = (
        line if line.endswith("\n") else f"{line}\n\\ No newline at end of file\n" for line in lines
    )
    return counts | {"patch": "".join(ended).removesuffix("\n")}


def _split(content: bytes) -> list[str]:
    """Split into lines as git does: only at line feeds."""
    return StringIO(content.decode(errors="replace")).readlines()
