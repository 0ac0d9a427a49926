"""Encodes the payloads of log entries as bytes, and decodes them. This module defines the format of the log.

Every value of a union is written as ``{"kind": …, "data": …}``, with a ``"version"`` if that is above 1.
Everything else is plain JSON with named fields. An entry's own document begins with its ``"version"`` if that
is above 1. Equal values give equal bytes on every machine. Nothing here decides or checks rules.
"""

from collections.abc import Callable, Iterable
from operator import attrgetter
from typing import Any, Union, get_args

import msgspec

from bot.basics.errors import BrokenInvariant, NewerLedger
from bot.basics.registry import cache_until_registries_change
from bot.basics.vocabulary import IssueId, ReplicaId, TextId
from bot.record import upcasters
from bot.record.action import Actions, Reply
from bot.record.detail import Details
from bot.record.entry import Entry, Proposal
from bot.record.fact import TerminalCommandAnswered
from bot.record.kind import ALL_KINDS, CLASS_BY_KIND, KIND_BY_CLASS
from bot.record.observed import DecisionObservations
from bot.record.payload import Decided, Payload, Read, Received, TermStarted, TextsErased
from bot.record.plain import convert_text
from bot.record.text import Text


class KindTaggedJson(msgspec.Struct, omit_defaults=True):
    """A value of a union as it is stored: its kind, its JSON that is not decoded yet, and its version."""

    kind: str
    data: msgspec.Raw
    version: int = 1


class ReplyWire(msgspec.Struct, omit_defaults=True):
    """The stored format of a ``Reply``."""

    item: IssueId
    messages: tuple[KindTaggedJson, ...]
    mistaken: tuple[str, ...] = ()
    folds: bool = False
    was_posted: bool = False
    counted: tuple[str, ...] = ()


class TerminalCommandAnsweredWire(msgspec.Struct):
    """The stored format of an ``TerminalCommandAnswered``."""

    messages: tuple[KindTaggedJson, ...]


class ReceivedWire[TaggedT](msgspec.Struct):
    """The stored format of a ``Received``.

    ``TaggedT`` is the type of a union's value: :class:`KindTaggedJson`, or a struct that is decoded with the document.
    """

    inbound: TaggedT


class DecidedWire[TaggedT](msgspec.Struct, gc=False):
    """The stored format of a ``Decided``."""

    cause: str
    based_on: tuple[Read, ...]
    observed: DecisionObservations
    policy: str
    rules: int
    facts: tuple[TaggedT, ...]
    actions: tuple[TaggedT, ...]


_VERSION_PREFIX = b'{"version":'
"""The first bytes of an entry whose version is above 1. No type has a field called ``version``."""


_TERM_STARTED_KIND = KIND_BY_CLASS[TermStarted]
_ERASED_KIND = KIND_BY_CLASS[TextsErased]
_DECIDED_KIND = KIND_BY_CLASS[Decided]
CURRENT_DECISION_PREFIX = b"%s%d," % (_VERSION_PREFIX, upcasters.get_current_version(_DECIDED_KIND))
"""The first bytes of a decision of the current version.

Nearly half of all entries begin with them, so a replay compares these bytes instead of parsing the version.
"""
_NO_DETAILS = Details()


def _encode_other_type(value: Any) -> tuple[KindTaggedJson, ...] | str:
    """Encode ``Details`` or ``Actions`` as tagged values, and a template's text as a string.

    This is msgspec's hook for the types that it does not know.
    """
    if not isinstance(value, Details | Actions):
        return convert_text(value)
    return _tag_all(value) if value else ()


def _decode_details_or_actions(shape: type, value: Any) -> Details | Actions:
    """Decode tagged values as ``Details`` or ``Actions``. This is msgspec's hook for the types that it does
    not know.
    """
    if shape is Actions:
        return Actions(*_untag_all(_decode_tagged(_encoder.encode(value))))
    assert shape is Details, f"no noun holds a {shape.__name__}"
    return Details(*_untag_all(_decode_tagged(_encoder.encode(value)))) if value else _NO_DETAILS


_encoder = msgspec.json.Encoder(order="deterministic", enc_hook=_encode_other_type)
_decode_reply = msgspec.json.Decoder(ReplyWire).decode
_decode_answered = msgspec.json.Decoder(TerminalCommandAnsweredWire).decode
_decode_tagged = msgspec.json.Decoder(tuple[KindTaggedJson, ...]).decode
_decode_any = msgspec.json.Decoder().decode


def get_kind_name(record_type: type) -> str:
    """Return the name that a class has in the log, such as ``item-observed`` for ``ItemObserved``."""
    return KIND_BY_CLASS[record_type]


def encode_as_proposal(payload: Payload, key: str, texts: tuple[Text, ...] = ()) -> Proposal:
    """Encode ``payload`` as a proposal for the log, under ``key`` and with the texts that it refers to."""
    return Proposal(get_kind_name(type(payload)), key, to_bytes(payload), texts)


def decode(entry: Entry) -> Payload:
    """Decode the payload of a log entry. Raises BrokenInvariant if this version of ecos cannot read it.

    The consensus engine writes ``term-started`` itself, with all data in the entry's term and key.
    """
    kind = entry.kind
    data = entry.payload
    if kind == _TERM_STARTED_KIND:
        return TermStarted(entry.term, ReplicaId(entry.key))
    try:
        is_current_decision = kind == _DECIDED_KIND and data.startswith(CURRENT_DECISION_PREFIX)
        payload: Payload = _get_decoder(kind)(data) if is_current_decision else from_bytes(kind, data)
    except (msgspec.MsgspecError, ValueError) as error:
        raise BrokenInvariant(f"entry {entry.index} is no {entry.kind}: {error}") from error
    return payload


def list_erased_texts(entry: Entry) -> tuple[TextId, ...]:
    """Return the ids of the texts that are erased once ``entry`` is committed. The code that keeps the side
    table uses this.
    """
    if entry.kind != _ERASED_KIND:
        return ()
    payload = decode(entry)
    assert isinstance(payload, TextsErased)
    return payload.texts


def to_bytes(record: Any) -> bytes:
    """Encode ``record`` as canonical JSON, so that equal values give equal bytes."""
    version = upcasters.get_current_version(get_kind_name(type(record)))
    opening = b"{" if version == 1 else b"%s%d," % (_VERSION_PREFIX, version)
    return opening + _encoder.encode(_to_wire(record))[1:]


def from_bytes(kind: str, data: bytes) -> Any:
    """Decode the value of ``kind`` that :func:`to_bytes` encoded as ``data``."""
    version = int(data[len(_VERSION_PREFIX) : data.index(b",")]) if data.startswith(_VERSION_PREFIX) else 1
    return _decode_versioned(kind, data, version)


def tag_record(record: Any) -> KindTaggedJson:
    """Encode ``record`` together with its kind and version, so that it can be part of another document."""
    kind = get_kind_name(type(record))
    return KindTaggedJson(kind, msgspec.Raw(_encoder.encode(_to_wire(record))), upcasters.get_current_version(kind))


def untag_record(tagged: KindTaggedJson) -> Any:
    """Decode the record that :func:`tag_record` encoded, and convert it to the current version."""
    return _decode_versioned(tagged.kind, tagged.data, tagged.version)


def tag_document(kind: str, document: Any) -> KindTaggedJson:
    """Encode a document that has no registered kind under the label ``kind``, so that it can be part of another one."""
    return KindTaggedJson(kind, msgspec.Raw(_encoder.encode(document)))


def encode_document(document: Any) -> bytes:
    """Encode a document of plain values, records and :class:`KindTaggedJson` values as canonical JSON."""
    return _encoder.encode(document)


def decode_document[DocumentT](shape: type[DocumentT], data: bytes | msgspec.Raw) -> DocumentT:
    """Decode a document of type ``shape`` that :func:`encode_document` or :func:`tag_document` wrote.

    Raises BrokenInvariant for any other bytes.
    """
    try:
        return msgspec.json.decode(data, type=shape, dec_hook=_decode_details_or_actions)
    except (msgspec.MsgspecError, UnicodeDecodeError) as error:
        raise BrokenInvariant(f"these bytes are no {shape.__name__}: {error}") from error


def _decode_versioned(kind: str, data: bytes | msgspec.Raw, version: int) -> Any:
    """Decode ``data`` as a record of ``kind``, after converting it if it has an older ``version``."""
    decode_kind = _get_decoder(kind)
    if version != upcasters.get_current_version(kind) and upcasters.needs_upcast(kind, version, bytes(data)):
        data = _encoder.encode(upcasters.upcast(kind, version, _decode_any(data)))
    return decode_kind(data)


@cache_until_registries_change
def _get_decoder(kind: str) -> Callable[[bytes | msgspec.Raw], Any]:
    """Return the function that decodes the current version of ``kind``. Raises NewerLedger for an unknown kind."""
    if kind not in CLASS_BY_KIND and kind not in ALL_KINDS.rows:
        raise NewerLedger(f"the log holds a {kind!r},")
    match kind:
        case "reply":
            return lambda data: _reply_from_wire(_decode_reply(data))
        case "operator-answered":
            return lambda data: _terminal_answer_from_wire(_decode_answered(data))
        case "received":
            return _make_single_pass_decoder(ReceivedWire, _received_from_wire)
        case "decided":
            return _make_single_pass_decoder(DecidedWire, _decided_from_wire)
        case _:
            return make_decoder(CLASS_BY_KIND[kind])


def make_decoder(shape: Any) -> Callable[[bytes | msgspec.Raw], Any]:
    """Return a function that decodes JSON as ``shape``, including any ``Details`` and ``Actions`` in it."""
    return msgspec.json.Decoder(shape, dec_hook=_decode_details_or_actions).decode


def _make_single_pass_decoder(
    shape: Any, build_payload: Callable[[Any, Callable[[Any], Any]], Any]
) -> Callable[[bytes | msgspec.Raw], Any]:
    """Return a decoder that reads ``shape`` and its tagged values in one pass, which takes half the time.

    ``build_payload`` builds the payload from the result and a function that unwraps a value. If any value has
    an older or newer version, each value is decoded separately.
    """
    decode_in_one_pass = make_decoder(shape[build_tagged_union()])
    decode_lazily = make_decoder(shape[KindTaggedJson])

    def decode_payload(data: bytes | msgspec.Raw) -> Any:
        try:
            return build_payload(decode_in_one_pass(data), unwrap_tagged)
        except msgspec.ValidationError:
            return build_payload(decode_lazily(data), untag_record)

    return decode_payload


@cache_until_registries_change
def build_tagged_union() -> Any:
    """Return a union with one struct for each nested kind that is at version 1, which msgspec decodes in one pass.

    Each struct is like :class:`KindTaggedJson`, but its ``data`` is decoded together with the document.
    """
    record_types = {
        kind: CLASS_BY_KIND[kind] for kind in ALL_KINDS.rows if CLASS_BY_KIND[kind] not in get_args(Payload)
    }
    structs = tuple(
        _define_tagged_struct(kind, record_type)
        for kind, record_type in record_types.items()
        if upcasters.get_current_version(kind) == 1
    )
    return Union[structs]  # noqa: UP007 the union is built at run time


def _define_tagged_struct(kind: str, record_type: type) -> type:
    """Define a struct that is like :class:`KindTaggedJson` for one ``kind``, but whose ``data`` is already decoded."""
    options: dict[str, Any] = {"tag_field": "kind", "tag": kind, "forbid_unknown_fields": True}
    if record_type not in _WIRE_FORMATS:
        return msgspec.defstruct(record_type.__name__, [("data", record_type)], gc=False, **options)
    shape, from_wire = _WIRE_FORMATS[record_type]
    options["namespace"] = {"data": property(lambda struct: from_wire(struct.wire))}
    return msgspec.defstruct(record_type.__name__, [("wire", shape)], rename={"wire": "data"}, **options)


unwrap_tagged = attrgetter("data")
"""Returns the record inside a struct of :func:`build_tagged_union`."""


def _to_wire(record: Any) -> Any:
    """Convert ``record`` to its stored format. Most records are stored as they are."""
    shape = type(record)
    if shape is Received:
        return ReceivedWire(tag_record(record.inbound))
    if shape is Decided:
        facts = _tag_all(record.facts)
        actions = _tag_all(record.actions)
        return DecidedWire(
            cause=record.cause,
            based_on=record.based_on,
            observed=record.observed,
            policy=record.policy,
            rules=record.rules,
            facts=facts,
            actions=actions,
        )
    if shape is Reply:
        return ReplyWire(
            item=record.item,
            messages=_tag_all(record.messages),
            mistaken=record.mistaken,
            folds=record.folds,
            was_posted=record.was_posted,
            counted=record.counted,
        )
    return TerminalCommandAnsweredWire(_tag_all(record.messages)) if shape is TerminalCommandAnswered else record


def _tag_all(records: Iterable[Any]) -> tuple[KindTaggedJson, ...]:
    return tuple(map(tag_record, records))


def _untag_all(tagged: Iterable[KindTaggedJson]) -> tuple[Any, ...]:
    return tuple(map(untag_record, tagged))


def _reply_from_wire(wire: ReplyWire) -> Reply:
    return Reply(
        item=wire.item,
        messages=_untag_all(wire.messages),
        mistaken=wire.mistaken,
        folds=wire.folds,
        was_posted=wire.was_posted,
        counted=wire.counted,
    )


def _terminal_answer_from_wire(wire: TerminalCommandAnsweredWire) -> TerminalCommandAnswered:
    return TerminalCommandAnswered(_untag_all(wire.messages))


_WIRE_FORMATS: dict[type, tuple[type, Callable[[Any], Any]]] = {
    Reply: (ReplyWire, _reply_from_wire),
    TerminalCommandAnswered: (TerminalCommandAnsweredWire, _terminal_answer_from_wire),
}
"""For each nested class that is stored in another format: that format, and the function that converts it back."""


def _received_from_wire[TaggedT](wire: ReceivedWire[TaggedT], unwrap: Callable[[TaggedT], Any]) -> Received:
    return Received(unwrap(wire.inbound))


def _decided_from_wire[TaggedT](wire: DecidedWire[TaggedT], unwrap: Callable[[TaggedT], Any]) -> Decided:
    return Decided(
        cause=wire.cause,
        based_on=wire.based_on,
        observed=wire.observed,
        policy=wire.policy,
        rules=wire.rules,
        facts=tuple(map(unwrap, wire.facts)),
        actions=tuple(map(unwrap, wire.actions)) if wire.actions else (),
    )
