"""Translates webhook payloads into inbounds."""

import json
from itertools import count
from typing import Any

from bot.basics.vocabulary import DeliveryId
from bot.webhooks.translate import IgnoredDelivery, Texts, TranslatedDelivery, translate
from tests.webhooks.deliveries import GUID


def translate_webhook(event: str, document: Any) -> TranslatedDelivery | IgnoredDelivery:
    """Translate a payload, given as JSON data or as bytes, with the predictable salts 0, 1, 2 and so on for
    its texts.
    """
    salts = count()
    body = document if isinstance(document, bytes) else json.dumps(document).encode()
    return translate(event, DeliveryId(GUID), body, Texts(lambda: next(salts).to_bytes(16)))


def translate_to_inbound(event: str, document: Any) -> Any:
    """Translate a payload, assert that it is not ignored, and return the inbound event."""
    translated = translate_webhook(event, document)
    assert isinstance(translated, TranslatedDelivery)
    return translated.inbound
