"""Decides when each chore is tried, and keeps two processes of one machine from trying the same."""

import time
from collections.abc import Iterable
from contextlib import closing
from dataclasses import dataclass, field

from bot.backoff import compute_backoff
from bot.errors import BrokenInvariant, Outage
from bot.features.runs.chore import Chore
from bot.features.runs.chore_arguments import VerdictJob
from bot.features.runs.drop_arguments import RevertJob
from bot.features.runs.merge_test_arguments import MergeTestJob
from bot.features.runs.pin_arguments import PinJob
from bot.runner.jobs.kinds.merge_test import run_merge_test
from bot.runner.jobs.kinds.pin import EarlierTries, run_pin_job
from bot.runner.jobs.kinds.revert import run_revert_job
from bot.runner.jobs.kinds.verdicts import run_verdict_job
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.vocabulary import PinStage

MIN_PAUSE_SECONDS = 5.0
"""The pause between two looks for a release while a merge waits, and the first pause after a fault."""
UNHURRIED_PAUSE_SECONDS = 60.0
"""The pause between two looks for a release while no merge waits."""
MAX_PAUSE_SECONDS = 300.0


@dataclass(slots=True)
class _ChoreHistory:
    """What this process remembers of its tries of one chore."""

    chore: Chore
    """The chore as it was at the last try."""
    tried_at: float = 0
    """The monotonic time at which the last try ended."""
    repeats: int = 0
    """How often in a row the chore was the same after a try."""
    has_reported_outage: bool = False
    pin_tries: EarlierTries = field(default_factory=EarlierTries)


async def _run_chore(parts: RunnerParts, chore: Chore, history: _ChoreHistory) -> None:
    """Do ``chore`` once. Raises Outage and OSError."""
    match chore:
        case VerdictJob():
            await run_verdict_job(parts.pulls, chore)
        case RevertJob():
            await run_revert_job(parts, chore)
        case PinJob():
            await run_pin_job(parts, chore, history.pin_tries)
        case MergeTestJob():
            await run_merge_test(parts, chore)
        case _:
            raise BrokenInvariant(f"no code does a {type(chore).__name__}")


def _build_key(chore: Chore) -> tuple[type[Chore], str]:
    return type(chore), chore.pull_request


class ChoreWatcher:
    """Tries chores: a new one at once, and one that waits after a pause."""

    def __init__(self) -> None:
        self._histories: dict[tuple[type[Chore], str], _ChoreHistory] = {}

    def select_due(self, chores: Iterable[Chore]) -> list[Chore]:
        """Return those of ``chores`` that it is time to try, and forget the chores that have ended."""
        current = {_build_key(chore): chore for chore in chores}
        self._histories = {key: row for key, row in self._histories.items() if key in current}
        return [chore for chore in current.values() if self._is_due(chore)]

    def _is_due(self, chore: Chore) -> bool:
        history = self._histories.get(_build_key(chore))
        if history is None or chore.renews(history.chore):
            return True
        if isinstance(chore, PinJob) and chore.stage is PinStage.RELEASE:
            pause = MIN_PAUSE_SECONDS if chore.is_awaited else UNHURRIED_PAUSE_SECONDS
        else:
            pause = compute_backoff(MIN_PAUSE_SECONDS, history.repeats, MAX_PAUSE_SECONDS)
        return time.monotonic() >= history.tried_at + pause

    async def try_chore(self, parts: RunnerParts, chore: Chore) -> None:
        """Try ``chore`` once, unless another process is at its pull request. An outage is reported, and not raised."""
        history = self._histories.get(_build_key(chore))
        if history is None or chore.renews(history.chore):
            history = self._histories[_build_key(chore)] = _ChoreHistory(chore)
        try:
            files = parts.folder.get_issue_files(chore.pull_request)
            if lock := files.try_lock():
                with closing(lock):
                    await _run_chore(parts, chore, history)
                    files.remove()
                history.repeats = history.repeats + 1 if chore.repeats(history.chore) else 0
        except (Outage, OSError) as error:
            history.repeats += 1
            if not history.has_reported_outage:
                history.has_reported_outage = True
                detail = f"{chore.pull_request} waits: {error}. Trying again."
                parts.report(RunnerEvent(event="notice", detail=parts.gather_secrets().mask(detail)))
        history.chore = chore
        history.tried_at = time.monotonic()
