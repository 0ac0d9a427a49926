"""The wire format of the types that contain tagged unions. ``codec`` converts to and from it."""

from typing import Generic, TypeVar

import msgspec

from bot.record.observed import Observed
from bot.record.payload import Read
from bot.vocabulary import IssueId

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
