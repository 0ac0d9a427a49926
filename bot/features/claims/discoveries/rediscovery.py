"""Links the issues that agents discovered and the ledger lacks, as after a restore or in a new data folder.

Only issues of ecos's own account count.
"""

from collections.abc import Iterator

from bot.features.claims.discoveries.filing import DISCOVERED, Discovery, FileIssue, list_links
from bot.features.claims.discoveries.mark import DiscoveryMark, read_discovery_mark
from bot.github.writes.marker import marker_of
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.log_text import LogDescription
from bot.orchestrator.sync.own_issue_finder import OwnIssueFinder
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.link import LinkDeclared, Origin, Provenance
from bot.record.payload import Received
from bot.state.fold.facts import Fold
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.visibility import may_readers_know
from bot.vocabulary import Index, Instant, IssueId, Permission


@kind("discovery-found")
class DiscoveryFound(FeatureInbound):
    """``item`` has this ``mark``, and the ``marker`` of the action that filed it."""

    item: IssueId
    mark: DiscoveryMark
    marker: str


@kind("discovery-recognised")
class DiscoveryRecognised(Fact):
    item: IssueId
    discovery: Discovery


class DiscoveryFinder(OwnIssueFinder[DiscoveryFound]):
    """Finds the issues with the mark of a discovery."""

    @property
    def busy(self) -> bool:
        return bool(self._list_due())

    def _is_recorded(self, item: IssueId) -> bool:
        return item in DISCOVERED.of(self._context.state)

    def _read_mark(self, item: IssueId, body: str) -> DiscoveryFound | None:
        mark = read_discovery_mark(body)
        return None if mark is None else DiscoveryFound(item, mark, marker_of(body) or "")

    async def _link_ready_issues(self) -> None:
        for item in self._list_due():
            if not self._is_recorded(item):
                cause = f"discovery:{item.repo}/{item.number}"
                await self._context.propose(Received(self._unlinked[item]), cause)
            del self._unlinked[item]

    def _list_due(self) -> list[IssueId]:
        """An issue that is being filed may be seen before its receipt, and any before the item where it was found."""
        state = self._context.state
        if not self._unlinked or self._context.is_upgrading:
            return []
        actions = (pending.action for pending in state.outbox.values())
        filing_at = {action.item for action in actions if isinstance(action, FileIssue)}
        return sorted(
            item
            for item, found in self._unlinked.items()
            if found.mark.item in state.items and found.mark.item not in filing_at
        )


def link_found_discovery(inbound: Inbound, situation: Situation) -> Decision:
    """Declare the links with at most the right that the agent had."""
    if not isinstance(inbound, DiscoveryFound):
        return EMPTY_DECISION
    new = inbound.item
    mark = inbound.mark
    state = situation.known
    if new not in state.items or new in DISCOVERED.of(state):
        return EMPTY_DECISION
    right = Permission.TRIAGE if mark.right.is_at_least(Permission.TRIAGE) else mark.right
    by = Provenance(situation.own_user, "ecos", right)
    declared = (
        LinkDeclared(link, Origin(link.source), by, situation.now)
        for link in list_links(new, mark.item, mark.kinship, mark.plan)
        if link.source != link.target
        if link.source in state.items and link.target.repo in state.repositories
        if may_readers_know(state, link.target.repo, link.source.repo)
    )
    discovery = Discovery(mark.call, inbound.marker)
    return Decision((*declared, DiscoveryRecognised(new, discovery)))


def _list_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, DiscoveryFound):
        yield from map(make_item_key, filter(None, (inbound.mark.item, inbound.mark.plan)))


def _recognise(branch: State, fact: DiscoveryRecognised, index: Index, now: Instant) -> None:
    DISCOVERED.put(branch, fact.item, fact.discovery, index)


FOLD = Fold(DiscoveryRecognised, _recognise)
NEEDS = DecisionNeeds(_list_keys)
SENTENCES = (
    LogDescription(
        DiscoveryFound,
        lambda found, log: f"{log.format_item(found.item)} says that an agent discovered it",
    ),
    LogDescription(
        DiscoveryRecognised, lambda fact, log: f"{log.format_item(fact.item)} has its links again"
    ),
)
