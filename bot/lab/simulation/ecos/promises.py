"""Checks ecos's promises in one run: compares the agreed log, the state of every replica, and GitHub.

P1 what was answered 202 is in the log · P2 decided once · P3 shown once · P4 only the leader writes · P5 one state.
``drafts.py`` checks drafts and bodies.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping

from bot.basics.vocabulary import Index
from bot.consensus.quorum import NodeId
from bot.github.writes.marker import build_reply_marker, find_marker, is_roll_up_marker
from bot.lab.sandbox.model.records import Comment
from bot.lab.sandbox.world import World
from bot.lab.simulation.ecos import drafts
from bot.lab.simulation.ecos.github import APP_ID
from bot.lab.simulation.ecos.watch import Watch
from bot.lab.simulation.result import Violation
from bot.orchestrator.decide.replay import ReplayOutcome, replay_decisions
from bot.record import codec
from bot.record.action import Reply, Restore, WithdrawOwnComment, make_action_id
from bot.record.entry import CommittedEntry
from bot.record.payload import Attempting, Decided, Done, Payload, Received, make_webhook_cause
from bot.record.text import TextLookup
from bot.state.model import State
from bot.state.snapshot import compute_state_hash


def broken(agreed: list[CommittedEntry], world: World, watch: Watch, words: TextLookup) -> Iterator[Violation]:
    """Check a run without pending work. Of P5, only that each decision is the same when it is made again."""
    payloads = [codec.decode(one.entry) for one in agreed if one.first]
    received = {one.entry.key for one in agreed if one.entry.kind == codec.get_kind_name(Received)}
    for guid in watch.accepted:
        if make_webhook_cause(APP_ID, guid) not in received:
            yield Violation("P1", f"{guid} was answered 202 and is not in the log")
    outcomes = list(replay_decisions(agreed, words))
    held = {one.index for one in outcomes if one.outcome is not ReplayOutcome.VOID}
    at = dict(_decisions(agreed, held))
    decisions = list(at.values())
    for cause, count in Counter(decided.cause for decided in decisions).items():
        if count > 1:
            yield Violation("P2", f"{cause} is decided {count} times")
    for cause in received - {decided.cause for decided in decisions}:
        yield Violation("P2", f"{cause} was received and never decided")
    yield from _shown_once(payloads, decisions, world)
    yield from drafts.broken(at, watch.crews, world, words)
    for late in watch.late:
        yield Violation("P4", late)
    for one in outcomes:
        if one.outcome is ReplayOutcome.DIFFERS:
            yield Violation("P5", f"decision {one.index} is made otherwise when it is made again")


def differing(states: Mapping[NodeId, State]) -> Iterator[Violation]:
    """P5: replicas that have applied the same entries have the same state."""
    hashes: dict[Index, tuple[NodeId, str]] = {}
    for name, state in states.items():
        mine = compute_state_hash(state)
        other, known = hashes.setdefault(state.applied_index, (name, mine))
        if known != mine:
            yield Violation("P5", f"{name} and {other} differ at {state.applied_index}")


def _shown_once(payloads: list[Payload], decisions: list[Decided], world: World) -> Iterator[Violation]:
    taken_back = {
        action.comment for decided in decisions for action in decided.actions if isinstance(action, WithdrawOwnComment)
    }
    receipts = [one for one in payloads if isinstance(one, Done)]
    # a reply to a mistake that was corrected in time ends without a comment
    gone = {build_reply_marker(one.action) for one in receipts if one.comment in {None, *taken_back}}
    # an edit that cannot be put back gets a notice instead
    commented = {one.action for one in receipts if one.comment is not None}
    promised = {
        build_reply_marker(make_action_id(decided.cause, nth))
        for decided in decisions
        for nth, action in enumerate(decided.actions)
        if isinstance(action, Reply)
        or (isinstance(action, Restore) and make_action_id(decided.cause, nth) in commented)
    }
    own = list(_own(world))
    marks = [mark for mark in (find_marker(one.body) for one in own) if mark and "reply" in mark]
    shown = Counter(marks)
    for mark in sorted(promised - gone):
        if shown[mark] != 1:
            yield Violation("P3", f"{mark} stands {shown[mark]} times on GitHub")
    for mark in sorted(shown.keys() - promised):
        yield Violation("P3", f"{mark} stands on GitHub, and nobody promised it")
    attempted = {build_reply_marker(one.action) for one in payloads if isinstance(one, Attempting)}
    for mark in sorted(shown.keys() - attempted):
        yield Violation("P3", f"{mark} was written without an attempt in the log")
    roll_ups = Counter(str(one.on) for one in own if is_roll_up_marker(find_marker(one.body)))
    for where, count in roll_ups.items():
        if count > 1:
            yield Violation("P3", f"{where} bears {count} roll-ups")


def _decisions(agreed: Iterable[CommittedEntry], held: set[Index]) -> Iterator[tuple[Index, Decided]]:
    for one in agreed:
        if one.entry.index in held:
            payload = codec.decode(one.entry)
            if isinstance(payload, Decided):
                yield one.entry.index, payload


def _own(world: World) -> Iterator[Comment]:
    app = world.store.app.user
    return (one for one in world.store.comments.values() if one.author == app)
