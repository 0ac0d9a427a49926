"""Records that pins which a merge has kept have moved since. Pure."""

from bot.basics.vocabulary import Index, Instant, IssueId
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.log_text import LogDescription
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.state.fold.facts import FactFold
from bot.state.model import State
from bot.state.tables import FeatureTable

PINS_MOVED_LATER = FeatureTable("pins-moved-later", IssueId, tuple[str, ...])
"""For a merged pull request, the packages whose kept pins its default branch no longer has."""


@kind("old-pins-read")
class OldPinsRead(FeatureInbound):
    """ecos has found that the pins of ``packages``, which the pull request ``item`` has kept, have moved."""

    item: IssueId
    packages: tuple[str, ...]


@kind("old-pins-moved")
class OldPinsMoved(Fact):
    """Records the content of an :class:`OldPinsRead`."""

    item: IssueId
    packages: tuple[str, ...]


def decide_old_pins(inbound: Inbound, situation: Situation) -> Decision:
    if isinstance(inbound, OldPinsRead):
        return Decision((OldPinsMoved(inbound.item, inbound.packages),))
    return EMPTY_DECISION


def _store_moved_pins(branch: State, fact: OldPinsMoved, index: Index, now: Instant) -> None:
    packages = {*PINS_MOVED_LATER.of(branch).get(fact.item, ()), *fact.packages}
    PINS_MOVED_LATER.put(branch, fact.item, tuple(sorted(packages)), index)


FOLDS = (FactFold(OldPinsMoved, _store_moved_pins),)
LOG_DESCRIPTIONS = (
    LogDescription(OldPinsRead, lambda read, log: f"ecos read the pins that {log.format_item(read.item)} has kept"),
    LogDescription(OldPinsMoved, lambda fact, log: f"a pin that {log.format_item(fact.item)} has kept has moved"),
)
