"""Handles `ecos split FILE`: it previews what would be written, and writes it once the operator has confirmed."""

import asyncio

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.vocabulary import RepoId, RepoName, Visibility
from bot.features.agents.plan_files.arguments import FileConfirmed, FileNamed, MasterIssuePreview
from bot.features.agents.plan_files.master_issue import PlanFile, find_master_issue, is_up_to_date
from bot.features.agents.plan_files.open_work import require_work
from bot.features.agents.plan_files.refusal import FileRefusalReason, FileRefused
from bot.features.agents.plan_files.service.reader import read_plan_file
from bot.features.agents.plan_files.service.writing import require_open_issue, write_master_issue
from bot.features.agents.split.planner_choice import has_planner
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.state.feature_tables.standing_back import require_not_standing_back
from bot.state.model import State
from bot.state.visibility import may_show_code


async def preview_file(caller: Caller, file_named: FileNamed) -> MasterIssuePreview:
    """Return a preview of the master issue that would be written for a plan file. Raises UserMistake or Outage."""
    return _build_preview(caller, await _load_plan_file(caller, file_named))


async def write_confirmed_file(calls: Calls, caller: Caller, confirmed: FileConfirmed) -> str:
    """Write the master issue that the operator has previewed, and return its name. Raises UserMistake or Outage."""
    file = await _load_plan_file(caller, confirmed.file)
    if _build_preview(caller, file) != confirmed.preview:
        raise FileRefused(
            file.path, FileRefusalReason.CHANGED, "the file or its issue has changed meanwhile. Ask again"
        )
    return str(caller.format_item_name(await write_master_issue(calls, DASHBOARD_OPERATOR, file)))


async def _load_plan_file(caller: Caller, file_named: FileNamed) -> PlanFile:
    """Return the plan file that the request names. Raises UserMistake if ecos cannot split it, or Outage."""
    file = await _read_named_file(caller, file_named)
    if find_master_issue(file, caller.state, caller.get_stored_text) is None:
        await asyncio.to_thread(
            require_work, file, caller.state, has_planner=has_planner(caller.ports, file_named.agent)
        )
    return file


async def _read_named_file(caller: Caller, file_named: FileNamed) -> PlanFile:
    """Resolve the repositories that the request names, and read the plan file from GitHub unless its text was sent."""
    access = caller.access
    state = caller.state
    require_not_standing_back(state)
    target = await access.resolve_repository(caller.grant, file_named.repository or file_named.home or "")
    if file_named.local is not None:
        return PlanFile(file_named.local, *_identify_local_file(file_named, target, state), commit=None)
    source_repo = state.repositories[await access.resolve_repository(caller.grant, file_named.home or "")]
    return await read_plan_file(
        caller.ports.github, caller.state, source_repo, file_named.path, target, has_ref=file_named.has_ref
    )


def _identify_local_file(file_named: FileNamed, target: RepoId, state: State) -> tuple[str, RepoId, RepoId | None]:
    """Return the path, the target repository and the source repository that identify a local plan file.

    A file in a checkout counts as the same file as its copy on GitHub.
    """
    owner, _, name = (file_named.home or "").partition("/")
    source_repo = state.resolve_repository_name(RepoName(owner, name)) if file_named.home else None
    if source_repo is not None:
        return file_named.path, target, source_repo.snapshot.id
    path = f"{file_named.home}/{file_named.path}" if file_named.home else file_named.path
    return path, target, None


def _build_preview(caller: Caller, file: PlanFile) -> MasterIssuePreview:
    state = caller.state
    plan = file.plan
    issue = find_master_issue(file, state, caller.get_stored_text)
    is_changed = issue is None or not is_up_to_date(issue, file, state, caller.get_stored_text)
    if issue is not None and is_changed:
        require_open_issue(issue, file, state)
    repo = issue.item.repo if issue else file.target
    return MasterIssuePreview(
        repository=str(state.repositories[repo].snapshot.name),
        title=plan.title,
        version=plan.version,
        issue=str(caller.format_item_name(issue.item)) if issue else None,
        is_changed=is_changed,
        is_outline=plan.is_outline,
        is_cut=plan.is_cut,
        new_readers=_find_new_readers(file, repo, state),
    )


def _find_new_readers(file: PlanFile, repo: RepoId, state: State) -> str | None:
    """Say who could read the text in ``repo`` but cannot read the file: "everybody", "others", or None for nobody."""
    if file.commit and file.home is not None and may_show_code(state, file.home, repo):
        return None
    if state.repositories[repo].snapshot.visibility is Visibility.PUBLIC:
        return "everybody"
    return "others"
