"""The arguments and results of the operations behind ``ecos merge``."""

from dataclasses import dataclass

MERGING_OFF_MESSAGE = "Merging is off. To turn it on, add `merge: true` to ecosystem.yml."


@dataclass(frozen=True, slots=True)
class ShownPull:
    """A pull request with the head commit and the name of the base branch that a person was shown."""

    item: str
    head: str
    base: str


@dataclass(frozen=True, slots=True)
class NamedRelease:
    """The version of a library to which a person wants the pins moved."""

    library: str
    """The name of its repository, with or without the owner, or the name of its package."""
    version: str


@dataclass(frozen=True, slots=True)
class MergeListRow:
    """One pull request or issue in a ``MergeList``."""

    item: str
    title: str
    url: str
    head: str = ""
    base: str = ""
    stage: str = ""
    """The stage of the pull request in a merge request. It is empty before a request."""
    note: str = ""
    """A remark on the item, as the rest of a sentence that begins with its name."""
    pins: str = ""
    """The sentences that announce a commit which moves pins, if the pull request may get one."""
    despite_checks: bool = False
    """Whether ``--despite-checks-of`` names the pull request."""


@dataclass(frozen=True, slots=True)
class ListMerge:
    """Asks what a merge of the plan or pull request ``item`` would take, and how its last request stands."""

    item: str
    only_request: bool = False
    """Whether to leave out what a new request would take, which saves the calls to GitHub."""
    releases: tuple[NamedRelease, ...] = ()
    despite_checks_of: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class MergeList:
    """What a merge of ``item`` would take and leave out, and how its last request stands."""

    item: str
    is_on: bool
    is_laptop: bool
    pulls: tuple[MergeListRow, ...]
    """What a new request would merge, in order."""
    left_out: tuple[MergeListRow, ...]
    request: tuple[MergeListRow, ...]
    """The pull requests of the last request, each with its stage."""
    is_running: bool
    warnings: tuple[MergeListRow, ...] = ()
    """What is unfinished, although it does not stop the merge."""
    is_merged: bool = False
    """Whether all the work is merged already."""


@dataclass(frozen=True, slots=True)
class RequestMerge:
    """Asks to merge ``pulls`` of the plan or pull request ``item``, or with ``cancel`` to cancel its merge."""

    item: str
    pulls: tuple[ShownPull, ...] = ()
    despite_checks: bool = False
    cancel: bool = False
    releases: tuple[NamedRelease, ...] = ()
    despite_checks_of: tuple[str, ...] = ()
    """The pull requests to merge despite their checks, if that is not to hold for all."""
