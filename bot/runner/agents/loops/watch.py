"""Applies the rule of loops to a running agent and its files."""

import asyncio
import os
import time
import zlib
from collections.abc import Iterator
from contextlib import suppress
from fnmatch import fnmatchcase
from pathlib import Path

from bot.runner.agents.loops.calls import ToolCallReader
from bot.runner.agents.loops.rule import LoopRule, ToolCall
from bot.runner.agents.output import parse_json_event
from bot.runner.git.unpublished.ignored import is_written_by_tool

_MAX_READ_BYTES = 1_000_000
_CLOCK_MARGIN_SECONDS = 2
_CALLS_UNDER_WAY = 3
_SECONDS_TO_OBEY = 0.5


class LoopWatch:
    """Watches one run of an agent. It looks at the files only while calls repeat."""

    def __init__(self, workspace: Path) -> None:
        self.repeated_call: asyncio.Future[ToolCall] = asyncio.get_running_loop().create_future()
        """Done once the agent is in a loop."""
        self.calls = ToolCallReader()
        self._workspace = workspace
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
        calls = [call for event in events for call in self.calls.read_ended_calls(event, time.monotonic())]
        if self.repeated_call.done():
            self._later_calls += len(calls)
            return
        loop_signs = [self._rule.add_call(call) for call in calls]
        if not (calls and self._rule.has_repeats):
            return
        file_states = await asyncio.to_thread(lambda: dict(self._list_file_states()))
        if file_states != self._file_states:
            self._file_states = file_states
            self._rule.note_changed_files()
        elif loop_signs[-1]:
            self._found_at = time.monotonic()
            self.repeated_call.set_result(calls[-1])

    def _list_file_states(self) -> Iterator[tuple[str, int]]:
        """Yield each file with a number that changes with it. Writing the same content again changes nothing."""
        rules = _read_ignore_rules(self._workspace / ".gitignore")
        for name, path in _walk_files(self._workspace, rules):
            with suppress(OSError):  # The agent is at work.
                status = path.lstat()
                if status.st_mtime < self._started_at:
                    yield str(path), status.st_mtime_ns
                elif _may_be_work(name, rules):
                    is_read = status.st_size <= _MAX_READ_BYTES and not path.is_symlink() and path.is_file()
                    yield str(path), zlib.crc32(path.read_bytes()) if is_read else status.st_mtime_ns


def list_written_files(workspace: Path, since: float) -> list[str]:
    """List the files that may be an agent's work, and that were written after the time ``since``."""
    rules = _read_ignore_rules(workspace / ".gitignore")
    names = []
    for name, path in _walk_files(workspace, rules):
        with suppress(OSError):
            if path.lstat().st_mtime >= since and _may_be_work(name, rules):
                names.append(name)
    return sorted(names)


def _walk_files(workspace: Path, ignore_rules: list[str]) -> Iterator[tuple[str, Path]]:
    """Yield the relative name and the path of each file in the folders that may hold work."""
    for folder, subfolders, names in os.walk(workspace):
        prefix = f"{Path(folder).relative_to(workspace).as_posix()}/".removeprefix("./")
        subfolders[:] = (name for name in subfolders if _may_be_work(f"{prefix}{name}/", ignore_rules))
        yield from ((prefix + name, Path(folder, name)) for name in names)


def _read_ignore_rules(file: Path) -> list[str]:
    with suppress(OSError):
        if file.is_file() and file.stat().st_size <= _MAX_READ_BYTES:
            lines = map(str.strip, file.read_text("utf-8-sig", "replace").splitlines())
            return [line for line in lines if line and not line.startswith("#")]
    return []


def _may_be_work(path: str, ignore_rules: list[str]) -> bool:
    """Return whether ``path`` is neither a tool's nor ignored. Git is not asked while an agent controls ``.git``."""
    bare_path = path.removesuffix("/")
    for rule in reversed(ignore_rules):
        pattern = rule.removeprefix("!").removeprefix("**/").removesuffix("/")
        if fnmatchcase(bare_path if "/" in pattern else bare_path.rpartition("/")[2], pattern.removeprefix("/")):
            return rule.startswith("!")
    return not is_written_by_tool(path)
