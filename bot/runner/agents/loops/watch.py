"""Applies the rule of loops to a running agent and its files."""

import asyncio
import os
import time
import zlib
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from bot.runner.agents.loops.calls import ToolCallReader
from bot.runner.agents.loops.rule import LoopRule, ToolCall
from bot.runner.agents.output import parse_json_event
from bot.runner.git.litter import find_litter

_MAX_READ_BYTES = 1_000_000
_CLOCK_MARGIN_SECONDS = 2
_OUTPUT_FOLDERS = (".git", "target", "obj", "coverage", "test-results")
"""Folders in which a failing command may write something else each time."""
_CALLS_UNDER_WAY = 3
_SECONDS_TO_OBEY = 0.5


class LoopWatch:
    """Watches one run of an agent. It looks at the files only while calls repeat."""

    def __init__(self, workspace: Path) -> None:
        self.repeated_call: asyncio.Future[ToolCall] = asyncio.get_running_loop().create_future()
        """Done once the agent is in a loop."""
        self._workspace = workspace
        self._reader = ToolCallReader()
        self._rule = LoopRule()
        self._started_at = time.time() - _CLOCK_MARGIN_SECONDS
        self._file_states: dict[str, int] | None = None
        self._found_at = 0.0
        self._later_calls = 0

    @property
    def is_stop_ignored(self) -> bool:
        """Whether the agent goes on calling tools although it was told to stop."""
        return self._later_calls > _CALLS_UNDER_WAY and time.monotonic() - self._found_at > _SECONDS_TO_OBEY

    async def feed_lines(self, lines: list[str]) -> None:
        events = filter(None, map(parse_json_event, lines))
        calls = [call for event in events for call in self._reader.read_ended_calls(event, time.monotonic())]
        if self.repeated_call.done():
            self._later_calls += len(calls)
            return
        verdicts = [self._rule.add_call(call) for call in calls]
        if not (calls and self._rule.has_repeats):
            return
        file_states = await asyncio.to_thread(lambda: dict(self._list_file_states()))
        if file_states != self._file_states:
            self._file_states = file_states
            self._rule.note_changed_files()
        elif verdicts[-1]:
            self._found_at = time.monotonic()
            self.repeated_call.set_result(calls[-1])

    def _list_file_states(self) -> Iterator[tuple[str, int]]:
        """Yield each file with a number that changes with it. Writing the same content again changes nothing."""
        for folder, subfolders, names in os.walk(self._workspace):
            subfolders[:] = (name for name in subfolders if not (name in _OUTPUT_FOLDERS or find_litter([f"{name}/"])))
            for name in {name for name in names if not name.endswith(".log")}.difference(find_litter(names)):
                path = Path(folder, name)
                with suppress(OSError):  # The agent is at work.
                    status = path.lstat()
                    is_new_and_small = status.st_mtime >= self._started_at and status.st_size <= _MAX_READ_BYTES
                    is_read = is_new_and_small and not path.is_symlink() and path.is_file()
                    yield str(path), zlib.crc32(path.read_bytes()) if is_read else status.st_mtime_ns
