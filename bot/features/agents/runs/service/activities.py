"""Lists what the programs of all attempts and jobs are doing now, as their runners last reported it."""

from collections.abc import Iterable

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, RepoId
from bot.features.agents.runs.bookings.limits import list_running_bookings
from bot.features.agents.runs.service.reports import ReportStore
from bot.orchestrator.jobs.board import JobBoard
from bot.runner_api.activity import Activity
from bot.state.model import State
from bot.work.plan import find_contained_work
from bot.work.pulls import list_issues_worked_on
from bot.work.status import WorkModel

LONG_OUTAGE_SECONDS = 600
"""After so long, a gateway that is down needs a person."""


class RunningProgram(Record, kw_only=True):
    """The command or the agent that runs for an attempt or a job."""

    job_kind: str = ""
    """It is empty for an attempt."""
    item: IssueId | None
    repos: frozenset[RepoId]
    """All repositories that the attempt or the job is known to be about."""
    activity: Activity


def list_running_programs(state: State, reports: ReportStore, board: JobBoard) -> list[RunningProgram]:
    """List those of the attempts first. Of a group, only the leader knows those of the jobs."""
    programs = [
        RunningProgram(item=booking.item, repos=frozenset([booking.item.repo]), activity=activity)
        for booking in list_running_bookings(state)
        if (activity := reports.get_activity(booking.item, booking.token))
    ]
    for lease in board.leases.values():
        if isinstance(lease.activity, Activity) and not lease.is_lost:
            job = lease.job
            repos = job.repos | {job.item.repo} if job.item else job.repos
            programs.append(RunningProgram(job_kind=job.kind, item=job.item, repos=repos, activity=lease.activity))
    return programs


def select_cut_off_items(programs: Iterable[RunningProgram]) -> frozenset[IssueId]:
    """Select the items of those ``programs`` that have long been waiting for their gateway."""
    return frozenset(
        program.item
        for program in programs
        if program.item and program.activity.kind == "outage" and program.activity.seconds >= LONG_OUTAGE_SECONDS
    )


def select_programs_for(item: IssueId, programs: Iterable[RunningProgram], work: WorkModel) -> list[RunningProgram]:
    """Select the programs for ``item``, its parts and their pull requests, and for their repositories as a whole."""
    if not (programs := [*programs]):
        return []
    items = {item, *find_contained_work(item, work)}
    repos = {each.repo for each in items}

    def is_for_item(program: RunningProgram) -> bool:
        if program.item is None:
            return not repos.isdisjoint(program.repos)
        return not items.isdisjoint(
            {program.item, *list_issues_worked_on(program.item, work.state, with_inferred=True)}
        )

    return [*filter(is_for_item, programs)]
