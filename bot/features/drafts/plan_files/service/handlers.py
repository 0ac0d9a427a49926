"""Answers `ecos split FILE`: first what would be written, then, once that is confirmed, the writing."""

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.features.drafts.plan_files.arguments import FileConfirmed, FileNamed, Preview
from bot.features.drafts.plan_files.master_issue import PlanFile, find_master_issue
from bot.features.drafts.plan_files.refusal import FileRefused, Reason
from bot.features.drafts.plan_files.service.reading import read_plan_file
from bot.features.drafts.plan_files.service.writing import check_open, write_master_issue
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.state.feature_tables.standing_back import require_not_standing_back
from bot.state.model import State
from bot.state.visibility import may_show_code
from bot.vocabulary import RepoId, RepoName, Visibility


async def preview_file(caller: Caller, named: FileNamed) -> Preview:
    """Say what would be written. Raises UserMistake or Outage."""
    return _describe(caller, await _read(caller, named))


async def write_confirmed(calls: Calls, caller: Caller, confirmed: FileConfirmed) -> str:
    """Write what the operator has seen, and return the issue's name. Raises UserMistake or Outage."""
    file = await _read(caller, confirmed.file)
    if _describe(caller, file) != confirmed.preview:
        raise FileRefused(
            file.path, Reason.CHANGED, "the file or its issue has changed meanwhile. Ask again"
        )
    return str(caller.name(await write_master_issue(calls, DASHBOARD_OPERATOR, file)))


async def _read(caller: Caller, named: FileNamed) -> PlanFile:
    access = caller.access
    state = caller.state
    require_not_standing_back(state)
    target = await access.repository(caller.grant, named.repository or named.home or "")
    if named.local is not None:
        return PlanFile(named.local, *_identify_local(named, target, state), commit=None)
    home = state.repositories[await access.repository(caller.grant, named.home or "")]
    return await read_plan_file(
        caller.ports.github, home, named.path, target, has_ref=named.has_ref
    )


def _identify_local(
    named: FileNamed, target: RepoId, state: State
) -> tuple[str, RepoId, RepoId | None]:
    """Return the path, the target and the home. A file in a checkout is the same as its copy on GitHub."""
    owner, _, name = (named.home or "").partition("/")
    home = state.resolve_repository_name(RepoName(owner, name)) if named.home else None
    if home is not None:
        return named.path, target, home.snapshot.id
    path = f"{named.home}/{named.path}" if named.home else named.path
    return path, target, None


def _describe(caller: Caller, file: PlanFile) -> Preview:
    state = caller.state
    plan = file.plan
    issue = find_master_issue(file, state, caller.words)
    is_changed = issue is None or issue.mark.version != plan.version
    if issue is not None and is_changed:
        check_open(issue, file, state)
    repo = issue.item.repo if issue else file.target
    return Preview(
        repository=str(state.repositories[repo].snapshot.name),
        title=plan.title,
        version=plan.version,
        issue=str(caller.name(issue.item)) if issue else None,
        is_changed=is_changed,
        is_outline=plan.is_outline,
        is_cut=plan.is_cut,
        new_readers=_find_new_readers(file, repo, state),
    )


def _find_new_readers(file: PlanFile, repo: RepoId, state: State) -> str | None:
    """Say who could read the text in ``repo``, but cannot read the file."""
    if file.commit and file.home is not None and may_show_code(state, file.home, repo):
        return None
    if state.repositories[repo].snapshot.visibility is Visibility.PUBLIC:
        return "everybody"
    return "others"
