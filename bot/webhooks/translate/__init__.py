"""Translates GitHub's JSON into ecos's own types, once: no other package sees a payload.

Pure: no clock, no random numbers. It never raises anything but ``Malformed``, whatever the bytes.
"""

from bot.frozen import dataclass
from bot.record.inbound import Inbound
from bot.record.policy import RepositoryCandidate
from bot.record.text import Text
from bot.vocabulary import DeliveryId
from bot.webhooks.translate.decoding import read, read_action
from bot.webhooks.translate.nouns import TextCollector, Texts
from bot.webhooks.translate.shapes import InRepository, Malformed
from bot.webhooks.translate.table import EVENTS, row

__all__ = ["EVENTS", "Ignored", "Malformed", "Texts", "Translated", "translate"]


@dataclass(frozen=True, slots=True)
class Translated:
    """``texts`` are the new ones that ``inbound`` refers to, in order. ``repository``: that of the event, if any."""

    inbound: Inbound
    texts: tuple[Text, ...]
    repository: RepositoryCandidate | None = None


@dataclass(frozen=True, slots=True)
class Ignored:
    """A valid delivery that ecos does not handle."""

    reason: str


_NOT_OURS = Ignored("this event and action is not handled")
_NO_CONTENT = Ignored("what it is about is left out")


def translate(event: str, delivery: DeliveryId, body: bytes, ids: Texts) -> Translated | Ignored:
    """Translate the ``delivery`` of an ``event``. Raises Malformed."""
    if event not in EVENTS:
        read_action(body)
        return _NOT_OURS
    try:
        payload = read(event, body)
    except Malformed:
        if row(event, read_action(body)) is None:
            return _NOT_OURS
        raise
    translator = row(event, payload.action)
    if translator is None:
        return _NOT_OURS
    collector = TextCollector(delivery, ids)
    inbound = translator(collector, payload)
    if inbound is None:
        return _NO_CONTENT
    repository = payload.repository.candidate() if isinstance(payload, InRepository) else None
    return Translated(inbound, tuple(collector.texts), repository)
