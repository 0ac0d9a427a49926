"""Parses the environment variables for events, queues and MCP."""

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from urllib.parse import urlsplit

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import Duration
from bot.config.values import parse_whole_number, quote_unless_secret, validate_http_url
from bot.config.variables import CREWS_QUEUE, IMPORTS_QUEUE, QUEUES

EVENTS_TOPIC = "ecosystem_events"
MAX_REQUEST_SECONDS = 600
"""The largest value that ``ECOS_REQUEST_DEADLINE`` may have."""
MIN_TOOL_DEADLINE = Duration(30_000)
"""The shortest deadline for a call over MCP, which may have to wait for GitHub."""
MCP_HOSTS_VARIABLE = "ECOS_MCP_HOSTS"
MCP_ORIGINS_VARIABLE = "ECOS_MCP_ORIGINS"
LOOPBACK_HOSTS = frozenset({"localhost", "127.0.0.1", "::1"})
CLIENT_NAME_PATTERN = re.compile(r"[A-Za-z0-9][\w.-]{0,39}", re.ASCII)
"""Matches a valid name for a token, a worker's host or an agent's instance."""
CLIENT_NAME_ADVICE = "use up to 40 letters, digits, '.', '-' and '_'"
INSTANCE_HEADER = "ecos-instance"
_HOST = r"([\w.-]+|\[[0-9a-f:.]+\])(?::[0-9]{1,5})?"


@dataclass(frozen=True, slots=True)
class RemoteSettings:
    """The address, token and deadline with which a command calls the bot."""

    url: str
    """The bot's address. If it is empty, the bot of the data folder is called."""
    token: str = field(repr=False)
    """The caller's token. If it is empty, the terminal's own token is used."""
    deadline: Duration


def read_remote_settings(variables: Mapping[str, str]) -> RemoteSettings:
    """Parse how to reach the bot from ``variables``, in which defaults are filled in. Raises Misconfigured."""
    url = variables["ECOS_URL"]
    token = variables["ECOS_TOKEN"]
    deadline_variable = "ECOS_REQUEST_DEADLINE"
    if "@" in url:
        raise Misconfigured("ECOS_URL has a user name or a password: use ECOS_TOKEN instead")
    secret, _, instance = token.partition(".")
    if token and not re.fullmatch(r"ecos_[0-9a-f]+", secret):
        raise Misconfigured("ECOS_TOKEN is no token of ecos: copy the whole line that ecos printed")
    if instance and not CLIENT_NAME_PATTERN.fullmatch(instance):
        raise Misconfigured(f"ECOS_TOKEN: after the dot comes the name of an instance: {CLIENT_NAME_ADVICE}")
    seconds = parse_whole_number(deadline_variable, variables[deadline_variable], 1, MAX_REQUEST_SECONDS)
    url = url and re.sub(r"(?<!/)/mcp/?$", "", validate_http_url("ECOS_URL", url, "https://ecos.example.org"))
    return RemoteSettings(url, token, Duration(seconds * 1000))


@dataclass(frozen=True, slots=True)
class McpSettings:
    """The values that ``/mcp`` accepts in the headers Host and Origin, and how long a call may take."""

    hosts: frozenset[str] = LOOPBACK_HOSTS
    origins: frozenset[str] = frozenset()
    deadline: Duration = MIN_TOOL_DEADLINE


def read_mcp_settings(variables: Mapping[str, str]) -> McpSettings:
    """Parse the settings of ``/mcp``, and check those of :func:`read_remote_settings` too. Raises Misconfigured."""

    def parse_list(name: str, parse_value: Callable[[str], str], example: str) -> frozenset[str]:
        values = frozenset(map(parse_value, variables[name].replace(",", " ").split()))
        if "" in values:
            raise Misconfigured(
                f"{name} is {quote_unless_secret(variables[name])}: give {example}, with commas between and without *"
            )
        return values

    remote = read_remote_settings(variables)
    own_hosts = {extract_host(urlsplit(remote.url).netloc)} - {""}
    return McpSettings(
        LOOPBACK_HOSTS | own_hosts | parse_list(MCP_HOSTS_VARIABLE, extract_host, "names such as ecos.example.org"),
        parse_list(MCP_ORIGINS_VARIABLE, normalize_origin, "origins such as https://app.example.org"),
        max(remote.deadline, MIN_TOOL_DEADLINE),
    )


def extract_host(text: str) -> str:
    """Return the host in ``host[:port]`` in lower case, or an empty string if ``text`` does not have that form."""
    host_match = re.fullmatch(_HOST, text.lower())
    return host_match[1].strip("[]") if host_match else ""


def normalize_origin(text: str) -> str:
    """Return the origin in ``text`` as a browser writes it, or an empty string if ``text`` is not an origin."""
    origin = text.lower().removesuffix("/")
    default_port = ":443" if origin.startswith("https:") else ":80"
    return origin.removesuffix(default_port) if re.fullmatch(rf"[a-z][\w+.-]*://{_HOST}", origin) else ""


def parse_redis_url(text: str) -> str | None:
    """Return the address in ``ECOS_REDIS_URL``, or None if it is empty.

    Raises Misconfigured, whose message never repeats ``text``, since that may contain a password.
    """
    if text and not _is_redis_url(text):
        raise Misconfigured(
            "ECOS_REDIS_URL is no address of Redis: write redis://HOST:6379/0, or rediss:// for TLS; "
            "put :PASSWORD@ before the host, and in it write / ? # as %2F %3F %23"
        )
    return text or None


def parse_local_queues(text: str) -> tuple[str, ...]:
    """Parse ``ECOS_LOCAL_QUEUES``, the queues whose jobs the bot also does itself. Raises Misconfigured."""
    names = text.lower().replace(",", " ").split()
    if names != ["none"] and not (names and {*names} <= {*QUEUES}):
        raise Misconfigured(
            f"ECOS_LOCAL_QUEUES is {quote_unless_secret(text)}: "
            f"give {CREWS_QUEUE}, {IMPORTS_QUEUE}, both with a comma, or none"
        )
    return tuple(name for name in QUEUES if name in names)


def _is_redis_url(text: str) -> bool:
    try:
        parts = urlsplit(text)
        reachable = bool(parts.hostname) and parts.port != 0
    except ValueError:
        return False
    if parts.fragment or "@" in parts.path + parts.query:
        return False
    return reachable if parts.scheme in ("redis", "rediss") else parts.scheme == "unix"
