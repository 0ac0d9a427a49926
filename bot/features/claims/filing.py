"""Opens an issue that an agent discovered, exactly once, where the readers may know what it worked on.

https://docs.github.com/rest/issues/issues#create-an-issue
"""

from dataclasses import replace
from typing import Any

from bot.features.claims.inbounds import Kinship, Placement, WorkCalled
from bot.frozen import dataclass
from bot.github import listing
from bot.github.objects import Item, actor, parse
from bot.github.port import Call
from bot.github.writes.classify import Denied, Later, Success, ask, ask_all, failure
from bot.github.writes.marker import marker_of, reply_marker, signed
from bot.github.writes.own_comments import CLOCKS_DIFFER, repository_path
from bot.github.writes.repetition import settle_at, slow_retry, too_soon
from bot.github.writes.task import GivenUp, Performed, Result, Settled, Settlement, Task
from bot.orchestrator.act.write_kind import Harm, Urgency, WriteKind, place
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.log_text import LogDescription
from bot.record.action import Action
from bot.record.detail import Details, Ended
from bot.record.kind import Fact, kind
from bot.record.link import Link, Provenance
from bot.record.payload import Done
from bot.state import graph
from bot.state.feature_tables.claims import Holder
from bot.state.fold.facts import Fold
from bot.state.fold.receipts import Receipt
from bot.state.model import Declaration, State
from bot.state.pending import Pending
from bot.state.tables import FeatureTable
from bot.state.views import ref_of
from bot.state.visibility import may_know
from bot.text.escape import fenced
from bot.text.templates import Markdown, Texts
from bot.vocabulary import DAY, Index, Instant, IssueId, Permission, Relation, TextId

BUDGET = 10
"""Issues that one agent may file within a day."""
TEXTS = Texts(__file__)
FILED = FeatureTable("filed", str, tuple[Instant, ...], whole=True)
"""When each agent last filed issues."""


@dataclass(frozen=True, slots=True)
class Unplaced:
    links: tuple[Link, ...]
    provenance: Provenance


UNPLACED = FeatureTable("unplaced", IssueId, Unplaced)
"""The links of new issues that ``placing`` has yet to declare."""


@kind("issue-discovered")
class IssueDiscovered(Fact):
    by: Holder


@kind("file-issue")
class FileIssue(Action):
    """``item``: the issue during whose work it was discovered."""

    item: IssueId
    by: Holder
    title: TextId
    body: TextId | None
    placement: Placement | None = None


@kind("issue-filed")
class IssueFiled(Ended):
    number: int


def left(by: Holder, state: State, now: Instant) -> int:
    return BUDGET - sum(abs(now - at) < DAY for at in FILED.of(state).get(by.agent, ()))


def action_for(call: WorkCalled) -> FileIssue:
    assert call.title is not None
    return FileIssue(call.item, call.by, call.title, call.text, call.placement)


def _count(branch: State, fact: IssueDiscovered, index: Index, now: Instant) -> None:
    times = (*FILED.of(branch).get(fact.by.agent, ()), now)
    FILED.put(branch, fact.by.agent, times[-BUDGET:], index)


def _link(branch: State, pending: Pending, done: Done, index: Index, now: Instant) -> None:
    """Record the links of the new issue, since texts by ecos state none."""
    action, filed = pending.action, done.details.get(IssueFiled)
    if not isinstance(action, FileIssue) or filed is None:
        return
    placement = action.placement
    new = IssueId(placement.repo if placement else action.item.repo, filed.number)
    if new.repo not in branch.repositories:
        return
    if placement is not None:
        links = _links(new, action.item, placement)
        UNPLACED.put(branch, new, Unplaced(links, placement.provenance), index)
    elif action.item in branch.items:
        link = Link(new, Relation.RELATES, action.item)
        by = Provenance(action.by.user, action.by.agent, Permission.TRIAGE)
        graph.declare(branch, link, Declaration(by, None, now), index)


def _links(new: IssueId, item: IssueId, placement: Placement) -> tuple[Link, ...]:
    link = {
        Kinship.PART: Link(new, Relation.PART_OF, item),
        Kinship.BLOCKER: Link(item, Relation.DEPENDS_ON, new),
        Kinship.RELATED: Link(new, Relation.RELATES, item),
    }[placement.kinship]
    return (link, Link(new, Relation.PART_OF, placement.plan)) if placement.plan else (link,)


def _worded(task: Task, action: FileIssue, audience: Audience) -> Task:
    """Without a text if the readers of the other repository may no longer know the item."""
    state, item, name = audience.state, action.item, f"#{action.item.number}"
    if action.placement and (repo := action.placement.repo) != item.repo:
        home = state.repositories.get(repo)
        if home is None or home.installation is None or not may_know(state, item.repo, repo):
            return task
        task = replace(task, repo=home.snapshot.name, installation=home.installation)
        audience, name = replace(audience, where=home.snapshot), str(ref_of(state, item))
    by, body = action.by, audience.words(action.body) if action.body else None
    head = TEXTS[audience.language].filed(agent=by.agent, login=by.login, name=Markdown(name))
    text = f"{head}\n\n{fenced(body)}" if body else str(head)
    return replace(task, plan=audience.words(action.title), text=text)


async def _file(task: Task) -> Result:
    if task.text is None:
        return GivenUp("its repository is gone, or has other readers now", task.tries.uncertain)
    if task.plan is None:
        return GivenUp("its title was erased", task.tries.uncertain)
    if task.tries.uncertain:
        found = await _find(task)
        if not isinstance(found, Success):
            return failure(task, found)
        if found.body:
            return replace(_filed(task, found, min(found.body)), already=True)
        if (wait := too_soon(task, found.at)) is not None:
            return wait
    body = {"title": task.plan, "body": signed(task.text, reply_marker(task.id))}
    call = Call(task.installation, "POST", f"{repository_path(task)}/issues", body=body)
    made = await ask(task, call, lambda body: parse(body, Item, "an issue").number)
    return _filed(task, made, made.body) if isinstance(made, Success) else slow_retry(task, made)


async def _close_twins(task: Task) -> Settlement:
    """Close the duplicates of a filed issue. An App cannot delete issues."""
    if task.text is None:
        return Settled()
    found = await _find(task)
    if not isinstance(found, Success):
        return failure(task, found)
    twins, body = sorted(found.body)[1:], {"state": "closed", "state_reason": "not_planned"}
    for number in twins:
        path = f"{repository_path(task)}/issues/{number}"
        closed = await ask(task, Call(task.installation, "PATCH", path, body=body))
        if not isinstance(closed, Success):
            return failure(task, closed)
    return Settled(len(twins))


async def _find(task: Task) -> Success | Denied | Later:
    def numbers(body: Any) -> list[int]:
        issues = parse(body, list[Item], "issues")
        own = (issue for issue in issues if actor(issue.user).id == task.me)
        marker = reply_marker(task.id)
        return [issue.number for issue in own if marker_of(issue.body or "") == marker]

    call = listing.items_call(task.installation, task.repo)
    if task.tries.first is not None:
        call = listing.changed_since(call, Instant(task.tries.first - CLOCKS_DIFFER))
    return await ask_all(task, call, numbers)


def _filed(task: Task, heard: Success, number: int) -> Performed:
    again, details = settle_at(task, heard.at), Details(IssueFiled(number))
    return Performed(heard.status, request_id=heard.request_id, settle_at=again, details=details)


FOLD = Fold(IssueDiscovered, _count)
RECEIPT = Receipt(FileIssue, _link)
SENTENCES = (
    LogDescription(IssueDiscovered, lambda fact, log: f"{fact.by} discovered an issue"),
    LogDescription(IssueFiled, lambda ended, log: f"as #{ended.number}"),
)
WRITE = WriteKind(
    action=FileIssue,
    target=place("discovered"),
    urgency=Urgency.ONCE,
    late_duplicate=Harm.TWIN,
    perform=_file,
    settle=_close_twins,
    describe=lambda action, log: f"file {log.text(action.title)}, found at {log.item(action.item)}",
    worded=_worded,
)
