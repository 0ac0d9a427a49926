"""Checks a commit out into a new folder, so that commands see what a clone of it would have, and nothing else."""

import asyncio
from collections.abc import AsyncIterator, Mapping, Sequence
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass

from bot.runner.git.author import UserCommitMaker
from bot.runner.git.check import PublishRules
from bot.runner.git.clone import ORIGIN_REF_PREFIX, BareClone
from bot.runner.git.local_files import LocalFiles
from bot.runner.git.program import Git
from bot.runner.git.tree import WorkingTree
from bot.runner.git.work_folder import Copy, WorkFolder, name_working_tree
from bot.runner.git.workspaces import WorkspaceStore
from bot.runner.github.remote import RemoteRepository
from bot.toolchains.encoding import encode_manifest
from bot.toolchains.toolchain import MOVE_FOLDER

_MAX_UNREMOVABLE_FOLDERS = 20


@dataclass(frozen=True, slots=True)
class BaseCommit:
    """A commit of a base branch on which work builds. The runner's clone has this commit."""

    repository: str
    remote: RemoteRepository
    branch: str
    commit: str
    issues: tuple[int, ...] = ()
    """The numbers of the issues whose sibling repositories are put beside the base when it is tested."""
    with_unmerged_libraries: bool = False
    """Whether the siblings are linked as for these issues, since it is their link that has failed.

    Only the set-up is tried then, since the base need not pass its tests with their code.
    """
    local_files: LocalFiles = LocalFiles()
    """What the test checkouts of the work and of this base get alike. Only ``supply_local_files`` gives any."""


@dataclass(frozen=True, slots=True)
class CheckoutTarget:
    """A commit to check out, with the base that it builds on. The runner's clone has both."""

    name: str
    """The name of the checkout. Callers with the same name in one repository take turns."""
    branch: str
    commit: str
    base: BaseCommit


@dataclass(frozen=True, slots=True)
class FreshCheckout:
    """A working tree with the copies of its siblings, which exists only for the time of some commands."""

    target: CheckoutTarget
    folder: WorkFolder
    tree: WorkingTree
    clone: BareClone
    git: Git
    """A ``Git`` that holds the checkout's lock."""
    user_settings: Mapping[str, str]

    def sanitize_git_folder(self) -> None:
        url = self.target.base.remote.clone_url
        self.tree.sanitize_git_folder(self.clone.path, url, self.user_settings)

    def write_manifests(self, texts: Mapping[str, str]) -> None:
        """Replace the texts of manifests, before any command has run."""
        for path, text in texts.items():
            file = self.folder.tree / path
            file.write_bytes(encode_manifest(path, text, file.read_bytes()))

    def write_files(self, contents: Mapping[str, bytes]) -> None:
        """Write files of the runner by their paths from the working tree, before any command has run."""
        for path, content in contents.items():
            file = self.folder.tree / path
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(content)

    def read_move_files(self) -> dict[str, bytes]:
        """Return the files that commands have left in ``MOVE_FOLDER``. A link could lead out of their wrapper."""
        tree = self.folder.tree.resolve()
        files = (file for file in (tree / MOVE_FOLDER).rglob("*") if file.is_file() and file.resolve() == file)
        return {file.relative_to(tree).as_posix(): file.read_bytes() for file in files}

    async def commit_changes(self) -> str:
        """Commit what commands have changed, fetch that commit into the clone, and return it."""
        self.sanitize_git_folder()
        self.tree.moved_submodules = set(await self.tree.read_submodule_heads())
        commit = await self.tree.commit_files(self.target.commit, self.target.commit)
        await self.clone.import_commit(self.git, self.folder.tree, self.target.branch)
        return commit


@asynccontextmanager
async def check_out_fresh(
    workspaces: WorkspaceStore, target: CheckoutTarget, copies: Sequence[Copy]
) -> AsyncIterator[FreshCheckout]:
    """Check ``target`` out with the sibling ``copies`` beside it, and remove it all when the block ends.

    Raises Outage and OSError.
    """
    base = target.base
    clone = workspaces.get_clone(base.remote)
    url = base.remote.clone_url
    async with workspaces.git.take_lock(clone.folder / f"{target.name}.lock") as git:
        tree_name = name_working_tree(base.repository.rpartition("/")[2], (copy.name for copy in copies))
        folder = await asyncio.to_thread(_find_empty_folder, clone, target.name, tree_name)
        try:
            await folder.sync_copies(git, copies)
            author = UserCommitMaker(workspaces.git, clone.path, url)
            tree = WorkingTree(folder.tree, target.branch, git, PublishRules())
            settings = await author.read_workspace_settings()
            checkout = FreshCheckout(target, folder, tree, clone, git, settings)
            checkout.sanitize_git_folder()
            await tree.check_out(target.commit, clean=False)
            # Tests may compare with the base, and builds may take their version from a tag.
            refs = await clone.read_refs() | {ORIGIN_REF_PREFIX + base.branch: base.commit}
            tree.write_remote_refs(refs, base.branch)
            tree.write_base_branch(refs, base.remote)
            yield checkout
        finally:
            with suppress(OSError):  # The next checkout tries again.
                await asyncio.to_thread(folder.remove)


def _find_empty_folder(clone: BareClone, name: str, tree_name: str) -> WorkFolder:
    """Return a folder in which nothing is left of an earlier checkout.

    It is the same each time if that is possible, since the caches of compilers depend on the path. A virus
    scanner or a container that ran as root may have left files that cannot be removed.
    """
    for number in range(_MAX_UNREMOVABLE_FOLDERS):
        folder = WorkFolder(clone, f"{name}{number or ''}", tree_name)
        with suppress(OSError):
            folder.remove()
            return folder
    raise OSError(f"earlier checkouts in {clone.folder} cannot be removed: delete them")
