"""Generates salts for the ids of texts, from this machine's clock and random numbers."""

import os
from struct import Struct

from bot.record.text import SALT_BYTES, TIME_PREFIX_BYTES, make_salt
from bot.system.clock import wall_clock

_RANDOM_BLOCK = Struct(f"{SALT_BYTES - TIME_PREFIX_BYTES}s" * 256)
"""Splits one block of random bytes into the random parts of many salts.

They are fetched together, since a webhook needs up to four salts and each fetch is a system call.
"""

_unused_random_parts: list[bytes] = []
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_unused_random_parts.clear)


def generate_salt() -> bytes:
    """Return a new salt for a text. Each call gets its own random bytes, in any thread or forked process."""
    while True:
        try:
            random_part = _unused_random_parts.pop()  # no check before it: another thread could take the last
        except IndexError:
            _unused_random_parts.extend(_RANDOM_BLOCK.unpack(os.urandom(_RANDOM_BLOCK.size)))
        else:
            return make_salt(wall_clock(), random_part)
