"""Defines what the inputs of all jobs on a pull request have in common."""

from msgspec import Struct


class PullJob(Struct, frozen=True, kw_only=True):
    """The input of a job that needs no agent. It follows from the state, and is safe to repeat."""

    pull_request: str
    """The pull request, in the form ``owner/name#12``."""
    repository: str
    number: int
    profile: str
    """The agent whose job it is. Another one may do it."""
