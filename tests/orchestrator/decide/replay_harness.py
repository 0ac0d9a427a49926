"""Summarizes a log and its state in one line, so that two runs can be compared."""

from collections import Counter
from hashlib import sha256

from bot.orchestrator.decide.replay import ReplayResult
from bot.state import snapshot
from tests.orchestrator.decider import Decider


def digest(decider: Decider, again: list[ReplayResult]) -> str:
    """Return one line with a hash of the log and its folded state, and the counts of the replay's outcomes."""
    spelled = b"".join(committed.entry.payload for committed in decider.entries) + snapshot.serialize_state(
        decider.state
    )
    counted = Counter(replayed.outcome.value for replayed in again)
    return f"{sha256(spelled).hexdigest()} {sorted(counted.items())}"
