"""A working tree of a repository's base branch, in which set-up and tests run without an agent's changes."""

import asyncio
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass

from bot.runner.git.author import Author
from bot.runner.git.check import Rules
from bot.runner.git.clone import ORIGIN
from bot.runner.git.room import Copy, Room
from bot.runner.git.tree import Tree
from bot.runner.git.workspaces import Workspaces
from bot.runner.pulls import Remote
from bot.system.files import remove_tree


@dataclass(frozen=True, slots=True)
class Base:
    """A commit that work builds on. The runner's clone has it."""

    repository: str
    remote: Remote
    branch: str
    commit: str
    issues: tuple[int, ...] = ()
    """Those whose siblings it is tried with."""


@asynccontextmanager
async def check_out_base(
    workspaces: Workspaces, base: Base, copies: Sequence[Copy]
) -> AsyncIterator[Room]:
    """Yield a room with the files of ``base`` and ``copies``. Raises Outage and OSError.

    A repository has one such room, so callers take turns. Its tree keeps ignored files, such as installed packages.
    """
    clone = workspaces.get_clone(base.remote)
    url = base.remote.clone_url
    room = Room(clone, "base")
    async with workspaces.git.locked(clone.folder / "base.lock") as git:
        await asyncio.to_thread(remove_tree, clone.folder / "base")  # left by an older ecos
        await room.furnish(git, copies)
        settings = await Author(workspaces.git, clone.path, url).read_workspace_settings()
        tree = Tree(room.tree, base.branch, git, Rules())
        tree.secure(clone.path, url, settings)
        await tree.check_out(base.commit, clean=True)
        # Tests may compare with the base, and builds may take their version from a tag.
        tree.show(await clone.read_refs() | {ORIGIN + base.branch: base.commit}, base.branch)
        yield room
