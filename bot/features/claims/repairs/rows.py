"""The entries about pull requests in the answers of ``context`` and ``inbox``."""

from typing import NotRequired, TypedDict


class PullDetails(TypedDict, total=False):
    """``branch`` is null for a fork. ``conflicts`` is null while unknown. ``verdicts``: the newest, by login.

    ``branch_origin``, and ``path_origin`` of a review: that of the pull request's author, who chose these names.
    """

    item: str
    branch: str | None
    branch_origin: str
    commit: str | None
    conflicts: bool | None
    verdicts: dict[str, str]
    needs_repair: list[str]


class FailedCheck(TypedDict):
    """Anybody who can change a test can choose its ``name``, ``text`` and ``url``."""

    pull_request: str
    origin: str
    name: str | None
    text: str | None
    url: str | None
    cut: NotRequired[bool]


class ReviewRow(TypedDict):
    """A review, a comment on a line, or one in the thread of the pull request."""

    pull_request: str
    by: str
    origin: str
    at: str
    text: str | None
    verdict: NotRequired[str]
    path: NotRequired[str]
    path_origin: NotRequired[str]
    line: NotRequired[int | None]
    cut: NotRequired[bool]
