"""Defines the arguments and results of the operations of `ecos revert`."""

from typing import Annotated

from msgspec import Meta, Struct

from bot.api.arguments import Arguments, Item


class ListRevert(Arguments, frozen=True):
    """Say what a revert of the plan, issue or pull request ``item`` reverts."""

    item: Item


class RevertPreview(Struct, frozen=True, kw_only=True):
    """What a revert does."""

    item: str
    version: str
    """Identifies this list."""
    pull_requests: tuple[str, ...]
    """The merged pull requests that are reverted, those of dependents first."""
    issues: tuple[str, ...]
    """The issues that count as dropped after the merge."""
    steps: tuple[str, ...]
    """A line for each repository."""
    sentences: tuple[str, ...]


class RequestRevert(Arguments, frozen=True):
    """Begin the revert of ``item``, if its list is still the one that has ``version``."""

    item: Item
    version: Annotated[str, Meta(max_length=64)]


class FollowRevert(Arguments, frozen=True):
    """Ask how far the last revert of ``item`` is filed."""

    item: Item


class RevertProgress(Struct, frozen=True, kw_only=True):
    stage: str
    """``opening``, ``filing``, ``filed`` or ``not-opened``."""
    plan: str | None
    """The master issue of the revert, once it is opened."""
