"""Defines what a runner learns of the names of repositories, so that their accepted commands can follow a rename."""

from bot.basics.record import Record
from bot.basics.vocabulary import RepoId


class RepositoryNames(Record):
    """The repositories that the caller may see. Each name has its owner, and is case-folded."""

    current: dict[str, RepoId]
    former: dict[str, RepoId]
    """The earlier names that no other repository has now."""
