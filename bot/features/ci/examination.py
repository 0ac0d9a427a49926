"""Asks GitHub whether a failed run started, where it failed, and whether the base fails too, before it is recorded.

So no repair can begin while these are still unknown. Its functions raise Outage.
"""

import dataclasses
from datetime import datetime
from typing import TypeVar

from bot.features.ci.base import compare_with_base
from bot.frozen import dataclass, replace
from bot.github import ci, reader
from bot.github.changes import ChangeList, PushedRepository
from bot.github.objects import instant
from bot.github.port import Call
from bot.orchestrator.inputs.needs import GatheredDetails, GatherRequest, GatherSources, ask_github
from bot.record.detail import Detail
from bot.record.inbound import WorkflowRan
from bot.record.kind import kind
from bot.record.snapshots import RunKind, RunSnapshot
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.repairs import REPAIRS
from bot.state.model import State
from bot.vocabulary import InstallationId, RepoName

T = TypeVar("T")
MOST_JOB_PAGES = 3
"""A workflow has at most 256 jobs in a matrix."""
MOST_CANCELLED_JOBS = 20
"""For so many jobs of one run, GitHub is asked why they were cancelled."""


@kind("run-examined")
class RunExamined(Detail):
    """``run`` is ``None`` if it is no result: somebody or a newer run cancelled it, or it is being run again."""

    run: RunSnapshot | None


@dataclass(frozen=True, slots=True)
class _Repository:
    """Reads from one repository."""

    asking: GatherSources
    installation: InstallationId
    name: RepoName

    async def fetch_list(self, listing: ChangeList[T], pages: int = 1) -> list[T]:
        """Fetch the first pages of a list. One that ecos may not read is empty."""
        call: Call | None = self._build_call(listing)
        entries: list[T] = []
        for _ in range(pages):
            if call is None:
                break
            (outcome,) = await ask_github(self.asking, (call,), self.installation)
            if reader.spoken(outcome, listing.name).status != 200:
                break
            entries += (entry.read for entry in listing.page(outcome))
            call = reader.next_page(call, outcome)
        return entries

    async def fetch_default_branch(self) -> str:
        call = reader.repository_call(self.installation, self.name)
        shown = await self._fetch_object(call, PushedRepository, "a repository")
        return shown.default_branch if shown else ""

    async def fetch_statuses(self, ref: str) -> ci.CombinedStatus | None:
        call = self._build_call(ci.statuses_of(ref))
        return await self._fetch_object(call, ci.CombinedStatus, "commit statuses")

    async def _fetch_object(self, call: Call, shape: type[T], what: str) -> T | None:
        (outcome,) = await ask_github(self.asking, (call,), self.installation)
        is_shown = reader.spoken(outcome, what).status == 200
        return reader.parsed(outcome, shape, what) if is_shown else None

    def _build_call(self, listing: ChangeList[T]) -> Call:
        """Build the call for the first page, whose ETag the client keeps."""
        return dataclasses.replace(listing.call(self.installation, self.name), etag=None)


async def examine_failure(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    ran = asked.inbound
    if not isinstance(ran, WorkflowRan) or not ran.run.failed or ran.run.kind is RunKind.GATE:
        return (), ()
    if asked.own is None or ran.source.repository is None:
        return (), ()
    repository = _Repository(asking, asked.own, ran.source.repository.name)
    run = await _examine_jobs(ran.run, repository, cancelled=ran.cancelled)
    if run and run.started and not run.on_default and _are_agents_at_work(asked.state):
        # The log may lack the base's result: it came before ecos's first start, or its event is still on the way.
        run = compare_with_base(run, await _fetch_base_runs(run, repository))
    return () if run == ran.run else (RunExamined(run),), ()


def _are_agents_at_work(state: State) -> bool:
    """Whether the failure may lead to a repair. Its pull request may not be known yet."""
    return bool(CLAIMS.of(state)) or any(repair.maker for repair in REPAIRS.of(state).values())


async def _examine_jobs(
    run: RunSnapshot, repository: _Repository, *, cancelled: bool
) -> RunSnapshot | None:
    """Return the failed ``run`` with what its jobs show; ``None`` if they show that it is no result."""
    if run.kind is not RunKind.WORKFLOW:
        return run
    jobs = await repository.fetch_list(ci.jobs_of(run.id), MOST_JOB_PAGES)
    if any(job.run_attempt > run.attempt for job in jobs):
        return None
    failed = [job for job in jobs if ci.FAILED.get(job.conclusion or "")]
    stopped = [job for job in jobs if job.conclusion == ci.CANCELLED]
    if cancelled:
        late = [job for job in stopped[:MOST_CANCELLED_JOBS] if await _is_late(job, repository)]
        if not late:
            return None
        failed += late
    # A failed job cancels the rest of its matrix. Those jobs count only if no job failed.
    failed = failed or stopped
    steps = {ci.hash_name(job.name, job.failed_step or "") for job in failed if job.steps}
    return replace(run, started=bool(steps) or not failed, failed_steps=tuple(sorted(steps)))


async def _is_late(job: ci.Job, repository: _Repository) -> bool:
    """Whether the cancelled ``job`` ran out of time. GitHub says that only in an annotation."""
    annotations = await repository.fetch_list(ci.annotations_of(job.id))
    return any(ci.OUT_OF_TIME in (annotation.message or "") for annotation in annotations)


async def _fetch_base_runs(run: RunSnapshot, repository: _Repository) -> list[RunSnapshot]:
    """Fetch the results of the same check on the default branch, back to its last failure."""
    branch = await repository.fetch_default_branch()
    if not branch:
        return []
    if run.kind is not RunKind.WORKFLOW:
        return await _fetch_base_checks(run, branch, repository)
    listed = await repository.fetch_list(ci.runs_on_branch(branch))
    base_runs = []
    for shown in listed:
        cancelled = shown.conclusion == ci.CANCELLED
        failed = ci.FAILED.get(shown.conclusion or "")
        # A fork's branch may have the same name.
        if shown.workflow_id != run.workflow or shown.event.startswith("pull_request"):
            continue
        if failed is None and not cancelled:
            continue
        base = RunSnapshot(
            id=shown.id,
            workflow=shown.workflow_id,
            number=shown.run_number,
            attempt=shown.run_attempt,
            commit=shown.head_sha,
            on_default=True,
            of_pull=False,
            failed=failed is not False,
            at=instant(shown.updated_at),
        )
        if not base.failed:
            base_runs.append(base)
        elif cancelled and base_runs:
            continue  # Merges in quick succession leave many of these, and each costs requests.
        elif examined := await _examine_jobs(base, repository, cancelled=cancelled):
            return [examined, *base_runs]
    return base_runs


async def _fetch_base_checks(
    run: RunSnapshot, branch: str, repository: _Repository
) -> list[RunSnapshot]:
    """Fetch the check or status with the name of ``run`` on the newest commit of ``branch``."""
    ref = reader.segment(branch)
    base_runs = []

    def add(id_: int, name: str, end: str | None, commit: str, at: datetime | None) -> None:
        failed = ci.FAILED.get(end or "")
        if failed is not None and at and ci.hash_name(run.kind, name) == run.workflow:
            base_runs.append(
                replace(run, id=id_, number=id_, commit=commit, failed=failed, at=instant(at))
            )

    if run.kind is RunKind.CHECK:
        for check in await repository.fetch_list(ci.checks_of(ref)):
            add(check.id, check.name, check.conclusion, check.head_sha, check.completed_at)
    elif combined := await repository.fetch_statuses(ref):
        for status in combined.statuses:
            add(status.id, status.context, status.state, combined.sha, status.updated_at)
    return base_runs
