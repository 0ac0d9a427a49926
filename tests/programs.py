"""Finds the server programs that tests start, and free ports for them."""

import os
import shutil
import socket
from contextlib import ExitStack
from pathlib import Path


def find_server_program(variable: str, local_path: str) -> str | None:
    """Return the path of a program, or None if the program is not installed.

    The environment variable ``variable`` comes first, then PATH, and then ``local_path``, which is where make
    installs the program in the project.
    """
    installed = Path(__file__).parents[1] / local_path
    return os.environ.get(variable) or shutil.which(installed.name) or shutil.which(str(installed))


def find_free_ports(count: int) -> list[int]:
    """Return ``count`` different ports of localhost that are free at the moment."""
    with ExitStack() as stack:
        probes = [stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(count)]
        return [probe.getsockname()[1] for probe in probes]
