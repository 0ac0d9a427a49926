"""Puts the pull requests of a plan side by side with their diffs, and verifies places in them."""

from collections.abc import Callable, Collection
from pathlib import Path

from bot.record.readings import InputFile, ReadingCheckout, ReadingJob
from bot.runner.attempt.reviewing.agent_files import is_agent_file
from bot.runner.attempt.reviewing.change import ReviewedChange, count_lines, cut_diff
from bot.runner.git.diff import read_diff
from bot.runner.git.tree_entries import read_entries
from bot.runner.jobs.plan_review.prompt import PLAN_FILE
from bot.runner.parts import RunnerParts
from bot.runner.reading.scratch import ScratchFolder
from bot.runner.testing.earlier_tests.tree import replace_entries
from bot.runner_api.plan_reviews import PlanReviewJob
from bot.text.credential_files import is_likely_credential_path


class PlanCheckouts:
    """The files for the review of one plan, below ``root``. The methods raise Outage and OSError."""

    def __init__(self, parts: RunnerParts, job: PlanReviewJob, root: Path) -> None:
        reading = ReadingJob(
            name=root.name,
            profile=parts.profile.name,
            item=job.item,
            checkouts=job.checkouts,
            files=(InputFile(PLAN_FILE, job.text),),
            shareable_repositories=(),
        )
        self.scratch = ScratchFolder(parts, reading, root)
        self._checkouts = job.checkouts
        self._changes: dict[int, ReviewedChange] = {}

    async def fill(self, mask_secrets: Callable[[str], str]) -> None:
        await self.scratch.fill()
        for checkout in self._checkouts:
            if checkout.commit:
                change = self._changes[checkout.id] = await self._prepare_change(checkout)
                diff = mask_secrets(change.diff).encode(errors="replace")
                (self.scratch.workspace / checkout.diff_file).write_bytes(diff)
            elif tip := self.scratch.base_tips[checkout.id]:
                self._changes[checkout.id] = ReviewedChange(tip, tip, "")

    async def _prepare_change(self, checkout: ReadingCheckout) -> ReviewedChange:
        """Read what the pull request changes, and reset the files with which an author could instruct the reviewer."""
        git = self.scratch.copies[checkout.id].clone.git.with_settings({"core.quotePath": "false"})
        start = (await git("merge-base", self.scratch.base_tips[checkout.id], checkout.commit)).strip()
        changed = await read_diff(git, start, checkout.commit)
        if agent_files := [*filter(is_agent_file, changed)]:
            base_entries = await read_entries(git, start)
            entries = {path: base_entries.get(path) for path in agent_files}
            reset_commit = await replace_entries(git, checkout.commit, entries)
            await self.scratch.rewrite_checkout(checkout.id, reset_commit)
        left_out = (f":(exclude,literal){path}" for path in filter(is_likely_credential_path, changed))
        diff = await git("diff-tree", "--patch", "--find-renames", start, checkout.commit, "--", *left_out)
        return ReviewedChange(checkout.commit, start, cut_diff(diff, "Read the files themselves."))

    async def count_lines(self, paths: Collection[str]) -> dict[str, int]:
        """Count the lines of those of ``paths`` that the commits have, whatever the reviewer did to its copies."""
        counts = {}
        for repository_id, change in self._changes.items():
            copy = self.scratch.copies[repository_id]
            prefix = f"{copy.name}/"
            if own_paths := {path.removeprefix(prefix) for path in paths if path.startswith(prefix)}:
                own_counts = await count_lines(copy.clone.git, change, own_paths)
                counts.update({prefix + path: count for path, count in own_counts.items()})
        return counts
