"""Real Redis servers on loopback. They keep nothing on disk, so one that is killed starts empty.

The program is ``REDIS_SERVER``, else ``redis-server`` on the path, else the one of ``make redis``.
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

from tests.programs import find, free_ports

MISSING = "there is no redis-server (make redis)"
SLOTS = 16_384


def program() -> str | None:
    return find("REDIS_SERVER", ".redis/bin/redis-server")


def free_port() -> int:
    return free_ports(1)[0]


class RedisServer:
    """Runs during a ``with`` block. ``options`` are those of ``redis-server``."""

    def __init__(self, *options: str, password: str | None = None) -> None:
        self.options = options
        self.password = password
        self.port = free_port()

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
        """After :meth:`kill`, it starts on the same port."""
        (self.folder / "dump.rdb").unlink(missing_ok=True)
        command = [str(program()), "--bind", "127.0.0.1", "--port", str(self.port), "--save", ""]
        command += ["--unixsocket", str(self.socket), "--repl-diskless-sync-delay", "0"]
        if self.password:
            command += ["--requirepass", self.password, "--masterauth", self.password]
        with (self.folder / "log").open("w") as log:
            self.process = subprocess.Popen(
                [*command, *self.options], cwd=self.folder, stdout=log, stderr=log
            )
        self.until(self._answers)

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def flush(self) -> None:
        self.call("FLUSHALL")

    def call(self, *command: str | bytes | int) -> Any:
        """Run a command as another program would. The answer is bytes, a number, ``None`` or a list."""
        kind: Any = redis.UnixDomainSocketConnection
        connection = kind(
            str(self.socket), None, password=self.password, protocol=2, driver_info=None
        )
        try:
            connection.send_command(*command)
            return connection.read_response()
        finally:
            connection.disconnect()

    def until(self, done: Callable[[], object]) -> None:
        while not done():
            assert self.process.poll() is None, (self.folder / "log").read_text()
            time.sleep(0.005)

    def _answers(self) -> bool:
        try:
            return bool(self.call("PING"))
        except redis.ConnectionError:
            return False


@contextmanager
def cluster(primaries: int = 3, spare: int = 0) -> Iterator[list[RedisServer]]:
    """The nodes of a Redis Cluster: primaries with equal ranges of slots, in order, then nodes without slots."""
    with ExitStack() as stack:
        nodes: list[RedisServer] = []
        for n in range(primaries + spare):
            gossip = str(free_port())
            options = ("--cluster-enabled", "yes", "--cluster-port", gossip)
            node = stack.enter_context(RedisServer(*options))
            node.call("CLUSTER", "SET-CONFIG-EPOCH", n + 1)
            if n < primaries:
                first, end = SLOTS * n // primaries, SLOTS * (n + 1) // primaries
                node.call("CLUSTER", "ADDSLOTSRANGE", first, end - 1)
            for other in nodes:
                other.call("CLUSTER", "MEET", "127.0.0.1", node.port, gossip)
            nodes.append(node)
        nodes[0].until(lambda: all(b"state:ok" in one.call("CLUSTER", "INFO") for one in nodes))
        yield nodes


@pytest.fixture
def redis_server() -> Iterator[RedisServer]:
    with RedisServer() as server:
        yield server
