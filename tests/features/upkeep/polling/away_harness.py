"""Makes calls to GitHub fail, as on a laptop without a network."""

from collections.abc import Iterator
from contextlib import contextmanager
from unittest.mock import patch

from bot.basics.vocabulary import Instant
from bot.github.port import Call, NoAnswer, Outcome
from bot.lab.sandbox.direct import Port

NO_NETWORK = NoAnswer("ConnectError", sent=False)


@contextmanager
def fail_github_calls(outcome: Outcome = NO_NETWORK, path: str = "", method: str = "") -> Iterator[None]:
    """Make GitHub calls end with ``outcome``: all calls, or only those that match ``path`` and ``method``."""
    send = Port.send

    def failed(port: Port, call: Call, now: Instant) -> Outcome:
        return outcome if path in call.path and method in call.method else send(port, call, now)

    with patch.object(Port, "send", failed):
        yield
