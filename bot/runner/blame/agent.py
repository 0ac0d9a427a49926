"""Decides whether an agent failed because of its profile, for example because a gateway is down.

A file remembers the failures since the agent last worked, for all slots and runners of this machine.
"""

from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path

import msgspec

from bot.runner.blame.agent_errors import FailureSignature, is_same_error
from bot.runner.git.program import Git
from bot.runner_api.runs import MAX_ATTEMPTS_GIVEN_BACK
from bot.system.files import replace_file

FAILURES_PER_PROBE = 8
"""After a failed probe, this many more failures of the same kind are blamed on the profile without a new probe."""

ProbeRunner = Callable[[str], Awaitable[FailureSignature | None]]
"""A function that gives the agent the trivial task in the name of an issue. It returns ``None`` on success."""


@dataclass(frozen=True, slots=True)
class FailedAttempt:
    """An attempt at an issue in which the agent failed, with the way in which it failed."""

    item: str
    token: int
    failure: FailureSignature


@dataclass(slots=True)
class _FailureHistory:
    """The stored record of one profile's recent failures."""

    failed: list[FailedAttempt] = field(default_factory=list)
    """The attempts that failed since the agent last worked."""
    outage: FailedAttempt | None = None
    """The attempt after which the probe failed in the same way, which shows that the profile does not work."""
    excused: int = 0
    """The number of failures that were blamed on ``outage`` since that probe."""
    hard: list[FailedAttempt] = field(default_factory=list)
    """The failures that count against their issue although the probe fails in the same way.

    The agent works on other issues, so it merely does not understand the probe.
    """

    def list_similar_failures(self, failure: FailureSignature) -> list[FailedAttempt]:
        return [past for past in self.failed if is_same_error(past.failure, failure)]

    def is_fault_of_issue(self, attempt: FailedAttempt) -> bool:
        """Return whether the issue of ``attempt`` has a failure of the same kind in ``hard``."""
        same_issue = (past for past in self.hard if past.item == attempt.item)
        return any(is_same_error(past.failure, attempt.failure) for past in same_issue)

    def forget_failures(self) -> None:
        self.failed = []
        self.outage = None


class AgentFailures:
    """Tracks the recent agent failures of one profile in a file, and decides whether the profile is to blame.

    Its methods raise OSError, and whatever ``probe`` raises.
    """

    def __init__(self, file: Path, git: Git) -> None:
        self._file = file
        self._git = git

    def find_outage(self) -> FailedAttempt | None:
        """Return the failed attempt that showed the profile's current outage, or ``None`` if there is no outage."""
        return self._read_history().outage

    async def blame_profile(
        self, attempt: FailedAttempt, probe: ProbeRunner | None, *, did_work: bool, is_decisive: bool
    ) -> list[int]:
        """Record a failed attempt, and return the tokens of the attempts that failed because of the profile.

        The list is empty if ``attempt`` counts against its issue. ``is_decisive`` means that if the attempt
        counts, a hold or a push follows that no later probe could take back. ``probe`` is ``None`` if none
        may run. A known outage then stands, and any other failure counts until a later probe gives it back.
        """
        async with self._edit_history() as history:
            if history.is_fault_of_issue(attempt):
                return []
            history.failed = [*history.failed, attempt][-MAX_ATTEMPTS_GIVEN_BACK:]
            similar_tokens = [past.token for past in history.list_similar_failures(attempt.failure)]
            is_known_outage = history.outage and is_same_error(history.outage.failure, attempt.failure)
            if is_known_outage and (probe is None or history.excused < FAILURES_PER_PROBE):
                history.excused += 1
                return similar_tokens
            is_repeated = not did_work and len(similar_tokens) > 1
            if probe is None or not (is_decisive or is_repeated):
                return []
            failure = await probe(attempt.item)
            if failure is None:
                history.forget_failures()
                return []
            if not is_same_error(failure, attempt.failure):
                return []
            history.outage = attempt
            history.excused = 0
            return similar_tokens

    async def record_success(self, item: str, outage: FailedAttempt | None, probe: ProbeRunner | None) -> None:
        """Record that the agent has finished work on ``item``, which clears the profile's recent failures.

        ``outage`` is the outage that was known when that agent started.
        """
        if not self._read_history().failed:
            return
        async with self._edit_history() as history:
            if history.outage != outage:
                return  # The outage began while this agent ran.
            if probe and outage and outage.item != item:
                # The agent works now. If the probe still fails, it has shown nothing about the profile.
                failure = await probe(outage.item)
                if failure and is_same_error(failure, outage.failure):
                    issue_faults = history.hard + history.list_similar_failures(outage.failure)
                    history.hard = issue_faults[-MAX_ATTEMPTS_GIVEN_BACK:]
            history.forget_failures()

    @asynccontextmanager
    async def _edit_history(self) -> AsyncIterator[_FailureHistory]:
        """Lock the history file, yield its content, and save the changes afterwards.

        Other slots wait meanwhile, so that one probe answers for all of them.
        """
        async with self._git.take_lock(self._file.with_suffix(".lock")):
            history = self._read_history()
            yield history
            temporary_file = self._file.with_suffix(".new")
            temporary_file.write_bytes(msgspec.json.encode(history))
            replace_file(temporary_file, self._file)

    def _read_history(self) -> _FailureHistory:
        with suppress(FileNotFoundError, msgspec.DecodeError):
            return msgspec.json.decode(self._file.read_bytes(), type=_FailureHistory)
        return _FailureHistory()
