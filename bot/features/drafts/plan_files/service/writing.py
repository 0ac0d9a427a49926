"""Has the master issue of a plan file opened or updated, and waits until the state shows it."""

from collections.abc import Awaitable, Callable

from bot.api.calls import Calls
from bot.errors import Outage
from bot.features.drafts.plan_files.master_issue import (
    MasterIssue,
    PlanFile,
    find_master_issue,
    write_description,
)
from bot.features.drafts.plan_files.refusal import FileRefused, Reason
from bot.features.drafts.plan_files.rules import PlanFileRead
from bot.features.drafts.plan_files.service.reading import read_plan_file
from bot.github import reader
from bot.github.writes.issue_body import BODY_LIMIT
from bot.github.writes.new_issue import IssueFiled
from bot.messaging.group import commit
from bot.orchestrator.inputs.texts_to_reread import REREAD_DELIVERY
from bot.record import codec
from bot.record.inbound import Actor, CommandSubmitted, ItemChange, ItemWritten, Source
from bot.record.payload import Done, Received
from bot.state.feature_tables.plans import PLAN_ENTRIES, TRACKED_MASTERS
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.system.tasks import wait_for
from bot.vocabulary import IssueId, IssueRef, ItemState, Permission, RepoId

TIMEOUT = 50.0
"""Seconds for all writes of one file."""
RIGHT = Permission.WRITE
Role = Callable[[RepoId], Awaitable[Permission]]


async def split_file(calls: Calls, by: Actor, role: Role, repo: RepoId, path: str) -> IssueId:
    """Make, update or find the master issue of ``path`` in ``repo``, and ask for its split if the file is new.

    ``role`` returns that of the person ``by``. Raises UserMistake or Outage.
    """
    if not (await role(repo)).is_at_least(RIGHT):
        raise FileRefused(path, Reason.NO_RIGHT, "that needs write rights in its repository")
    state = calls.replica.state
    file = await read_plan_file(calls.ports.github, state.repositories[repo], path, repo)
    issue = find_master_issue(file, state, calls.ports.history.text)
    if issue is not None and issue.item.repo != repo:
        raise FileRefused(
            path, Reason.ISSUE_MOVED, "its issue has moved to another repository. Use `ecos split`"
        )
    if issue is not None and issue.mark.version == file.plan.version:
        return issue.item
    item = await write_master_issue(calls, by, file)
    await calls.decide(CommandSubmitted(item, by, ("split",)))
    return item


async def write_master_issue(calls: Calls, by: Actor, file: PlanFile) -> IssueId:
    """Bring the file's master issue up to date, or open it. ``by`` may write there. Raises UserMistake or Outage."""
    try:
        return await wait_for(_write(calls, by, file), TIMEOUT)
    except TimeoutError:
        raise Outage(
            "GitHub has not confirmed the master issue yet, and ecos keeps trying. Ask again later"
        ) from None


def check_open(issue: MasterIssue, file: PlanFile, state: State) -> None:
    """Raises UserMistake if ``issue`` is closed."""
    if state.items[issue.item].state is not ItemState.OPEN:
        advice = "Reopen it, or close it as not planned to start anew"
        raise FileRefused(
            file.path,
            Reason.ISSUE_CLOSED,
            f"its issue {get_issue_ref(state, issue.item)} is closed. {advice}",
        )


async def _write(calls: Calls, by: Actor, file: PlanFile) -> IssueId:
    def find_issue() -> MasterIssue | None:
        return find_master_issue(file, calls.replica.state, calls.ports.history.text)

    known = find_issue()
    listed_before = _list_named_work(known.item, calls.replica.state) if known else set()
    if known is None:
        await _open_issue(calls, by, file)
    if (issue := find_issue()) is None:
        raise Outage("ecos cannot read the file's master issue yet. Ask again in a minute")
    check_open(issue, file, calls.replica.state)
    if issue.mark.version != file.plan.version:
        receipt = await _submit(calls, by, file, issue)
        if receipt.text is None:
            name = get_issue_ref(calls.replica.state, issue.item)
            raise FileRefused(
                file.path, Reason.CHANGED, f"somebody has just edited {name}. Ask again in a minute"
            )
        await calls.replica.wait_until(lambda: _has_version(find_issue(), file))
    if issue.item not in TRACKED_MASTERS.of(calls.replica.state):
        await calls.decide(CommandSubmitted(issue.item, by, ("track",)))
    # A text that ecos wrote states no links, so they are made by commands in the person's name.
    # These check rights and readers as usual.
    for part in sorted(_list_named_work(issue.item, calls.replica.state) - listed_before):
        link = ("link", str(get_issue_ref(calls.replica.state, part)), "as", "contains")
        await calls.decide(CommandSubmitted(issue.item, by, link))
    return issue.item


def _list_named_work(plan: IssueId, state: State) -> set[IssueId]:
    """List the items that lines of ``plan`` stand for."""
    listed = PLAN_ENTRIES.of(state).get(plan)
    return {item for entry in listed.entries for item in entry.items} if listed else set()


def _has_version(issue: MasterIssue | None, file: PlanFile) -> bool:
    return issue is not None and issue.mark.version == file.plan.version


async def _open_issue(calls: Calls, by: Actor, file: PlanFile) -> None:
    """Open the issue, and read it at once: a poll may take a minute to bring it."""
    filed = (await _submit(calls, by, file, None)).details.get(IssueFiled)
    assert filed is not None, "a new issue has a number"
    item = IssueId(file.target, filed.number)
    home = calls.replica.state.repositories[file.target]
    assert home.installation is not None, "ecos has just written there"
    call = reader.item_call(home.installation, IssueRef(home.snapshot.name, item.number))
    found = reader.read_item(await calls.ports.github.send(call))
    if found is None or item in calls.replica.state.items:
        return
    title = calls.text(found.title, item)
    body = calls.text(found.body or "", item)
    written = ItemWritten(
        Source(REREAD_DELIVERY, home.installation, home.snapshot, found.author),
        found.snapshot(item.repo, title.id, body.id),
        ItemChange.OPENED,  # Any other change by ecos is ignored as an echo.
        imported=True,
        marks=found.marks,
    )
    cause = f"call:{calls.salt().hex()}"
    await commit(calls.ports.log, codec.encode(Received(written), cause, (title, body)))
    await calls.replica.wait_until(lambda: item in calls.replica.state.items)


async def _submit(calls: Calls, by: Actor, file: PlanFile, issue: MasterIssue | None) -> Done:
    """Put the request into the log, and return the receipt of its write."""
    description = write_description(file, issue, calls.replica.state, calls.ports.pages)
    if len(description) > BODY_LIMIT:
        raise FileRefused(
            file.path,
            Reason.ISSUE_TOO_LONG,
            "its issue would get too long. Shorten what was added there",
        )
    item = issue.item if issue else IssueId(file.target, 0)
    title = calls.text(file.plan.title, item)
    body = calls.text(description, item)
    request = PlanFileRead(item, by, title.id, body.id, issue.body_id if issue else None)
    cause, refusals = await calls.decide(request, title, body)
    if refusals:
        raise FileRefused(file.path, Reason.CHANGED, "its issue is gone")
    await calls.replica.wait_until(lambda: [*calls.list_outcomes(cause)])
    outcome = next(calls.list_outcomes(cause))
    if isinstance(outcome, str):
        raise FileRefused(file.path, Reason.NOT_WRITTEN, outcome)
    return outcome
