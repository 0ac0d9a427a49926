"""Defines a repository as git needs it. Unlike the client beside it, this is quick to import."""

from bot.github.objects import ObjectWithId


class RemoteRepository(ObjectWithId):
    """A repository on GitHub, with its clone address, its default branch and its base."""

    clone_url: str
    default_branch: str
    configured_base: str = ""
    """The branch that the bot's policy names as the base, if it names one. GitHub knows nothing of it."""

    @property
    def base_branch(self) -> str:
        """The branch from which new work starts, and into which it merges."""
        return self.configured_base or self.default_branch

    def is_base_or_default(self, branch: str) -> bool:
        """Return whether work is done once it is in ``branch``. The runner never pushes to such a branch."""
        return branch in (self.base_branch, self.default_branch)
