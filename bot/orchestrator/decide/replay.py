"""Makes every decision of a log again, from the log and the side table, and compares the results.

Pure, and asks GitHub nothing: what a decision knew from outside is stored with it. A different result means that a rule
read something that it must not read, or was changed without a new ``RULES_VERSION``.
"""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from enum import StrEnum

from bot.frozen import dataclass
from bot.orchestrator.inputs.situation import freeze, look_at
from bot.orchestrator.inputs.text_parsing import read
from bot.orchestrator.rules.ruleset import RULES_VERSION, decide
from bot.record import codec
from bot.record.entry import CommittedEntry
from bot.record.inbound import Inbound
from bot.record.payload import Decided, Parked, Payload, Received, Unparked
from bot.record.text import TextLookup
from bot.state.fold import evolve
from bot.state.model import State
from bot.state.slice import build_slice
from bot.vocabulary import Index


class Outcome(StrEnum):
    SAME = "same"
    """Facts and actions are those of the log, byte for byte."""
    DIFFERS = "differs"
    TEXT_ERASED = "not replayable: erased"
    """A text that was read then is erased, and the result without it differs."""
    OTHER_RULES = "other-rules-version"
    VOID = "void"
    """The decision had no effect: its inputs had changed, or its cause was decided already."""


@dataclass(frozen=True, slots=True)
class Replayed:
    """The result for the decision at ``index``. ``now``: how it would be decided today, if that differs."""

    index: Index
    cause: str
    outcome: Outcome
    now: Decided | None = None


def replay(entries: Iterable[CommittedEntry], words: TextLookup) -> Iterator[Replayed]:
    """Decide again every decision among ``entries``, which must start at the beginning of the log and have no gaps."""
    state = State()
    inbounds: dict[str, Inbound] = {}
    for committed in entries:
        payload = codec.decode(committed.entry) if committed.first else None
        if isinstance(payload, Received):
            inbounds[committed.entry.key] = payload.inbound
        if isinstance(payload, Decided):
            yield _replayed(
                payload, committed.entry.index, inbounds.get(payload.cause), state, words
            )
        state = evolve.fold_decoded_entry(state, committed, payload)
        _forget(inbounds, payload, state)


def _replayed(
    decided: Decided, index: Index, inbound: Inbound | None, state: State, words: TextLookup
) -> Replayed:
    if inbound is None or not evolve.is_decision_current(state, decided):
        return Replayed(index, decided.cause, Outcome.VOID)
    if decided.rules != RULES_VERSION:
        return Replayed(index, decided.cause, Outcome.OTHER_RULES)
    again, whole = _again(decided, inbound, state, words)
    if codec.to_bytes(again) == codec.to_bytes(decided):
        return Replayed(index, decided.cause, Outcome.SAME)
    outcome = Outcome.DIFFERS if whole else Outcome.TEXT_ERASED
    return Replayed(index, decided.cause, outcome, again)


def _again(
    decided: Decided, inbound: Inbound, state: State, words: TextLookup
) -> tuple[Decided, bool]:
    """The decision as the rules make it today, and whether every text was available."""
    observed = decided.observed
    known = build_slice(state, (one.key for one in decided.based_on))
    look = look_at(inbound, known, observed.app)
    looked = read(look, words)
    situation = freeze(decided.cause, inbound, observed, known, looked)
    assert situation is not None, "every text of the look that is there was read"
    decision = decide(inbound, situation)
    again = replace(
        decided, policy=state.policy_hash, facts=decision.facts, actions=decision.actions
    )
    return again, len(looked.contents) == len(look.texts)


def _forget(inbounds: dict[str, Inbound], payload: Payload | None, state: State) -> None:
    """Drop the inbound of a cause once it is decided."""
    match payload:
        case Decided(cause) | Parked(cause) | Unparked(cause):
            if cause not in state.waiting:
                inbounds.pop(cause, None)
        case _:
            pass
