"""The processes of one group on this machine, on all cores. Each has a proposer: see ``servers/proposer.py``."""

import json
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from benchmarks.harness.machine import cpu_seconds
from bot.cluster.mesh.certificates import CertificateAuthority
from tests.cluster.etcd_servers import EtcdNode
from tests.programs import find_free_ports

TIMEOUT = 30.0


@dataclass(frozen=True, slots=True)
class System:
    """``etcd``: the options of a node of etcd beside each process, if there is one."""

    command: list[str]
    members: int = 3
    etcd: tuple[str, ...] | None = None
    loads: tuple[int, ...] = (1, 64, 256)


class Nodes:
    def __init__(self, system: System, folder: Path) -> None:
        self.folder = folder
        self.all = range(system.members)
        self._system = system
        ports = find_free_ports(2 * system.members)
        self._ports, urls = ports[::2], [f"http://127.0.0.1:{port}" for port in ports]
        self._proposers: dict[int, subprocess.Popen[bytes]] = {}
        self._etcd: list[EtcdNode] = []
        everyone = ",".join(f"m{nth}={url}" for nth, url in enumerate(urls[1::2]))
        authority = CertificateAuthority.generate("bench")
        for nth, peer in enumerate(urls[1::2]):
            (folder / f"m{nth}.pem").write_text(authority.issue_certificate(f"m{nth}"))
            if system.etcd is not None:
                own = [f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}"]
                options = [*own, f"--initial-cluster={everyone}", *system.etcd]
                self._etcd.append(EtcdNode(folder / f"m{nth}", urls[2 * nth], options))

    def start(self, nth: int) -> None:
        if self._etcd:
            self._etcd[nth].start()
        if nth not in self._proposers:
            command = [*self._system.command, *map(str, (self.folder, nth, *self._ports))]
            pipe = subprocess.PIPE
            self._proposers[nth] = subprocess.Popen(command, stdin=pipe, stdout=pipe, bufsize=0)

    def kill(self, nth: int) -> None:
        """The process that votes, with SIGKILL."""
        if self._etcd:
            self._etcd[nth].kill()
        else:
            with self._proposers.pop(nth) as process:
                process.kill()

    def ask(self, nth: int, *request: object) -> Any:
        process = self._proposers[nth]
        assert process.stdin is not None
        assert process.stdout is not None
        process.stdin.write(json.dumps(request).encode() + b"\n")
        if not (answer := process.stdout.readline()):
            raise RuntimeError(f"{self._system.command} ended during {request}")
        return json.loads(answer)

    def leader(self) -> int:
        """Waits until each has committed something, so that none is behind."""
        end = time.monotonic() + TIMEOUT
        while time.monotonic() < end:
            for nth in self.all:
                self.ask(nth, "first")
            for nth in self.all:
                if self.ask(nth, "leader") == nth:
                    return nth
        raise RuntimeError(f"{self._system.command} elects no leader")

    def cpu_seconds(self) -> float:
        processes = [*self._proposers.values(), *(node.process for node in self._etcd)]
        return sum(cpu_seconds(process.pid) for process in processes)

    def close(self) -> None:
        for nth, process in self._proposers.items():
            with process:
                process.kill()
            if self._etcd:
                self._etcd[nth].kill()


@contextmanager
def started(system: System, within: Path | None) -> Iterator[Nodes]:
    with TemporaryDirectory(prefix="bench-", dir=within) as name:
        nodes = Nodes(system, Path(name))
        try:
            for nth in nodes.all:
                nodes.start(nth)
            yield nodes
        finally:
            nodes.close()
