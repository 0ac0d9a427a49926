"""The event log stays readable for ever: every value round-trips, and old formats decode to today's types.

``REWRITE=1`` writes the golden file of a kind that has none yet, and never touches an existing one.
"""

import os
import re
import subprocess
import sys
from copy import replace
from pathlib import Path
from typing import Any, get_args

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from msgspec.structs import fields

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import CommentId, Index, Instant, IssueId, ReplicaId, RepoId, Term, TextId
from bot.features.plans.drafts.details import DraftCommentSeen, DraftEditedByPerson, SectionEnd, SectionEnded
from bot.features.plans.native.facts import MirrorEnded
from bot.features.plans.rollup.comment_pin import CommentPinEnd, CommentPinEnded
from bot.record import codec, upcasters
from bot.record import kind as kinds
from bot.record.action import React, Reaction
from bot.record.codec import KindTaggedJson
from bot.record.detail import Details
from bot.record.entry import Entry
from bot.record.inbound import Inbound
from bot.record.kind import KIND_BY_CLASS, kind
from bot.record.link import MirrorEnd
from bot.record.observed import DecisionObservations, MissingAppPermissions, RelationPresenceSeen
from bot.record.payload import Decided, Parked, Payload, TermStarted
from bot.record.text import Place
from tests.record.nouns import EXTENSIBLE_BASES, RECORD_TYPES, build_filled_value, build_value_strategy

GOLDEN = Path(__file__).parent / "golden"
ROOT = Path(__file__).parents[2]
READ_AND_WRITE = """
import sys
from pathlib import Path
from bot.features.feature_list import register_features
from bot.record import codec

register_features()
for file in Path(sys.argv[1]).glob("*.json"):
    kind, _, before = file.stem.partition(".")
    noun = codec.from_bytes(kind, file.read_bytes())
    assert codec.get_kind_name(type(noun)) == kind, file
    assert before or codec.to_bytes(noun) + b"\\n" == file.read_bytes(), file
parked = codec.from_bytes("parked", b'{"cause":"c","reason":"r"}')
print(f"{type(parked).__name__}, and all is as it was")
"""
BARE: dict[str, dict[str, Any]] = {
    "done": {"details": Details()},
    "decided": {"observed": replace(build_filled_value(DecisionObservations), details=Details())},
}
ROCKET = React(IssueId(RepoId(1), 2), CommentId(3), Reaction.ROCKET)


def entry(kind: str, payload: bytes) -> Entry:
    return Entry(Index(7), Term(1), kind, "key", payload, Instant(0))


@pytest.mark.long
@pytest.mark.parametrize("noun", RECORD_TYPES, ids=codec.get_kind_name)
@settings(max_examples=settings().max_examples // 4)
@given(data=st.data())
def test_every_record_type_round_trips_through_the_codec(noun: type, data: st.DataObject) -> None:
    value = data.draw(build_value_strategy(noun))
    written = codec.to_bytes(value)

    assert codec.from_bytes(codec.get_kind_name(noun), written) == value
    assert codec.untag_record(codec.tag_record(value)) == value
    assert codec.to_bytes(codec.from_bytes(codec.get_kind_name(noun), written)) == written


def test_every_record_kind_has_a_golden_file() -> None:
    there = {file.stem for file in GOLDEN.glob("*.json") if "." not in file.stem}
    if os.environ.get("REWRITE"):
        for noun in RECORD_TYPES:
            if (kind := codec.get_kind_name(noun)) not in there:
                written = codec.to_bytes(build_filled_value(noun))
                (GOLDEN / f"{kind}.json").write_bytes(written + b"\n")
        return
    assert there == set(KIND_BY_CLASS.values())


@pytest.mark.parametrize("noun", RECORD_TYPES, ids=codec.get_kind_name)
def test_filled_example_record_sets_every_field_and_round_trips(noun: type) -> None:
    value = build_filled_value(noun)

    assert codec.from_bytes(codec.get_kind_name(noun), codec.to_bytes(value)) == value
    assert None not in [getattr(value, field.name) for field in fields(noun)]


@pytest.mark.parametrize("file", sorted(GOLDEN.glob("*.json")), ids=lambda file: file.stem)
def test_golden_file_decodes_and_current_format_reencodes_to_the_same_bytes(file: Path) -> None:
    """When a field comes later, the old file stays as ``kind.before.json``, which is only read, beside a new one."""
    kind, _, before = file.stem.partition(".")
    written = file.read_bytes().rstrip(b"\n")
    noun = codec.from_bytes(kind, written)

    assert codec.get_kind_name(type(noun)) == kind
    assert before or codec.to_bytes(noun) == written


def test_feature_specific_fields_of_old_entries_decode_as_details() -> None:
    done = codec.from_bytes("done", (GOLDEN / "done.before-4.json").read_bytes())
    decided = codec.from_bytes("decided", (GOLDEN / "decided.before-8.json").read_bytes())

    assert done.details == Details(
        MirrorEnded(MirrorEnd.MADE), CommentPinEnded(CommentPinEnd.PINNED), SectionEnded(SectionEnd.WRITTEN)
    )
    assert decided.observed.details == Details(
        RelationPresenceSeen(True),
        DraftEditedByPerson(TextId("words")),
        MissingAppPermissions(("words",), ("words",)),
        replace(
            build_filled_value(DraftCommentSeen), listed_items=(), trimmed=None, engine=None, gaps=None, answers=()
        ),
    )


@pytest.mark.parametrize("kind", ["done", "decided"])
def test_old_entry_without_feature_fields_decodes_the_same_by_fast_path_and_upcasters(
    kind: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    written = codec.to_bytes(replace(build_filled_value(kinds.CLASS_BY_KIND[kind]), **BARE[kind]))
    plain, (head, tail) = upcasters.NO_OP_MARKERS[kind, 1], written.split(b'"details":[]')
    old = head.replace(b'{"version":2,', b"{") + plain + tail
    at_once = codec.from_bytes(kind, old)
    monkeypatch.setattr(upcasters, "NO_OP_MARKERS", {})

    assert codec.to_bytes(at_once) == written
    assert codec.from_bytes(kind, old) == at_once


@pytest.mark.parametrize(
    ("kind", "released"),
    [
        ("draft-asked", 2),
        ("draft-settled", 1),
        ("draft-failed", 1),
        ("auto-update-refused", 1),
        ("crew-reported", 1),
        ("drafted", 1),
        ("work-refused", 1),
        ("merge-accepted", 3),
        ("merge-listed", 3),
        ("merge-refused", 3),
        ("merge-unconfirmed", 1),
        ("plan-outlook-changed", 1),
        ("plan-outlook-read", 1),
    ],
)
def test_record_kind_with_new_enum_values_has_a_higher_version_than_the_last_release(kind: str, released: int) -> None:
    assert codec.tag_record(build_filled_value(kinds.CLASS_BY_KIND[kind])).version > released


def test_every_record_type_is_registered_and_duplicate_kinds_are_rejected() -> None:
    closed = {noun for union in (Payload, Inbound) for noun in get_args(union)} - {*EXTENSIBLE_BASES}
    assert closed <= {*RECORD_TYPES}
    with pytest.raises(ValueError, match="'react' is the kind of React already"):
        kind("react")(Place)
    with pytest.raises(ValueError, match="React is of the kind 'react' already"):
        kind("respond")(React)


@pytest.mark.long
def test_renaming_record_classes_does_not_change_the_log_format(tmp_path: Path) -> None:
    """In a copy of the project, where each noun's class has another name."""
    names = re.compile(rf"\b({'|'.join(noun.__name__ for noun in RECORD_TYPES)})\b")
    for file in (ROOT / "bot").rglob("*.py"):
        copy = tmp_path / file.relative_to(ROOT)
        copy.parent.mkdir(parents=True, exist_ok=True)
        copy.write_text(names.sub(r"Renamed\1", file.read_text("utf-8")), "utf-8")
    ended = subprocess.run(
        [sys.executable, "-c", READ_AND_WRITE, GOLDEN],
        cwd=tmp_path,
        env=os.environ | {"PYTHONPATH": str(tmp_path)},
        capture_output=True,
        text=True,
        check=False,
    )

    assert (ended.stdout, ended.stderr) == ("RenamedParked, and all is as it was\n", "")


def test_decoding_an_unknown_kind_raises_a_newer_ecos_error() -> None:
    with pytest.raises(BrokenInvariant, match="newer ecos"):
        codec.decode(entry("moon-observed", b"{}"))


@pytest.mark.parametrize(
    ("old", "new"),
    [
        (b'{"version":2,', b'{"version":21,'),
        (b'"facts":[]', b'"facts":[{"kind":"moon-observed","data":{}}]'),
        (b'"details":[]', b'"details":[{"kind":"moon-observed","data":{}}]'),
    ],
)
def test_decoding_a_decision_with_unknown_version_or_parts_raises_a_newer_ecos_error(old: bytes, new: bytes) -> None:
    observed = replace(build_filled_value(DecisionObservations), details=Details())
    written = codec.to_bytes(replace(build_filled_value(Decided), observed=observed, facts=(), actions=()))

    with pytest.raises(BrokenInvariant, match="newer ecos"):
        codec.decode(entry("decided", written.replace(old, new)))


@pytest.mark.parametrize("garbage", [b"", b"{", b'{"cause":1}', b'{"cause":"\xff"}'])
def test_error_for_a_corrupt_log_entry_names_its_index_and_kind(garbage: bytes) -> None:
    with pytest.raises(BrokenInvariant, match="entry 7 is no parked"):
        codec.decode(entry("parked", garbage))


def test_loading_json_of_the_wrong_shape_raises() -> None:
    with pytest.raises(BrokenInvariant, match="no Parked"):
        codec.decode_document(Parked, b"[]")


def test_term_started_entry_decodes_without_a_payload() -> None:
    started = Entry(Index(1), Term(4), "term-started", "replica-1", b"", Instant(0))

    assert codec.decode(started) == TermStarted(Term(4), ReplicaId("replica-1"))


def test_encoded_log_proposal_carries_kind_key_and_payload() -> None:
    proposal = codec.encode_as_proposal(Parked("cause", "why"), "key")

    assert codec.decode(entry(proposal.kind, proposal.payload)) == Parked("cause", "why")
    assert (proposal.kind, proposal.key, proposal.texts) == ("parked", "key", ())


@pytest.fixture
def later(monkeypatch: pytest.MonkeyPatch) -> None:
    """An ecos whose ``react`` and ``parked`` changed twice: both were spelled otherwise in versions 1 and 2."""

    def renamed(old: str, new: str) -> upcasters.UpcastStep:
        def step(document: dict[str, Any]) -> dict[str, Any]:
            return {new if name == old else name: value for name, value in document.items()}

        return step

    monkeypatch.setattr(upcasters, "VERSIONS", {"react": 3, "parked": 3})
    monkeypatch.setattr(
        upcasters,
        "STEPS",
        {
            ("react", 1): renamed("smiley", "emoji"),
            ("react", 2): renamed("emoji", "reaction"),
            ("parked", 1): renamed("because", "why"),
            ("parked", 2): renamed("why", "reason"),
        },
    )


@pytest.mark.usefixtures("later")
@pytest.mark.parametrize(
    ("spelling", "head"), [("smiley", b"{"), ("emoji", b'{"version":2,'), ("reaction", b'{"version":3,')]
)
def test_record_of_an_old_version_is_upcast_through_each_later_version(spelling: str, head: bytes) -> None:
    rest = b'"item":{"repo":1,"number":2},"comment":3,"%s":"rocket"}' % spelling.encode()

    assert codec.from_bytes("react", head + rest) == ROCKET


@pytest.mark.usefixtures("later")
@pytest.mark.parametrize("spelled", [b'{"cause":"c","because":"r"}', b'{"version":2,"cause":"c","why":"r"}'])
def test_log_entry_of_an_old_version_is_upcast_through_each_later_version(spelled: bytes) -> None:
    assert codec.decode(entry("parked", spelled)) == Parked("c", "r")


@pytest.mark.usefixtures("later")
def test_record_above_version_one_is_encoded_with_its_version() -> None:
    assert codec.tag_record(ROCKET).version == 3
    assert codec.to_bytes(Parked("c", "r")) == b'{"version":3,"cause":"c","reason":"r"}'
    assert codec.decode(entry("parked", codec.to_bytes(Parked("c", "r")))) == Parked("c", "r")


def test_decoding_an_unknown_version_raises_a_newer_ecos_error() -> None:
    with pytest.raises(BrokenInvariant, match="parked version 2 was written by a newer ecos"):
        codec.decode(entry("parked", b'{"version":2,"cause":"c","why":"r"}'))
    with pytest.raises(BrokenInvariant, match="newer ecos"):
        codec.untag_record(KindTaggedJson("react", codec.tag_record(ROCKET).data, 2))


def test_no_record_type_has_an_attribute_named_version() -> None:
    assert not any(hasattr(noun, "version") for noun in RECORD_TYPES)
