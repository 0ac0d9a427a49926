"""Finds the servers that tests start, and ports for them."""

import os
import shutil
import socket
from contextlib import ExitStack
from pathlib import Path


def find(variable: str, own: str) -> str | None:
    """The program that ``variable`` names, else the one on the path, else ``own``, where make installs it."""
    made = Path(__file__).parents[1] / own
    return os.environ.get(variable) or shutil.which(made.name) or shutil.which(str(made))


def free_ports(count: int) -> list[int]:
    with ExitStack() as stack:
        probes = [stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(count)]
        return [probe.getsockname()[1] for probe in probes]
