"""The programs that ecos is compared with, as installed by ``make bench-peers``.

If npm cannot download a build of better-sqlite3, it compiles one, which needs a C++ compiler and Node's headers.
Set ``npm_config_nodedir=/usr`` if those are in ``/usr/include/node``.
"""

import json
import shutil
import sys
from pathlib import Path

PEERS = Path(__file__).parents[2] / ".peers"
MISSING = "not installed: make bench-peers"


def probot() -> list[str] | None:
    """The command that starts Probot, without its port; ``None`` if it is not installed."""
    node, home = shutil.which("node"), PEERS / "node_modules/probot"
    if node is None or not home.exists():
        return None
    return [node, str(Path(__file__).with_name("probot.mjs"))]


def probot_entry() -> str:
    return str(PEERS / "node_modules/probot/lib/index.js")


def npm_version(package: str) -> str | None:
    """The installed version of an npm package; ``None`` if it is not installed."""
    manifest = PEERS / "node_modules" / package / "package.json"
    return json.loads(manifest.read_bytes())["version"] if manifest.exists() else None


def eventsourcing() -> Path | None:
    """A Python that has the ``eventsourcing`` library."""
    python = PEERS / "venv/bin/python"
    return python if python.exists() else None


def pysyncobj() -> Path | None:
    """A Python that has PySyncObj."""
    return eventsourcing() if any(PEERS.glob("venv/lib/*/site-packages/pysyncobj")) else None


def all_repos() -> Path | None:
    """A Python that has all-repos."""
    return eventsourcing() if any(PEERS.glob("venv/lib/*/site-packages/all_repos")) else None


def taskiq() -> Path | None:
    """A Python that has ``taskiq-redis``."""
    python = PEERS / "taskiq/bin/python"
    return python if python.exists() else None


def as_deployed() -> tuple[str, str]:
    """A Python with ecos as its users install it, if there is one, else the one in use; and a description of it."""
    python = PEERS / "ecos/bin/python"
    if python.exists():
        return str(python), "requirements/base.txt alone"
    return (sys.executable, "with the tools for development, which cost time and memory: make bench-peers")
