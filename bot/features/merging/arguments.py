"""The arguments and results of the operations."""

from dataclasses import dataclass

OFF = "Merging is off. To turn it on, add `merge: true` to ecosystem.yml."


@dataclass(frozen=True, slots=True)
class Shown:
    """A pull request with the head commit and the name of the base branch that a person was shown."""

    item: str
    head: str
    base: str


@dataclass(frozen=True, slots=True)
class Row:
    """``stage``: empty before a request. ``note``: the end of a sentence about it."""

    item: str
    title: str
    url: str
    head: str = ""
    base: str = ""
    stage: str = ""
    note: str = ""


@dataclass(frozen=True, slots=True)
class ListMerge:
    """``only_request``: leave out what a new request would take, for which GitHub is asked."""

    item: str
    only_request: bool = False


@dataclass(frozen=True, slots=True)
class MergeList:
    """``pulls``: what a new request would merge, in order. ``request``: how the last one stands.

    ``warnings``: what is unfinished, although it stops nothing. ``is_merged``: all the work is merged already.
    """

    item: str
    is_on: bool
    is_laptop: bool
    pulls: tuple[Row, ...]
    left_out: tuple[Row, ...]
    request: tuple[Row, ...]
    is_running: bool
    warnings: tuple[Row, ...] = ()
    is_merged: bool = False


@dataclass(frozen=True, slots=True)
class RequestMerge:
    """Merge ``pulls`` of the plan or pull request ``item``, or else ``cancel`` that."""

    item: str
    pulls: tuple[Shown, ...] = ()
    despite_checks: bool = False
    cancel: bool = False
