"""Describes which command or agent runs now, as far as a viewer may know that."""

from bot.basics.vocabulary import IssueId
from bot.dashboard.hidden_characters import reveal_hidden_characters
from bot.dashboard.page import BotParts, Viewer
from bot.dashboard.runs.access import may_read_transcript
from bot.dashboard.runs.rows import ActivityRow, ProgramRow
from bot.features.agents.runs.service.activities import RunningProgram, list_running_programs, select_programs_for
from bot.features.oversight.review.issue_review import name_item
from bot.runner_api.activity import Activity
from bot.state.feature_tables.attempts import Run


async def describe_run_activity(viewer: Viewer, parts: BotParts, item: IssueId, run: Run) -> ActivityRow | None:
    activity = parts.reports.get_activity(item, run.attempts[-1].token) if run.is_running else None
    if activity is None:
        return None
    return _build_activity_row(activity, with_name=await may_read_transcript(viewer, parts, item))


async def list_job_rows(viewer: Viewer, parts: BotParts, item: IssueId | None = None) -> list[ProgramRow]:
    """Describe the programs of all jobs, or of those for ``item``."""
    programs = _list_visible_programs(viewer, parts, item)
    return [await _build_program_row(viewer, parts, program) for program in programs if program.job_kind]


async def list_plan_rows(viewer: Viewer, parts: BotParts, plan: IssueId) -> list[ProgramRow]:
    """Describe the programs of the attempts and the jobs for ``plan``."""
    return [await _build_program_row(viewer, parts, program) for program in _list_visible_programs(viewer, parts, plan)]


def _list_visible_programs(viewer: Viewer, parts: BotParts, item: IssueId | None) -> list[RunningProgram]:
    programs = [
        program
        for program in list_running_programs(parts.state, parts.reports, parts.job_board)
        if (program.repos <= viewer.sees if program.repos else viewer.operates)
        and (program.item is None or program.item in viewer.audience.state.items)
    ]
    return select_programs_for(item, programs, viewer.audience.work) if item else programs


async def _build_program_row(viewer: Viewer, parts: BotParts, program: RunningProgram) -> ProgramRow:
    if program.item and not program.job_kind:
        with_name = await may_read_transcript(viewer, parts, program.item)
    else:  # The transcript of a job is only on its runner's machine.
        with_name = viewer.operates
    repositories = parts.state.repositories
    return ProgramRow(
        job_kind=program.job_kind,
        item=name_item(program.item, viewer.audience) if program.item else None,
        repositories=sorted(str(repositories[repo].snapshot.name) for repo in program.repos),
        activity=_build_activity_row(program.activity, with_name=with_name),
    )


def _build_activity_row(activity: Activity, *, with_name: bool) -> ActivityRow:
    name = reveal_hidden_characters(activity.name) if with_name else ""
    return ActivityRow(kind=activity.kind, seconds=activity.seconds, name=name)
