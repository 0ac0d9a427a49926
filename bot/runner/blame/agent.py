"""Decides whether an agent's failure is that of its profile, such as a gateway that is down.

A file remembers the failures since the agent last worked, for all slots and runners of this machine.
"""

from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path

import msgspec

from bot.features.claims.runs.arguments import MOST_GIVEN_BACK
from bot.runner.blame.likeness import Failure, is_same_error
from bot.runner.git.program import Git
from bot.system.files import replace_file

FAILURES_PER_TRIAL = 8
"""After a failed trial, so many more failures of its kind are the profile's without a new trial."""

Trial = Callable[[str], Awaitable[Failure | None]]
"""Runs the trivial task in the name of an issue. Returns ``None`` if it passes."""


@dataclass(frozen=True, slots=True)
class FailedAttempt:
    item: str
    token: int
    failure: Failure


@dataclass(slots=True)
class _History:
    failed: list[FailedAttempt] = field(default_factory=list)
    """The attempts that failed since the agent last worked."""
    outage: FailedAttempt | None = None
    """The attempt after which the trial failed alike."""
    excused: int = 0
    """The failures that were put down to ``outage`` since that trial."""
    hard: list[FailedAttempt] = field(default_factory=list)
    """Failures that are their issue's own, although the trial shares them: the agent does not understand it."""

    def list_alike(self, failure: Failure) -> list[FailedAttempt]:
        return [past for past in self.failed if is_same_error(past.failure, failure)]

    def is_hard(self, attempt: FailedAttempt) -> bool:
        own = (past for past in self.hard if past.item == attempt.item)
        return any(is_same_error(past.failure, attempt.failure) for past in own)

    def forget_failures(self) -> None:
        self.failed = []
        self.outage = None


class AgentFailures:
    """The recent failures of one profile. Methods raise OSError, and what ``trial`` raises."""

    def __init__(self, file: Path, git: Git) -> None:
        self._file = file
        self._git = git

    def find_outage(self) -> FailedAttempt | None:
        return self._read().outage

    async def blame_profile(
        self, attempt: FailedAttempt, trial: Trial, *, did_work: bool, is_decisive: bool
    ) -> list[int]:
        """Return the tokens of the attempts that the profile's fault has ended; none if ``attempt`` counts.

        ``is_decisive``: if it counts, a hold or a push follows that no later trial could take back.
        """
        async with self._edit() as history:
            if history.is_hard(attempt):
                return []
            history.failed = [*history.failed, attempt][-MOST_GIVEN_BACK:]
            alike = [past.token for past in history.list_alike(attempt.failure)]
            is_known = history.outage and is_same_error(history.outage.failure, attempt.failure)
            if is_known and history.excused < FAILURES_PER_TRIAL:
                history.excused += 1
                return alike
            is_repeated = not did_work and len(alike) > 1
            if not (is_decisive or is_repeated):
                return []
            failure = await trial(attempt.item)
            if failure is None:
                history.forget_failures()
                return []
            if not is_same_error(failure, attempt.failure):
                return []
            history.outage = attempt
            history.excused = 0
            return alike

    async def note_work(self, item: str, outage: FailedAttempt | None, trial: Trial) -> None:
        """Note that the agent has finished work on ``item``. ``outage`` is the one that was known at its start."""
        if not self._read().failed:
            return
        async with self._edit() as history:
            if history.outage != outage:
                return  # The outage began while this agent ran.
            if outage and outage.item != item:
                # The agent works now. If the trial still fails, it has shown nothing about the profile.
                failure = await trial(outage.item)
                if failure and is_same_error(failure, outage.failure):
                    hard = history.hard + history.list_alike(outage.failure)
                    history.hard = hard[-MOST_GIVEN_BACK:]
            history.forget_failures()

    @asynccontextmanager
    async def _edit(self) -> AsyncIterator[_History]:
        """Other slots wait meanwhile, so that one trial answers for all."""
        async with self._git.locked(self._file.with_suffix(".lock")):
            history = self._read()
            yield history
            new = self._file.with_suffix(".new")
            new.write_bytes(msgspec.json.encode(history))
            replace_file(new, self._file)

    def _read(self) -> _History:
        with suppress(FileNotFoundError, msgspec.DecodeError):
            return msgspec.json.decode(self._file.read_bytes(), type=_History)
        return _History()
