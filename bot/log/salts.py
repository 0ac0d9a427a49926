"""Salts for the ids of texts, from this machine's clock and random numbers."""

import os
from struct import Struct

from bot.record.text import SALT_BYTES, TIME_PREFIX_BYTES, make_salt
from bot.system.clock import wall_clock

_BLOCK = Struct(f"{SALT_BYTES - TIME_PREFIX_BYTES}s" * 256)
"""Random bytes are fetched for many salts at once, since a webhook needs up to four and each fetch is a system call."""

_unused: list[bytes] = []
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_unused.clear)


def salt() -> bytes:
    """Each call gets its own random bytes, in any thread or forked process."""
    while True:
        try:
            random = _unused.pop()  # no check before it: another thread could take the last
        except IndexError:
            _unused.extend(_BLOCK.unpack(os.urandom(_BLOCK.size)))
        else:
            return make_salt(wall_clock(), random)
