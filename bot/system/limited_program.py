"""The program of a ``LimitedProcess``: it answers calls until its input ends. It imports little, to start quickly."""

import pickle
import sys
from contextlib import suppress

if sys.platform == "linux":
    import resource

MAX_MEMORY_BYTES = 200_000_000
"""The memory that the process may take. Only Linux enforces it."""
LENGTH_BYTES = 8
"""The size of the number that precedes each answer."""
READY = b"ecos is ready\n"


def _serve_calls() -> None:
    if sys.platform == "linux":
        with suppress(ValueError):  # The limit is lower already.
            resource.setrlimit(resource.RLIMIT_DATA, (MAX_MEMORY_BYTES, MAX_MEMORY_BYTES))
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    output = sys.stdout.buffer
    output.write(READY)
    while True:
        output.flush()
        function, arguments, keywords = pickle.load(sys.stdin.buffer)  # noqa: S301 from the parent
        answer = pickle.dumps(function(*arguments, **keywords))
        output.write(len(answer).to_bytes(LENGTH_BYTES) + answer)


if __name__ == "__main__":
    with suppress(EOFError):
        _serve_calls()
