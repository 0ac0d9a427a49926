"""Tests a repository that follows a library's branch with what a merge will put there. Nothing is pushed.

The repository's own installer fetches the library, from a copy whose default branch has the merge.
"""

from collections.abc import Sequence
from copy import replace

from bot.record.proof import MAX_COMMAND_CHARS
from bot.runner.agents.cannot_start import CannotStart
from bot.runner.agents.log import add_to_log
from bot.runner.git.fresh_checkout import BaseCommit, CheckoutTarget
from bot.runner.git.project_files import read_project_files
from bot.runner.jobs.head_merger import CommitsConflict, HeadMerger, JobOutdated
from bot.runner.jobs.pull_head import use_pull_files
from bot.runner.jobs.session import JobSession
from bot.runner.libraries.private import fetch_git_dependencies, serve_scratch_merge
from bot.runner.libraries.siblings import Sibling, SiblingFetcher
from bot.runner.libraries.surroundings import Surroundings, gather_surroundings
from bot.runner.local_files.supply import supply_local_files
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.runner.pins.source_check import check_library_sources
from bot.runner.testing.baselines import run_suite_on_base
from bot.runner.testing.commit_tests import CommitTester
from bot.runner.testing.judging import CommitJudge, Judgement
from bot.runner.testing.results import SuiteRun
from bot.runner_api.merge_tests import MAX_NAMED_FAILURES, DependentTestJob, ReportDependentTest
from bot.runner_api.siblings import SiblingRepository

_CHECKOUT_NAME = "user"
_OUTCOME_TEXTS = {"passed": "has no new failure", "failed": "fails"}


class _NotComparable(Exception):
    """The user cannot be tested with the change. The message says why."""


async def run_job(session: JobSession) -> None:
    """Test the user once, and report the outcome to the bot and the operator. Raises Outage and OSError."""
    parts = session.parts
    job = session.read_input(DependentTestJob)
    files = parts.folder.get_issue_files(job.pull_request)
    async with use_pull_files(session, job):
        try:
            report = await _test_dependent(job, CommitTester(parts, files, files.log))
        except JobOutdated:
            return
        except (CannotStart, CommitsConflict, _NotComparable) as error:
            add_to_log(files.log, f"{job.user.repository} is not checked. {error}")
            report = ReportDependentTest("base-fails")
    if await session.report(report):
        outcome = _OUTCOME_TEXTS.get(report.outcome, "is not checked")
        if report.unchecked_commands:
            outcome = f"is not checked by `{report.unchecked_commands[0]}`"
        parts.report(RunnerEvent(event="notice", detail=f"With {job.pull_request}, {job.user.repository} {outcome}."))


async def _test_dependent(job: DependentTestJob, tester: CommitTester) -> ReportDependentTest:
    parts = tester.parts
    if not parts.profile.test_commands_for(job.user.repository):
        return ReportDependentTest("no-command")
    fetcher = SiblingFetcher(parts, job.user.repository, is_quiet=True)
    merger = HeadMerger(parts, job.heads, tester.log)

    async def fetch_with_merges(repository: SiblingRepository) -> Sibling:
        if (copy := await fetcher.fetch_copy(repository, "")) is None:
            raise _NotComparable(f"The runner's token cannot read {repository.repository}.")
        return await merger.add_unmerged_work(copy)

    dependent = await fetch_with_merges(job.user)
    libraries = [await fetch_with_merges(library) for library in job.libraries]
    siblings = await fetcher.fetch((), only_merged=True)
    surroundings = await _surround_with_libraries(parts, job, dependent, libraries, siblings)
    base = BaseCommit(dependent.repository, dependent.remote, dependent.remote.base_branch, dependent.commit)
    base = await supply_local_files(parts, base, siblings=(*libraries, *siblings))
    target = CheckoutTarget(_CHECKOUT_NAME, base.branch, base.commit, base)
    linked = await gather_surroundings(parts, dependent.repository, dependent.remote, dependent.commit, libraries)
    failure = await check_library_sources(tester, target, linked, linked.unmerged_libraries)
    if failure and failure.is_for_namesake:
        name = "a source that the library names, and this user lacks"
        return ReportDependentTest("failed", files=tuple(merger.files), new_failures=(name,), new_failure_count=1)
    if failure:
        # The user's own installer must not run, since nothing has shown that it would take no namesake.
        judgement = Judgement(SuiteRun(set_up_failure=failure))
    else:
        judgement = await CommitJudge(tester, target, surroundings, is_merge=True).judge()
    base_run = judgement.base_run
    if judgement.run.set_up_failure:
        base_run = await run_suite_on_base(parts, base, tester.log, with_tests=False)
    # A proposal that has never worked is among the failed commands of the base.
    fails_alike = failure and base_run and any(run.command == failure.command for run in base_run.failed_commands)
    if fails_alike or (base_run and base_run.set_up_failure):
        raise _NotComparable("Its set-up fails without the change too.")
    failures = judgement.name_new_failures()
    return ReportDependentTest(
        outcome="failed" if failures else "passed",
        files=tuple(merger.files),
        has_unmerged_libraries=bool(surroundings.unmerged_libraries),
        unchecked_commands=() if failures else judgement.unchecked_commands,
        new_failures=tuple(name[:MAX_COMMAND_CHARS] for name in failures[:MAX_NAMED_FAILURES]),
        new_failure_count=len(failures),
    )


async def _surround_with_libraries(
    parts: RunnerParts,
    job: DependentTestJob,
    dependent: Sibling,
    libraries: Sequence[Sibling],
    siblings: Sequence[Sibling],
) -> Surroundings:
    """Gather the surroundings in which ``dependent`` gets ``libraries``, beside its usual ``siblings``."""
    # Without pull requests, none of the usual siblings stands in.
    copies = {sibling.name: replace(sibling, pull_numbers=()) for sibling in siblings}
    copies |= {library.name: library for library in libraries if job.has_unmoved_pins or library.name in copies}
    surroundings = await gather_surroundings(
        parts,
        dependent.repository,
        dependent.remote,
        dependent.commit,
        [*copies.values()],
        with_unmerged_libraries=job.has_unmoved_pins,
    )
    projects = [
        (copy.remote, await read_project_files(copy.clone.git, copy.commit)) for copy in (dependent, *libraries)
    ]
    dependencies = await fetch_git_dependencies(parts, dependent.repository, projects)
    for library in libraries:
        # What is merged into the base reaches the default branch later, without another test.
        remote = library.remote
        branches = (remote.default_branch,) if library.is_off_base else (remote.base_branch, remote.default_branch)
        dependencies = await serve_scratch_merge(parts, dependencies, library, as_branches=branches)
    surroundings = replace(surroundings, dependencies=dependencies)
    reached = {copy.id for copy in surroundings.served_copies} | {
        row.sibling.remote.id for row in surroundings.unmerged_libraries
    }
    reached &= {library.remote.id for library in libraries}
    # A test with the old library would pass, and prove nothing.
    if any(head.repository_id not in reached for head in job.heads):
        raise _NotComparable("ecos cannot give it the changed library: its manifests may use a former name.")
    return surroundings
