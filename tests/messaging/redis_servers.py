"""Runs real Redis servers on loopback for tests. They keep nothing on disk, so a killed server restarts empty.

The executable is ``REDIS_SERVER``, else ``redis-server`` on the path, else the one that ``make redis``
provides.
"""

import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Self
from urllib.parse import quote

import pytest
import redis

from tests.programs import find_free_ports, find_server_program

MISSING = "there is no redis-server (make redis)"
"""The reason that is shown when tests are skipped because Redis is not installed."""
CLUSTER_HASH_SLOTS = 16_384


def program() -> str | None:
    """Return the path of the ``redis-server`` executable, or None if there is none."""
    return find_server_program("REDIS_SERVER", ".redis/bin/redis-server")


def find_free_port() -> int:
    return find_free_ports(1)[0]


class RedisServer:
    """A Redis server process that runs during a ``with`` block.

    ``options`` are command-line options of ``redis-server``. The test is skipped if Redis is not installed.
    """

    def __init__(self, *options: str, password: str | None = None) -> None:
        self.options = options
        self.password = password
        self.port = find_free_port()

    @property
    def url(self) -> str:
        login = f":{quote(self.password, safe='')}@" if self.password else ""
        return f"redis://{login}127.0.0.1:{self.port}"

    def __enter__(self) -> Self:
        if program() is None:
            pytest.skip(MISSING)
        self._folder = TemporaryDirectory(prefix="redis-")
        self.folder = Path(self._folder.name)
        self.socket = self.folder / "socket"
        try:
            self.start()
        except BaseException:
            self._folder.cleanup()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()
        self._folder.cleanup()

    def start(self) -> None:
        """Start the server with no data, and wait until it answers. After :meth:`kill`, it starts on the same port."""
        (self.folder / "dump.rdb").unlink(missing_ok=True)
        command = [str(program()), "--bind", "127.0.0.1", "--port", str(self.port), "--save", ""]
        command += ["--unixsocket", str(self.socket), "--repl-diskless-sync-delay", "0"]
        if self.password:
            command += ["--requirepass", self.password, "--masterauth", self.password]
        with (self.folder / "log").open("w") as log:
            self.process = subprocess.Popen([*command, *self.options], cwd=self.folder, stdout=log, stderr=log)
        self.until(self._is_answering_ping)

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def flush(self) -> None:
        self.call("FLUSHALL")

    def call(self, *command: str | bytes | int) -> Any:
        """Run a Redis command on a separate connection, as another program would, and return the reply.

        The reply is bytes, a number, ``None`` or a list.
        """
        connection_class: Any = redis.UnixDomainSocketConnection
        connection = connection_class(str(self.socket), None, password=self.password, protocol=2, driver_info=None)
        try:
            connection.send_command(*command)
            return connection.read_response()
        finally:
            connection.disconnect()

    def until(self, condition: Callable[[], object]) -> None:
        """Wait until ``condition`` returns a true value. Fail with the server's log if the server exits first."""
        while not condition():
            assert self.process.poll() is None, (self.folder / "log").read_text()
            time.sleep(0.005)

    def _is_answering_ping(self) -> bool:
        try:
            return bool(self.call("PING"))
        except redis.ConnectionError:
            return False


@contextmanager
def run_redis_cluster(primaries: int = 3, spare: int = 0) -> Iterator[list[RedisServer]]:
    """Run a Redis Cluster during a ``with`` block, and yield its nodes.

    The primaries come first, in order, with equal ranges of hash slots. The ``spare`` nodes follow, and have
    no slots.
    """
    with ExitStack() as stack:
        nodes: list[RedisServer] = []
        for n in range(primaries + spare):
            gossip_port = str(find_free_port())
            options = ("--cluster-enabled", "yes", "--cluster-port", gossip_port)
            node = stack.enter_context(RedisServer(*options))
            node.call("CLUSTER", "SET-CONFIG-EPOCH", n + 1)
            if n < primaries:
                first, end = (CLUSTER_HASH_SLOTS * n // primaries, CLUSTER_HASH_SLOTS * (n + 1) // primaries)
                node.call("CLUSTER", "ADDSLOTSRANGE", first, end - 1)
            for other in nodes:
                other.call("CLUSTER", "MEET", "127.0.0.1", node.port, gossip_port)
            nodes.append(node)
        nodes[0].until(lambda: all(b"state:ok" in member.call("CLUSTER", "INFO") for member in nodes))
        yield nodes


@pytest.fixture
def redis_server() -> Iterator[RedisServer]:
    with RedisServer() as server:
        yield server
