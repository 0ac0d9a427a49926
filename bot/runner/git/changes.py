"""The work in a workspace, once it is collected."""

from dataclasses import dataclass

from bot.runner.git.check import Findings


@dataclass(frozen=True, slots=True)
class Changes:
    """The work in a workspace, as it was checked."""

    commit: str
    """The workspace's commit, whose tree would be published."""
    files: tuple[str, ...]
    """The paths that differ from the base."""
    unpublished: tuple[str, ...]
    """The paths that agents changed since the last push."""
    edited: bool
    """There is more to publish than a clean merge of the base."""
    findings: Findings

    @property
    def tree(self) -> str:
        return f"{self.commit}^{{tree}}"
