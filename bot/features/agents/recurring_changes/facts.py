"""Defines the log's records about recurring changes, and folds them into the state."""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId, RepoId
from bot.features.agents.recurring_changes.schedule import compute_due_time, compute_retry_time
from bot.features.agents.split_drafts.facts import SPLITS, Split
from bot.record.draft import RepeatPeriod
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.record.link import Provenance
from bot.record.log_text import LogFormatter, format_provenance
from bot.record.previews import CopySource
from bot.state.feature_tables.recurring_changes import (
    RECURRING_CHANGES,
    NewOccurrence,
    OccurrenceReport,
    RecurringChange,
    RepoChange,
)
from bot.state.model import State


@kind("order-given")
class RecurringChangeGiven(Fact):
    """Records that the split of ``plan`` is to be repeated. It follows that split's ``SplitApproved``."""

    plan: IssueId
    provenance: Provenance
    period: RepeatPeriod
    script: str
    """The script's profile. It is ignored for a copy."""
    copy: CopySource | None
    repos: tuple[RepoId, ...]
    changes: tuple[tuple[RepoId, str], ...] = ()
    """The digests of the changes that the draft's look has found, if it had one."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Store a recurring change, in place of any that does the same in the same repositories."""
        recurring_change = RecurringChange(
            by=self.provenance,
            period=self.period,
            script="" if self.copy else self.script,
            copy=self.copy and replace(self.copy, commit=""),
            repos=tuple(sorted(set(self.repos))),
            given_at=now,
            due=compute_due_time(now, self.period, now),
            last_round=self.plan,
            title=branch.items[self.plan].title if self.plan in branch.items else None,
        )
        if (split := SPLITS.of(branch).get(self.plan)) is not None:
            recurring_change = _add_first_occurrence(recurring_change, split, dict(self.changes))
        for plan, earlier in sorted(RECURRING_CHANGES.of(branch).items()):
            if (earlier.script, earlier.copy, earlier.repos) == (
                recurring_change.script,
                recurring_change.copy,
                recurring_change.repos,
            ):
                RECURRING_CHANGES.drop(branch, plan, index)
        RECURRING_CHANGES.put(branch, self.plan, recurring_change, index)

    def describe(self, log: LogFormatter) -> str:
        return (
            f"{format_provenance(self.provenance)} has the split of {log.format_item(self.plan)} "
            f"repeated each {self.period.value}"
        )


@kind("order-ended")
class RecurringChangeEnded(Fact):
    """Records that a person has ended the order of ``plan``."""

    plan: IssueId
    provenance: Provenance

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        RECURRING_CHANGES.drop(branch, self.plan, index)

    def describe(self, log: LogFormatter) -> str:
        return f"{format_provenance(self.provenance)} ended the order of {log.format_item(self.plan)}"


@kind("round-tried")
class OccurrenceTried(FeatureInbound):
    """Reports what came of the occurrence of the order of ``item`` that was ``due``."""

    item: IssueId
    due: Instant
    report: OccurrenceReport
    rejected: tuple[RepoChange, ...] | None = None
    """All changes that stay rejected, or None if no look has ended."""
    new_round: NewOccurrence | None = None

    def describe(self, log: LogFormatter) -> str:
        return f"the recurring change of {log.format_item(self.item)} was due"


@kind("round-noted")
class OccurrenceNoted(Fact):
    """Records the content of a ``OccurrenceTried``, which also plans the next occurrence."""

    plan: IssueId
    report: OccurrenceReport
    rejected: tuple[RepoChange, ...] | None = None
    new_round: NewOccurrence | None = None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if (recurring_change := RECURRING_CHANGES.of(branch).get(self.plan)) is None:
            return
        report = self.report
        due = compute_due_time(recurring_change.given_at, recurring_change.period, report.at)
        if self.new_round:  # It may yet fail to open.
            failures = recurring_change.failures
        elif report.has_failed:
            failures = recurring_change.failures + 1
            due = min(due, compute_retry_time(report.outcome, failures, report.at))
        else:
            failures = 0
        recurring_change = replace(
            recurring_change, due=due, report=report, failures=failures, new_round=self.new_round
        )
        if self.rejected is not None:
            recurring_change = replace(recurring_change, proposed=(), rejected=self.rejected)
        RECURRING_CHANGES.put(branch, self.plan, recurring_change, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the occurrence of the recurring change of {log.format_item(self.plan)}: {self.report.outcome}"


@kind("round-opened")
class OccurrenceOpened(FeatureInbound):
    """Reports that ``item`` was opened as the master issue of the new occurrence of the order of ``plan``."""

    item: IssueId
    plan: IssueId

    def describe(self, log: LogFormatter) -> str:
        return f"ecos opened {log.format_item(self.item)} for a recurring change"


@kind("round-approved")
class OccurrenceApproved(Fact):
    """Records that the new occurrence of the order of ``plan`` has become the approved split of ``master``."""

    plan: IssueId
    master: IssueId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        recurring_change = RECURRING_CHANGES.of(branch).get(self.plan)
        if recurring_change is not None and recurring_change.new_round is not None:
            recurring_change = replace(
                recurring_change,
                last_round=self.master,
                proposed=recurring_change.new_round.changes,
                failures=0,
                new_round=None,
            )
            RECURRING_CHANGES.put(branch, self.plan, recurring_change, index)

    def describe(self, log: LogFormatter) -> str:
        return (
            f"{log.format_item(self.master)} is an occurrence of the recurring change of {log.format_item(self.plan)}"
        )


def _add_first_occurrence(
    recurring_change: RecurringChange, split: Split, digests: dict[RepoId, str]
) -> RecurringChange:
    """Return ``recurring_change`` with the words and changes of ``split``. A change that got no issue is rejected."""
    parts = [part for part in split.parts if part.script and part.repo in recurring_change.repos]
    filed = {part.repo for part in parts}
    # The words for overwriting local changes are not true of a later occurrence.
    entries = (part.entry for part in parts if not (part.copy and part.copy.overwrites))
    return replace(
        recurring_change,
        draft=split.draft,
        proposal=split.body,
        entry=next(entries, ""),
        proposed=tuple((repo, digests.get(repo, "")) for repo in sorted(filed)),
        rejected=tuple((repo, digest) for repo, digest in sorted(digests.items()) if digest and repo not in filed),
    )


def end_recurring_change_of_split(
    plan: IssueId, split: Split, by: Provenance, state: State
) -> Iterator[RecurringChangeEnded]:
    """Yield the fact that ends the recurring change which was approved with ``split``, if there is one."""
    recurring_change = RECURRING_CHANGES.of(state).get(plan)
    if recurring_change is not None and recurring_change.draft == split.draft:
        yield RecurringChangeEnded(plan, by)
