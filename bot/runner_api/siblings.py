"""Defines the arguments and the result of the operation that lists the siblings of a repository."""

from typing import Annotated

from msgspec import Meta, Struct, field

from bot.api.arguments import Arguments
from bot.runner_api.pins import ProfileName

MAX_NAMED_SIBLINGS = 50


class ListSiblings(Arguments, frozen=True):
    """List the other repositories that a workspace of ``repository`` needs beside it."""

    profile: ProfileName
    repository: Annotated[str, Meta(max_length=200)]
    issues: Annotated[tuple[Annotated[int, Meta(ge=0, le=2**31)], ...], Meta(max_length=2_000)] = ()
    """The numbers of the issues whose work is tested. Empty means all that have run."""
    named: Annotated[tuple[Annotated[str, Meta(max_length=200)], ...], Meta(max_length=MAX_NAMED_SIBLINGS)] = ()
    """The siblings that the profile names."""


class SiblingRepository(Struct, frozen=True):
    """Another repository whose code the tests of an issue's work may use."""

    repository: str
    id: int
    """GitHub's id of the repository."""
    branch: str = ""
    """The plan's branch in that repository, or empty for the base."""
    pull_requests: tuple[int, ...] = ()
    """The pull requests there that the work builds on: that of ``branch``, and the merged ones of its blockers."""
    unmerged_libraries: tuple[int, ...] = field(default=(), name="stand_ins")
    """The ids of the other siblings whose pins the pull request of ``branch`` has yet to move."""


class SiblingRepositories(Struct, frozen=True):
    """The bot's answer about which other repositories the tests of an issue's work may use."""

    allowed: tuple[SiblingRepository, ...] = ()
    withheld: tuple[str, ...] = ()
    """The repositories that are unknown, or whose code the readers of the work may not see."""
