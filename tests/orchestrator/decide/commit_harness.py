"""Counts the decisions that were proposed and are not yet in the log."""

from bot.record import codec
from bot.record.entry import Proposal
from bot.record.payload import Decided
from tests.replica.harness import ReplicaHarness


def count_uncommitted_decisions(harness: ReplicaHarness) -> int:
    """Return the number of decisions that were proposed and are not yet in the log."""
    kind = codec.get_kind_name(Decided)
    proposed = sum(isinstance(effect, Proposal) and effect.kind == kind for effect in harness.effects)
    return proposed - sum(committed.entry.kind == kind for committed in harness.history.read())
