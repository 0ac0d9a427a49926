"""Clones only the newest commit of a base branch, without a request that GitHub counts."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from msgspec.structs import replace

from bot.config.settings import build_github_web_url, derive_github_host
from bot.runner.git.clone import BareClone, BranchMissing, add_credentials, read_remote
from bot.runner.github.remote import RemoteRepository
from bot.runner.parts import RunnerParts
from bot.runner_api.previews import PreviewTarget
from bot.system.files import remove_tree
from bot.system.private_files import make_private_folder


@dataclass(frozen=True, slots=True)
class ScratchClone:
    target: PreviewTarget
    remote: RemoteRepository
    """The repository as this clone has it, whose only branch is the base."""
    bare: BareClone
    commit: str
    """The head of the base branch. An empty repository has none."""

    async def fetch_history(self, token: str) -> None:
        """Fetch the earlier commits, with the names of their files but not the contents. Raises Outage."""
        if (self.bare.path / "shallow").exists():
            git = add_credentials(self.bare.git, self.remote, token)
            options = ("--quiet", "--unshallow", "--no-tags", "--filter=blob:none")
            await read_remote(git, "fetch", *options, "origin", f"refs/heads/{self.remote.base_branch}")


@asynccontextmanager
async def clone_tip(
    parts: RunnerParts, target: PreviewTarget, folder: Path, *, has_contents: bool = True
) -> AsyncIterator[ScratchClone]:
    """Clone ``target`` into ``folder``, and remove that when the block ends. Raises Outage and OSError.

    Without ``has_contents``, the clone may have only the names of the files.
    """
    api_url = parts.pulls.api_url
    url = f"{build_github_web_url(derive_github_host(api_url), api_url)}/{target.name}.git"
    bare = BareClone(folder, parts.workspaces.git, parts.pulls.token)
    try:
        make_private_folder(folder)
        base = await parts.pulls.fetch_configured_base(target.repo)
        address = RemoteRepository(id=target.repo, clone_url=url, default_branch="", configured_base=base)
        git = add_credentials(bare.unbound_git.in_folder(folder), address, parts.pulls.token())
        options = ("--quiet", "--bare", "--depth=1", "--template=", *(() if has_contents else ("--filter=blob:none",)))
        # `git clone` would also take a tag of that name.
        if base and not await read_remote(git, "ls-remote", "--", url, f"refs/heads/{base}"):
            raise BranchMissing(address, base)
        await read_remote(git, "clone", *options, *([f"--branch={base}"] if base else []), "--", url, bare.path.name)
        heads = await bare.git("for-each-ref", "--count=1", "--format=%(objectname) %(refname:strip=2)", "refs/heads")
        commit, _, branch = heads.strip().partition(" ")
        yield ScratchClone(target, replace(address, default_branch=branch), bare, commit)
    finally:
        with suppress(OSError):  # The end of the job tries again.
            await asyncio.to_thread(remove_tree, folder)
