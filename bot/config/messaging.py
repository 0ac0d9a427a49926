"""The environment variables for events and queues."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from urllib.parse import urlsplit

from bot.config.values import http_address, repeated, whole_number
from bot.errors import Misconfigured
from bot.vocabulary import Duration

CREWS, IMPORTS = QUEUES = ("crews", "imports")
LONGEST_REQUEST = 600
"""Seconds."""


@dataclass(frozen=True, slots=True)
class Remote:
    """How a command reaches the bot. Empty: the bot of the data folder, and the terminal's own token."""

    url: str
    token: str = field(repr=False)
    deadline: Duration


def read_remote(text: Mapping[str, str]) -> Remote:
    """From the variables, with their defaults. Raises Misconfigured."""
    url, token, name = text["ECOS_URL"], text["ECOS_TOKEN"], "ECOS_REQUEST_DEADLINE"
    if "@" in url:
        raise Misconfigured("ECOS_URL has a user name or a password: use ECOS_TOKEN instead")
    if token and not re.fullmatch(r"ecos_[0-9a-f]+", token):
        raise Misconfigured("ECOS_TOKEN is no token of ecos: those begin with ecos_")
    seconds = whole_number(name, text[name], 1, LONGEST_REQUEST)
    url = url and http_address("ECOS_URL", url, "https://ecos.example.org")
    return Remote(url, token, Duration(seconds * 1000))


def redis_url(text: str) -> str | None:
    """Raises Misconfigured, which never repeats ``text``: it may contain a password."""
    if text and not _is_redis(text):
        raise Misconfigured(
            "ECOS_REDIS_URL is no address of Redis: write redis://HOST:6379/0, or rediss:// for TLS; "
            "put :PASSWORD@ before the host, and in it write / ? # as %2F %3F %23"
        )
    return text or None


def local_queues(text: str) -> tuple[str, ...]:
    names = text.lower().replace(",", " ").split()
    if names != ["none"] and not (names and {*names} <= {*QUEUES}):
        raise Misconfigured(
            f"ECOS_LOCAL_QUEUES is {repeated(text)}: give {CREWS}, {IMPORTS}, both with a comma, or none"
        )
    return tuple(name for name in QUEUES if name in names)


def _is_redis(text: str) -> bool:
    try:
        parts = urlsplit(text)
        reachable = bool(parts.hostname) and parts.port != 0
    except ValueError:
        return False
    if parts.fragment or "@" in parts.path + parts.query:
        return False
    return reachable if parts.scheme in ("redis", "rediss") else parts.scheme == "unix"
