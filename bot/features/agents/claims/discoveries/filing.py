"""Opens an issue that an agent discovered, exactly once.

It is opened only in a repository whose readers may know of the issue that the agent was working on.
"""

from copy import replace

from bot.basics.record import Record
from bot.basics.vocabulary import DAY, Index, Instant, IssueId, Permission, Relation, RepoId, TextId
from bot.features.agents.claims.discoveries.mark import DiscoveryMark, format_discovery_mark
from bot.features.agents.claims.inbounds import DiscoveryPlacement, DiscoveryRelation, WorkCalled
from bot.github.writes.marker import hash_text
from bot.github.writes.new_issue import IssueFiled, NewIssue, close_duplicate_issues, file_issue
from bot.github.writes.task import WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action
from bot.record.kind import Fact, kind
from bot.record.link import Link, Provenance
from bot.record.log_text import LogFormatter
from bot.record.payload import Done
from bot.state import graph
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.model import Declaration, State
from bot.state.pending import PendingAction
from bot.state.tables import FeatureTable
from bot.state.views import get_issue_ref
from bot.state.visibility import may_readers_know
from bot.text.escape import format_code_block
from bot.text.templates import Markdown, MessageTemplates

MAX_FILED_ISSUES_PER_DAY = 10
"""The maximum number of issues that one agent may file within a day."""
TEXTS = MessageTemplates(__file__)
FILING_TIMES = FeatureTable("filed", str, tuple[Instant, ...], whole=True)
"""The table of the times at which each agent most recently filed issues."""


class PendingLinks(Record):
    """The links that a newly filed issue has yet to get, and who stated them."""

    links: tuple[Link, ...]
    provenance: Provenance


PENDING_LINKS = FeatureTable("unplaced", IssueId, PendingLinks)
"""The table of the links of new issues that the module ``placing`` has yet to declare."""


class FilingIdentity(Record):
    """Identifies how a discovered issue was filed. Both fields are empty if the log has the filing."""

    call: str = ""
    """The digest of the call that filed the issue."""
    marker: str = ""
    """The marker of the action that filed the issue."""


DISCOVERED_ISSUES = FeatureTable("discovered", IssueId, FilingIdentity)
"""The table of the discovered issues that have got their links."""


@kind("issue-discovered")
class IssueDiscovered(Fact):
    """The fact that ``by`` files a new issue, which counts against its daily limit."""

    by: ClaimHolder

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        times = (*FILING_TIMES.of(branch).get(self.by.agent, ()), now)
        FILING_TIMES.put(branch, self.by.agent, times[-MAX_FILED_ISSUES_PER_DAY:], index)

    def describe(self, log: LogFormatter) -> str:
        return f"{self.by} discovered an issue"


@kind("file-issue")
class FileIssue(Action):
    """The action that opens an issue which an agent discovered."""

    item: IssueId
    """The issue that the agent was working on when it discovered the new one."""
    by: ClaimHolder
    title: TextId
    body: TextId | None
    placement: DiscoveryPlacement | None = None

    @property
    def repo(self) -> RepoId:
        return self.placement.repo if self.placement else self.item.repo

    @property
    def required_repositories(self) -> tuple[RepoId, ...]:
        return self.item.repo, self.repo

    @classmethod
    def define_write(cls) -> WriteKind[FileIssue]:
        return WriteKind(
            action=cls,
            target=make_item_target("discovered"),
            priority=WritePriority.ONCE,
            late_write_harm=LateWriteHarm.TWIN,
            perform=file_issue,
            settle=close_duplicate_issues,
            describe=lambda action, log: (
                f"file {log.quote_text(action.title)}, found at {log.format_item(action.item)}"
            ),
            render=_attach_new_issue,
        )

    def fold_done(self, branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
        """Record the links of a newly filed issue. That is needed since texts written by ecos state no links."""
        filed = done.details.get(IssueFiled)
        if filed is None:
            return
        placement = self.placement
        new_issue = IssueId(self.repo, filed.number)
        if new_issue.repo not in branch.repositories:
            return
        DISCOVERED_ISSUES.put(branch, new_issue, FilingIdentity(), index)
        if placement is not None:
            links = list_discovery_links(new_issue, self.item, placement.kinship, placement.plan)
            PENDING_LINKS.put(branch, new_issue, PendingLinks(links, placement.provenance), index)
        elif self.item in branch.items:
            link = Link(new_issue, Relation.RELATES, self.item)
            provenance = Provenance(self.by.user, self.by.agent, Permission.TRIAGE)
            graph.declare_link(branch, link, Declaration(provenance, None, now), index)


def count_remaining_filings(holder: ClaimHolder, state: State, now: Instant) -> int:
    """Return how many more issues the agent may file now within its daily limit."""
    return MAX_FILED_ISSUES_PER_DAY - sum(
        abs(now - filed_at) < DAY for filed_at in FILING_TIMES.of(state).get(holder.agent, ())
    )


def build_file_issue_action(call: WorkCalled) -> FileIssue:
    assert call.title is not None
    return FileIssue(call.item, call.by, call.title, call.text, call.placement)


def list_discovery_links(
    new_issue: IssueId, item: IssueId, kinship: DiscoveryRelation, plan: IssueId | None
) -> tuple[Link, ...]:
    """Return the links that ``new_issue`` gets, which was discovered during the work on ``item``."""
    link = {
        DiscoveryRelation.PART: Link(new_issue, Relation.PART_OF, item),
        DiscoveryRelation.BLOCKER: Link(item, Relation.DEPENDS_ON, new_issue),
        DiscoveryRelation.RELATED: Link(new_issue, Relation.RELATES, item),
    }[kinship]
    return (link, Link(new_issue, Relation.PART_OF, plan)) if plan else (link,)


def _attach_new_issue(task: WriteTask, action: FileIssue, audience: Audience) -> WriteTask:
    """Return ``task`` with the title and body of the issue to open.

    The task gets no text if the issue goes into another repository whose readers may no longer know of the
    original item.
    """
    state = audience.state
    item = action.item
    name = f"#{action.item.number}"
    if action.placement and (repo := action.placement.repo) != item.repo:
        repository = state.repositories.get(repo)
        if repository is None or repository.installation is None or not may_readers_know(state, item.repo, repo):
            return task
        task = replace(task, repo=repository.snapshot.name, installation=repository.installation)
        audience = replace(audience, where=repository.snapshot)
        name = str(get_issue_ref(state, item))
    author = action.by
    body = audience.words(action.body) if action.body else None
    introduction = TEXTS[audience.language].filed(agent=author.agent, login=author.login, name=Markdown(name))
    text = f"{introduction}\n\n{format_code_block(body)}" if body else str(introduction)
    title = audience.words(action.title)
    text += format_discovery_mark(_build_discovery_mark(action, title or "", body or ""))
    return replace(task, write_input=None if title is None else NewIssue(title), text=text)


def _build_discovery_mark(action: FileIssue, title: str, body: str) -> DiscoveryMark:
    placement = action.placement
    call_digest = _digest_call(action, title, body)
    if placement is None:
        return DiscoveryMark(DiscoveryRelation.RELATED, action.item, None, Permission.TRIAGE, call_digest)
    right = placement.provenance.right
    return DiscoveryMark(placement.kinship, action.item, placement.plan, right, call_digest)


def find_issue_filed_by_same_call(call: WorkCalled, title: str, body: str, state: State) -> IssueId | None:
    """Return the issue that an identical call filed at a time of which the log knows nothing, as before a restore."""
    call_digest = _digest_call(call, title, body)
    discoveries = DISCOVERED_ISSUES.of(state).items()
    return min((item for item, discovery in discoveries if discovery.call == call_digest), default=None)


def _digest_call(call: WorkCalled | FileIssue, title: str, body: str) -> str:
    """Return a digest of the agent, the item, the placement and the text, by which a repeated call is recognised."""
    placement = call.placement and f"{call.placement.repo} {call.placement.kinship}"
    return hash_text(f"{call.by.agent} {call.item.repo}/{call.item.number} {placement}\n{title}\n{body}")
