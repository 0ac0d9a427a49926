"""A network namespace and a small disk for each member. Only for a process that was started with :data:`UNSHARE`."""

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
BRIDGE = "192.0.2.254"
PATH = f"{os.environ['PATH']}:/usr/sbin:/sbin"


def _run(*command: object) -> str:
    words = [*map(str, command)]
    done = subprocess.run(words, capture_output=True, text=True, check=False, env={"PATH": PATH})
    if done.returncode:
        raise OSError(done.stderr.strip())
    return done.stdout


@cache
def obstacle() -> str | None:
    """Why there can be no namespaces here."""
    if not all(shutil.which(one, path=PATH) for one in ("unshare", "nsenter", "ip", "nft")):
        return "network namespaces need Linux with util-linux, iproute2 and nftables"
    trial = 'ip link add type bridge; ip link add type veth; nft add table t; mount -t tmpfs t "$0"'
    try:
        with TemporaryDirectory() as folder:
            _run(*UNSHARE, "sh", "-ec", trial, folder)
    except OSError as error:
        return f"this user may not make network namespaces: {error}"
    return None


class Machines:
    """The disk of each is mounted at ``folder / name``. All of it ends with this process."""

    def __init__(self, folder: Path, names: Sequence[str]) -> None:
        assert not _run("ip", "-oneline", "address"), f"start this with {' '.join(UNSHARE)}"
        self._folder = folder
        self.hosts = {name: f"192.0.2.{number}" for number, name in enumerate(names, 1)}
        _run("ip", "link", "set", "lo", "up")
        _run("ip", "link", "add", "switch", "up", "type", "bridge")
        _run("ip", "address", "add", f"{BRIDGE}/24", "dev", "switch")
        for name, host in self.hosts.items():
            (space := self.namespace(name)).touch()
            _run("unshare", f"--net={space}", "true")
            pair = ("type", "veth", "peer", "name", "eth0", "netns", space)
            _run("ip", "link", "add", f"to-{name}", "up", "master", "switch", *pair)
            _run(*self.enter(name), "ip", "address", "add", f"{host}/24", "dev", "eth0")
            _run(*self.enter(name), "ip", "link", "set", "eth0", "up")
            (folder / name).mkdir()
            _run("mount", "-t", "tmpfs", "-o", "size=128m", "disk", folder / name)

    def namespace(self, name: str) -> Path:
        return self._folder / f"{name}.net"

    def enter(self, name: str) -> tuple[str, ...]:
        return "nsenter", f"--net={self.namespace(name)}"

    def cut(self, name: str, unheard: Iterable[str], unreached: Iterable[str]) -> None:
        """Drop the packets from ``unheard`` and to ``unreached``. GitHub and agents still reach the member."""
        rules = ["add table cut"]
        for hook, end, others in (("input", "saddr", unheard), ("output", "daddr", unreached)):
            rules.append(f"add chain cut {hook} {{ type filter hook {hook} priority 0; }}")
            rules += [f"add rule cut {hook} ip {end} {self.hosts[o]} counter drop" for o in others]
        _run(*self.enter(name), "nft", ";".join(rules))

    def dropped(self, name: str) -> int:
        listed = _run(*self.enter(name), "nft", "list table cut")
        return sum(map(int, re.findall(r"packets (\d+)", listed)))

    def connect(self, name: str) -> None:
        _run(*self.enter(name), "nft", "delete table cut")

    def fill(self, name: str) -> Path:
        """Returns the file that takes all free space."""
        path = self._folder / name / "filler"
        with path.open("ab", buffering=0) as file:
            try:
                while True:
                    file.write(bytes(2**20))
            except OSError as error:
                if error.errno != errno.ENOSPC:
                    raise
        return path
