"""Builds one commit from a workspace's checked changes, and pushes it."""

from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from copy import replace

from bot.runner.git import reverting
from bot.runner.git.branches import (
    check_not_rejected,
    find_base_branch,
)
from bot.runner.git.changes import CheckedChanges
from bot.runner.git.check import MAX_PROBLEMS_PER_MESSAGE, describe_path_problems
from bot.runner.git.clone import ORIGIN_REF_PREFIX, PushRejected
from bot.runner.git.diff import read_diff_digest
from bot.runner.git.issue_trailers import add_issue_trailer, find_joined_issues, read_branch_commits
from bot.runner.git.program import Git, GitFailed, sanitize_message
from bot.runner.git.push_errors import (
    ContentRefused,
    ForeignCommitsConflict,
    NeedsPerson,
    PlanBranchConflict,
    ResultOutdated,
    WorkflowsUnapproved,
)
from bot.runner.git.workflows import (
    find_guarded_changes,
    lacks_workflow_right,
    needs_workflow_right,
    read_workflow_diff,
)
from bot.runner.git.workspace_steps.preparing import PreparingSteps, Refs
from bot.system.terminal import shell_join
from bot.text.exact_diff import digest_exact_diff
from bot.text.issue_commits import make_subject_distinct


class PublishingSteps(PreparingSteps):
    """The steps that bring finished work to GitHub."""

    @asynccontextmanager
    async def lock_plan_branch(self, first_name: str) -> AsyncIterator[None]:
        """Hold the lock that keeps other work on this machine from joining the plan's branch at the same time.

        ``first_name`` is the name of that branch in its first round, so the lock covers all rounds.
        """
        lock_file = self._clone.folder / f"{first_name.rpartition('/')[2]}.lock"
        async with self._git.take_lock(lock_file):
            yield

    async def rebase_onto_newest_tip(self) -> bool:
        """Rebase the collected work onto the newest tip of its branch, and return whether it had to move.

        Raises the same exceptions as :meth:`publish`.
        """
        async with self._run_locked_step("fetch the branch of") as git:
            refs = await self._refresh_from_github()
            if await self._is_up_to_date(refs):
                return False
            await self._rebase_finished_work(git, refs)
            return True

    async def read_diff_digest(self, commit: str) -> str:
        """Return the digest of what ``commit`` would bring into its base; empty for a side branch."""
        if not self.remote.is_base_or_default(self.base):
            return ""
        return await read_diff_digest(self._clone.git, self._record.base, commit)

    async def read_pull_template(self) -> str:
        """Read the repository's template for pull requests; empty if it has none."""
        return await self._clone.read_pull_template(self._record.base)

    def raise_for_problems(self, changes: CheckedChanges) -> None:
        """Raise ContentRefused if the check has found any problem in ``changes``."""
        if changes.problems:
            raise ContentRefused(describe_path_problems(changes.problems, self._rules.secrets))

    async def publish(self, changes: CheckedChanges, commit: str) -> bool:
        """Push ``commit``, which :meth:`build_commit` made of ``changes``, and return whether the work is published.

        The result is False if people changed the branch or its base meanwhile. The work was then rebased, and
        must be collected and tested again. Besides Outage, this raises ContentRefused, PullClosed,
        PlanBranchConflict, ResultOutdated and NeedsPerson.
        """
        self.raise_for_problems(changes)
        async with self._run_locked_step("push the branch of") as git:
            refs = await self._refresh_from_github()
            if changes.commit == self.commit and await self._is_up_to_date(refs):
                if not commit or await self._push(git, changes, commit):
                    return True
                refs = await self._refresh_from_github()
            await self._rebase_finished_work(git, refs)
            return False

    async def _rebase_finished_work(self, git: Git, refs: Refs) -> None:
        """Rebase finished work onto ``refs``.

        Raises PullClosed, ResultOutdated, and for conflicts PlanBranchConflict or ForeignCommitsConflict.
        """
        if self._shared_branch != self._record.joint_branch:
            await check_not_rejected(self._pulls, self.ref, self._record.joint_branch)
        if self.has_started_over:
            raise ResultOutdated(f"{self.branch} or its base has changed meanwhile, so the script must run again")
        tree = await self._sync_tree_and_record(git)
        finished_record = replace(self._record, set_up=False)
        await self._rebase_if_outdated(git, tree, refs)
        self._save_record(busy=False)
        if not self._record.conflicts:
            return
        files = sanitize_message(", ".join(self._record.conflicts))
        problem = f"new commits on {self.branch} conflict in {files}"
        if self._shared_branch:
            # More may join before its agent's turn. Undo the rebase, so that the agent gets one set of markers.
            self._save_record(busy=True)
            await tree.check_out(finished_record.commit, clean=False)
            await self._store_commit_and_record(git, finished_record)
            raise PlanBranchConflict(f"{problem}, which its agent will resolve")
        raise ForeignCommitsConflict(f"{problem}. {self._describe_kept_work()}")

    async def _is_up_to_date(self, refs: Refs) -> bool:
        """Return whether GitHub's branch is still where the work began, and its base has at most gained commits."""
        if self._shared_branch != self._record.joint_branch:
            return False
        if refs.get(ORIGIN_REF_PREFIX + self.branch, "") != self._record.pushed:
            return False
        return await self._clone.is_ancestor(self._record.base, refs[ORIGIN_REF_PREFIX + self.base])

    async def _push(self, git: Git, changes: CheckedChanges, commit: str) -> bool:
        """Push ``commit``. Return False if the branch changed or its pull request ended meanwhile."""
        record = self._record
        if record.remote.is_base_or_default(self.branch):
            raise GitFailed("it is the base or the default branch")
        record.sent = commit
        self._save_record(busy=record.busy)
        if guarded := await find_guarded_changes(self._clone.git, commit, changes.unpublished):
            diff = await read_workflow_diff(self._clone.git, record.start, commit, guarded)
            if digest_exact_diff(diff) != self._rules.approved_workflows:
                raise WorkflowsUnapproved(self._describe_push_by_hand(guarded, commit), diff, guarded)
        try:
            await self._clone.push(git, record, commit, self.branch)
        except PushRejected as rejection:
            if needs_workflow_right(guarded) and lacks_workflow_right(rejection):
                advice = self._describe_push_by_hand(guarded, commit)
                raise NeedsPerson(f"the token may not change workflows, and {advice}") from None
            record.sent = ""
            self._save_record(busy=record.busy)
            if rejection.is_stale:
                return False
            if rejection.is_about_content(changes.unpublished):
                raise ContentRefused(
                    f"GitHub refused the push: {rejection.describe_reason(self._rules.secrets)}"
                ) from None
            raise
        if self._shared_branch and not await find_base_branch(self._pulls, self.ref, self.branch, self.base):
            return False  # Its pull request has just ended, perhaps without this commit.
        self._record = replace(
            record,
            commit=commit,
            pushed=commit,
            start=commit,
            sent="",
            had_conflicts=False,
            intent=replace(record.intent, restarts_checks=False),
            reverted_issue=None,
            result_parents=(),
        )
        self._record.unpublished.note_push()
        self._save_record(busy=True)
        (await self._open_tree(git)).move_branch_to(commit)
        self._save_record(busy=record.busy)
        self.joined_issues = await find_joined_issues(self._clone.git, self._record, self.removed_commits)
        return True

    async def build_commit(self, changes: CheckedChanges, message: str, trailer: str = "") -> str:
        """Create the commit that would publish ``changes``, and return its id, or "" if GitHub has them already.

        On a plan's branch, a clean merge of the base becomes a separate commit, so that the issue's commit
        has only the issue's work. Raises SigningFailed as well as Outage.
        """
        is_merge_wanted = self.merges_base and (self._is_repair or not self._shared_branch)
        if not (changes.edited or is_merge_wanted):
            return ""
        message = self._rules.secrets.mask(message)
        record = self._record
        parents = record.parents
        if self._shared_branch:
            if record.pushed and (record.intent.subject or record.intent.title):
                commits = await read_branch_commits(self._clone.git, record.pushed, record.base)
                message = make_subject_distinct(message, commits)
            revert_message = await reverting.describe_revert(self._clone.git, record)
            # With this issue's trailer, dropping it too would bring the reverted work back.
            message = revert_message or add_issue_trailer(
                message, self.ref.number, repairs_whole_pull=self.repairs_whole_pull
            )
            replaces_work = self.has_started_over and self.has_published_work
            if self.merges_base and changes.edited and not (record.had_conflicts or replaces_work):
                subject = f"Merge branch '{self.base}'"
                parents = (await self._author.create_commit(f"{record.start}^{{tree}}", parents, subject),)
        if trailer:  # Trailers share the last paragraph.
            message += f"\n{trailer}" if self._shared_branch else f"\n\n{trailer}"
        return await self._author.create_commit(changes.tree, parents, message)

    def _describe_push_by_hand(self, paths: Sequence[str], commit: str) -> str:
        target = (self._record.remote.clone_url, f"{commit}:refs/heads/{self.branch}")
        command = shell_join(("git", f"--git-dir={self._clone.path}", "push", *target))
        names = sanitize_message(", ".join(paths[:MAX_PROBLEMS_PER_MESSAGE]))
        if unnamed := paths[MAX_PROBLEMS_PER_MESSAGE:]:
            names += f" and {len(unnamed)} more"
        return f"the work on {self.ref} changes {names}. Review it in {self.path}, and push it yourself: {command}"
