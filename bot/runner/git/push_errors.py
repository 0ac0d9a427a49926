"""The exceptions that say why an agent's work is not pushed."""

from collections.abc import Sequence

from bot.basics.errors import UserMistake


class ContentRefused(UserMistake):
    """The runner's check or GitHub refused the content of the work. The message is for the agent."""


class PullClosed(UserMistake):
    """A person has merged or rejected the pull request that the work was for."""


class NeedsPerson(UserMistake):
    """The work is kept but not pushed, because a person has to act.

    The message is for the terminal only, since it names a folder of this machine.
    """


class WorkflowsUnapproved(NeedsPerson):
    """The work changes the workflows or local actions at ``paths`` as in ``diff``, which no person has approved."""

    def __init__(self, message: str, diff: str, paths: Sequence[str]) -> None:
        super().__init__(message)
        self.paths = paths
        self.diff = diff


class ForeignCommitsConflict(NeedsPerson):
    """Commits that reached GitHub meanwhile conflict with the work. A later attempt gets the conflicts."""


class PlanBranchConflict(UserMistake):
    """Commits that reached the plan's branch meanwhile conflict with the work. The issue's agent gets the conflicts."""


class ResultOutdated(UserMistake):
    """The branch has changed on GitHub since a script began. Its result is given up, and computed again."""


class CommitsNotAllowed(Exception):
    """A run would have commits of somebody for whom the runner does not work, and nobody has allowed them."""
