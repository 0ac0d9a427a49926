"""The table of the recurring changes that repeat a script or a copy. ``features/agents/split/orders`` writes it."""

from enum import StrEnum

from bot.basics.record import Record, replace
from bot.basics.vocabulary import DraftId, Instant, IssueId, RepoId, TextId
from bot.record.draft import RepeatPeriod
from bot.record.link import Provenance
from bot.record.previews import CopySource
from bot.state.tables import FeatureTable, prefer_new_item_row

RepoChange = tuple[RepoId, str]
"""A repository and the digest of a change in it. An empty digest is not known."""


class OccurrenceOutcome(StrEnum):
    """What came of an occurrence that was due."""

    OPENED = "opened"
    QUIET = "quiet"
    """No repository had a change to propose."""
    SKIPPED = "skipped"
    """The occurrence before it was still open."""
    PREVIEW_FAILED = "look-failed"
    NO_GITHUB = "no-github"
    """GitHub did not tell the approver's rights."""
    NO_REPOSITORY = "no-repository"
    NOT_OPENED = "not-opened"
    """The master issue could not be opened."""
    RIGHTS_LOST = "rights-lost"
    """The approver may no longer give the recurring change, so it has ended."""


class OmissionReason(StrEnum):
    """Why an occurrence has left out a repository."""

    CHANGED = "changed"
    """Its copy has local changes."""
    REJECTED = "rejected"
    FAILED = "failed"
    FORBIDDEN = "forbidden"
    """The approver may not write there."""
    UNUSABLE = "unusable"
    """ecos can file no issue there, or open no pull request."""
    OTHER_READERS = "other-readers"
    """Its readers may not see the source, or the readers of the master issue may not know of it."""


class OccurrenceReport(Record):
    """What an occurrence that was due has found."""

    outcome: OccurrenceOutcome
    at: Instant
    omissions: tuple[tuple[RepoId, OmissionReason], ...] = ()
    fault: TextId | None = None
    """The first fault in words for the operator. They may have a script's output."""

    def list_omitted(self, reason: OmissionReason) -> list[RepoId]:
        return [repo for repo, own_reason in self.omissions if own_reason is reason]

    @property
    def has_failed(self) -> bool:
        """Whether the occurrence could not find out or write something, in all repositories or in some."""
        if self.outcome in (OccurrenceOutcome.OPENED, OccurrenceOutcome.QUIET):
            return bool(self.list_omitted(OmissionReason.FAILED))
        return self.outcome not in (OccurrenceOutcome.SKIPPED, OccurrenceOutcome.RIGHTS_LOST)


class NewOccurrence(Record):
    """A occurrence that has changes to propose, and whose issues are not being filed yet."""

    home: RepoId
    """The repository of its master issue."""
    draft: DraftId
    proposal: TextId
    """The text of a draft whose one entry has the words of its issues."""
    changes: tuple[RepoChange, ...]
    source: CopySource | None
    """The source of a copy, with its commit."""
    master: IssueId | None = None
    """Its master issue, once that is opened."""


class RecurringChange(Record):
    """An approved script or copy that is repeated."""

    by: Provenance
    """The approver, in whose name each occurrence is filed."""
    period: RepeatPeriod
    script: str
    """The script's profile. It is empty for a copy."""
    copy: CopySource | None
    """The source of a copy, without a commit."""
    repos: tuple[RepoId, ...]
    given_at: Instant
    due: Instant
    """When the next occurrence is due, or the next try of one that has failed."""
    last_round: IssueId
    """The master issue of the last occurrence that had one."""
    draft: DraftId | None = None
    """The approved draft, with its text in ``proposal``."""
    proposal: TextId | None = None
    entry: str = ""
    """The key of the draft's entry that has the approved words, if one was filed."""
    title: TextId | None = None
    """The title that the plan had at the approval."""
    proposed: tuple[RepoChange, ...] = ()
    """The changes of ``last_round``, until the next look has noted which of them are rejected."""
    rejected: tuple[RepoChange, ...] = ()
    report: OccurrenceReport | None = None
    """What came of the occurrence that was due last. The first occurrence has no report."""
    failures: int = 0
    """How many tries in a row have failed."""
    new_round: NewOccurrence | None = None

    @property
    def has_ended(self) -> bool:
        """Whether it has ended by itself. It is then kept until a person has taken note."""
        return self.report is not None and self.report.outcome is OccurrenceOutcome.RIGHTS_LOST


def _follow_transferred_item(recurring_change: RecurringChange, item: IssueId, new_item: IssueId) -> RecurringChange:
    return replace(recurring_change, last_round=new_item) if recurring_change.last_round == item else recurring_change


RECURRING_CHANGES = FeatureTable(
    "orders", IssueId, RecurringChange, whole=True, moved=_follow_transferred_item, carried=prefer_new_item_row
)
"""The recurring changes, each by the plan in which it was approved."""
