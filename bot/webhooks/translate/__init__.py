"""Translates GitHub's JSON into ecos's own types, once: no other package sees a payload.

Pure: no clock, no random numbers. It never raises anything but ``Malformed``, whatever the bytes.
"""

from bot.basics.record import Record
from bot.basics.vocabulary import DeliveryId
from bot.record.inbound import Inbound
from bot.record.policy import RepositoryCandidate
from bot.record.text import Text
from bot.webhooks.translate.decoding import decode_action, decode_payload
from bot.webhooks.translate.shapes import Malformed, RepositoryEnvelope
from bot.webhooks.translate.table import EVENTS, find_translator
from bot.webhooks.translate.text_collector import TextCollector, Texts

__all__ = ["EVENTS", "IgnoredDelivery", "Malformed", "Texts", "TranslatedDelivery", "translate"]


class TranslatedDelivery(Record):
    """A webhook delivery after its translation into ecos's own types."""

    inbound: Inbound
    texts: tuple[Text, ...]
    """The new texts that ``inbound`` refers to, in order."""
    repository: RepositoryCandidate | None = None
    """The repository of the event, if it has one."""


class IgnoredDelivery(Record):
    """A valid delivery that ecos does not handle."""

    reason: str


_NOT_HANDLED = IgnoredDelivery("this event and action is not handled")
_NO_CONTENT = IgnoredDelivery("what it is about is left out")


def translate(event: str, delivery: DeliveryId, body: bytes, ids: Texts) -> TranslatedDelivery | IgnoredDelivery:
    """Translate the JSON ``body`` of a webhook into an inbound, or say why it is ignored. Raises Malformed."""
    if event not in EVENTS:
        decode_action(body)
        return _NOT_HANDLED
    try:
        payload = decode_payload(event, body)
    except Malformed:
        if find_translator(event, decode_action(body)) is None:
            return _NOT_HANDLED
        raise
    translator = find_translator(event, payload.action)
    if translator is None:
        return _NOT_HANDLED
    collector = TextCollector(delivery, ids)
    inbound = translator(collector, payload)
    if inbound is None:
        return _NO_CONTENT
    repository = payload.repository.to_candidate() if isinstance(payload, RepositoryEnvelope) else None
    return TranslatedDelivery(inbound, tuple(collector.texts), repository)
