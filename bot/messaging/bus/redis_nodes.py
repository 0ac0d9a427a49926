"""Sends commands to the Redis that has a key: the only server, or a primary of a cluster.

It uses the connections of redis-py without its clients, so one server and a cluster share all code, and no command is
sent twice unless Redis refused it.
"""

import asyncio
import math
import os
import random
import re
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager, suppress
from functools import cached_property
from typing import Any
from urllib.parse import parse_qs, urlsplit

from redis.asyncio import Connection
from redis.asyncio.connection import parse_url
from redis.crc import REDIS_CLUSTER_HASH_SLOTS, key_slot
from redis.exceptions import ClusterError, InvalidResponse, MovedError, RedisError, ResponseError

from bot.errors import Misconfigured, Outage

TIMEOUT = 5.0
"""Seconds to connect and get an answer, unless the URL has ``socket_timeout``."""
TLS_FILES = ("ssl_ca_certs", "ssl_certfile", "ssl_keyfile")

_OPTIONS = ("db", "username", "password", "client_name", "socket_timeout")
_TLS_OPTIONS = (*TLS_FILES, "ssl_cert_reqs", "ssl_check_hostname")
_FORM = (
    "ECOS_REDIS_URL is malformed: write redis://USER:PASSWORD@HOST:PORT/NUMBER, rediss://… or unix:///PATH, "
    "with special characters percent-encoded"
)


def options_of(url: str) -> dict[str, Any]:
    """The arguments of a connection of redis-py. Raises Misconfigured.

    No error quotes the URL: if it is malformed, any part may be the password.
    """
    try:
        parts = urlsplit(url)
        options: dict[str, Any] = {"socket_timeout": TIMEOUT, **parse_url(url)}
    except ValueError:
        raise Misconfigured(_FORM) from None
    if parts.scheme == "unix":
        complete = bool(parts.path and not parts.hostname)
    else:
        complete = bool(parts.hostname and re.fullmatch(r"/?[0-9]*", parts.path))
    if not complete or parts.fragment:
        raise Misconfigured(_FORM)
    known = _OPTIONS + (_TLS_OPTIONS if parts.scheme == "rediss" else ())
    if parse_qs(parts.query, keep_blank_values=True).keys() - known:
        raise Misconfigured(f"ECOS_REDIS_URL has an unknown option: use only {', '.join(known)}")
    if not 0 < options["socket_timeout"] < math.inf:
        raise Misconfigured("ECOS_REDIS_URL: set socket_timeout to a positive number of seconds")
    if options.get("ssl_cert_reqs") not in {None, "none", "optional", "required"}:
        raise Misconfigured("ECOS_REDIS_URL: set ssl_cert_reqs to required, optional or none")
    return options


Command = Sequence[str | bytes | int]
Node = tuple[str, int] | None
"""Host and port; ``None`` is the server that the URL names."""

_FAILURES = (RedisError, OSError)
_ADVICE = (
    ("^Authentication|AUTH", Misconfigured, "correct the user and the password"),
    ("DB index|SELECT is not", Misconfigured, "correct the database number; a cluster has only 0"),
    (
        "^NoPermission|ACL failure|user executing the script",
        Misconfigured,
        "allow its user the commands and keys of ecos with ACL SETUSER",
    ),
    (
        "CERTIFICATE|PEM lib",
        Misconfigured,
        "correct the host name, ssl_ca_certs, ssl_certfile or ssl_keyfile",
    ),
    ("^InvalidResponse|unknown command", Misconfigured, "name the host and port of a Redis"),
    ("^OutOfMemory", Outage, "free memory in Redis, or raise its maxmemory"),
    ("WRONGTYPE", Outage, "another program uses the key: delete it, or use another database"),
    ("^ReadOnly", Outage, "wait for the failover to end, or name the primary"),
    ("^Cluster|^Moved|^Ask|^TryAgain", Outage, "if it lasts, run `redis-cli --cluster check`"),
    ("^ResponseError", Outage, "see the log of Redis"),
    ("", Outage, "check that Redis runs at this address, and whether it needs TLS (rediss://)"),
)
"""The first row whose pattern is in the error's type and text: whether waiting may help, and what to do."""


class Nodes:
    def __init__(self, url: str) -> None:
        self._url = url
        self._known: set[Node] = {None}
        self._primaries: list[tuple[range, Node]] = []
        self._idle: dict[Node, list[Connection]] = {}

    @cached_property
    def _options(self) -> dict[str, Any]:
        return options_of(self._url)

    async def check(self) -> str:
        async with self._explained():
            return await self._discover()

    async def run(self, keys: Sequence[str], *commands: Command, wait: float = 0) -> Any:
        """The answer to the last of ``commands``, which may block for ``wait`` seconds. ``keys`` share a slot."""
        try:
            async with self._explained(keys):
                with suppress(MovedError):
                    return await self._send(await self._primary(keys[0]), commands, wait)
                self._primaries = []
                return await self._send(await self._primary(keys[0]), commands, wait)
        except Misconfigured as error:
            raise Outage(str(error)) from None

    async def close(self) -> None:
        """A connection that is in use closes when its call ends. The next call connects again."""
        idle = self._idle
        self._idle = {}
        self._primaries = []
        for connections in idle.values():
            while connections:
                await connections.pop().disconnect(nowait=True)

    @asynccontextmanager
    async def _explained(self, keys: Sequence[str] = ()) -> AsyncIterator[None]:
        try:
            yield
        except Misconfigured:
            await self.close()
            raise
        except _FAILURES as error:
            await self.close()
            error_text = (
                re.split(r", with args| script: \w{40}", str(error))[0] or "no answer in time"
            )
            kind, advice = next(
                row[1:]
                for row in _ADVICE
                if re.search(row[0], f"{type(error).__name__} {error_text}")
            )
            if password := self._options.get("password"):
                error_text = error_text.replace(password, "***")
            about = f" for {' or '.join(keys)}" if keys and isinstance(error, ResponseError) else ""
            raise kind(
                f"ECOS_REDIS_URL does not work{about} ({error_text[:200].rstrip('. ')}): {advice}"
            ) from None

    async def _primary(self, key: str) -> Node:
        if not self._primaries:
            await self._discover()
        slot = key_slot(key.encode())
        for slots, node in self._primaries:
            if slot in slots:
                return node
        raise ClusterError(f"no node of the cluster has the slot {slot}")

    async def _discover(self) -> str:
        """Ask the nodes in random order, so that one with an outdated view is not asked each time."""
        for name in TLS_FILES:
            if name in self._options and not os.access(self._options[name], os.R_OK):
                raise Misconfigured(f"ECOS_REDIS_URL: set {name} to a file that ecos may read")
        *others, final = random.sample([*self._known], len(self._known))
        for node in others:
            with suppress(*_FAILURES):
                return await self._ask(node)
        return await self._ask(final)

    async def _ask(self, node: Node) -> str:
        info = str(await self._send(node, [["INFO"]]))
        version = re.search(r"redis_version:((\d+)[\d.]*)", info)
        if version is None:
            raise InvalidResponse("the server is not a Redis")
        if int(version[2]) < 7:
            raise Misconfigured(f"ECOS_REDIS_URL names Redis {version[1]}: use 7.0 or later")
        if "_mode:sentinel" in info:
            raise Misconfigured("ECOS_REDIS_URL names a Sentinel: name the primary")
        if "cluster_enabled:1" not in info:
            await self._send(node, [["EVAL", "#!lua flags=allow-oom\n", 0]])  # a replica refuses
            self._primaries = [(range(REDIS_CLUSTER_HASH_SLOTS), node)]
            return f"Redis {version[1]}"
        asked = node[0] if node else self._options.get("host", "localhost")
        shards = {
            range(first, last + 1): [(host.decode() if host else asked, p) for host, p, *_ in nodes]
            for first, last, *nodes in await self._send(node, [["CLUSTER", "SLOTS"]])
        }
        if not shards:
            raise ClusterError("no node of the cluster has a slot")
        self._primaries = [(slots, nodes[0]) for slots, nodes in shards.items()]
        self._known = {None, *(one for nodes in shards.values() for one in nodes)}
        return f"Redis {version[1]}, cluster"

    async def _send(self, node: Node, commands: Sequence[Command], wait: float = 0) -> Any:
        idle = self._idle.setdefault(node, [])
        connection = idle.pop() if idle else self._connection(node)
        reusable = False
        try:
            async with asyncio.timeout(self._options["socket_timeout"] + wait):
                answer = await _exchange(connection, commands)
            reusable = self._idle.get(node) is idle
            return answer
        except (InvalidResponse, ValueError):  # their text may repeat what was sent
            raise InvalidResponse("the server is not a Redis") from None
        finally:
            if reusable:
                idle.append(connection)
            else:
                await connection.disconnect(nowait=True)

    def _connection(self, node: Node) -> Connection:
        options = self._options | {"socket_timeout": None, "socket_connect_timeout": None}
        kind: type[Connection] = options.pop("connection_class", Connection)
        if node is not None:
            options["host"], options["port"] = node
            if options.pop("path", None):
                kind = Connection
        return kind(**options, protocol=2, driver_info=None)


async def _exchange(connection: Connection, commands: Sequence[Command]) -> Any:
    with suppress(RedisError):
        if connection.is_connected and await connection.can_read():  # Redis closed it while idle
            await connection.disconnect(nowait=True)
    await connection.send_packed_command(connection.pack_commands(commands))
    for _ in commands[:-1]:
        try:
            await connection.read_response()
        except ResponseError as error:
            if not str(error).startswith(("UNBLOCKED", "NOGROUP")):  # the stream was deleted
                raise
    return await connection.read_response()
