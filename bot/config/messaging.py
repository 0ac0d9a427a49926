"""The environment variables for events, queues and MCP."""

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from urllib.parse import urlsplit

from bot.config.values import http_address, repeated, whole_number
from bot.errors import Misconfigured
from bot.vocabulary import Duration

TOPIC = "ecosystem_events"
CREWS, IMPORTS = QUEUES = ("crews", "imports")
LONGEST_REQUEST = 600
"""Seconds."""
TOOL_DEADLINE = Duration(30_000)
"""The least for a call over MCP, which may wait for GitHub."""
MCP_HOSTS = "ECOS_MCP_HOSTS"
MCP_ORIGINS = "ECOS_MCP_ORIGINS"
LOOPBACK = frozenset({"localhost", "127.0.0.1", "::1"})
NAME = re.compile(r"[A-Za-z0-9][\w.-]{0,39}", re.ASCII)
"""Of a token, a worker's host or an agent's instance."""
NAME_RULE = "use up to 40 letters, digits, '.', '-' and '_'"
INSTANCE_HEADER = "ecos-instance"
_HOST = r"([\w.-]+|\[[0-9a-f:.]+\])(?::[0-9]{1,5})?"


@dataclass(frozen=True, slots=True)
class Remote:
    """How a command reaches the bot. Empty: the bot of the data folder, and the terminal's own token."""

    url: str
    token: str = field(repr=False)
    deadline: Duration


def read_remote(text: Mapping[str, str]) -> Remote:
    """From the variables, with their defaults. Raises Misconfigured."""
    url = text["ECOS_URL"]
    token = text["ECOS_TOKEN"]
    name = "ECOS_REQUEST_DEADLINE"
    if "@" in url:
        raise Misconfigured("ECOS_URL has a user name or a password: use ECOS_TOKEN instead")
    secret, _, instance = token.partition(".")
    if token and not re.fullmatch(r"ecos_[0-9a-f]+", secret):
        raise Misconfigured("ECOS_TOKEN is no token of ecos: copy the whole line that ecos printed")
    if instance and not NAME.fullmatch(instance):
        raise Misconfigured(f"ECOS_TOKEN: after the dot comes the name of an instance: {NAME_RULE}")
    seconds = whole_number(name, text[name], 1, LONGEST_REQUEST)
    url = url and re.sub(
        r"(?<!/)/mcp/?$", "", http_address("ECOS_URL", url, "https://ecos.example.org")
    )
    return Remote(url, token, Duration(seconds * 1000))


@dataclass(frozen=True, slots=True)
class McpSettings:
    """What ``/mcp`` accepts in the headers Host and Origin, and how long a call may take."""

    hosts: frozenset[str] = LOOPBACK
    origins: frozenset[str] = frozenset()
    deadline: Duration = TOOL_DEADLINE


def read_mcp(text: Mapping[str, str]) -> McpSettings:
    """Checks the variables of :func:`read_remote`, too. Raises Misconfigured."""

    def listed(name: str, read: Callable[[str], str], such_as: str) -> frozenset[str]:
        found = frozenset(map(read, text[name].replace(",", " ").split()))
        if "" in found:
            raise Misconfigured(
                f"{name} is {repeated(text[name])}: give {such_as}, with commas between and without *"
            )
        return found

    remote = read_remote(text)
    own = {host_in(urlsplit(remote.url).netloc)} - {""}
    return McpSettings(
        LOOPBACK | own | listed(MCP_HOSTS, host_in, "names such as ecos.example.org"),
        listed(MCP_ORIGINS, origin_in, "origins such as https://app.example.org"),
        max(remote.deadline, TOOL_DEADLINE),
    )


def host_in(text: str) -> str:
    """The host without its port; empty if ``text`` is none."""
    found = re.fullmatch(_HOST, text.lower())
    return found[1].strip("[]") if found else ""


def origin_in(text: str) -> str:
    """The origin as a browser writes it; empty if ``text`` is none."""
    origin = text.lower().removesuffix("/")
    usual = ":443" if origin.startswith("https:") else ":80"
    return origin.removesuffix(usual) if re.fullmatch(rf"[a-z][\w+.-]*://{_HOST}", origin) else ""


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
