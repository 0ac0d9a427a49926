"""Declares the links of an issue that an agent filed, once GitHub has given it a number.

A receipt cannot cause writes, so the links are declared in a decision. Then they are shown on GitHub like any
others.
"""

from collections.abc import Iterator

from bot.basics.vocabulary import Index, Instant, IssueId
from bot.features.agents.claims.discoveries.filing import PENDING_LINKS
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.link import Link, Origin
from bot.record.link_facts import LinkAddedByCommand
from bot.record.log_text import LogFormatter
from bot.record.payload import Received
from bot.state.keys import make_item_key
from bot.state.model import State


@kind("placing-due")
class PlacingDue(FeatureInbound):
    """The inbound that says that the newly filed issue ``item`` needs its links."""

    item: IssueId

    def describe(self, log: LogFormatter) -> str:
        return f"the new {log.format_item(self.item)} needs its links"


@kind("issue-placed")
class IssuePlaced(Fact):
    """The fact that the newly filed issue ``item`` has got its links."""

    item: IssueId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        PENDING_LINKS.drop(branch, self.item, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the new {log.format_item(self.item)} has its links"


def declare_pending_links(inbound: Inbound, situation: Situation) -> Decision:
    """Declare the pending links of a newly filed issue, as far as their other ends are known."""
    if not isinstance(inbound, PlacingDue):
        return EMPTY_DECISION
    item = inbound.item
    state = situation.known
    if (pending := PENDING_LINKS.of(state).get(item)) is None:
        return EMPTY_DECISION
    declared = (
        LinkAddedByCommand(link, Origin(link.source), pending.provenance, situation.now)
        for link in pending.links
        if _get_other_end(link, item) in state.items
    )
    return Decision((*declared, IssuePlaced(item)))


def _get_other_end(link: Link, item: IssueId) -> IssueId:
    return link.target if link.source == item else link.source


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, PlacingDue) and (pending := PENDING_LINKS.of(state).get(inbound.item)):
        yield from (make_item_key(_get_other_end(link, inbound.item)) for link in pending.links)


class PlacingWatcher(FeatureWorker):
    """Proposes a decision for each newly filed issue whose links have yet to be declared."""

    @property
    def busy(self) -> bool:
        return bool(self._list_due_issues())

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(PENDING_LINKS.of)
        while True:
            for item in self._list_due_issues():
                cause = f"placing:{item.repo}/{item.number}@{context.state.applied_index}"
                await context.propose(Received(PlacingDue(item)), cause)
            await changed.wait()

    def _list_due_issues(self) -> list[IssueId]:
        """Return the issues with pending links that are not already waiting for a decision."""
        context = self._context
        if not (pending := PENDING_LINKS.of(context.state)):
            return []
        waiting = {due.item for due in context.inbounds.values() if isinstance(due, PlacingDue)}
        return sorted(item for item in pending if item not in waiting)


NEEDS = DecisionNeeds(_list_read_keys)
