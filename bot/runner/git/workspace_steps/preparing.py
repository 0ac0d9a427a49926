"""Creates a workspace, chooses its branch, and rebases its work onto what GitHub has now."""

from collections.abc import Mapping
from contextlib import nullcontext
from copy import replace

from bot.runner.git import rebasing, reverting
from bot.runner.git.branches import (
    build_branch_name,
    choose_branch,
    find_base_branch,
    find_base_of_pull,
    list_earlier_branches,
)
from bot.runner.git.clone import ORIGIN_REF_PREFIX
from bot.runner.git.diff import read_diff
from bot.runner.git.issue_trailers import find_joined_issues
from bot.runner.git.program import Git
from bot.runner.git.push_errors import (
    PullClosed,
)
from bot.runner.git.tree import WorkingTree
from bot.runner.git.workspace_steps.removal import RemovalSteps

Refs = Mapping[str, str]
"""The commit id of each git ref."""


class PreparingSteps(RemovalSteps):
    """The steps that bring a workspace up to date before an attempt."""

    async def prepare(self, *, keeps_result: bool = False) -> tuple[str, ...]:
        """Create the workspace, or rebase its work onto what GitHub has now, and return the files with conflicts.

        A script's result is never rebased. It stays only with ``keeps_result``, and if nothing has moved.
        Raises PullClosed as well as Outage.
        """
        async with self._run_locked_step("clone and check out") as git:
            await self._choose_first_base(git)
            branch, refs = await self._choose_branch()
            if self._record.commit and self._record.branch != branch:
                await self._remove_while_locked(git)
                self._record.first_base = self.wanted_base
            if not self._record.commit:
                await self._initialize_record(branch, refs)
            tree = await self._sync_tree_and_record(git)
            await self._rebase_if_outdated(git, tree, refs, keeps_result=keeps_result)
            if self.issue_to_revert != self._record.reverted_issue:
                self._save_record(busy=True)
                reverted = await reverting.restart_with_revert(tree, self._record, self.issue_to_revert)
                await self._store_commit_and_record(git, reverted)
            await rebasing.mark_conflicts_in_index(tree, self._record)
            self._save_record(busy=False)
            return tuple(self._record.conflicts)

    async def _choose_first_base(self, git: Git) -> None:
        """Let the workspace start from ``wanted_base``, unless its work has begun on another branch."""
        if self._record.base_of_new_pull != self.wanted_base and not await self._must_keep_first_base(git):
            self._record.first_base = self.wanted_base

    async def _must_keep_first_base(self, git: Git) -> bool:
        """Return whether there is work that has no pull request yet, and whose base still exists."""
        if not self._record.commit:
            return False
        await self._sync_tree_and_record(git)
        record = self._record
        if ORIGIN_REF_PREFIX + record.base_of_new_pull not in await self._clone.fetch(record.remote, record.first_base):
            return False
        has_changes = not record.start or bool(await read_diff(self._clone.git, record.start, record.commit))
        if has_changes and record.joint_branch:  # It may have to open the pull request of the plan's next round.
            return True
        has_pull = await self._pulls.find_branch_pull(self.ref.repo, record.joint_branch or record.branch) is not None
        return (has_changes or bool(record.pushed)) and not has_pull

    async def _choose_branch(self) -> tuple[str, Refs]:
        """Choose the workspace's branch, set ``base``, and return the branch together with the fetched refs."""
        if self._shared_branch:
            return self._record.branch, await self._refresh_from_github()
        if self.is_persons_pull:  # People use a name again, and in ways that git cannot keep side by side.
            return build_branch_name(self.ref.number, ""), await self._refresh_from_github()
        if self._is_repair:
            return self.branch, await self._refresh_from_github()
        remote = self._record.remote
        refs = await self._clone.fetch(remote)
        current_branches = [self._record.branch] if self._record.commit else []
        earlier_branches = (*current_branches, *list_earlier_branches(refs, self.ref.number))
        branch, self.base = await choose_branch(
            self._pulls, self.ref, earlier_branches, self._wanted_branch, self._record.base_of_new_pull
        )
        # A base that GitHub lacks is refused by the second fetch.
        is_fetched = remote.is_base_or_default(self.base) and ORIGIN_REF_PREFIX + self.base in refs
        if not is_fetched or branch != self._wanted_branch:
            refs = await self._clone.fetch(remote, branch, self.base)
        return branch, refs

    async def _refresh_from_github(self) -> Refs:
        """Set ``base`` to the pull request's current base, fetch both branches, and return the refs.

        Work that has not yet joined a plan's branch moves on to the branch of the next round once that pull
        request has ended. Raises PullClosed.
        """
        pulls = self._pulls
        remote = self._record.remote
        base_of_new_pull = self._record.base_of_new_pull
        base: str | None
        if self._shared_branch and not self._is_repair:
            self._shared_branch, base = await choose_branch(pulls, self.ref, (), self._wanted_branch, base_of_new_pull)
        elif self.is_persons_pull:
            base = await find_base_of_pull(pulls, self.ref, remote, self.branch)
        else:
            base = await find_base_branch(pulls, self.ref, self.branch, base_of_new_pull)
        if base is None:
            raise PullClosed("its pull request was closed meanwhile")
        self.base = base
        return await self._clone.fetch(self._record.remote, self.branch, base)

    async def _initialize_record(self, branch: str, refs: Refs) -> None:
        """Set the first commit of a new workspace in its record.

        That is the work that this machine still has, or else the tip of GitHub's branch, or else the base.
        """
        record = self._record
        record.branch = branch
        record.pushed = refs.get(ORIGIN_REF_PREFIX + self.branch, "")
        local_commit = refs.get(f"refs/heads/{branch}") if not record.pushed else None
        record.commit = local_commit or record.pushed or refs[ORIGIN_REF_PREFIX + self.base]
        if not local_commit and not self.path.exists():
            record.start = record.commit
            base = refs[ORIGIN_REF_PREFIX + self.base]
            # A branch that lacks commits of the base gets them by a rebase.
            record.base = base if await self._clone.is_ancestor(base, record.commit) else ""

    async def _rebase_if_outdated(self, git: Git, tree: WorkingTree, refs: Refs, *, keeps_result: bool = False) -> None:
        """Rebase the work if the branch or the base on GitHub is no longer the commit that the work builds on."""
        self._record.joint_branch = self._shared_branch
        record = replace(self._record)
        tip = refs.get(ORIGIN_REF_PREFIX + self.branch, "")
        base = refs[ORIGIN_REF_PREFIX + self.base]
        was_received = bool(record.sent) and await self._clone.was_push_received(record, tip)
        is_result_given_up = self.has_started_over and not keeps_result
        if was_received or is_result_given_up or (tip, base) != (record.pushed, record.base):
            self._save_record(busy=True)
            if not record.start:
                first_tip = refs.get(ORIGIN_REF_PREFIX + record.base_of_new_pull, base)
                # Otherwise what a forced push has removed from the base would count as work.
                fork_point = await self._clone.find_fork_point(record.commit, record.base_of_new_pull)
                record.start = await rebasing.recover_start_commit(tree, record, fork_point or first_tip)
            if was_received:  # That work is published, and a person may have taken it back since.
                record.start = record.sent
                record.intent = replace(record.intent, restarts_checks=False)
            record.sent = ""
            if self.has_started_over:
                await tree.check_out(record.commit, clean=True)
                record = replace(record, commit=record.start, result_parents=())
            async with tree.disable_merge_drivers() if self.changes_to_revert else nullcontext():
                rebased = await rebasing.rebase_work(tree, record, tip, base, self.base)
            await self._store_commit_and_record(git, rebased)
        tree.write_remote_refs(refs, self.base, self.branch)
        tree.write_base_branch(refs, record.remote)
        self.joined_issues = await find_joined_issues(self._clone.git, self._record, self.removed_commits)
