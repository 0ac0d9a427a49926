"""Defines what all chores have in common. A chore is a runner's job on a pull request that needs no agent."""

from typing import Self

from msgspec import Struct


class Chore(Struct, frozen=True, kw_only=True):
    """A job for a runner of ``profile``. It follows from the state, has no claim, and is safe to repeat."""

    pull_request: str
    """The pull request, in the form ``owner/name#12``."""
    repository: str
    number: int
    profile: str

    def renews(self, earlier: Self) -> bool:
        """Return whether this asks for something new, so that it need not pause after a try of ``earlier``."""
        return self != earlier

    def repeats(self, earlier: Self) -> bool:
        """Return whether this is held up as ``earlier`` was, so that the pause between tries grows."""
        return self == earlier
