"""Checks out a repository's base branch, so that set-up and tests can run without an agent's changes."""

import asyncio
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass

from bot.runner.git.author import UserCommitMaker
from bot.runner.git.check import PublishRules
from bot.runner.git.clone import ORIGIN_REF_PREFIX
from bot.runner.git.tree import WorkingTree
from bot.runner.git.work_folder import Copy, WorkFolder
from bot.runner.git.workspaces import WorkspaceStore
from bot.runner.pulls import RemoteRepository
from bot.system.files import remove_tree


@dataclass(frozen=True, slots=True)
class BaseCommit:
    """A commit of a base branch on which work builds. The runner's clone has this commit."""

    repository: str
    remote: RemoteRepository
    branch: str
    commit: str
    issues: tuple[int, ...] = ()
    """The numbers of the issues whose sibling repositories are put beside the base when it is tested."""


@asynccontextmanager
async def check_out_base(
    workspaces: WorkspaceStore, base: BaseCommit, copies: Sequence[Copy]
) -> AsyncIterator[WorkFolder]:
    """Check out ``base`` with the sibling ``copies`` beside it, and yield the folder that holds them.

    A repository has only one such folder, so callers take turns. Its working tree keeps ignored files, such
    as installed packages. Raises Outage and OSError.
    """
    clone = workspaces.get_clone(base.remote)
    url = base.remote.clone_url
    room = WorkFolder(clone, "base")
    async with workspaces.git.hold_lock(clone.folder / "base.lock") as git:
        await asyncio.to_thread(remove_tree, clone.folder / "base")  # left by an older ecos
        await room.sync_copies(git, copies)
        settings = await UserCommitMaker(workspaces.git, clone.path, url).read_workspace_settings()
        tree = WorkingTree(room.tree, base.branch, git, PublishRules())
        tree.sanitize_git_folder(clone.path, url, settings)
        await tree.check_out(base.commit, clean=True)
        # Tests may compare with the base, and builds may take their version from a tag.
        tree.write_remote_refs(
            await clone.read_refs() | {ORIGIN_REF_PREFIX + base.branch: base.commit}, base.branch
        )
        yield room
