"""Keeps attempts from filling the disk, and keeps a full disk from counting against an issue."""

import asyncio
from contextlib import suppress
from copy import replace

from bot.record.clients import INTERRUPTIONS, AgentAttemptEnding
from bot.runner.agents.log import add_to_log
from bot.runner.attempt.executor import AttemptExecutor
from bot.runner.disk.cleaning import FolderCleaner
from bot.runner.git.clone_leases import release_clones_afterwards
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.runner.result import AttemptResult
from bot.system.disk import BYTES_PER_MB, DISK_LOW_BYTES, DiskSpace, find_disk_shortage, mentions_full_disk
from bot.system.tasks import cancel_and_wait

CHECK_INTERVAL_SECONDS = 0.2
"""How often the room is measured during an attempt. A package manager writes many megabytes in a second."""


class DiskGuard:
    """Watches the room in the runner's folder, before each attempt and during it."""

    def __init__(self, parts: RunnerParts, cleaner: FolderCleaner) -> None:
        self._parts = parts
        self._cleaner = cleaner
        self.lacks_room = False
        """Whether the last call of :meth:`make_room` has left too little room for an attempt."""

    async def make_room(self) -> str:
        """If there is little room, remove what is safe to remove. Return why no attempt can start, or else ""."""
        root = self._parts.folder.root
        if shortage := find_disk_shortage(root):
            await self._cleaner.remove_published_workspaces(needs_room=True)
            shortage = find_disk_shortage(root)
        if self.lacks_room and not shortage:
            self._parts.report(RunnerEvent(event="notice", detail="The disk has room again."))
        self.lacks_room = shortage is not None
        if shortage is None:
            return ""
        return (
            f"No attempt starts, since the disk has only {shortage.describe()}. "
            f"Make room: work goes on once {DISK_LOW_BYTES // BYTES_PER_MB} MB are free."
        )

    async def run_attempt(self, attempt: AttemptExecutor) -> AttemptResult:
        """Run ``attempt``, and stop it just before the disk is full, since the bot may need the same disk.

        If it fails for lack of room, the result is a fault of this machine.
        """
        # The room at the end says little, since a checkout whose tests have failed is gone by then.
        worst: DiskSpace | None = None

        def measure_room() -> DiskSpace | None:
            nonlocal worst
            shortage = find_disk_shortage(self._parts.folder.root)
            if shortage and (worst is None or shortage.free_bytes < worst.free_bytes):
                worst = shortage
            return worst

        async def stop_when_nearly_full() -> None:
            while True:
                await asyncio.sleep(CHECK_INTERVAL_SECONDS)
                if (shortage := measure_room()) and shortage.is_nearly_full:
                    attempt.claim.stop(AgentAttemptEnding.CLONE_FAILED, "the disk is full")

        watch_task = asyncio.create_task(stop_when_nearly_full())
        try:
            with release_clones_afterwards():
                result = await attempt.run()
        finally:
            await cancel_and_wait(watch_task)
        shortage = measure_room()
        if shortage is None or result.ending in (AgentAttemptEnding.PULL_REQUEST, *INTERRUPTIONS):
            return result
        if shortage.is_nearly_full or mentions_full_disk(f"{result.detail} {result.output}"):
            return self._blame_disk(attempt, result, shortage)
        return result

    def _blame_disk(self, attempt: AttemptExecutor, result: AttemptResult, shortage: DiskSpace) -> AttemptResult:
        """Return the result of an attempt that ran out of room, and save whether its work still needs an agent.

        After such a fault the repository waits for a growing time, so work that fills the disk does not spin.
        """
        claim = attempt.claim
        detail = f"the disk had only {shortage.describe()}, so this uses up no attempt"
        files = self._parts.folder.get_issue_files(attempt.spec.item)
        add_to_log(files.log, detail)
        saved = files.read_saved_attempt()
        has_finished_work = bool(claim.unpublished_work_path) and not (saved.before or saved.error)
        if claim.stage == "push" or (claim.stage == "judge" and has_finished_work):
            with suppress(OSError):  # The next attempt then starts the agent again.
                files.save_attempt(replace(saved, unpushed_turn=attempt.spec.repair_number, failure=detail, output=""))
            return result._replace(ending=AgentAttemptEnding.PUSH_FAILED, detail=detail, base=None, failed_command=None)
        return AttemptResult(AgentAttemptEnding.CLONE_FAILED, detail)
