"""Records which turns were told on GitHub. Pure.

One decision both posts a comment and records its turns, so each is told once, whichever replica leads.
"""

from typing import ClassVar

from bot.basics.record import Record
from bot.basics.vocabulary import Duration, Index, Instant, IssueId, RepoId, TextId
from bot.orchestrator.inputs.adoption import is_adopted
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.reply_limit import decide_reply
from bot.orchestrator.inputs.situation import Situation
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.record.message import Message
from bot.state.feature_tables.standing_back import is_standing_back
from bot.state.model import State
from bot.state.tables import FeatureTable

ToldCauses = tuple[tuple[str, Duration], ...]
"""The keys of events, sorted, each with how long it must have been gone before it is news again."""


class ToldTurns(Record):
    """What needs no further comment in one thread."""

    causes: ToldCauses
    entry: Index
    """The entry of the log that has last changed them."""


TOLD_TURNS = FeatureTable("told-turns", IssueId, ToldTurns)
"""A repository without a row has never been looked at, so what has long waited there is no news."""


@kind("turn-announced")
class TurnAnnounced(Message):
    """The comment that tells a person that it is their turn in ``item``."""

    waits: ClassVar[bool] = True

    item: IssueId
    text: TextId
    """What has happened and what to do, as the leader has worded it. The state alone does not tell."""
    named: tuple[RepoId, ...]
    """The repositories that ``text`` names."""


@kind("turns-seen")
class TurnsSeen(FeatureInbound):
    """The leader has found that turns in the thread of ``item`` have begun, or are long over."""

    item: IssueId
    causes: ToldCauses
    announcement: TurnAnnounced | None = None

    def describe(self, log: LogFormatter) -> str:
        return f"ecos checked who has to act next on {log.format_item(self.item)}"


@kind("turns-told")
class TurnsTold(Fact):
    """``causes`` need no further comment in the thread of ``item``."""

    item: IssueId
    causes: ToldCauses

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        TOLD_TURNS.put(branch, self.item, ToldTurns(self.causes, index), index)

    def describe(self, log: LogFormatter) -> str:
        return f"the turns in {log.format_item(self.item)} need no further comment"


def decide_turns(inbound: Inbound, situation: Situation) -> Decision:
    """Record the turns, and post their comment. One that ecos may not post now is never made up for."""
    state = situation.known
    if not isinstance(inbound, TurnsSeen) or inbound.item not in state.items:
        return EMPTY_DECISION
    told = Decision((TurnsTold(inbound.item, inbound.causes),))
    if inbound.announcement is None or not is_adopted(inbound.item.repo, state) or is_standing_back(state):
        return told
    return told + decide_reply(inbound.item, inbound.announcement, situation)
