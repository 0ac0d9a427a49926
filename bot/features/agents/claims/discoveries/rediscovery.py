"""Links the issues that agents discovered but that the ledger lacks, as after a restore or in a new data folder.

Only issues that ecos's own account opened are considered.
"""

from collections.abc import Iterator

from bot.basics.vocabulary import Index, Instant, IssueId, Permission
from bot.features.agents.claims.discoveries.filing import (
    DISCOVERED_ISSUES,
    FileIssue,
    FilingIdentity,
    list_discovery_links,
)
from bot.features.agents.claims.discoveries.mark import DiscoveryMark, parse_discovery_mark
from bot.github.writes.marker import find_marker
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.sync.own_issue_finder import OwnIssueFinder
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.link import Origin, Provenance
from bot.record.link_facts import LinkAddedByCommand
from bot.record.log_text import LogFormatter
from bot.record.payload import Received
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.visibility import may_readers_know


@kind("discovery-found")
class DiscoveryFound(FeatureInbound):
    """The inbound that says that the issue ``item`` carries the ``mark`` of a discovery which the ledger lacks."""

    item: IssueId
    mark: DiscoveryMark
    marker: str
    """The marker of the action that filed the issue."""

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_item(self.item)} says that an agent discovered it"


@kind("discovery-recognised")
class DiscoveryRecognised(Fact):
    """The fact that the discovered issue ``item`` was recognised by its mark, and has its links again."""

    item: IssueId
    discovery: FilingIdentity

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        DISCOVERED_ISSUES.put(branch, self.item, self.discovery, index)

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_item(self.item)} has its links again"


class DiscoveryFinder(OwnIssueFinder[DiscoveryFound]):
    """Finds ecos's own issues that carry the mark of a discovery, and proposes to link them."""

    @property
    def busy(self) -> bool:
        return bool(self._list_linkable_issues())

    def _is_recorded(self, item: IssueId) -> bool:
        return item in DISCOVERED_ISSUES.of(self._context.state)

    def _read_mark(self, item: IssueId, body: str) -> DiscoveryFound | None:
        mark = parse_discovery_mark(body)
        return None if mark is None else DiscoveryFound(item, mark, find_marker(body) or "")

    async def _link_ready_issues(self) -> None:
        for item in self._list_linkable_issues():
            if not self._is_recorded(item):
                cause = f"discovery:{item.repo}/{item.number}"
                await self._context.propose(Received(self._unlinked[item]), cause)
            del self._unlinked[item]

    def _list_linkable_issues(self) -> list[IssueId]:
        """Return the found issues that can be linked now.

        An issue has to wait while a filing for the same item is under way, since it may be seen before its
        receipt. It also waits until the item at which it was discovered is known.
        """
        state = self._context.state
        if not self._unlinked or self._context.is_upgrading:
            return []
        actions = (pending.action for pending in state.outbox.values())
        items_with_pending_filing = {action.item for action in actions if isinstance(action, FileIssue)}
        return sorted(
            item
            for item, discovery in self._unlinked.items()
            if discovery.mark.item in state.items and discovery.mark.item not in items_with_pending_filing
        )


def link_found_discovery(inbound: Inbound, situation: Situation) -> Decision:
    """Declare the links that the mark of a found issue names, with at most the permission that the agent had."""
    if not isinstance(inbound, DiscoveryFound):
        return EMPTY_DECISION
    new_issue = inbound.item
    mark = inbound.mark
    state = situation.known
    if new_issue not in state.items or new_issue in DISCOVERED_ISSUES.of(state):
        return EMPTY_DECISION
    right = Permission.TRIAGE if mark.right.is_at_least(Permission.TRIAGE) else mark.right
    provenance = Provenance(situation.own_user, "ecos", right)
    declared = (
        LinkAddedByCommand(link, Origin(link.source), provenance, situation.now)
        for link in list_discovery_links(new_issue, mark.item, mark.kinship, mark.plan)
        if link.source != link.target
        if link.source in state.items and link.target.repo in state.repositories
        if may_readers_know(state, link.target.repo, link.source.repo)
    )
    discovery = FilingIdentity(mark.call, inbound.marker)
    return Decision((*declared, DiscoveryRecognised(new_issue, discovery)))


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, DiscoveryFound):
        yield from map(make_item_key, filter(None, (inbound.mark.item, inbound.mark.plan)))


NEEDS = DecisionNeeds(_list_read_keys)
