"""Remembers the results of test runs in the folder of a repository's clone. Losing one only costs a run."""

import hashlib
import os
import time
import zlib
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path

import msgspec

from bot.runner.agents.log import TAIL_CHARACTERS
from bot.runner.testing.results import SuiteRun
from bot.system.files import remove_file, remove_oldest_files, replace_file

MAX_REMEMBERED_RESULTS = 1_000
"""The number of files with results that the runner keeps for each repository."""
MAX_REMEMBERED_BYTES = 50_000_000


@dataclass(frozen=True, slots=True)
class RememberedRun:
    """A run that has passed, or whose failures are confirmed by a second try or by the base."""

    run: SuiteRun
    started_at: float
    """The seconds since 1970."""

    def is_newer_than(self, moment: float) -> bool:
        # A result from the future was made before the clock was set back.
        return moment <= self.started_at <= time.time()


@dataclass(frozen=True, slots=True)
class ResultFile:
    """The place for the result of a run under certain conditions."""

    path: Path

    @classmethod
    def locate(cls, clone_folder: Path, conditions: object) -> "ResultFile":
        """Return the place for ``conditions``, whose ``repr`` must have all on which the result depends."""
        return cls(clone_folder / "passed" / hashlib.sha256(ascii(conditions).encode()).hexdigest()[:32])

    def read(self) -> RememberedRun | None:
        with suppress(OSError, zlib.error, msgspec.DecodeError):
            return msgspec.json.decode(zlib.decompress(self.path.read_bytes()), type=RememberedRun)
        return None

    def write(self, run: SuiteRun, started_at: float) -> None:
        """Remember ``run``, and forget the oldest results.

        A failed set-up or a time-out says more about the moment than about the commit. It only voids what was known.
        """
        with suppress(OSError, UnicodeEncodeError):
            remove_file(self.path)
            if not (run.is_complete and run.has_set_up_worked):
                return
            commands = tuple(replace(command, output=command.output[-TAIL_CHARACTERS:]) for command in run.commands)
            content = msgspec.json.encode(RememberedRun(replace(run, commands=commands), started_at))
            self.path.parent.mkdir(exist_ok=True)
            temporary_path = self.path.with_suffix(f".{os.getpid()}")
            temporary_path.write_bytes(zlib.compress(content, level=1))
            replace_file(temporary_path, self.path)
            remove_oldest_files(self.path.parent, max_count=MAX_REMEMBERED_RESULTS, max_bytes=MAX_REMEMBERED_BYTES)
