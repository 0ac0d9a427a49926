"""Starts real etcd clusters on the loopback interface.

The executable is the one that the variable ``ETCD`` names, else ``etcd`` on the path, else the one that
``make etcd`` installs. Import the fixture ``etcd`` for three nodes that a module's tests share, each test
with a group of its own. Use ``EtcdCluster`` if a test must kill or freeze nodes.
"""

import os
import platform
import signal
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from secrets import token_hex
from tempfile import TemporaryDirectory
from typing import Self

import pytest

from bot.config.group import EtcdAddress
from tests.programs import find_free_ports, find_server_program

MISSING = "there is no etcd (make etcd)"
FAST_ELECTION_FLAGS = ("--heartbeat-interval", "20", "--election-timeout", "200")


def program() -> str | None:
    return find_server_program("ETCD", ".etcd/bin/etcd")


class EtcdNode:
    """One etcd server process, which a test can kill, freeze and restart."""

    def __init__(self, folder: Path, url: str, options: list[str]) -> None:
        self.folder = folder
        self.url = url
        self.options = options
        """The command-line options for the node's next start."""
        self._log = folder.with_suffix(".log")

    def start(self) -> None:
        """Start the etcd process. After :meth:`kill`, it restarts with the same data and ports."""
        command = [str(program()), f"--name={self.folder.name}", f"--data-dir={self.folder}"]
        command += [f"--listen-client-urls={self.url}", f"--advertise-client-urls={self.url}"]
        settings = {"PATH": os.environ["PATH"]}
        if platform.machine() in {"aarch64", "arm64"}:
            settings["ETCD_UNSUPPORTED_ARCH"] = "arm64"
        with self._log.open("w") as log:
            self.process = subprocess.Popen([*command, *self.options], stdout=log, stderr=log, env=settings)

    def wait(self) -> None:
        """Wait until the node serves clients, which requires a majority of the cluster."""
        while "ready to serve client requests" not in self._log.read_text():
            assert self.process.poll() is None, self._log.read_text()
            time.sleep(0.005)

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def freeze(self) -> None:
        self.process.send_signal(signal.SIGSTOP)
        os.waitpid(self.process.pid, os.WUNTRACED)

    def thaw(self) -> None:
        self.process.send_signal(signal.SIGCONT)


class EtcdCluster:
    """An etcd cluster that runs for the duration of a ``with`` block.

    ``options`` are command-line options of ``etcd``. The test is skipped if etcd is not installed.
    """

    def __init__(self, size: int = 3, *options: str, scheme: str = "http") -> None:
        ports = find_free_ports(2 * size)
        self.endpoints = tuple(f"{scheme}://127.0.0.1:{port}" for port in ports[:size])
        self.nodes: list[EtcdNode] = []
        self._peers = {f"node{port}": f"http://127.0.0.1:{port}" for port in ports[size:]}
        everyone = ",".join(f"{name}={url}" for name, url in self._peers.items())
        self._options = (f"--initial-cluster={everyone}", "--pre-vote", *FAST_ELECTION_FLAGS, *options)

    def __enter__(self) -> Self:
        if program() is None:
            pytest.skip(MISSING)
        with ExitStack() as stack:
            folder = Path(stack.enter_context(TemporaryDirectory(prefix="etcd-")))
            for url, (name, peer) in zip(self.endpoints, self._peers.items(), strict=True):
                own = [f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}"]
                node = EtcdNode(folder / name, url, [*own, *self._options])
                node.start()
                stack.callback(node.kill)
                self.nodes.append(node)
            for node in self.nodes:
                node.wait()
            self._started = stack.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self._started.close()

    def address(self) -> EtcdAddress:
        """Return the address of a new group, with a random name, on this cluster."""
        return EtcdAddress(self.endpoints, token_hex(8))


@pytest.fixture(scope="module")
def etcd() -> Iterator[EtcdCluster]:
    with EtcdCluster() as cluster:
        yield cluster
