"""Defines what the review page adds to the data of a review: diffs, and what the viewer may do."""

from collections.abc import Sequence
from dataclasses import dataclass, field

from bot.basics.vocabulary import IssueId
from bot.dashboard.page import Viewer
from bot.dashboard.questions import QuestionRow
from bot.dashboard.review.diff_data import Diff
from bot.dashboard.review.story_data import RequestRow, Story
from bot.features.oversight.review.data import IssueReview, NamedItem, PullReview, PushedCommitReview, UnchangedIssue


@dataclass(kw_only=True)
class CommitRow:
    """A commit as GitHub shows it. The defaults stay if GitHub does not answer."""

    commit: str
    subject: str = ""
    author: str = ""
    """The name in git, which anybody can choose."""
    merges: bool = False
    diff: Diff | None = None


@dataclass(kw_only=True)
class PushedCommitRow(PushedCommitReview, CommitRow):
    replaced: bool = False
    """Whether the pull request no longer has the commit."""
    requests: list[RequestRow] = field(default_factory=list)
    """What a repair answers."""
    is_test_output_withheld: bool = False


@dataclass(kw_only=True)
class IssueRow(IssueReview):
    deliveries: Sequence[PushedCommitRow]
    story: Story | None = None


@dataclass(kw_only=True)
class PullRow(PullReview):
    issues: Sequence[IssueRow]
    branch: str = ""
    base_branch: str = ""
    may_read_code: bool = False
    may_ask: bool = False
    may_merge: bool = False
    is_being_merged: bool = False
    diff: Diff | None = None
    other_commits: list[CommitRow] = field(default_factory=list)
    more_commits: int = 0
    """The number of commits that GitHub left out."""
    has_new_commits: bool = False
    """Whether its head is another than at the viewer's last visit."""
    shown_by_commit: bool = False
    """Whether the diffs of its commits show all of it."""
    is_read_by_issue: bool = False
    """Whether the page opens the commit of each issue. Otherwise it opens the whole diff, the work as it is now."""

    def list_pushed_commits(self) -> list[PushedCommitRow]:
        return [pushed for issue in self.issues for pushed in issue.deliveries]


@dataclass
class UnchangedRow(UnchangedIssue):
    question: QuestionRow | None


def build_pull_row(pull: PullReview) -> PullRow:
    """Return ``pull`` with the fields of the page, which are still empty."""
    row = PullRow(**vars(pull))
    row.issues = [IssueRow(**vars(issue)) for issue in pull.issues]
    for issue in row.issues:
        issue.deliveries = [PushedCommitRow(**vars(pushed)) for pushed in issue.deliveries]
    return row


def find_named_item(item: NamedItem, viewer: Viewer) -> IssueId:
    owner, name = item.repository.split("/")
    return viewer.find_item(owner, name, item.number)
