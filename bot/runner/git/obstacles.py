"""Why work is not pushed."""

from bot.errors import UserMistake


class Refused(UserMistake):
    """The check or GitHub refused the content of the work. The message is for the agent."""


class PullClosed(UserMistake):
    """A person has merged or rejected the pull request that the work was for."""


class NeedsPerson(UserMistake):
    """The work is kept, and is not pushed. The message is for the terminal: it names a folder of this machine."""


class ForeignCommits(NeedsPerson):
    """What came to GitHub meanwhile conflicts with the work. A later attempt gets the conflicts."""


class JointConflict(UserMistake):
    """What came to the plan's branch meanwhile conflicts with the work. The issue's agent gets the conflicts."""
