"""Reads the addresses to which ``ecos up`` sends its messages. Each of them is a secret."""

import re
from collections.abc import Mapping

from bot.config.variables import NOTIFY_VARIABLE


def split_addresses(text: str) -> list[str]:
    """Split ``text`` at each blank or comma after which another address begins."""
    addresses = re.split(r"[\s,]+(?=\w+://)", text.strip())
    return [*dict.fromkeys(filter(None, addresses))]


def read_notify_addresses(settings: Mapping[str, str]) -> list[str]:
    return split_addresses(settings.get(NOTIFY_VARIABLE, ""))


def list_secret_addresses(settings: Mapping[str, str]) -> list[str]:
    """List the addresses to hide. One that is only a scheme, such as ``windows://``, tells nothing."""
    return [address for address in read_notify_addresses(settings) if not address.endswith("://")]
