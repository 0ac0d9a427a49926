"""Reads from GitHub, without a clone, the files by which test commands are proposed for a repository."""

from bot.github.files.git_objects import TreeEntry, read_blob, read_tree_entries
from bot.github.port import Call, GitHub
from bot.github.reader import build_repository_path, quote_path_segment
from bot.runner.agents.proposed_tests import is_read_for_proposal
from bot.runner.pulls import UnreadableRepository
from bot.toolchains.encoding import decode_manifest
from bot.toolchains.toolchain import ProjectFiles
from bot.vocabulary import RepoName

_MAX_TEXTS = 30
"""The most files that are read of one repository, from the root down. Each takes a request."""


async def fetch_default_branch_files(github: GitHub, repo: RepoName) -> ProjectFiles:
    """Fetch the paths on the default branch, and the texts that a proposal needs. Raises Outage."""
    base = f"{build_repository_path(repo)}/git"
    entries = await _fetch_entries(github, f"{base}/trees/HEAD")
    if not entries:
        raise UnreadableRepository("it is empty, does not exist, or is hidden from your token")
    files = [entry for entry in entries if entry.is_regular_file]
    wanted = [file for file in files if is_read_for_proposal(file.path)]
    wanted.sort(key=lambda file: (file.path.count("/"), "requirements" not in file.path))
    texts = {}
    for file in wanted[:_MAX_TEXTS]:
        call = Call(None, "GET", f"{base}/blobs/{quote_path_segment(file.sha)}")
        if (content := read_blob(await github.send(call))) is not None:
            texts[file.path] = decode_manifest(file.path, content)
    return ProjectFiles(
        names={entry.path.partition("/")[0] for entry in entries},
        texts=texts,
        submodules={entry.path: entry.sha for entry in entries if entry.is_submodule},
        paths={file.path for file in files},
    )


async def _fetch_entries(github: GitHub, path: str) -> list[TreeEntry] | None:
    """Fetch all entries of a tree, or only those in its root if there are more than GitHub lists."""
    entries = read_tree_entries(await github.send(Call(None, "GET", path, (("recursive", "1"),))))
    return entries or read_tree_entries(await github.send(Call(None, "GET", path)))
