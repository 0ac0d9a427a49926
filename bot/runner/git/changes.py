"""Describes the work in a workspace after the runner has committed and checked it."""

from dataclasses import dataclass

from bot.runner.git.check import PathProblems


@dataclass(frozen=True, slots=True)
class CheckedChanges:
    """The changes in a workspace, together with the result of the check before publishing."""

    commit: str
    """The workspace's commit, whose tree would be published."""
    files: tuple[str, ...]
    """The paths that differ from the base."""
    unpublished: tuple[str, ...]
    """The paths that agents changed since the last push."""
    edited: bool
    """Whether there is more to publish than a clean merge of the base."""
    problems: PathProblems
    """The problems that forbid publishing, by path."""

    @property
    def tree(self) -> str:
        """The git revision that names the tree of ``commit``."""
        return f"{self.commit}^{{tree}}"
