"""Tells a command whose terminal it writes to: that of its own process, or that of the process that forwarded it.

The running bot answers read-only commands for the terminal, in a thread: see ``client/forwarding.py``.
"""

import io
import os
import shutil
import sys
from collections.abc import Callable
from contextvars import ContextVar
from typing import NamedTuple, TextIO

from bot.state.model import State

type _StateGetter = Callable[[], State]
"""A named tuple evaluates the types of its fields, which would load the state's code. An alias is evaluated late."""


class NeedsOwnProcess(Exception):
    """Ends a forwarded command in the bot, so that its caller runs it."""


class RecordedStream(io.StringIO):
    """Stands for one of the caller's two output streams. Both add to one list, which keeps their order."""

    def __init__(self, writes: list[tuple[bool, str]], *, err: bool, is_terminal: bool) -> None:
        super().__init__()
        self._writes = writes
        self._err = err
        self._is_terminal = is_terminal

    def write(self, text: str, /) -> int:
        super().write(text)  # It refuses bytes, by which click tells a text stream from a binary one.
        self._writes.append((self._err, text))
        return len(text)

    def isatty(self) -> bool:
        return self._is_terminal


class Caller(NamedTuple):
    """What a forwarded command uses in place of the terminal and the current folder of the bot's process."""

    stdout: TextIO
    stderr: TextIO
    size: os.terminal_size
    no_color: bool
    checkout: str
    """The repository of the git checkout in which the command was typed, as ``owner/repo``, or an empty text."""
    get_state: _StateGetter
    """Returns the bot's state, which saves the command reading it from the ledger."""


CALLER = ContextVar[Caller | None]("caller", default=None)
"""The caller of the command that runs in this thread, or None if the command has its own process."""


def get_output_stream(*, err: bool = False) -> TextIO:
    streams = CALLER.get() or sys
    return streams.stderr if err else streams.stdout


def get_screen_size() -> os.terminal_size:
    caller = CALLER.get()
    return caller.size if caller else shutil.get_terminal_size()


def require_own_process() -> None:
    """Raise NeedsOwnProcess in a forwarded command. Call it before writing a file, or before long work or a wait."""
    if CALLER.get():
        raise NeedsOwnProcess
