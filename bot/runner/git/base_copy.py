"""A working tree of a repository's base branch, in which set-up and tests run without an agent's changes."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass
from pathlib import Path

from bot.runner.git.author import Author
from bot.runner.git.check import Rules
from bot.runner.git.clone import ORIGIN
from bot.runner.git.tree import Tree
from bot.runner.git.workspace import Workspaces
from bot.runner.pulls import Remote


@dataclass(frozen=True, slots=True)
class Base:
    """A commit that work builds on. The runner's clone has it."""

    repository: str
    remote: Remote
    branch: str
    commit: str


@asynccontextmanager
async def check_out_base(workspaces: Workspaces, base: Base) -> AsyncIterator[Path]:
    """Yield a folder with the files of ``base``. Raises Outage and OSError.

    A repository has one such folder, so callers take turns. It keeps ignored files, such as installed packages.
    """
    clone, url = workspaces.get_clone(base.remote), base.remote.clone_url
    path = clone.folder / "base"
    async with workspaces.git.locked(path.with_suffix(".lock")) as git:
        settings = await Author(workspaces.git, clone.path, url).read_workspace_settings()
        tree = Tree(path, base.branch, git, Rules())
        tree.secure(clone.path, url, settings)
        await tree.check_out(base.commit, clean=True)
        # Tests may compare with the base, and builds may take their version from a tag.
        tree.show(await clone.read_refs() | {ORIGIN + base.branch: base.commit}, base.branch)
        yield path
