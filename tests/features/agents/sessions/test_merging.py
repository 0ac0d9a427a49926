"""Session documents converge however their updates are delivered, and nobody can write under another's name."""

import inspect
import sys
from collections.abc import Callable
from contextlib import suppress
from random import Random
from textwrap import dedent
from typing import Any

import pytest
from pycrdt import Array, Map

from bot.basics.errors import UserMistake
from bot.consensus.gossip.port import MAX_GOSSIP_ITEM_BYTES
from bot.features.agents.sessions.yjs import authorship
from bot.features.agents.sessions.yjs.document import SessionDocument
from bot.features.agents.sessions.yjs.edit import AcceptedEdit, EditContentEraser, unpack_edit
from bot.features.agents.sessions.yjs.update import YjsInsertion, YjsUpdate, decode_update, encode_update
from tests.features.agents.sessions.writers import (
    NOW,
    Writer,
    canonicalize_update,
    merge_into_new_document,
    snapshot_document,
)

pytestmark = pytest.mark.slow


def converges(seed: int) -> None:
    """Three writers move among three replicas, which get some updates of the others, late and twice."""
    dice, replicas, updates = Random(seed), [SessionDocument() for _ in range(3)], list[bytes]()
    writers = [Writer(name, dice.getrandbits(31)) for name in ("ada", "bob", "cy")]
    for _ in range(40):
        writer, replica = dice.choice(writers), dice.choice(replicas)
        for _ in range(dice.randrange(4)):
            writer.edit(dice)
        updates += writer.send(replica)
        writer.load(replica)
        for update in dice.sample(updates, min(2, len(updates))):
            dice.choice(replicas).add_update(update)
    alone = Writer("nobody", 1)
    for writer in writers:
        alone.doc.apply_update(writer.doc.get_update())
        updates += writer.send(merge_into_new_document(updates))
    for replica, writer in zip(replicas, writers, strict=True):
        for update in dice.sample(updates, len(updates)):
            replica.add_update(update)
        writer.load(replica)
        assert snapshot_document(replica) == snapshot_document(merge_into_new_document(updates))
        assert snapshot_document(replica)[:2] == (canonicalize_update(alone.doc.get_update()), str(alone.pad))
        assert snapshot_document(replica)[:2] == (canonicalize_update(writer.doc.get_update()), str(writer.pad))
        assert len(replica.notes) == sum(author.count for author in writers)


def nobody_forges(seed: int) -> None:
    dice, document, ada = Random(seed), SessionDocument(), Writer("ada", 1)
    for nth in range(12):
        ada.edit(dice)
        ada.note("hers")
        ada.send(document)
        eve = Writer("eve", dice.choice((1, 100 + nth, 100 + nth)))
        eve.load(document)
        eve.client, hers = 100 + nth, f"ada/{ada.count}"
        match dice.randrange(6):
            case 0:
                eve.note("forged", f"eve/{nth}", by="ada")
            case 1:
                eve.note("forged", f"ada/{ada.count + 1}")
            case 2:
                eve.note("forged", hers)
            case 3:
                del eve.notes[hers]
            case 4:
                eve.pad.insert(0, "mine")
            case _:
                over = YjsInsertion(eve.client, 0, 1, "x", left=(1, document.clocks[1] - 1))
                with suppress(UserMistake):
                    checked = authorship.check_update(YjsUpdate((over,)), document, "eve", {eve.client}, NOW)
                    document.add_update(encode_update(checked.accepted))
        clock = document.clocks[1]
        with suppress(UserMistake):
            eve.send(document)
        (reader := Writer("reader", 2)).load(document)
        assert (reader.notes.to_py(), document.clocks[1]) == (ada.notes.to_py(), clock)


def erasing_keeps_the_rest(seed: int) -> None:
    """Bob is offline meanwhile, and has the words."""
    dice, old, ada, bob = Random(seed), SessionDocument(), Writer("ada", 1), Writer("bob", 2)
    for _ in range(10):
        ada.edit(dice)
    ada.note("secret")
    ada.pad += "secret"
    updates = ada.send(old)
    bob.load(old)
    bob.pad += "B"
    erase = EditContentEraser(old.build_erasures([note for note in old.notes if note.text == "secret"], pad=True))
    ada.pad += "A"
    updates += ada.send(SessionDocument())  # to a replica that was cut off
    updates = [unpack_edit(erase(AcceptedEdit(NOW, "ada", update).to_bytes())).update for update in updates]
    updates += bob.send(new := merge_into_new_document(dice.sample(updates, len(updates))))
    bob.load(new)
    assert b"secret" not in b"".join((*updates, bob.doc.get_update()))
    assert (new.pad, str(bob.pad), len(bob.notes)) == ("AB", "AB", ada.count - 1)


def damaged_updates_do_no_harm(seed: int) -> None:
    """Not the pad's order: Yjs defines none for an insertion between two characters that never were neighbours."""
    dice, ada = Random(seed), Writer("ada", 1)
    for _ in range(12):
        ada.edit(dice)
    for _ in range(30):
        data, document = (bytearray(encode_update(decode_update(ada.doc.get_update()))), SessionDocument())
        data[dice.randrange(len(data))] = dice.choice((dice.randrange(256), dice.randrange(12)))
        with suppress(UserMistake):
            document.add_update(
                encode_update(authorship.check_update(decode_update(bytes(data)), document, "ada", {1}, NOW).accepted)
            )
        (reader := Writer("reader", 2)).load(document)
        assert sorted(str(reader.pad)) == sorted(document.pad)
        assert reader.doc.get_state() == document.encode_state_vector()


@pytest.mark.parametrize("seeds", [10, pytest.param(1_000, marks=pytest.mark.long)])
@pytest.mark.parametrize("holds", [converges, nobody_forges, erasing_keeps_the_rest, damaged_updates_do_no_harm])
def test_document_merge_property_holds_for_many_random_seeds(holds: Callable[[int], None], seeds: int) -> None:
    for seed in range(seeds):
        print("seed", seed)
        holds(seed)


def plant(monkeypatch: pytest.MonkeyPatch, function: Any, old: str, new: str) -> None:
    source, made = dedent(inspect.getsource(function)), dict[str, Any]()
    assert old in source
    exec(source.replace(old, new), vars(sys.modules[function.__module__]), made)
    monkeypatch.setattr(function, "__code__", made[function.__name__].__code__)


@pytest.mark.parametrize(
    ("holds", "function", "old", "new"),
    [
        (converges, SessionDocument.add_update, "ready_updates.append(heappop(waiting)[1])", "heappop(waiting)"),
        (converges, YjsInsertion.slice_by_clock, "(self.client, start - 1)", "self.left"),
        (converges, authorship.check_update, "tuple(pad_deletions)", "()"),
        (nobody_forges, authorship.check_update, " if insertion.client in own_clients", ""),
        (nobody_forges, authorship.check_update, "tuple(pad_deletions)", "tuple(known_deletions)"),
        (nobody_forges, authorship.check_update, "neighbor in document.note_ids or ", ""),
        (nobody_forges, authorship._validate_note, "owner != agent_name or ", ""),
        (nobody_forges, authorship._validate_note, " or (note and note.by != agent_name)", ""),
        (
            erasing_keeps_the_rest,
            EditContentEraser._erase_from_insertion,
            "if is_erased",
            "if is_erased or not insertion.key",
        ),
        (
            erasing_keeps_the_rest,
            EditContentEraser._erase_from_insertion,
            "if is_erased",
            "if is_erased and insertion.key",
        ),
    ],
)
def test_merge_properties_detect_an_injected_bug_within_ten_seeds(
    monkeypatch: pytest.MonkeyPatch, holds: Callable[[int], None], function: Any, old: str, new: str
) -> None:
    plant(monkeypatch, function, old, new)
    with pytest.raises(AssertionError):
        test_document_merge_property_holds_for_many_random_seeds(holds, 10)


@pytest.mark.parametrize(
    ("write", "said"),
    [
        (lambda ada: ada.note("x", kind="idea"), "kind is one of"),
        (lambda ada: ada.note("x", more=1), "a note is"),
        (lambda ada: ada.note("x", at=float("nan")), "a note is"),
        (lambda ada: ada.note("x", at=NOW * 2), "check your clock"),
        (lambda ada: ada.note("x" * 4_001), "4,000 characters"),
        (lambda ada: ada.note("x", "ada/a b"), "a key is"),
        (lambda ada: ada.notes.update({"ada/1": Map()}), "nested types"),
        (lambda ada: ada.pad.insert(0, "x", {"bold": True}), "without formats"),
        (lambda ada: ada.doc.get("notes2", type=Array).append(1), "Y.Map `notes`"),
    ],
)
def test_invalid_notes_and_unsupported_yjs_content_are_refused(write: Any, said: str) -> None:
    write(ada := Writer("ada", 1))
    with pytest.raises(UserMistake, match=said):
        ada.check(SessionDocument())


@pytest.mark.long
def test_a_large_update_is_split_for_gossip() -> None:
    ada = Writer("ada", 2**52)
    ada.pad += "a" + "😀" * 100_000
    for _ in range(20):
        ada.note("😀" * 4_000)
    updates = ada.send(SessionDocument())
    assert max(map(len, updates)) < MAX_GOSSIP_ITEM_BYTES - 100
    assert (merge_into_new_document(updates[::-1]).pad, len(merge_into_new_document(updates).notes)) == (
        str(ada.pad),
        20,
    )


@pytest.mark.parametrize(
    "update",
    [
        YjsUpdate((), ((1, 1, 2),)),
        YjsUpdate((), ((1, 4, 5),)),
        YjsUpdate((YjsInsertion(2, 0, 1, "x", None, (1, 1), (1, 2)),)),
    ],
)
def test_an_edit_inside_of_an_emoji_is_refused(update: YjsUpdate) -> None:
    document = merge_into_new_document([encode_update(YjsUpdate((YjsInsertion(1, 0, 6, "a😀😀b"),)))])
    with pytest.raises(UserMistake, match="whole characters"):
        authorship.check_update(update, document, "bob", {2}, NOW)
