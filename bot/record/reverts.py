"""Defines what a revert undoes in one repository."""

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId

REVERT_PROFILE = "ecos-revert"
"""The script that comes with ecos, and reverts merged work."""


class MergedChange(Record):
    """What the pull request ``number`` has brought to its base branch, by whichever method it was merged."""

    number: int
    before: str
    """The branch's newest commit before the merge."""
    after: str
    """The branch's newest commit after the merge."""
    carried: tuple[int, ...] = ()
    """The pull requests that were merged into its own branch, and so came with it."""


class RevertTask(Record):
    """The work of one issue of a revert."""

    base: str
    """The branch into which the changes were merged."""
    changes: tuple[MergedChange, ...]
    """The changes to revert, the newest first."""
    issues: tuple[IssueId, ...] = ()
    """The issues and plans that count as dropped once all their merged work is reverted."""

    def list_pull_numbers(self) -> list[int]:
        return [number for change in self.changes for number in (change.number, *change.carried)]
