"""Gives each member its own network namespace and a small disk.

This works only in a process that was started with :data:`UNSHARE`.
"""

import errno
import os
import re
import shutil
import subprocess
from collections.abc import Iterable, Sequence
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory

UNSHARE = ("unshare", "--map-root-user", "--net", "--mount")
BRIDGE_ADDRESS = "192.0.2.254"
PATH = f"{os.environ['PATH']}:/usr/sbin:/sbin"


def _run_command(*command: object) -> str:
    words = [*map(str, command)]
    done = subprocess.run(words, capture_output=True, text=True, check=False, env={"PATH": PATH})
    if done.returncode:
        raise OSError(done.stderr.strip())
    return done.stdout


@cache
def explain_missing_namespaces() -> str | None:
    """Return the reason why network namespaces cannot be created on this machine, or None if they can."""
    if not all(shutil.which(program, path=PATH) for program in ("unshare", "nsenter", "ip", "nft")):
        return "network namespaces need Linux with util-linux, iproute2 and nftables"
    trial = 'ip link add type bridge; ip link add type veth; nft add table t; mount -t tmpfs t "$0"'
    try:
        with TemporaryDirectory() as folder:
            _run_command(*UNSHARE, "sh", "-ec", trial, folder)
    except OSError as error:
        return f"this user may not make network namespaces: {error}"
    return None


class Machines:
    """Simulated machines for the members: network namespaces on one bridge, each with a small disk.

    The disk of a member is mounted at ``folder / name``. The namespaces and disks disappear when this process
    ends.
    """

    def __init__(self, folder: Path, names: Sequence[str]) -> None:
        assert not _run_command("ip", "-oneline", "address"), f"start this with {' '.join(UNSHARE)}"
        self._folder = folder
        self.hosts = {name: f"192.0.2.{number}" for number, name in enumerate(names, 1)}
        _run_command("ip", "link", "set", "lo", "up")
        _run_command("ip", "link", "add", "switch", "up", "type", "bridge")
        _run_command("ip", "address", "add", f"{BRIDGE_ADDRESS}/24", "dev", "switch")
        for name, host in self.hosts.items():
            (space := self.namespace(name)).touch()
            _run_command("unshare", f"--net={space}", "true")
            pair = ("type", "veth", "peer", "name", "eth0", "netns", space)
            _run_command("ip", "link", "add", f"to-{name}", "up", "master", "switch", *pair)
            _run_command(*self.build_nsenter_prefix(name), "ip", "address", "add", f"{host}/24", "dev", "eth0")
            _run_command(*self.build_nsenter_prefix(name), "ip", "link", "set", "eth0", "up")
            (folder / name).mkdir()
            _run_command("mount", "-t", "tmpfs", "-o", "size=128m", "disk", folder / name)

    def namespace(self, name: str) -> Path:
        """Return the file that refers to the network namespace of the member ``name``."""
        return self._folder / f"{name}.net"

    def build_nsenter_prefix(self, name: str) -> tuple[str, ...]:
        """Return the words that, in front of a command, run it in the namespace of the member ``name``."""
        return "nsenter", f"--net={self.namespace(name)}"

    def cut(self, name: str, unheard: Iterable[str], unreached: Iterable[str]) -> None:
        """Drop the member's packets from the members ``unheard`` and to the members ``unreached``.

        GitHub and the agents still reach the member.
        """
        rules = ["add table cut"]
        for hook, end, others in (("input", "saddr", unheard), ("output", "daddr", unreached)):
            rules.append(f"add chain cut {hook} {{ type filter hook {hook} priority 0; }}")
            rules += [f"add rule cut {hook} ip {end} {self.hosts[o]} counter drop" for o in others]
        _run_command(*self.build_nsenter_prefix(name), "nft", ";".join(rules))

    def count_dropped_packets(self, name: str) -> int:
        listed = _run_command(*self.build_nsenter_prefix(name), "nft", "list table cut")
        return sum(map(int, re.findall(r"packets (\d+)", listed)))

    def connect(self, name: str) -> None:
        """Undo ``cut`` for the member ``name``."""
        _run_command(*self.build_nsenter_prefix(name), "nft", "delete table cut")

    def fill(self, name: str) -> Path:
        """Fill the disk of the member ``name``, and return the file that takes all free space."""
        path = self._folder / name / "filler"
        with path.open("ab", buffering=0) as file:
            try:
                while True:
                    file.write(bytes(2**20))
            except OSError as error:
                if error.errno != errno.ENOSPC:
                    raise
        return path
