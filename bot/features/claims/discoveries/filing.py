"""Opens an issue that an agent discovered, exactly once, where the readers may know what it worked on."""

from dataclasses import replace

from bot.features.claims.discoveries.mark import DiscoveryMark, write_discovery_mark
from bot.features.claims.inbounds import Kinship, Placement, WorkCalled
from bot.frozen import dataclass
from bot.github.writes.marker import digest
from bot.github.writes.new_issue import IssueFiled, NewIssue, close_twins, file_issue
from bot.github.writes.task import Task
from bot.orchestrator.act.write_kind import LateWriteHarm, Urgency, WriteKind, make_item_target
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.log_text import LogDescription
from bot.record.action import Action
from bot.record.kind import Fact, kind
from bot.record.link import Link, Provenance
from bot.record.payload import Done
from bot.state import graph
from bot.state.feature_tables.claims import Holder
from bot.state.fold.facts import Fold
from bot.state.fold.receipts import ReceiptHandler
from bot.state.model import Declaration, State
from bot.state.pending import PendingAction
from bot.state.tables import FeatureTable
from bot.state.views import get_issue_ref
from bot.state.visibility import may_readers_know
from bot.text.escape import fenced
from bot.text.templates import Markdown, Texts
from bot.vocabulary import DAY, Index, Instant, IssueId, Permission, Relation, RepoId, TextId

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


@dataclass(frozen=True, slots=True)
class Discovery:
    """``call`` and ``marker`` are empty if the log has the filing.

    Else they are the digest of the call, and the marker of the action that filed the issue.
    """

    call: str = ""
    marker: str = ""


DISCOVERED = FeatureTable("discovered", IssueId, Discovery)
"""The discovered issues that got their links."""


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

    @property
    def repo(self) -> RepoId:
        return self.placement.repo if self.placement else self.item.repo

    @property
    def repositories(self) -> tuple[RepoId, ...]:
        return self.item.repo, self.repo


def left(by: Holder, state: State, now: Instant) -> int:
    return BUDGET - sum(abs(now - at) < DAY for at in FILED.of(state).get(by.agent, ()))


def action_for(call: WorkCalled) -> FileIssue:
    assert call.title is not None
    return FileIssue(call.item, call.by, call.title, call.text, call.placement)


def _count(branch: State, fact: IssueDiscovered, index: Index, now: Instant) -> None:
    times = (*FILED.of(branch).get(fact.by.agent, ()), now)
    FILED.put(branch, fact.by.agent, times[-BUDGET:], index)


def _link(branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
    """Record the links of the new issue, since texts by ecos state none."""
    action = pending.action
    filed = done.details.get(IssueFiled)
    if not isinstance(action, FileIssue) or filed is None:
        return
    placement = action.placement
    new = IssueId(action.repo, filed.number)
    if new.repo not in branch.repositories:
        return
    DISCOVERED.put(branch, new, Discovery(), index)
    if placement is not None:
        links = list_links(new, action.item, placement.kinship, placement.plan)
        UNPLACED.put(branch, new, Unplaced(links, placement.provenance), index)
    elif action.item in branch.items:
        link = Link(new, Relation.RELATES, action.item)
        by = Provenance(action.by.user, action.by.agent, Permission.TRIAGE)
        graph.declare_link(branch, link, Declaration(by, None, now), index)


def list_links(
    new: IssueId, item: IssueId, kinship: Kinship, plan: IssueId | None
) -> tuple[Link, ...]:
    """List the links of the issue ``new``, which was found at ``item``."""
    link = {
        Kinship.PART: Link(new, Relation.PART_OF, item),
        Kinship.BLOCKER: Link(item, Relation.DEPENDS_ON, new),
        Kinship.RELATED: Link(new, Relation.RELATES, item),
    }[kinship]
    return (link, Link(new, Relation.PART_OF, plan)) if plan else (link,)


def _worded(task: Task, action: FileIssue, audience: Audience) -> Task:
    """Without a text if the readers of the other repository may no longer know the item."""
    state = audience.state
    item = action.item
    name = f"#{action.item.number}"
    if action.placement and (repo := action.placement.repo) != item.repo:
        home = state.repositories.get(repo)
        if (
            home is None
            or home.installation is None
            or not may_readers_know(state, item.repo, repo)
        ):
            return task
        task = replace(task, repo=home.snapshot.name, installation=home.installation)
        audience = replace(audience, where=home.snapshot)
        name = str(get_issue_ref(state, item))
    by = action.by
    body = audience.words(action.body) if action.body else None
    head = TEXTS[audience.language].filed(agent=by.agent, login=by.login, name=Markdown(name))
    text = f"{head}\n\n{fenced(body)}" if body else str(head)
    title = audience.words(action.title)
    text += write_discovery_mark(_make_mark(action, title or "", body or ""))
    return replace(task, plan=None if title is None else NewIssue(title), text=text)


def _make_mark(action: FileIssue, title: str, body: str) -> DiscoveryMark:
    placement = action.placement
    call = _digest_call(action, title, body)
    if placement is None:
        return DiscoveryMark(Kinship.RELATED, action.item, None, Permission.TRIAGE, call)
    right = placement.provenance.right
    return DiscoveryMark(placement.kinship, action.item, placement.plan, right, call)


def find_recognised(call: WorkCalled, title: str, body: str, state: State) -> IssueId | None:
    """Find the issue that the same call filed at a time of which the log knows nothing."""
    wanted = _digest_call(call, title, body)
    known = DISCOVERED.of(state).items()
    return min((item for item, discovery in known if discovery.call == wanted), default=None)


def _digest_call(call: WorkCalled | FileIssue, title: str, body: str) -> str:
    """Digest what makes two calls the same."""
    placement = call.placement and f"{call.placement.repo} {call.placement.kinship}"
    return digest(
        f"{call.by.agent} {call.item.repo}/{call.item.number} {placement}\n{title}\n{body}"
    )


FOLD = Fold(IssueDiscovered, _count)
RECEIPT = ReceiptHandler(FileIssue, _link)
SENTENCES = (
    LogDescription(IssueDiscovered, lambda fact, log: f"{fact.by} discovered an issue"),
    LogDescription(IssueFiled, lambda ended, log: f"as #{ended.number}"),
)
WRITE = WriteKind(
    action=FileIssue,
    target=make_item_target("discovered"),
    urgency=Urgency.ONCE,
    late_duplicate=LateWriteHarm.TWIN,
    perform=file_issue,
    settle=close_twins,
    describe=lambda action, log: (
        f"file {log.quote_text(action.title)}, found at {log.format_item(action.item)}"
    ),
    worded=_worded,
)
