"""The entries about pull requests in the answers of ``context`` and ``inbox``."""

from collections.abc import Mapping
from typing import Any, NotRequired, TypedDict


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
    """Anybody who can change a test can choose its words and addresses.

    ``text``: its summary, its annotations, and the log around the error. ``step``: the step of a job that failed.
    ``details_url``: its page at another CI than GitHub Actions.
    """

    pull_request: str
    origin: str
    name: str | None
    text: str | None
    url: str | None
    step: NotRequired[str]
    details_url: NotRequired[str]
    cut: NotRequired[bool]


class ReviewRow(TypedDict):
    """A review, a comment on a line, or one in the thread of the pull request.

    A comment on several lines begins at ``start_line``. Once a later commit has changed them, ``line`` is null, and
    ``original_line`` and ``original_start_line`` say where it was. ``on_base``: the lines are counted in the file
    before the change. ``hunk``: the diff up to the last of these lines.
    """

    pull_request: str
    by: str
    origin: str
    at: str
    text: str | None
    verdict: NotRequired[str]
    path: NotRequired[str]
    path_origin: NotRequired[str]
    line: NotRequired[int | None]
    start_line: NotRequired[int]
    original_line: NotRequired[int]
    original_start_line: NotRequired[int]
    on_base: NotRequired[bool]
    hunk: NotRequired[str]
    cut: NotRequired[bool]


def describe_place(review: Mapping[str, Any]) -> str:
    """Return the place of a comment on lines, such as ``a.py:40-44`` or ``a.py:7 (outdated)``."""
    last = review.get("line") or review.get("original_line")
    first = review.get("start_line") or review.get("original_start_line")
    place = str(review["path"])
    if last:
        place += f":{first}-{last}" if first else f":{last}"
    if review.get("on_base"):
        place += " (before the change)"
    if review.get("original_line"):
        place += " (outdated)"
    return place
