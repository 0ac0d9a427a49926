"""Finds the workflows and checks that no longer run on a base or default branch, so that their failure stops counting.

That a workflow skips commits proves nothing, since it may have a schedule or a filter of paths. So ecos reads its
state and its file. A check of another CI has neither, so there the commits are all that ecos can go by.

https://docs.github.com/rest/actions/workflows#get-a-workflow
"""

from collections import defaultdict
from functools import partial
from itertools import pairwise
from typing import NamedTuple

from bot.basics.errors import Outage
from bot.basics.vocabulary import DAY, HOUR, InstallationId, Instant, IssueId, RepoId, RepoName
from bot.features.pulls.ci.base_comparison import assume_base
from bot.features.pulls.ci.worker import MIN_SCAN_INTERVAL
from bot.features.pulls.ci.workflow_events import can_run_again
from bot.github import ci, reader
from bot.github.changes import ListEndpoint, PushedRepository
from bot.github.files.contents import build_contents_call, read_contents
from bot.github.files.tree import build_commits_endpoint
from bot.github.listing import fetch_all_pages
from bot.github.port import Call
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.record.snapshots import RunKind
from bot.state.base_branches import find_configured_base
from bot.state.feature_tables.branches import goes_into_side_branch
from bot.state.feature_tables.ci_runs import CI_RUNS, WorkflowStopped, list_latest_failed_runs
from bot.state.model import State

COMMITS_WITHOUT_CHECK = 5
"""A check of another CI may be removed if this many of the newest commits lack it."""
COMMITS_SEARCHED_FOR_FILTER = 20
"""The number of commits, up to a check's failure, in which ecos looks for a sign that the check skips some."""


class BaseFailure(NamedTuple):
    """A failed CI run on a base or default branch. The fields are those of ``RunSnapshot``."""

    repo: RepoId
    run: int
    at: Instant
    commit: str
    kind: RunKind
    workflow: int
    branch: str

    @property
    def is_workflow(self) -> bool:
        return self.kind in (RunKind.WORKFLOW, RunKind.GATE)

    @property
    def question_interval_ms(self) -> int:
        """The time from the failure to the first question whether it still counts, and between two such questions."""
        return HOUR if self.is_workflow else DAY


class StoppedWorkflowWatcher(FeatureWorker):
    """Asks GitHub regularly whether each workflow or check that fails on a default branch can still run there."""

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(CI_RUNS.of)
        due_times: dict[BaseFailure, Instant] = {}
        while True:
            due_times = {
                failure: due_times.get(failure, Instant(failure.at + failure.question_interval_ms))
                for failure in _find_base_failures(context.state)
            }
            failure = min(due_times, key=due_times.__getitem__, default=None)
            if failure is None:
                await changed.wait()
            elif context.now < due_times[failure]:
                await changed.wait(due_times[failure])
            else:
                due_times[failure] = Instant(context.now + failure.question_interval_ms)
                await self._propose_if_stopped(failure)
            await context.scheduler.sleep_until(Instant(context.now + MIN_SCAN_INTERVAL))

    async def _propose_if_stopped(self, failure: BaseFailure) -> None:
        """If the workflow of ``failure`` has stopped, log that for each place where the failure counts."""
        context = self._context
        repository = context.state.repositories.get(failure.repo)
        if repository is None or repository.installation is None:
            return
        if context.is_upgrading or context.state.is_inaccessible(repository):
            return
        has_stopped = self._has_workflow_stopped if failure.is_workflow else self._has_check_stopped
        try:
            if not await has_stopped(repository.installation, repository.snapshot.name, failure):
                return
        except Outage:
            return  # The failure counts until the next question is answered.
        # The repository comes first, or its failure would be copied to the pull requests again.
        for item in sorted(_find_base_failures(context.state).get(failure, ())):
            cause = f"workflow:{item.repo}/{item.number}/{failure.run}@{context.state.applied_index}"
            await context.propose(Received(WorkflowStopped(item, failure.run)), cause)
            await context.wait_for_decision(cause)

    async def _has_workflow_stopped(self, installation: InstallationId, repo: RepoName, failure: BaseFailure) -> bool:
        """Return whether the workflow of a run was deleted or disabled, or lost its events. Raises Outage."""
        actions_path = f"{reader.build_repository_path(repo)}/actions"
        run_call = Call(installation, "GET", f"{actions_path}/runs/{failure.run}")
        # GitHub deletes a run after 90 days, and its workflow may stop later.
        run_outcome = await self._context.send(run_call, background=True)
        run = reader.parse_if_present(run_outcome, ci.WorkflowRun, "a workflow run")
        workflow_call = Call(installation, "GET", f"{actions_path}/workflows/{failure.workflow}")
        workflow = await self._fetch_object(workflow_call, ci.Workflow, "a workflow")
        if workflow.is_disabled:
            return True
        path = run.path if run else workflow.path
        file = await self._fetch_file(build_contents_call(installation, repo, path, self._find_other_base(failure)))
        if file is None:
            # The file may also be in another repository, or hidden from ecos. Then the old one is missing too.
            return await self._fetch_file(build_contents_call(installation, repo, path, failure.commit)) is not None
        branch = await self._fetch_branch_name(installation, repo, failure)
        return not can_run_again(file, branch, run.event if run else "")

    async def _has_check_stopped(self, installation: InstallationId, repo: RepoName, failure: BaseFailure) -> bool:
        """Return whether the newest commits lack a check or status that did not skip commits before. Raises Outage."""
        branch = await self._fetch_branch_name(installation, repo, failure)
        newest = await self._fetch_commits(installation, repo, branch, COMMITS_WITHOUT_CHECK)
        if not newest or failure.commit in newest:
            return False
        for commit in newest:
            if await self._has_check(installation, repo, commit, failure):
                return False
        earlier = await self._fetch_commits(installation, repo, failure.commit, COMMITS_SEARCHED_FOR_FILTER)
        ran = [await self._has_check(installation, repo, commit, failure) for commit in earlier]
        has_skipped = any(on_older and not on_newer for on_newer, on_older in pairwise(ran))
        return any(ran) and not has_skipped

    async def _has_check(self, installation: InstallationId, repo: RepoName, commit: str, failure: BaseFailure) -> bool:
        """Return whether the check or status of ``failure`` has begun on ``commit``."""
        if failure.kind is RunKind.CHECK:
            checks = await self._fetch_list(installation, repo, ci.build_check_runs_endpoint(commit))
            names = [check.name for check in checks]
        else:
            statuses = await self._fetch_list(installation, repo, ci.build_statuses_endpoint(commit))
            names = [status.context for status in statuses]
        return any(ci.hash_name(failure.kind, name) == failure.workflow for name in names)

    def _find_other_base(self, failure: BaseFailure) -> str | None:
        """Return the name of the branch of ``failure``, unless that is the default branch."""
        return find_configured_base(self._context.state, failure.repo) if failure.branch else None

    async def _fetch_branch_name(self, installation: InstallationId, repo: RepoName, failure: BaseFailure) -> str:
        if base := self._find_other_base(failure):
            return base
        call = reader.build_repository_call(installation, repo)
        return (await self._fetch_object(call, PushedRepository, "a repository")).default_branch

    async def _fetch_commits(self, installation: InstallationId, repo: RepoName, ref: str, count: int) -> list[str]:
        listing = build_commits_endpoint(ref, count)
        page = await self._context.send(listing.build_call(installation, repo), background=True)
        return [commit.read.sha for commit in listing.parse_page(page)]

    async def _fetch_list[T](self, installation: InstallationId, repo: RepoName, listing: ListEndpoint[T]) -> list[T]:
        send = partial(self._context.send, background=True)
        entries = await fetch_all_pages(send, listing.build_call(installation, repo), listing.parse_page)
        return [entry.read for entry in entries]

    async def _fetch_object[T](self, call: Call, shape: type[T], description: str) -> T:
        answer = reader.require_answer(await self._context.send(call, background=True), description)
        return reader.parse_answer(reader.require_success(answer, description), shape, description)

    async def _fetch_file(self, call: Call) -> bytes | None:
        return read_contents(await self._context.send(call, background=True))


def _find_base_failures(state: State) -> dict[BaseFailure, set[IssueId]]:
    """Return the failed CI runs of bases and default branches, each with the rows of ``CI_RUNS`` in which it counts."""
    failures = defaultdict[BaseFailure, set[IssueId]](set)
    for item in sorted(CI_RUNS.of(state)):
        for run in list_latest_failed_runs(state, item):
            if not item.number:
                failures[BaseFailure(item.repo, run.id, run.at, run.commit, run.kind, run.workflow, run.branch)].add(
                    item
                )
            elif (base := run.base_failure) and not run.base_fix and not goes_into_side_branch(item, state):
                branch = assume_base(item, state)
                failures[BaseFailure(item.repo, base.id, base.at, base.commit, run.kind, run.workflow, branch)].add(
                    item
                )
    return failures
