"""Parses an address to listen on."""

import re
from ipaddress import ip_address
from socket import inet_aton

from bot.basics.errors import Misconfigured
from bot.config.values import quote_unless_secret

_HOST = re.compile(r"[\w.-]+")


def validate_listen_host(name: str, text: str) -> str:
    """Return ``text`` if it has the form of an IP address or a host name, and raise Misconfigured otherwise.

    A host name is resolved only when ecos begins to listen.
    """
    last_label = text.rpartition(".")[2]
    try:
        if ":" in text:
            ip_address(text)
        elif last_label.isdigit():
            inet_aton(text)
        elif not _HOST.fullmatch(text):
            raise ValueError
    except OSError, ValueError:
        raise Misconfigured(
            f"{name} is {quote_unless_secret(text)}: "
            "give an address of this machine, such as 127.0.0.1, or 0.0.0.0 for all"
        ) from None
    return text
