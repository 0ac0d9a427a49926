"""Takes the work of a dropped issue out of a shared pull request, tests the rest, and fixes the description.

Each try begins with what the branch has now, so it may be killed at any moment, and repeated.
"""

from collections.abc import Sequence
from copy import replace
from functools import partial

from bot.basics.vocabulary import IssueRef, Language, RepoName
from bot.runner.agents.cannot_start import CannotStart
from bot.runner.agents.log import add_to_log
from bot.runner.git.author import SigningFailed, UserCommitMaker
from bot.runner.git.check import check_changes, describe_path_problems
from bot.runner.git.clone import PushRejected, is_passing_git_failure
from bot.runner.git.diff import read_diff
from bot.runner.git.fresh_checkout import CheckoutTarget, check_out_fresh
from bot.runner.git.issue_trailers import read_branch_commits
from bot.runner.git.program import GitFailed
from bot.runner.git.push_errors import ContentRefused
from bot.runner.git.record import WorkspaceRecord
from bot.runner.git.reverting import build_revert_message, list_commits_to_revert, revert_commits
from bot.runner.git.workflows import find_guarded_changes
from bot.runner.github.description_edits import edit_description
from bot.runner.jobs.pull_head import fetch_pull_head, use_pull_files
from bot.runner.jobs.session import JobSession
from bot.runner.libraries.siblings import SiblingFetcher, SiblingsUnavailable
from bot.runner.libraries.surroundings import gather_surroundings
from bot.runner.local_files.supply import supply_local_files
from bot.runner.parts import RunnerEvent
from bot.runner.publishing.shared_description import strike_issue_section
from bot.runner.testing.commit_tests import CommitTester
from bot.runner.testing.judging import CommitJudge
from bot.runner_api.drops import ReportRevert, RevertJob, RevertOutcome
from bot.runner_api.pins import PassedTests
from bot.system.terminal import shell_join
from bot.text.issue_commits import DROP_TRAILER, BranchCommit, find_issue_commits, list_commits_in_effect


async def run_job(session: JobSession) -> None:
    """Try the revert once, unless its pull request has ended. Raises Outage and OSError."""
    job = session.read_input(RevertJob)
    async with use_pull_files(session, job):
        if head := await fetch_pull_head(session.parts, job, ()):
            await _RevertRun(session, job, head).run()


class _RevertRun:
    """One try of a revert on the commit ``head``."""

    def __init__(self, session: JobSession, job: RevertJob, head: CheckoutTarget) -> None:
        self._session = session
        self._parts = parts = session.parts
        self._job = job
        self._head = head
        self._pull = IssueRef(RepoName(*job.repository.split("/")), job.number)
        self._clone = parts.workspaces.get_clone(head.base.remote)
        files = parts.folder.get_issue_files(job.pull_request)
        self._tester = CommitTester(parts, files, files.log)

    async def run(self) -> None:
        try:
            commit = await self._build_revert()
            if commit is None:
                await self._report("conflict", self._head.commit)
            elif commit == self._head.commit or await self._push(commit):
                await self._finish(commit)
        except (ContentRefused, SigningFailed) as refusal:
            add_to_log(self._tester.log, self._parts.gather_secrets().mask(str(refusal)))
            await self._report("fault", self._head.commit)

    async def _build_revert(self) -> str | None:
        """Return the commit without the issue's work, which may be the head, or None if there are conflicts."""
        head = self._head
        issue = self._job.issue
        workspaces = self._parts.workspaces
        commits = await list_commits_to_revert(self._clone.git, head.commit, head.base.commit, issue)
        await self._refuse_mixed_work(commits)
        if not commits:
            return head.commit
        scratch = head.base.commit if await self._is_last_work() else await self._revert(commits)
        if scratch is None:
            return None
        author = UserCommitMaker(workspaces.git, self._clone.path, head.base.remote.clone_url)
        message = build_revert_message(commits, issue)
        return await author.create_commit(f"{scratch}^{{tree}}", [head.commit], message)

    async def _revert(self, commits: Sequence[BranchCommit]) -> str | None:
        """Return a scratch commit with the head's files without ``commits``, or None if there are conflicts."""
        head = self._head
        async with check_out_fresh(self._parts.workspaces, head, ()) as checkout:
            scratch, conflicts = await revert_commits(checkout.tree, head.commit, commits)
            await self._clone.import_commit(checkout.git, checkout.folder.tree, head.branch)
        return None if conflicts else scratch

    async def _is_last_work(self) -> bool:
        """Return whether the branch has nothing but the issue's commits, merges, and what was dropped before."""
        head = self._head
        git = self._clone.git
        merges = await git("rev-list", "--merges", head.commit, f"^{head.base.commit}")
        commits = list_commits_in_effect(await read_branch_commits(git, head.commit, head.base.commit))
        return all(
            commit.list_issues() == [self._job.issue]
            or commit.list_issues(DROP_TRAILER)
            or (commit.sha in merges and not commit.list_issues())
            for commit in commits
        )

    async def _refuse_mixed_work(self, own_commits: Sequence[BranchCommit]) -> None:
        """Raise ContentRefused if a person has squashed or reworded commits, so that the work cannot be told apart."""
        head = self._head
        issue = self._job.issue
        unnamed = set(self._job.joined_issues)
        commits = await read_branch_commits(self._clone.git, head.commit, head.base.commit)
        for commit in commits:
            unnamed.difference_update(commit.list_issues(), commit.list_issues(DROP_TRAILER))
        is_shared = any(unnamed or commit.list_issues() != [issue] for commit in own_commits)
        # Another commit may have brought the work back after its revert.
        is_in_files = issue in self._job.joined_issues and self._job.read_head == head.commit
        is_just_reverted = any(issue in commit.list_issues(DROP_TRAILER) for commit in commits[-1:])
        is_back = is_in_files and not (own_commits or is_just_reverted)
        if is_shared or is_back or issue in unnamed:
            raise ContentRefused(
                f"The work of #{issue} has no commits of its own. Take it out yourself, "
                f"with a commit whose message ends in the line `{DROP_TRAILER}: {issue}`."
            )

    async def _check_revert(self, commit: str) -> None:
        """Raise ContentRefused unless ``commit`` may be published. What the base has is nothing new."""
        head = self._head
        git = self._clone.git
        diffs = {old: await read_diff(git, old, commit) for old in (head.commit, head.base.commit)}
        await self._parts.find_public_words(head.base.repository, git, head.base.commit)
        rules = self._parts.build_publish_rules(head.base.repository)
        if problems := await check_changes(git, diffs, {}, rules):
            raise ContentRefused(describe_path_problems(problems, rules.secrets))
        if await find_guarded_changes(git, commit, diffs[head.commit]):
            target = (head.base.remote.clone_url, f"{commit}:refs/heads/{head.branch}")
            command = shell_join(("git", f"--git-dir={self._clone.path}", "push", *target))
            raise ContentRefused(f"The revert changes a workflow or a local action. Push it yourself: {command}")

    async def _push(self, commit: str) -> bool:
        """Check and push ``commit``. Return False if the branch has moved meanwhile. Raises ContentRefused."""
        await self._check_revert(commit)
        head = self._head
        record = WorkspaceRecord(self._pull, head.base.remote, head.branch, pushed=head.commit)
        try:
            await self._clone.push(self._parts.workspaces.git, record, commit)
        except GitFailed as failure:
            if isinstance(failure, PushRejected) and failure.is_stale:
                return False
            if is_passing_git_failure(failure):
                raise
            raise ContentRefused(str(failure)) from None
        self._tell_user(f"has a new commit {commit[:7]}, which reverts #{self._job.issue}.")
        return True

    async def _finish(self, commit: str) -> None:
        """Mend the description, test what is left at ``commit``, and report that the work is out."""
        base = self._head.base.commit
        strike = partial(
            strike_issue_section, issue=self._job.issue, commit=commit, language=Language(self._job.language)
        )
        await edit_description(self._parts.pulls, self._pull, strike)
        issues = tuple(find_issue_commits(await read_branch_commits(self._clone.git, commit, base)))
        if issues:
            await self._report("out", commit, await self._test(commit, issues))
        else:
            has_changes = await read_diff(self._clone.git, base, commit)
            await self._report("out" if has_changes else "empty", commit)

    async def _test(self, commit: str, issues: tuple[int, ...]) -> PassedTests | None:
        """Return the result if ``commit`` has no new failure. Otherwise a repair finds out whose failure it is."""
        parts = self._parts
        base = self._head.base
        if not parts.profile.test_commands_for(base.repository):
            return None
        try:
            siblings = await SiblingFetcher(parts, base.repository, is_quiet=True).fetch(issues)
            surroundings = await gather_surroundings(parts, base.repository, base.remote, commit, siblings)
            base = await supply_local_files(parts, base, commit, siblings)
            target = replace(self._head, commit=commit, base=base)
            judgement = await CommitJudge(
                self._tester, target, surroundings, must_pass=parts.profile.tests_first
            ).judge()
        except (CannotStart, SiblingsUnavailable) as error:
            add_to_log(self._tester.log, str(error))
            return None
        if not judgement.is_acceptable:
            self._tell_user(f"fails its tests without #{self._job.issue}.")
            return None
        result = "has no new failure" if judgement.has_old_failures else "passes its tests"
        self._tell_user(f"{result} without #{self._job.issue}.")
        return judgement.describe_pass(surroundings, commit, base.commit)

    async def _report(self, outcome: RevertOutcome, head: str, passed: PassedTests | None = None) -> None:
        job = self._job
        profile = self._parts.profile
        report = ReportRevert(
            profile=profile.name,
            item=f"{job.repository}#{job.issue}",
            head=head,
            outcome=outcome,
            passed=passed,
            needs_repair=passed is None and bool(profile.test_commands_for(job.repository)),
        )
        await self._session.report(report)

    def _tell_user(self, words: str) -> None:
        self._parts.report(RunnerEvent(event="notice", detail=f"{self._job.pull_request} {words}"))
