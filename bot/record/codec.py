"""Encodes payloads as bytes and decodes them. It defines the format of the log.

Every value of a union is written as ``{"kind": …, "data": …}`` (and ``"version"`` past 1), everything else as plain
JSON with named fields; an entry's own document begins with its ``"version"`` past 1. Equal values give equal bytes on
every machine. Nothing here decides or checks rules.
"""

from collections.abc import Callable, Iterable
from operator import attrgetter
from typing import Any, Generic, TypeVar, Union, get_args

import msgspec

from bot.errors import BrokenInvariant, NewerLedger
from bot.record import upcasters
from bot.record.action import Actions, Reply
from bot.record.detail import Details
from bot.record.entry import Entry, Proposal
from bot.record.fact import OperatorAnswered
from bot.record.kind import ALL_KINDS, KINDS, NOUNS
from bot.record.observed import Observed
from bot.record.payload import (
    Decided,
    Erased,
    Payload,
    Read,
    Received,
    TermStarted,
)
from bot.record.text import Text
from bot.registry import derived
from bot.vocabulary import IssueId, ReplicaId, TextId

Shape = TypeVar("Shape")
One = TypeVar("One")
"""A value of a union in a document: :class:`Tagged`, or decoded together with the document."""


class Tagged(msgspec.Struct, omit_defaults=True):
    """One value of a union, as it is written."""

    kind: str
    data: msgspec.Raw
    version: int = 1


class WrittenReply(msgspec.Struct, omit_defaults=True):
    item: IssueId
    messages: tuple[Tagged, ...]
    mistaken: tuple[str, ...] = ()
    folds: bool = False
    was_posted: bool = False
    counted: tuple[str, ...] = ()


class WrittenAnswer(msgspec.Struct):
    messages: tuple[Tagged, ...]


class WrittenReceived(msgspec.Struct, Generic[One]):
    inbound: One


class WrittenDecided(msgspec.Struct, Generic[One], gc=False):
    cause: str
    based_on: tuple[Read, ...]
    observed: Observed
    policy: str
    rules: int
    facts: tuple[One, ...]
    actions: tuple[One, ...]


_VERSION = b'{"version":'
"""How the document of an entry past version 1 begins; no type has a field of that name."""


_TERM_STARTED = KINDS[TermStarted]
_ERASED = KINDS[Erased]
_DECIDED = KINDS[Decided]
CURRENT_DECISION = b"%s%d," % (_VERSION, upcasters.current(_DECIDED))
"""How nearly half of all entries begin. A replay does not parse their version."""
_NO_DETAILS = Details()


def _encode_collection(value: Any) -> tuple[Tagged, ...]:
    """The encoding hook of msgspec, for types that it does not know."""
    assert isinstance(value, Details | Actions), f"no noun holds a {type(value).__name__}"
    return _tag_all(value) if value else ()


def _decode_collection(shape: type, value: Any) -> Details | Actions:
    if shape is Actions:
        return Actions(*_untag_all(_decode_tagged(_encoder.encode(value))))
    assert shape is Details, f"no noun holds a {shape.__name__}"
    return Details(*_untag_all(_decode_tagged(_encoder.encode(value)))) if value else _NO_DETAILS


_encoder = msgspec.json.Encoder(order="deterministic", enc_hook=_encode_collection)
_decode_reply = msgspec.json.Decoder(WrittenReply).decode
_decode_answered = msgspec.json.Decoder(WrittenAnswer).decode
_decode_tagged = msgspec.json.Decoder(tuple[Tagged, ...]).decode
_decode_any = msgspec.json.Decoder().decode


def kind_of(noun: type) -> str:
    """The name of a class in the log: ``item-observed`` for ``ItemObserved``."""
    return KINDS[noun]


def encode(payload: Payload, key: str, texts: tuple[Text, ...] = ()) -> Proposal:
    """The proposal that writes ``payload`` under ``key``, with the texts that it refers to."""
    return Proposal(kind_of(type(payload)), key, to_bytes(payload), texts)


def decode(entry: Entry) -> Payload:
    """Decode an entry. Raises BrokenInvariant if this version of ecos cannot read it.

    The consensus engine writes ``term-started`` itself, with all data in its term and key.
    """
    kind = entry.kind
    data = entry.payload
    if kind == _TERM_STARTED:
        return TermStarted(entry.term, ReplicaId(entry.key))
    try:
        usual = kind == _DECIDED and data.startswith(CURRENT_DECISION)
        payload: Payload = _reader(kind)(data) if usual else from_bytes(kind, data)
    except (msgspec.MsgspecError, ValueError) as error:
        raise BrokenInvariant(f"entry {entry.index} is no {entry.kind}: {error}") from error
    return payload


def erased_by(entry: Entry) -> tuple[TextId, ...]:
    """The texts that are erased once ``entry`` is committed, for the code that keeps the side table."""
    if entry.kind != _ERASED:
        return ()
    payload = decode(entry)
    assert isinstance(payload, Erased)
    return payload.texts


def to_bytes(noun: Any) -> bytes:
    """The canonical bytes of a value: equal values, equal bytes."""
    version = upcasters.current(kind_of(type(noun)))
    opening = b"{" if version == 1 else b"%s%d," % (_VERSION, version)
    return opening + _encoder.encode(_wire(noun))[1:]


def from_bytes(kind: str, data: bytes) -> Any:
    """The value of ``kind`` that :func:`to_bytes` encoded as ``data``."""
    version = int(data[len(_VERSION) : data.index(b",")]) if data.startswith(_VERSION) else 1
    return _read(kind, data, version)


def tag(noun: Any) -> Tagged:
    """A value of a union as part of a document, with its kind."""
    kind = kind_of(type(noun))
    return Tagged(kind, msgspec.Raw(_encoder.encode(_wire(noun))), upcasters.current(kind))


def untag(tagged: Tagged) -> Any:
    return _read(tagged.kind, tagged.data, tagged.version)


def part(kind: str, document: Any) -> Tagged:
    """A document without a registered kind, as part of another one, labelled ``kind``."""
    return Tagged(kind, msgspec.Raw(_encoder.encode(document)))


def dump(document: Any) -> bytes:
    """The canonical bytes of a document of plain values, dataclasses and :class:`Tagged` values."""
    return _encoder.encode(document)


def load(shape: type[Shape], data: bytes | msgspec.Raw) -> Shape:
    """The document of ``shape`` that :func:`dump` or :func:`part` wrote. Raises BrokenInvariant for any other bytes."""
    try:
        return msgspec.json.decode(data, type=shape, dec_hook=_decode_collection)
    except (msgspec.MsgspecError, UnicodeDecodeError) as error:
        raise BrokenInvariant(f"these bytes are no {shape.__name__}: {error}") from error


def _read(kind: str, data: bytes | msgspec.Raw, version: int) -> Any:
    reader = _reader(kind)
    if version != upcasters.current(kind) and not upcasters.is_plain(kind, version, bytes(data)):
        data = _encoder.encode(upcasters.upcast(kind, version, _decode_any(data)))
    return reader(data)


@derived
def _reader(kind: str) -> Callable[[bytes | msgspec.Raw], Any]:
    if kind not in NOUNS and kind not in ALL_KINDS.rows:
        raise NewerLedger(f"the log holds a {kind!r},")
    match kind:
        case "reply":
            return lambda data: _reply(_decode_reply(data))
        case "operator-answered":
            return lambda data: _answered(_decode_answered(data))
        case "received":
            return _at_once(WrittenReceived, _received)
        case "decided":
            return _at_once(WrittenDecided, _decided)
        case _:
            return decoder(NOUNS[kind])


def decoder(shape: Any) -> Callable[[bytes | msgspec.Raw], Any]:
    return msgspec.json.Decoder(shape, dec_hook=_decode_collection).decode


def _at_once(
    shape: Any, made: Callable[[Any, Callable[[Any], Any]], Any]
) -> Callable[[bytes | msgspec.Raw], Any]:
    """A decoder that reads ``shape`` and its tagged values in one pass, which takes half the time. ``made`` builds the
    payload from the result and a function that unwraps a value.

    If a value has an older or newer version, each value is decoded separately.
    """
    fast = decoder(shape[tagged_today()])
    slow = decoder(shape[Tagged])

    def read(data: bytes | msgspec.Raw) -> Any:
        try:
            return made(fast(data), bare)
        except msgspec.ValidationError:
            return made(slow(data), untag)

    return read


@derived
def tagged_today() -> Any:
    """The type of a :class:`Tagged` value of version 1 whose ``data`` is decoded with the document."""
    nouns = {kind: NOUNS[kind] for kind in ALL_KINDS.rows if NOUNS[kind] not in get_args(Payload)}
    today = tuple(
        _today(kind, record_type)
        for kind, record_type in nouns.items()
        if upcasters.current(kind) == 1
    )
    return Union[today]  # noqa: UP007 the union is built at run time


def _today(kind: str, noun: type) -> type:
    """Like :class:`Tagged`, for one kind, with the value decoded already."""
    options: dict[str, Any] = {"tag_field": "kind", "tag": kind, "forbid_unknown_fields": True}
    if noun not in _MADE:
        return msgspec.defstruct(noun.__name__, [("data", noun)], gc=False, **options)
    shape, made = _MADE[noun]
    options["namespace"] = {"data": property(lambda one: made(one.wire))}
    return msgspec.defstruct(noun.__name__, [("wire", shape)], rename={"wire": "data"}, **options)


bare = attrgetter("data")
"""Takes the value out of one of :func:`tagged_today`."""


def _wire(noun: Any) -> Any:
    shape = type(noun)
    if shape is Received:
        return WrittenReceived(tag(noun.inbound))
    if shape is Decided:
        facts = _tag_all(noun.facts)
        actions = _tag_all(noun.actions)
        return WrittenDecided(
            cause=noun.cause,
            based_on=noun.based_on,
            observed=noun.observed,
            policy=noun.policy,
            rules=noun.rules,
            facts=facts,
            actions=actions,
        )
    if shape is Reply:
        return WrittenReply(
            item=noun.item,
            messages=_tag_all(noun.messages),
            mistaken=noun.mistaken,
            folds=noun.folds,
            was_posted=noun.was_posted,
            counted=noun.counted,
        )
    return WrittenAnswer(_tag_all(noun.messages)) if shape is OperatorAnswered else noun


def _tag_all(nouns: Iterable[Any]) -> tuple[Tagged, ...]:
    return tuple(map(tag, nouns))


def _untag_all(tagged: Iterable[Tagged]) -> tuple[Any, ...]:
    return tuple(map(untag, tagged))


def _reply(wire: WrittenReply) -> Reply:
    return Reply(
        item=wire.item,
        messages=_untag_all(wire.messages),
        mistaken=wire.mistaken,
        folds=wire.folds,
        was_posted=wire.was_posted,
        counted=wire.counted,
    )


def _answered(wire: WrittenAnswer) -> OperatorAnswered:
    return OperatorAnswered(_untag_all(wire.messages))


_MADE: dict[type, tuple[type, Callable[[Any], Any]]] = {
    Reply: (WrittenReply, _reply),
    OperatorAnswered: (WrittenAnswer, _answered),
}
"""Values whose format in the log differs: that format, and the function that makes the value from it."""


def _received(wire: WrittenReceived[One], noun: Callable[[One], Any]) -> Received:
    return Received(noun(wire.inbound))


def _decided(wire: WrittenDecided[One], noun: Callable[[One], Any]) -> Decided:
    return Decided(
        cause=wire.cause,
        based_on=wire.based_on,
        observed=wire.observed,
        policy=wire.policy,
        rules=wire.rules,
        facts=tuple(map(noun, wire.facts)),
        actions=tuple(map(noun, wire.actions)) if wire.actions else (),
    )
