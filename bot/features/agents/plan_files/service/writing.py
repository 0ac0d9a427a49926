"""Has the master issue of a plan file opened or updated, and waits until the state shows it."""

import asyncio
from collections.abc import Awaitable, Callable

from bot.api.calls import Calls
from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueId, ItemState, Permission, RepoId
from bot.features.agents.plan_files.master_issue import (
    MasterIssue,
    PlanFile,
    find_master_issue,
    is_up_to_date,
    render_description,
)
from bot.features.agents.plan_files.open_work import require_work
from bot.features.agents.plan_files.refusal import FileRefusalReason, FileRefused
from bot.features.agents.plan_files.rules import PlanFileRead
from bot.features.agents.plan_files.service.reader import read_plan_file
from bot.features.agents.plan_files.stored_text import PlanTextSent
from bot.features.agents.split.planner_choice import has_planner
from bot.features.agents.split_drafts.passages.file_text import encode_file_text
from bot.features.agents.split_drafts.passages.tables import StoredFile
from bot.github.writes.issue_body import MAX_BODY_CODE_POINTS
from bot.github.writes.new_issue import IssueFiled
from bot.record.inbound import Actor, DashboardCommandSubmitted
from bot.record.payload import Done
from bot.state.feature_tables.plans import PLAN_ENTRIES, TRACKED_MASTERS
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.system.tasks import wait_for

WRITE_TIMEOUT_SECONDS = 50.0
"""The time limit for all writes of one file together."""
REQUIRED_PERMISSION = Permission.WRITE
PermissionLookup = Callable[[RepoId], Awaitable[Permission]]


async def split_file(calls: Calls, by: Actor, get_permission: PermissionLookup, repo: RepoId, path: str) -> IssueId:
    """Make, update or find the master issue of ``path`` in ``repo``, and request its split if the file is new
    or changed.

    ``get_permission`` returns the permission of the person ``by`` in a repository. Raises UserMistake or
    Outage.
    """
    if not (await get_permission(repo)).is_at_least(REQUIRED_PERMISSION):
        raise FileRefused(path, FileRefusalReason.NO_RIGHT, "that needs write access in its repository")
    state = calls.replica.state
    file = await read_plan_file(calls.ports.github, state, state.repositories[repo], path, repo)
    issue = find_master_issue(file, state, calls.ports.history.get_text)
    if issue is None:
        await asyncio.to_thread(require_work, file, state, has_planner=has_planner(calls.ports))
    elif issue.item.repo != repo:
        raise FileRefused(
            path, FileRefusalReason.ISSUE_MOVED, "its issue has moved to another repository. Use `ecos split`"
        )
    if issue is not None and is_up_to_date(issue, file, state, calls.ports.history.get_text):
        return issue.item
    item = await write_master_issue(calls, by, file)
    await calls.submit_and_await_decision(DashboardCommandSubmitted(item, by, ("split",)))
    return item


async def write_master_issue(calls: Calls, by: Actor, file: PlanFile) -> IssueId:
    """Bring the file's master issue up to date, or open it, and return its id.

    The caller must have checked that ``by`` may write there. Raises UserMistake or Outage.
    """
    try:
        return await wait_for(_sync_master_issue(calls, by, file), WRITE_TIMEOUT_SECONDS)
    except TimeoutError:
        raise Outage("GitHub has not confirmed the master issue yet, and ecos keeps trying. Ask again later") from None


def require_open_issue(issue: MasterIssue, file: PlanFile, state: State) -> None:
    """Raise UserMistake if ``issue`` is closed."""
    if state.items[issue.item].state is not ItemState.OPEN:
        advice = "Reopen it, or close it as not planned to start anew"
        raise FileRefused(
            file.path,
            FileRefusalReason.ISSUE_CLOSED,
            f"its issue {get_issue_ref(state, issue.item)} is closed. {advice}",
        )


async def _sync_master_issue(calls: Calls, by: Actor, file: PlanFile) -> IssueId:
    """Open or update the file's master issue, track it, and link the items that its lines newly name."""

    def find_issue() -> MasterIssue | None:
        return find_master_issue(file, calls.replica.state, calls.ports.history.get_text)

    existing_issue = find_issue()
    listed_before = _list_named_work(existing_issue.item, calls.replica.state) if existing_issue else set()
    if existing_issue is None:
        await open_issue(calls, by, file)
    if (issue := find_issue()) is None:
        raise Outage("ecos cannot read the file's master issue yet. Ask again in a minute")
    require_open_issue(issue, file, calls.replica.state)
    if issue.mark.version != file.plan.version:
        receipt = await _submit_write_request(calls, by, file, issue)
        if receipt.text is None:
            name = get_issue_ref(calls.replica.state, issue.item)
            raise FileRefused(
                file.path, FileRefusalReason.CHANGED, f"somebody has just edited {name}. Ask again in a minute"
            )
        await calls.replica.wait_until(lambda: _has_file_version(find_issue(), file))
    if file.plan.file_text:
        await _store_file_text(calls, file, issue.item)
    if issue.item not in TRACKED_MASTERS.of(calls.replica.state):
        await calls.submit_and_await_decision(DashboardCommandSubmitted(issue.item, by, ("track",)))
    # A text that ecos wrote states no links, so they are made by commands in the person's name.
    # These check rights and readers as usual.
    for part in sorted(_list_named_work(issue.item, calls.replica.state) - listed_before):
        link_command = ("link", str(get_issue_ref(calls.replica.state, part)), "as", "contains")
        await calls.submit_and_await_decision(DashboardCommandSubmitted(issue.item, by, link_command))
    return issue.item


async def _store_file_text(calls: Calls, file: PlanFile, item: IssueId) -> None:
    plan = file.plan
    text = calls.build_text(encode_file_text(plan.file_text, {*plan.omitted_lines}), item)
    await calls.submit_and_await_decision(PlanTextSent(item, StoredFile(plan.version, text.id)), text)


def _list_named_work(plan: IssueId, state: State) -> set[IssueId]:
    """List the items that lines of ``plan`` stand for."""
    stored_entries = PLAN_ENTRIES.of(state).get(plan)
    return {item for entry in stored_entries.entries for item in entry.items} if stored_entries else set()


def _has_file_version(issue: MasterIssue | None, file: PlanFile) -> bool:
    return issue is not None and issue.mark.version == file.plan.version


async def open_issue(calls: Calls, by: Actor, file: PlanFile) -> IssueId:
    """Open the file's issue, and wait until the state has it."""
    filed = (await _submit_write_request(calls, by, file, None)).details.get(IssueFiled)
    assert filed is not None, "a new issue has a number"
    item = IssueId(file.target, filed.number)
    await calls.replica.wait_until(lambda: item in calls.replica.state.items)
    return item


async def _submit_write_request(calls: Calls, by: Actor, file: PlanFile, issue: MasterIssue | None) -> Done:
    """Log the request to open or update the master issue, wait for its write, and return the receipt."""
    description = render_description(file, issue, calls.replica.state, calls.ports.pages)
    if len(description) > MAX_BODY_CODE_POINTS:
        raise FileRefused(
            file.path, FileRefusalReason.ISSUE_TOO_LONG, "its issue would get too long. Shorten what was added there"
        )
    item = issue.item if issue else IssueId(file.target, 0)
    title = calls.build_text(file.plan.title, item)
    body = calls.build_text(description, item)
    request = PlanFileRead(item, by, title.id, body.id, issue.body_id if issue else None, file.is_plan)
    cause, refusals = await calls.submit_and_await_decision(request, title, body)
    if refusals:
        raise FileRefused(file.path, FileRefusalReason.CHANGED, "its issue is gone")
    await calls.replica.wait_until(lambda: [*calls.list_outcomes(cause)])
    outcome = next(calls.list_outcomes(cause))
    if isinstance(outcome, str):
        raise FileRefused(file.path, FileRefusalReason.NOT_WRITTEN, outcome)
    return outcome
