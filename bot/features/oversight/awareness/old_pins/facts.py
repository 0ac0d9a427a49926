"""Records that pins which a merge has kept have moved since. Pure."""

from bot.basics.vocabulary import Index, Instant, IssueId
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.state.model import State
from bot.state.tables import FeatureTable

PINS_MOVED_LATER = FeatureTable("pins-moved-later", IssueId, tuple[str, ...])
"""For a merged pull request, the packages whose kept pins its default branch no longer has."""


@kind("old-pins-read")
class OldPinsRead(FeatureInbound):
    """ecos has found that the pins of ``packages``, which the pull request ``item`` has kept, have moved."""

    item: IssueId
    packages: tuple[str, ...]

    def describe(self, log: LogFormatter) -> str:
        return f"ecos read the pins that {log.format_item(self.item)} has kept"


@kind("old-pins-moved")
class OldPinsMoved(Fact):
    """Records the content of an :class:`OldPinsRead`."""

    item: IssueId
    packages: tuple[str, ...]

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        packages = {*PINS_MOVED_LATER.of(branch).get(self.item, ()), *self.packages}
        PINS_MOVED_LATER.put(branch, self.item, tuple(sorted(packages)), index)

    def describe(self, log: LogFormatter) -> str:
        return f"a pin that {log.format_item(self.item)} has kept has moved"


def decide_old_pins(inbound: Inbound, situation: Situation) -> Decision:
    if isinstance(inbound, OldPinsRead):
        return Decision((OldPinsMoved(inbound.item, inbound.packages),))
    return EMPTY_DECISION
