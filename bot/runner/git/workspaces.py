"""Finds the workspace of an issue, and the clone of a repository."""

import re
import weakref
from collections.abc import Iterable, Mapping
from contextlib import suppress
from pathlib import Path

from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueRef
from bot.runner.git.branches import build_branch_name, check_branch_name
from bot.runner.git.check import PublishRules
from bot.runner.git.clone import BareClone
from bot.runner.git.clone_leases import Leases, lease_clone, list_by_last_use, release_clones
from bot.runner.git.program import Git
from bot.runner.git.record import WorkspaceRecord, read_record
from bot.runner.git.workspace import Workspace
from bot.runner.github.pulls import PullRequestClient
from bot.runner.github.remote import RemoteRepository

_WORKSPACE_FOLDER_PATTERN = re.compile(r"w?([0-9]+)(?:\.old)?")
"""Matches the folder of a workspace, that of an earlier version of ecos, and one that is half removed."""


class WorkspaceStore:
    """The workspaces and clones that are stored in ``folder``. Several slots and several runners may share it."""

    def __init__(self, folder: Path, pulls: PullRequestClient, environment: Mapping[str, str]) -> None:
        self._folder = folder.resolve()
        self.pulls = pulls
        self.git = Git.from_user_environment(environment)
        self.takes_leases = True
        """Whether a clone is marked as in use. A dry run needs only its path, and turns that off."""
        self._clones: dict[str, BareClone] = {}
        self._lasting_leases: Leases = {}
        weakref.finalize(self, release_clones, self._lasting_leases)

    async def open_for_issue(
        self, ref: IssueRef, title: str, branch: str | None = None, rules: PublishRules | None = None, shared: str = ""
    ) -> Workspace:
        """Return the workspace of the issue ``ref``, without creating it yet. Raises Outage.

        ``branch`` is the branch of the issue's pull request, if it has one. ``shared`` is the first name of
        the plan's branch, if the work joins one.
        """
        remote = await self.pulls.fetch_repository(ref.repo)
        own_branch = build_branch_name(ref.number, title)
        target_branch = (shared or own_branch) if branch is None else branch
        check_branch_name(remote.default_branch, ref)
        check_branch_name(remote.base_branch, ref)
        check_branch_name(target_branch, ref)
        if remote.is_base_or_default(target_branch):
            raise Outage(f"the branch of {ref} is the base or the default branch, which is never pushed")
        record = WorkspaceRecord(ref, remote, target_branch)
        if shared:
            record = WorkspaceRecord(ref, remote, own_branch, joint_branch=target_branch)
        return Workspace(
            self.get_clone(remote), self.pulls, record, rules or PublishRules(), is_repair=branch is not None
        )

    def list_stored(self) -> list[Workspace]:
        """List the workspaces that have a record on this machine."""
        return self._open_from_files(self._folder.glob("[0-9]*/[0-9]*.json"))

    def list_with_files(self) -> list[Workspace]:
        """List the workspaces of which more than the record is left."""
        record_files = {
            path.with_name(f"{match[1]}.json")
            for path in self._folder.glob("[0-9]*/*/")
            if (match := _WORKSPACE_FOLDER_PATTERN.fullmatch(path.name))
        }
        return self._open_from_files(record_files)

    def _open_from_files(self, record_files: Iterable[Path]) -> list[Workspace]:
        records = map(read_record, sorted(record_files))
        return [
            Workspace(self._open_clone(str(record.remote.id)), self.pulls, record, PublishRules())
            for record in records
            if record
        ]

    def get_clone(self, remote: RemoteRepository) -> BareClone:
        """Return the clone of ``remote``, which stays on disk until the calling attempt or job has ended."""
        clone = self._open_clone(str(remote.id))
        if self.takes_leases:
            with suppress(OSError):  # The first use of a folder that cannot be written says so.
                clone.make_folder()
                lease_clone(clone.folder, self._lasting_leases)
        return clone

    def list_clones(self) -> list[BareClone]:
        """List the clones on disk, with the one that was used last in front."""
        clones = (self._open_clone(folder.name) for folder in list_by_last_use(self._folder))
        return [clone for clone in clones if clone.path.exists()]

    def _open_clone(self, name: str) -> BareClone:
        if name not in self._clones:
            self._clones[name] = BareClone(self._folder / name, self.git, self.pulls.token)
        return self._clones[name]

    def get_mirror(self, remote: RemoteRepository) -> BareClone:
        """Return the second clone of ``remote``, which has only what GitHub has, and never pushes."""
        return BareClone(self.get_clone(remote).folder / "mirror", self.git, self.pulls.token)
