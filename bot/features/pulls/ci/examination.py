"""Examines a CI run before it is recorded: its place, whether it started, where it failed, and if the base does too.

This way no repair can begin while these answers are still unknown. The functions ask GitHub, and can raise
``Outage``.
"""

from copy import replace
from datetime import datetime

from bot.basics.record import Record
from bot.basics.vocabulary import InstallationId, RepoId, RepoName
from bot.features.pulls.ci.base_comparison import compare_with_base
from bot.features.pulls.ci.commit_sequence import list_own_commits, place_on_default_branch
from bot.features.pulls.ci.job_starts import fetch_why_unstarted
from bot.github import ci, reader
from bot.github.changes import ListEndpoint, PushedRepository
from bot.github.files.comparison import ComparedCommit
from bot.github.objects import to_instant
from bot.github.port import Call
from bot.orchestrator.inputs.decision_needs import GatheredDetails, GatherRequest, GatherSources, ask_github
from bot.record.detail import FeatureDetail
from bot.record.inbound import CiRunEnded
from bot.record.kind import kind
from bot.record.snapshots import RunKind, RunSnapshot, hash_branch_name
from bot.record.text import Place, make_salted_text
from bot.state.base_branches import find_configured_base
from bot.state.feature_tables.branches import find_base
from bot.state.feature_tables.ci_runs import list_branch_runs, may_be_on_default_branch
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.repairs import REPAIRS
from bot.state.model import State

MAX_JOB_PAGES = 3
"""The maximum number of pages of jobs to fetch for one run. A workflow has at most 256 jobs in a matrix."""
MAX_CANCELLED_JOBS_EXAMINED = 20
"""The maximum number of jobs of one run for which GitHub is asked why they were cancelled."""
_DEFAULT_BRANCH_COMMITS = ListEndpoint("commits", "commits", ComparedCommit, size=100)


@kind("run-examined")
class RunExamined(FeatureDetail):
    """A CI run, completed with what GitHub shows about its jobs and its base branch."""

    run: RunSnapshot | None
    """The completed run, or ``None`` if it does not count as a result.

    That is the case if somebody or a newer run cancelled it, if it is being run again, or if it ran
    nothing but ecos's own Action.
    """


class _RepositoryReader(Record):
    """Fetches CI data of one repository from GitHub."""

    asking: GatherSources
    installation: InstallationId
    name: RepoName

    async def fetch_list[T](self, listing: ListEndpoint[T], pages: int = 1) -> list[T]:
        """Fetch the entries on the first ``pages`` pages of a list. A list that ecos may not read counts as empty."""
        call: Call | None = self._build_first_page_call(listing)
        entries: list[T] = []
        for _ in range(pages):
            if call is None:
                break
            (outcome,) = await ask_github(self.asking, (call,), self.installation)
            if reader.require_answer(outcome, listing.name).status != 200:
                break
            entries += (entry.read for entry in listing.parse_page(outcome))
            call = reader.build_next_page_call(call, outcome)
        return entries

    async def fetch_default_branch(self) -> str:
        call = reader.build_repository_call(self.installation, self.name)
        repository = await self._fetch_object(call, PushedRepository, "a repository")
        return repository.default_branch if repository else ""

    async def fetch_statuses(self, ref: str) -> ci.CombinedStatus | None:
        call = self._build_first_page_call(ci.build_statuses_endpoint(ref))
        return await self._fetch_object(call, ci.CombinedStatus, "commit statuses")

    async def _fetch_object[T](self, call: Call, shape: type[T], description: str) -> T | None:
        (outcome,) = await ask_github(self.asking, (call,), self.installation)
        is_readable = reader.require_answer(outcome, description).status == 200
        return reader.parse_answer(outcome, shape, description) if is_readable else None

    def _build_first_page_call[T](self, listing: ListEndpoint[T]) -> Call:
        """Build the call for the first page of ``listing``. It has no ETag, since the client keeps that itself."""
        return replace(listing.build_call(self.installation, self.name), etag=None)


async def examine_run(request: GatherRequest, fetcher: GatherSources) -> GatheredDetails:
    """For the webhook of a CI run, fetch its place on the default branch, and what its failure is to be blamed on."""
    event = request.inbound
    if not isinstance(event, CiRunEnded) or request.own is None or event.source.repository is None:
        return (), ()
    repository = _RepositoryReader(fetcher, request.own, event.source.repository.name)
    ended = event.run
    if ended.kind is RunKind.GATE:
        jobs = await repository.fetch_list(ci.build_jobs_endpoint(ended.id))
        if ci.are_only_own_jobs([job.name for job in jobs]):
            return (RunExamined(None),) if event.cancelled else (), ()
        ended = replace(ended, kind=RunKind.WORKFLOW)  # It only has the name, or runs tests too.
    run: RunSnapshot | None = ended
    why_unstarted = ""
    if ended.kind is not RunKind.WORKFLOW:
        run = await _place_check(ended, event.source.repository.id, request.state, repository)
    elif ended.failed:
        run, why_unstarted = await _examine_jobs(ended, repository, cancelled=event.cancelled)
    if run and why_unstarted:
        reason = make_salted_text(why_unstarted, request.salt(), Place(event.source.repository.id))
        return (RunExamined(replace(run, why_unstarted=reason.id)),), (reason,)
    if run and run.failed and run.started and not run.on_default and _are_agents_at_work(request.state):
        # The log may lack the base's result: it came before ecos's first start, or its event is still on the way.
        base = _find_other_base_of_run(run, event.source.repository.id, request.state)
        run = compare_with_base(run, await _fetch_base_runs(run, base, repository))
    return () if run == event.run else (RunExamined(run),), ()


async def _place_check(run: RunSnapshot, repo: RepoId, state: State, repository: _RepositoryReader) -> RunSnapshot:
    """Return a result of another CI with its place on the base or default branch. It may come after a newer one."""
    if not may_be_on_default_branch(run, repo, state):
        return run
    listings = {"": _DEFAULT_BRANCH_COMMITS}
    if (base := find_configured_base(state, repo)) and base != await repository.fetch_default_branch():
        listings = {hash_branch_name(base): replace(_DEFAULT_BRANCH_COMMITS, query=(("sha", base),))} | listings
    for branch, listing in listings.items():
        if run.on_default and run.branch != branch:
            continue
        stored = next(
            (other for other in list_branch_runs(repo, branch, state) if other.workflow == run.workflow), None
        )
        if run.on_default and (stored is None or (stored.commit, stored.number) == (run.commit, stored.id)):
            break  # It is in sequence.
        commits = list_own_commits(await repository.fetch_list(listing))
        if run.commit in commits:
            return place_on_default_branch(replace(run, branch=branch), stored, commits)
    return run


def _find_other_base_of_run(run: RunSnapshot, repo: RepoId, state: State) -> str | None:
    """Return the base that the policy names for ``repo``, unless the run's pull request is for the default branch."""
    if (base := find_configured_base(state, repo)) is None:
        return None
    pulls = (pull for pull, head in state.head_commits.items() if pull.repo == repo and head == run.commit)
    return None if any(find_base(pull, state) == "" for pull in pulls) else base


def _are_agents_at_work(state: State) -> bool:
    """Return whether any issue is claimed or any pull request is an agent's, so that a failure may lead to a repair.

    The test is this broad because the failure's own pull request may not be known yet.
    """
    return bool(CLAIMS.of(state)) or any(repair.maker for repair in REPAIRS.of(state).values())


async def _examine_jobs(
    run: RunSnapshot, repository: _RepositoryReader, *, cancelled: bool
) -> tuple[RunSnapshot | None, str]:
    """Return the failed ``run`` completed with what its jobs show, or ``None`` if they show that it is no result.

    For a run that never started, the text is GitHub's reason.
    """
    jobs = await repository.fetch_list(ci.build_jobs_endpoint(run.id), MAX_JOB_PAGES)
    if any(job.run_attempt > run.attempt for job in jobs):
        return None, ""
    if ci.conclude_without_own_jobs(jobs) is not None:  # Only ecos's Action has failed.
        has_passed = not cancelled and ci.conclude_run("failure", jobs) == ci.SUCCESS
        return replace(run, failed=False, name=None) if has_passed else None, ""
    if (why_unstarted := await fetch_why_unstarted(jobs, repository.fetch_list)) is not None:
        return replace(run, started=False), why_unstarted
    jobs = [job for job in jobs if not ci.is_own_job(job.name)]
    failed_jobs = [job for job in jobs if ci.IS_FAILURE_BY_CONCLUSION.get(job.conclusion or "")]
    cancelled_jobs = [job for job in jobs if job.conclusion == ci.CANCELLED]
    if cancelled:
        timed_out_jobs = [
            job for job in cancelled_jobs[:MAX_CANCELLED_JOBS_EXAMINED] if await _has_timed_out(job, repository)
        ]
        if not timed_out_jobs:
            return None, ""
        failed_jobs += timed_out_jobs
    # A failed job cancels the rest of its matrix. Those jobs count only if no job failed.
    failed_jobs = failed_jobs or cancelled_jobs
    failed_steps = {ci.hash_name(job.name, job.failed_step or "") for job in failed_jobs if job.steps}
    if failed_jobs and not failed_steps:  # They were cancelled in the queue.
        return None, ""
    return replace(run, failed_steps=tuple(sorted(failed_steps))), ""


async def _has_timed_out(job: ci.WorkflowJob, repository: _RepositoryReader) -> bool:
    """Return whether the cancelled ``job`` ran out of time. GitHub says that only in an annotation."""
    annotations = await repository.fetch_list(ci.build_annotations_endpoint(job.id))
    return any(ci.JOB_TIMEOUT_MESSAGE in (annotation.message or "") for annotation in annotations)


async def _fetch_base_runs(
    run: RunSnapshot, other_base: str | None, repository: _RepositoryReader
) -> list[RunSnapshot]:
    """Fetch the results of the same check on ``other_base`` or else the default branch, back to its last failure."""
    branch = other_base or await repository.fetch_default_branch()
    if not branch:
        return []
    if run.kind is not RunKind.WORKFLOW:
        return await _fetch_base_checks(run, branch, repository)
    listed_runs = await repository.fetch_list(ci.build_branch_workflow_runs_endpoint(branch))
    base_runs = []
    for listed_run in listed_runs:
        cancelled = listed_run.conclusion == ci.CANCELLED
        failed = ci.IS_FAILURE_BY_CONCLUSION.get(listed_run.conclusion or "")
        # A fork's branch may have the same name.
        if listed_run.workflow_id != run.workflow or listed_run.event.startswith("pull_request"):
            continue
        if failed is None and not cancelled:
            continue
        base = RunSnapshot(
            id=listed_run.id,
            workflow=listed_run.workflow_id,
            number=listed_run.run_number,
            attempt=listed_run.run_attempt,
            commit=listed_run.head_sha,
            on_default=True,
            of_pull=False,
            failed=failed is not False,
            at=to_instant(listed_run.updated_at),
        )
        if not base.failed:
            base_runs.append(base)
        elif cancelled and base_runs:
            continue  # Merges in quick succession leave many of these, and each costs requests.
        elif examined := (await _examine_jobs(base, repository, cancelled=cancelled))[0]:
            return [examined, *base_runs]
    return base_runs


async def _fetch_base_checks(run: RunSnapshot, branch: str, repository: _RepositoryReader) -> list[RunSnapshot]:
    """Fetch the check or status with the name of ``run`` on the newest commit of ``branch``."""
    ref = reader.quote_path_segment(branch)
    base_runs = []

    def add_if_same_check(
        id_: int, name: str, conclusion: str | None, commit: str, finished_at: datetime | None
    ) -> None:
        failed = ci.IS_FAILURE_BY_CONCLUSION.get(conclusion or "")
        if failed is not None and finished_at and ci.hash_name(run.kind, name) == run.workflow:
            base_runs.append(replace(run, id=id_, number=id_, commit=commit, failed=failed, at=to_instant(finished_at)))

    if run.kind is RunKind.CHECK:
        for check in await repository.fetch_list(ci.build_check_runs_endpoint(ref)):
            add_if_same_check(check.id, check.name, check.conclusion, check.head_sha, check.completed_at)
    elif combined := await repository.fetch_statuses(ref):
        for status in combined.statuses:
            add_if_same_check(status.id, status.context, status.state, combined.sha, status.updated_at)
    return base_runs
