"""What a child of ``ecos orchestrate`` does. That command holds the other end of its standard input."""

import os
import signal
import socket
import time
from collections.abc import Sequence
from threading import Thread

from bot.api.shared_socket import Shared
from bot.errors import Misconfigured

STOP_S = 15.0
"""Seconds that a member gets to stop."""


def supervised(descriptors: Sequence[int]) -> Shared:
    """Take the sockets and the token. From now on this process stops when its parent ends, however that happens."""
    try:
        sockets = [socket.socket(fileno=descriptor) for descriptor in descriptors]
    except (OSError, ValueError):
        raise Misconfigured("--shared is for `ecos orchestrate`: leave it out") from None
    for one in sockets:
        one.set_inheritable(False)
    shared = Shared(sockets[0], os.read(0, 256).decode(), *sockets[1:2])
    end_with_parent()
    return shared


def end_with_parent() -> None:
    Thread(target=_wait_for_parent, daemon=True).start()


def _wait_for_parent() -> None:
    os.read(0, 1)
    os.kill(os.getpid(), signal.SIGTERM)
    time.sleep(STOP_S)
    os._exit(1)
