"""Defines a repository as git needs it. Unlike the client beside it, this is quick to import."""

from bot.github.objects import ObjectWithId


class RemoteRepository(ObjectWithId):
    """A repository on GitHub, with its clone address and default branch."""

    clone_url: str
    default_branch: str
