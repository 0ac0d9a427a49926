"""Tracks who owns the "blocked" label of an item: whoever added it last.

ecos does not remove a label that somebody else added again.
"""

from bot.basics.vocabulary import Duration, Index, Instant, IssueId
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import BLOCKED_LABEL
from bot.record.fact import Fact
from bot.record.inbound import Inbound, ItemWritten
from bot.record.kind import kind
from bot.record.log_text import LogFormatter
from bot.state import graph
from bot.state.model import State
from bot.text.skills import hash_exact_label_name

GITHUB_TIME_RESOLUTION = Duration(1_000)
"""GitHub's times are whole seconds."""


@kind("label-taken-over")
class LabelTakenOver(Fact):
    """Somebody else added the label that ecos had added to ``item``, after it was removed."""

    item: IssueId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if (self.item, BLOCKED_LABEL) in branch.written_aspects:
            branch.written_aspects = branch.written_aspects.delete((self.item, BLOCKED_LABEL))
        graph.bump_item_version(branch, self.item, index)

    def describe(self, log: LogFormatter) -> str:
        return f"somebody else added the label of {log.format_item(self.item)} again: ecos leaves it"


def decide_label_takeover(inbound: Inbound, situation: Situation) -> Decision:
    """Record that somebody else has added the "blocked" label that ecos had added to the item before.

    A late webhook about a label that was added before ecos added its own changes nothing.
    """
    if not isinstance(inbound, ItemWritten) or inbound.label is None:
        return EMPTY_DECISION
    item = inbound.item
    own_label = situation.known.written_aspects.get((item.id, BLOCKED_LABEL))
    if own_label is None or own_label.text is None or inbound.source.sender.id == situation.own_user:
        return EMPTY_DECISION
    if (
        inbound.label != hash_exact_label_name(own_label.text)
        or item.updated_at + GITHUB_TIME_RESOLUTION <= own_label.at
    ):
        return EMPTY_DECISION
    return Decision((LabelTakenOver(item.id),))
