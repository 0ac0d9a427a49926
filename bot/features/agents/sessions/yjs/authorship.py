"""Decides which part of a client's update is accepted: its own new edits whose predecessors are here. This
module is pure.

A client that connects also sends what it got from others. That part is left to gossip, since it could be
forged.
"""

import re
from collections import defaultdict, deque
from collections.abc import Collection, Iterator, Sequence

from bot.basics.errors import UserMistake
from bot.basics.record import Record
from bot.basics.vocabulary import Duration, Instant
from bot.features.agents.sessions.yjs.document import SessionDocument
from bot.features.agents.sessions.yjs.ranges import IdRangeSet
from bot.features.agents.sessions.yjs.update import IMMUTABLE_NOTE_MESSAGE, YjsInsertion, YjsUpdate
from bot.record.session import Note
from bot.state.feature_tables.sessions import MAX_NOTE_CHARACTERS

MAX_CLOCK_SKEW = Duration(300_000)
"""How far a client's wall clock may be ahead of the replica's."""
_NOTE_KEY_PATTERN = re.compile(r"[\w.:-]{1,64}", re.ASCII)


class CheckedUpdate(Record):
    """The accepted part of a client's update, and what was left out of it."""

    accepted: YjsUpdate
    early: bool
    """Whether a part depends on edits that this replica lacks, so that the client has to send it again."""
    foreign: frozenset[int]
    """The other Yjs clients whose new edits the update contains."""
    deletes_notes: bool
    """Whether the update tried to delete notes. Those deletions were left out."""


def check_update(
    update: YjsUpdate, document: SessionDocument, agent_name: str, own_clients: Collection[int], now: Instant
) -> CheckedUpdate:
    """Validate a client's update against ``document``, and return the part that is accepted. Raises UserMistake.

    ``own_clients`` holds the Yjs client ids under which the agent may write.
    """
    clocks = defaultdict(int, document.clocks)
    new_insertions = [insertion for insertion in update.insertions if insertion.end > clocks[insertion.client]]
    own_insertions = [insertion for insertion in new_insertions if insertion.client in own_clients]
    note_ids = {(insertion.client, insertion.clock) for insertion in own_insertions if insertion.key is not None}
    for insertion in own_insertions:
        _validate_note(insertion, agent_name, now)
        if any(
            neighbor in document.note_ids or neighbor in note_ids
            for neighbor in (insertion.left, insertion.right)
            if neighbor
        ):
            raise UserMistake(IMMUTABLE_NOTE_MESSAGE)
    insertions = tuple(_sort_by_dependencies(own_insertions, clocks))
    deletions = document.deleted_ids.subtract_from(IdRangeSet(sorted(update.deletions)))
    inserted_as_deleted = IdRangeSet(
        (insertion.client, insertion.clock, insertion.end) for insertion in insertions if not insertion.content
    )
    known_deletions = inserted_as_deleted.subtract_from(
        (client, start, min(end, clocks[client])) for client, start, end in deletions
    )
    new_note_ranges = IdRangeSet((client, clock, clock + 1) for client, clock in note_ids)
    pad_deletions = new_note_ranges.subtract_from(document.note_ids.subtract_from(known_deletions))
    accepted = YjsUpdate(insertions, tuple(pad_deletions))
    _reject_split_surrogates(accepted, document)
    has_early_insertions = any(insertion.end > clocks[insertion.client] for insertion in own_insertions)
    return CheckedUpdate(
        accepted=accepted,
        early=has_early_insertions or any(end > clocks[client] for client, _, end in deletions),
        foreign=frozenset(insertion.client for insertion in new_insertions).difference(own_clients),
        deletes_notes=pad_deletions != known_deletions,
    )


def _validate_note(insertion: YjsInsertion, agent_name: str, now: Instant) -> None:
    """Raise UserMistake if ``insertion`` is a note with a wrong author, key, length or time."""
    if insertion.key is None:
        return
    owner, _, key_suffix = insertion.key.partition("/")
    note = insertion.content if isinstance(insertion.content, Note) else None
    if owner != agent_name or (note and note.by != agent_name):
        raise UserMistake(f"write in your own name: `by` is {agent_name}, and keys begin with {agent_name}/")
    if not _NOTE_KEY_PATTERN.fullmatch(key_suffix):
        raise UserMistake(f"a key is {agent_name}/ and up to 64 letters, digits, '.', ':', '-' and '_'")
    if note and (not note.text.strip() or len(note.text) > MAX_NOTE_CHARACTERS):
        raise UserMistake(f"a note has 1 to {MAX_NOTE_CHARACTERS:,} characters")
    if note and note.at > now + MAX_CLOCK_SKEW:
        raise UserMistake("`at` is in the future: use Date.now(), and check your clock")


def _reject_split_surrogates(update: YjsUpdate, document: SessionDocument) -> None:
    """Raise UserMistake if an edit splits a surrogate pair, since Yjs and pycrdt would then get different texts."""
    cuts = {(client, edge) for client, *edges in update.deletions for edge in edges}
    cuts.update(insertion.right for insertion in update.insertions if insertion.right)
    cuts.update((insertion.left[0], insertion.left[1] + 1) for insertion in update.insertions if insertion.left)
    new_halves = (half for insertion in update.insertions for half in insertion.low_surrogate_ids)
    if cuts & document.low_surrogate_ids or not cuts.isdisjoint(new_halves):
        raise UserMistake("an edit splits an emoji in the pad: insert and delete whole characters")


def _sort_by_dependencies(insertions: Sequence[YjsInsertion], clocks: defaultdict[int, int]) -> Iterator[YjsInsertion]:
    """Yield the insertions in dependency order, leaving out those whose predecessors are missing.

    ``clocks`` is advanced past each insertion that is yielded.
    """
    queues: defaultdict[int, deque[YjsInsertion]] = defaultdict(deque)
    for insertion in insertions:
        queues[insertion.client].append(insertion)
    ready_clients = [*queues]
    blocked_clients = defaultdict[int, list[int]](list)
    while ready_clients:
        queue = queues[client := ready_clients.pop()]
        while queue:
            if missing := [other for other, clock in queue[0].dependencies if clock >= clocks[other]]:
                blocked_clients[missing[0]].append(client)
                break
            if (insertion := queue.popleft()).end > clocks[client]:
                yield insertion.slice_by_clock(clocks[client], insertion.end)
                clocks[client] = insertion.end
                ready_clients += blocked_clients.pop(client, ())
