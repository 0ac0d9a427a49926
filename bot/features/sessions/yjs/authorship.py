"""Decides which part of a client's update is accepted: its own new edits whose predecessors are here. Pure.

A client that connects also sends what it got from others. That part is left to gossip, since it could be forged.
"""

import re
from collections import defaultdict, deque
from collections.abc import Collection, Iterator, Sequence

from bot.errors import UserMistake
from bot.features.sessions.yjs.document import Document
from bot.features.sessions.yjs.ranges import Ranges
from bot.features.sessions.yjs.update import UNCHANGED, Insertion, Update
from bot.frozen import dataclass
from bot.record.session import Note
from bot.state.feature_tables.sessions import MAX_NOTE_CHARACTERS
from bot.vocabulary import Duration, Instant

AHEAD = Duration(300_000)
"""How far a client's clock may be ahead."""
_KEY = re.compile(r"[\w.:-]{1,64}", re.ASCII)


@dataclass(frozen=True, slots=True)
class Checked:
    """``early``: a part depends on edits that this replica lacks, so the client has to send it again.

    ``foreign``: the other clients whose new edits the update has. ``deletes_notes``: it tried to; that was left out.
    """

    accepted: Update
    early: bool
    foreign: frozenset[int]
    deletes_notes: bool


def check(
    update: Update, document: Document, name: str, clients: Collection[int], now: Instant
) -> Checked:
    """``clients``: the ids under which ``name`` may write. Raises UserMistake."""
    clocks = defaultdict(int, document.clocks)
    new = [one for one in update.insertions if one.end > clocks[one.client]]
    own = [one for one in new if one.client in clients]
    keyed = {(one.client, one.clock) for one in own if one.key is not None}
    for one in own:
        _check_note(one, name, now)
        if any(near in document.keyed or near in keyed for near in (one.left, one.right) if near):
            raise UserMistake(UNCHANGED)
    insertions = tuple(_in_order(own, clocks))
    deletions = document.deleted.outside(Ranges(sorted(update.deletions)))
    gone = Ranges((one.client, one.clock, one.end) for one in insertions if not one.content)
    known = gone.outside((one, start, min(end, clocks[one])) for one, start, end in deletions)
    notes = Ranges((client, clock, clock + 1) for client, clock in keyed)
    in_pad = notes.outside(document.keyed.outside(known))
    accepted = Update(insertions, tuple(in_pad))
    _check_cuts(accepted, document)
    early = any(one.end > clocks[one.client] for one in own)
    return Checked(
        accepted=accepted,
        early=early or any(end > clocks[client] for client, _, end in deletions),
        foreign=frozenset(one.client for one in new).difference(clients),
        deletes_notes=in_pad != known,
    )


def _check_note(one: Insertion, name: str, now: Instant) -> None:
    if one.key is None:
        return
    owner, _, rest = one.key.partition("/")
    note = one.content if isinstance(one.content, Note) else None
    if owner != name or (note and note.by != name):
        raise UserMistake(f"write in your own name: `by` is {name}, and keys begin with {name}/")
    if not _KEY.fullmatch(rest):
        raise UserMistake(f"a key is {name}/ and up to 64 letters, digits, '.', ':', '-' and '_'")
    if note and (not note.text.strip() or len(note.text) > MAX_NOTE_CHARACTERS):
        raise UserMistake(f"a note has 1 to {MAX_NOTE_CHARACTERS:,} characters")
    if note and note.at > now + AHEAD:
        raise UserMistake("`at` is in the future: use Date.now(), and check your clock")


def _check_cuts(update: Update, document: Document) -> None:
    """Refuse an edit that splits a surrogate pair: Yjs and pycrdt would get different texts."""
    cuts = {(client, edge) for client, *edges in update.deletions for edge in edges}
    cuts.update(one.right for one in update.insertions if one.right)
    cuts.update((one.left[0], one.left[1] + 1) for one in update.insertions if one.left)
    new = (half for one in update.insertions for half in one.halves)
    if cuts & document.halves or not cuts.isdisjoint(new):
        raise UserMistake("an edit splits an emoji in the pad: insert and delete whole characters")


def _in_order(own: Sequence[Insertion], clocks: defaultdict[int, int]) -> Iterator[Insertion]:
    """The insertions in dependency order, as far as that is possible. Advances ``clocks``."""
    queues: defaultdict[int, deque[Insertion]] = defaultdict(deque)
    for one in own:
        queues[one.client].append(one)
    due = [*queues]
    blocked = defaultdict[int, list[int]](list)
    while due:
        queue = queues[client := due.pop()]
        while queue:
            if missing := [other for other, clock in queue[0].needs if clock >= clocks[other]]:
                blocked[missing[0]].append(client)
                break
            if (one := queue.popleft()).end > clocks[client]:
                yield one.part(clocks[client], one.end)
                clocks[client] = one.end
                due += blocked.pop(client, ())
