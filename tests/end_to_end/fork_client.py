"""Runs an ``ecos`` command in a fork of ``fork_server.py``, which saves the time of the imports.

The fork has this process's arguments, environment, working directory, umask and streams. It receives this
process's signals, and ends when this process ends.
"""

import json
import os
import signal
import socket
import sys
from pathlib import Path
from types import FrameType


def main(address: str, *arguments: str) -> int:
    """Have the fork server at the Unix socket ``address`` run the command, and return the command's exit code."""
    signals = (signal.SIGINT, signal.SIGTERM)
    signal.pthread_sigmask(signal.SIG_BLOCK, signals)  # until the process is known that gets them
    with socket.socket(socket.AF_UNIX) as server:
        server.connect(address)
        os.umask(mask := os.umask(0))
        request = json.dumps([arguments, dict(os.environ), str(Path.cwd()), mask])
        socket.send_fds(server, [f"{request}\n".encode()], [0, 1, 2])
        answers = server.makefile()
        pid = int(answers.readline())

        def forward_signal(number: int, _: FrameType | None) -> None:
            os.kill(pid, number)

        for signal_number in signals:
            signal.signal(signal_number, forward_signal)
        signal.pthread_sigmask(signal.SIG_UNBLOCK, signals)
        return int(answers.readline())


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
