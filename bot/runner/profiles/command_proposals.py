"""Proposes a repository's set-up and test commands by its files, which it reads from GitHub without a clone."""

import asyncio
from collections.abc import Callable, Collection
from copy import replace
from dataclasses import dataclass, field

from bot.basics.vocabulary import RepoName
from bot.github.files.git_objects import TreeEntry, read_blob, read_tree_entries
from bot.github.port import Call, GitHub
from bot.github.reader import build_repository_path, quote_path_segment
from bot.runner.github.pulls import UnreadableRepository, list_open_heads
from bot.runner_api.runs import SHARED_BRANCH_PREFIX
from bot.toolchains.encoding import decode_manifest
from bot.toolchains.file_checks.file_kinds import has_only_documents
from bot.toolchains.proposals.projects import list_needed_paths
from bot.toolchains.proposals.selection import CommandList, Selection, select_commands
from bot.toolchains.toolchain import ProjectFiles

_MAX_MANIFESTS = 60
"""The most manifests that are read of one branch, from the root down. Each takes a request."""
_MAX_SCRIPTS = 20
"""The most files that are read of one branch in each pass, because a check would start them."""
_MAX_PASSES = 4
_MAX_PLAN_BRANCHES = 3
_PARALLEL_REQUESTS = 4


@dataclass(slots=True)
class _Branch:
    """The entries of a commit, and the texts that were read so far."""

    entries: list[TreeEntry]
    texts: dict[str, str] = field(default_factory=dict)

    @property
    def files(self) -> ProjectFiles:
        return ProjectFiles(
            names={entry.path.partition("/")[0] for entry in self.entries},
            texts=self.texts,
            submodules={entry.path: entry.sha for entry in self.entries if entry.is_submodule},
            paths={entry.path for entry in self.entries if entry.is_regular_file},
        )


class _BranchReader:
    """Reads the branches of one repository, and a file that several of them have only once."""

    def __init__(self, github: GitHub, repo: RepoName) -> None:
        self._github = github
        self._base = f"{build_repository_path(repo)}/git"
        self._contents: dict[str, bytes | None] = {}

    async def fetch_branch(self, commit: str) -> _Branch:
        """Fetch a commit's entries and manifests. Of more entries than GitHub lists, it has only the root's."""
        path = f"{self._base}/trees/{quote_path_segment(commit)}"
        entries = read_tree_entries(await self._github.send(Call(None, "GET", path, (("recursive", "1"),))))
        branch = _Branch(entries or read_tree_entries(await self._github.send(Call(None, "GET", path))) or [])
        await self.add_texts(branch, list_needed_paths(branch.files)[:_MAX_MANIFESTS])
        return branch

    async def add_texts(self, branch: _Branch, paths: Collection[str]) -> None:
        entries = [entry for entry in branch.entries if entry.path in paths and entry.is_regular_file]
        blobs = [*dict.fromkeys(entry.sha for entry in entries if entry.sha not in self._contents)]
        for start in range(0, len(blobs), _PARALLEL_REQUESTS):
            await asyncio.gather(*map(self._fetch_blob, blobs[start : start + _PARALLEL_REQUESTS]))
        for entry in entries:
            if (content := self._contents[entry.sha]) is not None:
                branch.texts[entry.path] = decode_manifest(entry.path, content)

    async def _fetch_blob(self, blob: str) -> None:
        call = Call(None, "GET", f"{self._base}/blobs/{quote_path_segment(blob)}")
        self._contents[blob] = read_blob(await self._github.send(call))


async def fetch_proposal(
    github: GitHub, repo: RepoName, has_program: Callable[[str], bool], accepted: CommandList, other_base: str = ""
) -> Selection:
    """Propose further commands for ``repo``, by its base and its open branches of plans. Raises Outage.

    The base is ``other_base``, or else the default branch.
    """
    reader = _BranchReader(github, repo)
    branches = [await reader.fetch_branch(other_base or "HEAD")]
    if not branches[0].entries:
        lack = f"has no branch {other_base}" if other_base else "is empty"
        raise UnreadableRepository(f"it {lack}, does not exist, or is hidden from your token")
    plan_heads = await list_open_heads(github, repo, SHARED_BRANCH_PREFIX)
    branches += [await reader.fetch_branch(commit) for commit in plan_heads[:_MAX_PLAN_BRANCHES]]
    selection = select_commands([branch.files for branch in branches], has_program, accepted)
    for _ in range(_MAX_PASSES):
        if not selection.unread_paths:
            break
        for branch in branches:
            await reader.add_texts(branch, sorted(selection.unread_paths)[:_MAX_SCRIPTS])
        selection = select_commands([branch.files for branch in branches], has_program, accepted)
    return replace(selection, has_only_documents=has_only_documents(branches[0].files.paths))
