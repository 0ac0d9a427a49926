"""Books the cost of a call to a model in the log before the call is made.

A step replaces what was booked for its calls by what they really cost. If the crew fails or dies, the booking stays.
"""

from bot.features.drafts.table import OPEN
from bot.frozen import dataclass, replace
from bot.orchestrator.inputs.decision import NOTHING, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.log_text import LogText, Sentence
from bot.record.draft import Spent
from bot.record.fact import Fact
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import kind
from bot.state.facts import Fold
from bot.state.model import State
from bot.state.spent import spend
from bot.vocabulary import DraftId, Index, Instant, IssueId


@kind("crew-booked")
@dataclass(frozen=True, slots=True)
class CrewBooked(FeatureInbound):
    """The calls of a crew since its last step cost at most ``spent``. That replaces what was ``booked`` for them."""

    draft: DraftId
    item: IssueId
    spent: Spent
    booked: Spent


@kind("cost-booked")
@dataclass(frozen=True, slots=True)
class CostBooked(Fact):
    """As in ``CrewBooked``."""

    draft: DraftId
    spent: Spent
    booked: Spent


def book(inbound: Inbound, situation: Situation) -> Decision:
    """It counts for the day even if the draft has ended meanwhile."""
    if not isinstance(inbound, CrewBooked):
        return NOTHING
    return Decision((CostBooked(inbound.draft, inbound.spent, inbound.booked),))


def _charge(branch: State, fact: CostBooked, index: Index, now: Instant) -> None:
    known = OPEN.of(branch).get(fact.draft)
    if known is not None:
        spent = known.spent.less(fact.booked) + fact.spent
        OPEN.put(branch, fact.draft, replace(known, spent=spent), index)
    spend(branch, fact.spent, fact.booked, now)


def _booked(said: CrewBooked | CostBooked, log: LogText) -> str:
    cost = f"{said.spent.calls} calls and at most {said.spent.tokens} tokens"
    return f"draft {said.draft}: {cost} are booked for its next step"


FOLD = Fold(CostBooked, _charge)
SENTENCES = (Sentence(CrewBooked, _booked), Sentence(CostBooked, _booked))
