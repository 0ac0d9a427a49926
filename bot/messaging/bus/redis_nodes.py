"""Sends commands to the Redis server that holds a key: the only server, or a primary of a cluster.

It uses the connections of redis-py without its clients. That way one server and a cluster share all code, and
no command is sent twice unless Redis refused it.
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

from bot.basics.errors import Misconfigured, Outage

DEFAULT_TIMEOUT_SECONDS = 5.0
"""The time allowed to connect and get an answer, unless the URL sets ``socket_timeout``."""
TLS_FILE_OPTIONS = ("ssl_ca_certs", "ssl_certfile", "ssl_keyfile")

_URL_OPTIONS = ("db", "username", "password", "client_name", "socket_timeout")
_TLS_OPTIONS = (*TLS_FILE_OPTIONS, "ssl_cert_reqs", "ssl_check_hostname")
_MALFORMED_URL_MESSAGE = (
    "ECOS_REDIS_URL is malformed: write redis://USER:PASSWORD@HOST:PORT/NUMBER, rediss://… or unix:///PATH, "
    "with special characters percent-encoded"
)


def parse_redis_url(url: str) -> dict[str, Any]:
    """Validate a Redis URL, and return the arguments for a connection of redis-py. Raises Misconfigured.

    No error quotes the URL, since any part of a malformed URL may be the password.
    """
    try:
        parts = urlsplit(url)
        options: dict[str, Any] = {"socket_timeout": DEFAULT_TIMEOUT_SECONDS, **parse_url(url)}
    except ValueError:
        raise Misconfigured(_MALFORMED_URL_MESSAGE) from None
    if parts.scheme == "unix":
        is_complete = bool(parts.path and not parts.hostname)
    else:
        is_complete = bool(parts.hostname and re.fullmatch(r"/?[0-9]*", parts.path))
    if not is_complete or parts.fragment:
        raise Misconfigured(_MALFORMED_URL_MESSAGE)
    allowed_options = _URL_OPTIONS + (_TLS_OPTIONS if parts.scheme == "rediss" else ())
    if parse_qs(parts.query, keep_blank_values=True).keys() - allowed_options:
        raise Misconfigured(f"ECOS_REDIS_URL has an unknown option: use only {', '.join(allowed_options)}")
    if not 0 < options["socket_timeout"] < math.inf:
        raise Misconfigured("ECOS_REDIS_URL: set socket_timeout to a positive number of seconds")
    if options.get("ssl_cert_reqs") not in {None, "none", "optional", "required"}:
        raise Misconfigured("ECOS_REDIS_URL: set ssl_cert_reqs to required, optional or none")
    return options


RedisCommand = Sequence[str | bytes | int]
NodeAddress = tuple[str, int] | None
"""The host and port of a Redis server. ``None`` stands for the server that the URL names."""

_REDIS_ERRORS = (RedisError, OSError)
_ERROR_ADVICE = (
    ("^Authentication|AUTH", Misconfigured, "correct the user and the password"),
    ("DB index|SELECT is not", Misconfigured, "correct the database number; a cluster has only 0"),
    (
        "^NoPermission|ACL failure|user executing the script",
        Misconfigured,
        "allow its user the commands and keys of ecos with ACL SETUSER",
    ),
    ("CERTIFICATE|PEM lib", Misconfigured, "correct the host name, ssl_ca_certs, ssl_certfile or ssl_keyfile"),
    ("^InvalidResponse|unknown command", Misconfigured, "name the host and port of a Redis"),
    ("^OutOfMemory", Outage, "free memory in Redis, or raise its maxmemory"),
    ("WRONGTYPE", Outage, "another program uses the key: delete it, or use another database"),
    ("^ReadOnly", Outage, "wait for the failover to end, or name the primary"),
    ("^Cluster|^Moved|^Ask|^TryAgain", Outage, "if it lasts, run `redis-cli --cluster check`"),
    ("^ResponseError", Outage, "see the log of Redis"),
    ("", Outage, "check that Redis runs at this address, and whether it needs TLS (rediss://)"),
)
"""Translates errors of Redis. Each row has a pattern, the exception to raise and advice for the operator.

The first row whose pattern is found in the error's type and text applies. Its exception says whether waiting
may help.
"""


class RedisConnectionPool:
    """Keeps connections to one Redis server or to the nodes of a cluster, and routes each command by its key."""

    def __init__(self, url: str) -> None:
        self._url = url
        self._known_nodes: set[NodeAddress] = {None}
        self._primaries: list[tuple[range, NodeAddress]] = []
        self._idle_connections: dict[NodeAddress, list[Connection]] = {}

    @cached_property
    def _connection_options(self) -> dict[str, Any]:
        return parse_redis_url(self._url)

    async def check_connection(self) -> str:
        """Connect to Redis, and return a description of its version and mode. Raises Misconfigured or Outage."""
        async with self._translate_errors():
            return await self._discover_nodes()

    async def execute(self, keys: Sequence[str], *commands: RedisCommand, wait: float = 0) -> Any:
        """Send ``commands`` to the primary that holds ``keys``, and return the answer to the last command.

        The commands may block for ``wait`` seconds. All ``keys`` must share a hash slot.
        """
        try:
            async with self._translate_errors(keys):
                with suppress(MovedError):
                    return await self._send_to_node(await self._find_primary(keys[0]), commands, wait)
                self._primaries = []
                return await self._send_to_node(await self._find_primary(keys[0]), commands, wait)
        except Misconfigured as error:
            raise Outage(str(error)) from None

    async def close(self) -> None:
        """Close the idle connections. One that is in use closes when its call ends, and the next call
        connects again.
        """
        idle = self._idle_connections
        self._idle_connections = {}
        self._primaries = []
        for connections in idle.values():
            while connections:
                await connections.pop().disconnect(nowait=True)

    @asynccontextmanager
    async def _translate_errors(self, keys: Sequence[str] = ()) -> AsyncIterator[None]:
        """Turn an error of Redis in the block into Misconfigured or Outage with advice, and close the connections."""
        try:
            yield
        except Misconfigured:
            await self.close()
            raise
        except _REDIS_ERRORS as error:
            await self.close()
            error_text = re.split(r", with args| script: \w{40}", str(error))[0] or "no answer in time"
            error_type, advice = next(
                row[1:] for row in _ERROR_ADVICE if re.search(row[0], f"{type(error).__name__} {error_text}")
            )
            if password := self._connection_options.get("password"):
                error_text = error_text.replace(password, "***")
            keys_note = f" for {' or '.join(keys)}" if keys and isinstance(error, ResponseError) else ""
            raise error_type(
                f"ECOS_REDIS_URL does not work{keys_note} ({error_text[:200].rstrip('. ')}): {advice}"
            ) from None

    async def _find_primary(self, key: str) -> NodeAddress:
        """Return the primary that holds ``key``, discovering the nodes first if they are not known."""
        if not self._primaries:
            await self._discover_nodes()
        slot = key_slot(key.encode())
        for slots, node in self._primaries:
            if slot in slots:
                return node
        raise ClusterError(f"no node of the cluster has the slot {slot}")

    async def _discover_nodes(self) -> str:
        """Find out which primary serves which hash slots, and return a description of the server.

        The known nodes are asked in random order, so that one with an outdated view is not asked each time.
        """
        for name in TLS_FILE_OPTIONS:
            if name in self._connection_options and not os.access(self._connection_options[name], os.R_OK):
                raise Misconfigured(f"ECOS_REDIS_URL: set {name} to a file that ecos may read")
        *other_nodes, last_node = random.sample([*self._known_nodes], len(self._known_nodes))
        for node in other_nodes:
            with suppress(*_REDIS_ERRORS):
                return await self._read_topology(node)
        return await self._read_topology(last_node)

    async def _read_topology(self, node: NodeAddress) -> str:
        """Check the version and mode of ``node``, learn the primaries from it, and return a description of it."""
        info = str(await self._send_to_node(node, [["INFO"]]))
        version = re.search(r"redis_version:((\d+)[\d.]*)", info)
        if version is None:
            raise InvalidResponse("the server is not a Redis")
        if int(version[2]) < 7:
            raise Misconfigured(f"ECOS_REDIS_URL names Redis {version[1]}: use 7.0 or later")
        if "_mode:sentinel" in info:
            raise Misconfigured("ECOS_REDIS_URL names a Sentinel: name the primary")
        if "cluster_enabled:1" not in info:
            await self._send_to_node(node, [["EVAL", "#!lua flags=allow-oom\n", 0]])  # a replica refuses
            self._primaries = [(range(REDIS_CLUSTER_HASH_SLOTS), node)]
            return f"Redis {version[1]}"
        asked_host = node[0] if node else self._connection_options.get("host", "localhost")
        shards = {
            range(first, last + 1): [(host.decode() if host else asked_host, port) for host, port, *_ in nodes]
            for first, last, *nodes in await self._send_to_node(node, [["CLUSTER", "SLOTS"]])
        }
        if not shards:
            raise ClusterError("no node of the cluster has a slot")
        self._primaries = [(slots, nodes[0]) for slots, nodes in shards.items()]
        self._known_nodes = {None, *(member for nodes in shards.values() for member in nodes)}
        return f"Redis {version[1]}, cluster"

    async def _send_to_node(self, node: NodeAddress, commands: Sequence[RedisCommand], wait: float = 0) -> Any:
        """Send ``commands`` to ``node`` over an idle or a new connection, and return the answer to the last one."""
        idle = self._idle_connections.setdefault(node, [])
        connection = idle.pop() if idle else self._create_connection(node)
        is_reusable = False
        try:
            async with asyncio.timeout(self._connection_options["socket_timeout"] + wait):
                answer = await _send_pipeline(connection, commands)
            is_reusable = self._idle_connections.get(node) is idle
            return answer
        except InvalidResponse, ValueError:  # their text may repeat what was sent
            raise InvalidResponse("the server is not a Redis") from None
        finally:
            if is_reusable:
                idle.append(connection)
            else:
                await connection.disconnect(nowait=True)

    def _create_connection(self, node: NodeAddress) -> Connection:
        options: dict[str, Any] = self._connection_options | {"socket_timeout": None, "socket_connect_timeout": None}
        connection_class: type[Connection] = options.pop("connection_class", Connection)
        if node is not None:
            options["host"], options["port"] = node
            if options.pop("path", None):
                connection_class = Connection
        return connection_class(**options, protocol=2, driver_info=None)


async def _was_closed_while_idle(connection: Connection) -> bool:
    """Return whether Redis has closed ``connection``. The client then finds data to read, or raises."""
    try:
        return bool(connection.is_connected and await connection.can_read())
    except RedisError:
        return True


async def _send_pipeline(connection: Connection, commands: Sequence[RedisCommand]) -> Any:
    """Send ``commands`` in one write, read all their answers, and return the last."""
    if await _was_closed_while_idle(connection):
        await connection.disconnect(nowait=True)
    await connection.send_packed_command(connection.pack_commands(commands))
    for _ in commands[:-1]:
        try:
            await connection.read_response()
        except ResponseError as error:
            if not str(error).startswith(("UNBLOCKED", "NOGROUP")):  # the stream was deleted
                raise
    return await connection.read_response()
