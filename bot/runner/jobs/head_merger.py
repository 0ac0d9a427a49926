"""Merges the pull requests of a job in the runner's clones, and notes which files that gives."""

from collections.abc import Sequence
from copy import replace
from pathlib import Path

from bot.basics.vocabulary import IssueRef, RepoName
from bot.runner.agents.log import add_to_log
from bot.runner.git.branches import check_branch_name
from bot.runner.git.clone import ORIGIN_REF_PREFIX
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.git.scratch_merge import try_merge
from bot.runner.github.pulls import PullBranches
from bot.runner.github.remote import RemoteRepository
from bot.runner.libraries.siblings import Sibling
from bot.runner.parts import RunnerParts
from bot.runner_api.merge_tests import PullHead, ReportedFiles


class JobOutdated(Exception):
    """A pull request of the job has ended or has another head. The bot will notice that too."""


class CommitsConflict(Exception):
    """The commits of one repository cannot be merged."""


class HeadMerger:
    """Merges ``heads``, one repository at a time. Its methods raise JobOutdated, CommitsConflict and Outage."""

    def __init__(self, parts: RunnerParts, heads: Sequence[PullHead], log: Path) -> None:
        self._parts = parts
        self._heads = heads
        self._log = log
        self.files: list[ReportedFiles] = []
        """The files of each repository so far, in the order of the calls."""

    async def add_unmerged_work(self, sibling: Sibling) -> Sibling:
        """Return ``sibling``, which has its base branch, with the job's pull requests merged in.

        If they go into the default branch, that takes the place of the base.
        """
        remote = sibling.remote
        base = BaseCommit(sibling.repository, remote, remote.base_branch, sibling.commit)
        numbers = [head.number for head in self._list_heads(base)]
        if numbers and remote.base_branch != remote.default_branch:
            last_pull = IssueRef(RepoName(*sibling.repository.split("/")), numbers[-1])
            if (await self.fetch_branches(last_pull, remote)).base == remote.default_branch:
                tip = await sibling.clone.fetch_tip(remote, remote.default_branch)
                base = replace(base, branch=remote.default_branch, commit=tip)
        return replace(
            sibling,
            commit=await self.merge_heads(base),
            is_unmerged=bool(numbers),
            is_off_base=base.branch != remote.base_branch,
            is_scratch_merge=bool(numbers),
            pull_numbers=tuple(sorted({*sibling.pull_numbers, *numbers})),
        )

    def _list_heads(self, base: BaseCommit) -> list[PullHead]:
        return [head for head in self._heads if head.repository_id == base.remote.id]

    async def merge_heads(self, base: BaseCommit) -> str:
        """Merge the job's pull requests of one repository into ``base``, note the files, and return the commit."""
        heads = [await self._fetch_head(base, head) for head in self._list_heads(base)]
        commits = (base.commit, *heads)
        names = " + ".join(commit[:12] for commit in commits)
        add_to_log(self._log, f"=== {base.branch} of {base.repository}: {names}")
        merged = await try_merge(self._parts.workspaces, base, heads)
        if merged is None:
            add_to_log(self._log, "These commits have a conflict.")
            self.files.append(ReportedFiles(base.remote.id, commits))
            raise CommitsConflict
        clone = self._parts.workspaces.get_clone(base.remote)
        tree = await clone.git("rev-parse", f"{merged}^{{tree}}")
        self.files.append(ReportedFiles(base.remote.id, commits, tree.strip()))
        return merged

    async def merge_dependencies(self, base: BaseCommit) -> str:
        """Return ``base`` with all but the last of the heads that :meth:`merge_heads` has merged into it."""
        heads = [head.commit for head in self._list_heads(base)[:-1]]
        return await try_merge(self._parts.workspaces, base, heads) or base.commit

    async def _fetch_head(self, base: BaseCommit, head: PullHead) -> str:
        """Fetch the commit of ``head`` from a branch of its own repository, and never from a fork."""
        pull = IssueRef(RepoName(*base.repository.split("/")), head.number)
        branches = await self.fetch_branches(pull, base.remote)
        check_branch_name(branches.head, pull)
        refs = await self._parts.workspaces.get_clone(base.remote).fetch(base.remote, branches.head)
        if refs.get(ORIGIN_REF_PREFIX + branches.head) != head.commit:
            raise JobOutdated
        return head.commit

    async def fetch_branches(self, pull: IssueRef, remote: RemoteRepository) -> PullBranches:
        branches = await self._parts.pulls.find_open_branches(pull, remote)
        if branches is None:
            raise JobOutdated
        return branches
