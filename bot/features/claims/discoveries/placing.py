"""Declares the links of an issue that an agent filed, once GitHub has given it a number.

A receipt leads to no writes, so they are declared in a decision. Then GitHub shows them as it does any others.
"""

from collections.abc import Iterator

from bot.features.claims.discoveries.filing import UNPLACED
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.log_text import LogDescription
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.link import Link, LinkDeclared, Origin
from bot.record.payload import Received
from bot.state.fold.facts import Fold
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.vocabulary import IssueId


@kind("placing-due")
class PlacingDue(FeatureInbound):
    item: IssueId


@kind("issue-placed")
class IssuePlaced(Fact):
    item: IssueId


def placed(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, PlacingDue):
        return EMPTY_DECISION
    item = inbound.item
    state = situation.known
    if (unplaced := UNPLACED.of(state).get(item)) is None:
        return EMPTY_DECISION
    declared = (
        LinkDeclared(link, Origin(link.source), unplaced.provenance, situation.now)
        for link in unplaced.links
        if _other(link, item) in state.items
    )
    return Decision((*declared, IssuePlaced(item)))


def _other(link: Link, item: IssueId) -> IssueId:
    return link.target if link.source == item else link.source


def _keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, PlacingDue) and (unplaced := UNPLACED.of(state).get(inbound.item)):
        yield from (make_item_key(_other(link, inbound.item)) for link in unplaced.links)


class PlacingWatcher(FeatureWorker):
    @property
    def busy(self) -> bool:
        return bool(self._due())

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(UNPLACED.of)
        while True:
            for item in self._due():
                cause = f"placing:{item.repo}/{item.number}@{context.state.applied}"
                await context.propose(Received(PlacingDue(item)), cause)
            await changed.wait()

    def _due(self) -> list[IssueId]:
        context = self._context
        if not (unplaced := UNPLACED.of(context.state)):
            return []
        waiting = {due.item for due in context.inbounds.values() if isinstance(due, PlacingDue)}
        return sorted(item for item in unplaced if item not in waiting)


FOLD = Fold(IssuePlaced, lambda branch, fact, index, now: UNPLACED.drop(branch, fact.item, index))
NEEDS = DecisionNeeds(_keys)
SENTENCES = (
    LogDescription(
        PlacingDue, lambda due, log: f"the new {log.format_item(due.item)} needs its links"
    ),
    LogDescription(
        IssuePlaced, lambda fact, log: f"the new {log.format_item(fact.item)} has its links"
    ),
)
