"""Ties a child process of ``ecos orchestrate`` to its parent, which holds the other end of the child's
standard input.
"""

import os
import signal
import socket
import time
from collections.abc import Sequence
from threading import Thread

from bot.api.shared_socket import SharedSocket
from bot.basics.errors import Misconfigured

STOP_TIMEOUT_SECONDS = 15.0
"""The time that a member gets to stop before it is ended by force."""


def attach_to_supervisor(descriptors: Sequence[int]) -> SharedSocket:
    """Take over the sockets and the token that ``ecos orchestrate`` passes to this process.

    From now on this process stops when its parent ends, however that happens.
    """
    try:
        sockets = [socket.socket(fileno=descriptor) for descriptor in descriptors]
    except OSError, ValueError:
        raise Misconfigured("--shared is for `ecos orchestrate`: leave it out") from None
    for inherited_socket in sockets:
        inherited_socket.set_inheritable(False)
    shared = SharedSocket(sockets[0], os.read(0, 256).decode(), *sockets[1:2])
    end_with_parent()
    return shared


def end_with_parent() -> None:
    """Start a thread that stops this process when its parent closes standard input, as it does by ending."""
    Thread(target=_stop_after_parent_ends, daemon=True).start()


def _stop_after_parent_ends() -> None:
    """Wait for the end of standard input, send this process SIGTERM, and exit by force if it does not stop in time."""
    os.read(0, 1)
    os.kill(os.getpid(), signal.SIGTERM)
    time.sleep(STOP_TIMEOUT_SECONDS)
    os._exit(1)
