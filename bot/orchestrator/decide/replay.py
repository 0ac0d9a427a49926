"""Makes every decision of a log again, from the log and the side table, and compares the results.

Pure, and asks GitHub nothing: what a decision knew from outside is stored with it. A different result means that a rule
read something that it must not read, or was changed without a new ``RULES_VERSION``.
"""

from collections.abc import Iterable, Iterator
from copy import replace
from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import Index
from bot.orchestrator.inputs.situation import build_situation_if_current, build_text_request
from bot.orchestrator.inputs.text_parsing import fetch_and_parse_texts
from bot.orchestrator.rules.ruleset import RULES_VERSION, decide
from bot.record import codec
from bot.record.entry import CommittedEntry
from bot.record.inbound import Inbound
from bot.record.payload import Decided, Parked, Payload, Received, Unparked
from bot.record.text import TextLookup
from bot.state.fold import evolve
from bot.state.model import State
from bot.state.slice import build_slice


class ReplayOutcome(StrEnum):
    """How a replayed decision compares with the one in the log."""

    SAME = "same"
    """Facts and actions are those of the log, byte for byte."""
    DIFFERS = "differs"
    TEXT_ERASED = "not replayable: erased"
    """A text that was read then is erased, and the result without it differs."""
    OTHER_RULES = "other-rules-version"
    VOID = "void"
    """The decision had no effect: its inputs had changed, or its cause was decided already."""


class ReplayResult(Record):
    """The result of replaying the decision at ``index``."""

    index: Index
    cause: str
    outcome: ReplayOutcome
    now: Decided | None = None
    """The decision as the current rules make it, if that differs."""


def replay_decisions(entries: Iterable[CommittedEntry], words: TextLookup) -> Iterator[ReplayResult]:
    """Decide again every decision among ``entries``, which must start at the beginning of the log and have no gaps."""
    state = State()
    inbounds: dict[str, Inbound] = {}
    for committed in entries:
        payload = codec.decode(committed.entry) if committed.first else None
        if isinstance(payload, Received):
            inbounds[committed.entry.key] = payload.inbound
        if isinstance(payload, Decided):
            yield _replay_decision(payload, committed.entry.index, inbounds.get(payload.cause), state, words)
        state = evolve.fold_decoded_entry(state, committed, payload)
        _forget_decided_inbound(inbounds, payload, state)


def _replay_decision(
    decided: Decided, index: Index, inbound: Inbound | None, state: State, words: TextLookup
) -> ReplayResult:
    """Make one logged decision again, and compare the result with it."""
    if inbound is None or not evolve.is_decision_current(state, decided):
        return ReplayResult(index, decided.cause, ReplayOutcome.VOID)
    if decided.rules != RULES_VERSION:
        return ReplayResult(index, decided.cause, ReplayOutcome.OTHER_RULES)
    new_decision, has_all_texts = _decide_again(decided, inbound, state, words)
    if codec.to_bytes(new_decision) == codec.to_bytes(decided):
        return ReplayResult(index, decided.cause, ReplayOutcome.SAME)
    outcome = ReplayOutcome.DIFFERS if has_all_texts else ReplayOutcome.TEXT_ERASED
    return ReplayResult(index, decided.cause, outcome, new_decision)


def _decide_again(decided: Decided, inbound: Inbound, state: State, words: TextLookup) -> tuple[Decided, bool]:
    """Return the decision as the current rules make it, and whether every text was still available."""
    observed = decided.observed
    state_slice = build_slice(state, (key_read.key for key_read in decided.based_on))
    text_request = build_text_request(inbound, state_slice, observed.app)
    parsed_texts = fetch_and_parse_texts(text_request, words)
    situation = build_situation_if_current(decided.cause, inbound, observed, state_slice, parsed_texts)
    assert situation is not None, "each stored text of the observation was read"
    decision = decide(inbound, situation)
    new_decision = replace(decided, policy=state.policy_hash, facts=decision.facts, actions=decision.actions)
    return new_decision, len(parsed_texts.contents) == len(text_request.texts)


def _forget_decided_inbound(inbounds: dict[str, Inbound], payload: Payload | None, state: State) -> None:
    """Drop the inbound of a cause once it is decided."""
    match payload:
        case Decided(cause) | Parked(cause) | Unparked(cause):
            if cause not in state.waiting_causes:
                inbounds.pop(cause, None)
        case _:
            pass
