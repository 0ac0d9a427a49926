"""Finds the workspace of an issue, and the clone of a repository."""

from collections.abc import Mapping
from pathlib import Path

from bot.errors import Outage
from bot.runner.git.branches import (
    branch_for,
    check_branch_name,
)
from bot.runner.git.check import Rules
from bot.runner.git.clone import Clone
from bot.runner.git.program import Git
from bot.runner.git.record import Record, read_record
from bot.runner.git.workspace import Workspace
from bot.runner.pulls import Pulls, Remote
from bot.vocabulary import IssueRef


class Workspaces:
    """Several slots and several runners may share ``folder``."""

    def __init__(self, folder: Path, pulls: Pulls, environment: Mapping[str, str]) -> None:
        self._folder = folder.resolve()
        self.pulls = pulls
        self.git = Git.of_user(environment)
        self._clones: dict[int, Clone] = {}

    async def of(
        self,
        ref: IssueRef,
        title: str,
        branch: str | None = None,
        rules: Rules | None = None,
        joint: str = "",
    ) -> Workspace:
        """Nothing is written yet. ``branch`` is that of the issue's pull request, if it has one. Raises Outage.

        ``joint``: the first name of the plan's branch, if the work joins one.
        """
        remote = await self.pulls.remote(ref.repo)
        own_branch = branch_for(ref.number, title)
        wanted = (joint or own_branch) if branch is None else branch
        check_branch_name(remote.default_branch, ref)
        check_branch_name(wanted, ref)
        if wanted == remote.default_branch:
            raise Outage(f"the branch of {ref} is the default branch, which is never pushed")
        record = Record(ref, remote, wanted)
        if joint:
            record = Record(ref, remote, own_branch, joint_branch=wanted)
        return self._open(record, rules or Rules(), is_repair=branch is not None)

    def kept(self) -> list[Workspace]:
        records = map(read_record, sorted(self._folder.glob("[0-9]*/[0-9]*.json")))
        return [self._open(record, Rules()) for record in records if record]

    def _open(self, record: Record, rules: Rules, *, is_repair: bool = False) -> Workspace:
        clone = self.get_clone(record.remote)
        return Workspace(clone, self.pulls, record, rules, is_repair=is_repair)

    def get_clone(self, remote: Remote) -> Clone:
        if remote.id not in self._clones:
            folder = self._folder / str(remote.id)
            self._clones[remote.id] = Clone(folder, self.git, self.pulls.token)
        return self._clones[remote.id]
