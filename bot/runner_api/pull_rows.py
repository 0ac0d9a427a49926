"""Defines the entries about pull requests in the answers of the tools ``context`` and ``inbox``."""

from typing import NotRequired, TypedDict


class PullDetails(TypedDict, total=False):
    """The entry that describes the current state of a pull request to an agent."""

    item: str
    branch: str | None
    """The name of the head branch, or null for a fork."""
    branch_origin: str
    """The origin of the branch's name. It is that of the pull request's author, who chose the name."""
    commit: str | None
    conflicts: bool | None
    """Whether the pull request has merge conflicts, or null while that is unknown."""
    verdicts: dict[str, str]
    """The newest stance of each reviewer, by login."""
    needs_repair: list[str]


class FailedCheck(TypedDict):
    """The entry that describes a failed check to an agent.

    Its texts and URLs cannot be trusted, since anybody who can change a test can choose them.
    """

    pull_request: str
    origin: str
    name: str | None
    text: str | None
    """The check's summary, its annotations, and the log around the error."""
    url: str | None
    step: NotRequired[str]
    """The step of the job that failed."""
    details_url: NotRequired[str]
    """The check's page at a CI service other than GitHub Actions."""
    cut: NotRequired[bool]


class FindingRow(TypedDict):
    """The entry for tests that newly fail, for broken files, or for the objections of a reviewing model."""

    pull_request: str
    on: str
    """The issue, pull request or plan that it is about."""
    kind: str
    """One of ``new-failures``, ``broken-files``, ``reviewer-objects`` and ``plan-reviewer-objects``."""
    origin: str
    """``agent`` for a model's words, and ``outsider`` for text from tests and files."""
    text: str
    cut: NotRequired[bool]


class ReviewRow(TypedDict):
    """The entry for a review, a comment on lines, or a comment in the thread of the pull request."""

    pull_request: str
    by: str
    origin: str
    at: str
    text: str | None
    issue: NotRequired[str]
    """The issue of a shared pull request that the request for changes is about."""
    is_settled: NotRequired[bool]
    """Whether this is an earlier remark that was answered without a change, or the reply to it."""
    unanswered: NotRequired[bool]
    """For a runner's agent: whether this is a comment that the earlier work has not answered."""
    verdict: NotRequired[str]
    path: NotRequired[str]
    path_origin: NotRequired[str]
    """The origin of ``path``. It is that of the pull request's author, who chose the file's name."""
    line: NotRequired[int | None]
    """The last commented line. It is null once a later commit has changed the commented lines."""
    start_line: NotRequired[int]
    """The first line of a comment on several lines."""
    original_line: NotRequired[int]
    """The former value of ``line``, once a later commit has changed the commented lines."""
    original_start_line: NotRequired[int]
    """The former value of ``start_line``, once a later commit has changed the commented lines."""
    on_base: NotRequired[bool]
    """Whether the lines are counted in the file as it was before the change."""
    commit: NotRequired[str]
    """The commit in whose diff ``line`` is counted, for a remark from the review page."""
    hunk: NotRequired[str]
    """The diff up to the last commented line."""
    cut: NotRequired[bool]


def format_comment_location(review: ReviewRow) -> str:
    """Return the location of a comment on lines, such as ``a.py:40-44`` or ``a.py:7 (outdated)``."""
    last = review.get("line") or review.get("original_line")
    first = review.get("start_line") or review.get("original_start_line")
    location = review["path"]
    if last:
        location += f":{first}-{last}" if first else f":{last}"
    if commit := review.get("commit"):
        location += f" in commit {commit[:12]}"
    if review.get("on_base"):
        location += " (before the change)"
    if review.get("original_line"):
        location += " (outdated)"
    return location
