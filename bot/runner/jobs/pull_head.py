"""Has what the jobs on a pull request share: their files, and the branch to which they add a commit."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from bot.basics.vocabulary import IssueRef, RepoName
from bot.runner.git.branches import check_branch_name
from bot.runner.git.clone import ORIGIN_REF_PREFIX
from bot.runner.git.fresh_checkout import BaseCommit, CheckoutTarget
from bot.runner.git.work_folder import name_test_checkout
from bot.runner.jobs.session import JobSession
from bot.runner.parts import RunnerParts
from bot.runner_api.pull_job import PullJob


@asynccontextmanager
async def use_pull_files(session: JobSession, job: PullJob) -> AsyncIterator[None]:
    """Reserve the scratch folder of the job's pull request, and remove it after a try that has come to its end."""
    files = session.parts.folder.get_issue_files(job.pull_request)
    async with session.use_files(files):
        yield
        files.remove()


async def fetch_pull_head(parts: RunnerParts, job: PullJob, issues: tuple[int, ...]) -> CheckoutTarget | None:
    """Fetch the newest commit of the pull request. Return ``None`` if the runner must not push to its branch."""
    pull = IssueRef(RepoName(*job.repository.split("/")), job.number)
    remote = await parts.pulls.fetch_repository(pull.repo)
    branches = await parts.pulls.find_open_branches(pull, remote)
    if branches is None or remote.is_base_or_default(branches.head):
        return None
    check_branch_name(branches.head, pull)
    check_branch_name(branches.base, pull)
    clone = parts.workspaces.get_clone(remote)
    clone.make_folder()
    refs = await clone.fetch(remote, branches.head, branches.base)
    if (commit := refs.get(ORIGIN_REF_PREFIX + branches.head)) is None:
        return None
    base_commit = await clone.git("merge-base", commit, refs[ORIGIN_REF_PREFIX + branches.base])
    base = BaseCommit(job.repository, remote, branches.base, base_commit.strip(), issues)
    return CheckoutTarget(name_test_checkout(job.number), branches.head, commit, base)
