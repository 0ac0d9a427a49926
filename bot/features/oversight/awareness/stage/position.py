"""Defines the five stages of a plan, and the positions that it can have within them."""

from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import DraftId, IssueId


class PlanStage(StrEnum):
    """The stages in their usual order. A repair, or more work after a merge, takes a plan back."""

    PROPOSED = "proposed"
    WORK = "work"
    REVIEW = "review"
    MERGING = "merging"
    MERGED = "merged"


class PlanCondition(StrEnum):
    """What happens at a plan, more exactly than its stage says. The values are public."""

    PLANNING = "planning"
    PROPOSED = "proposed"
    FILING = "filing"
    AT_WORK = "at-work"
    WAITING = "waiting"
    """No agent works, but the wait ends by itself."""
    AFTER_OTHER_WORK = "after-other-work"
    """All that is left waits for work outside the plan, which has its own turns."""
    STANDS_STILL = "stands-still"
    WORKFLOWS = "workflows"
    """Changes of workflows wait for an approval."""
    REVIEW = "review"
    MERGING = "merging"
    MERGE_WAITS = "merge-waits"
    """The merge goes on once a person has acted, for example by releasing a library."""
    MERGE_STOPPED = "merge-stopped"
    MERGED = "merged"
    BRANCH_HARMED = "branch-harmed"
    """All is merged, but a default branch is red or untested."""
    REVERTED = "reverted"
    """All that was merged is taken back, and nothing else is open."""


STAGE_BY_CONDITION = {
    PlanCondition.PLANNING: PlanStage.PROPOSED,
    PlanCondition.PROPOSED: PlanStage.PROPOSED,
    PlanCondition.FILING: PlanStage.WORK,
    PlanCondition.AT_WORK: PlanStage.WORK,
    PlanCondition.WAITING: PlanStage.WORK,
    PlanCondition.AFTER_OTHER_WORK: PlanStage.WORK,
    PlanCondition.STANDS_STILL: PlanStage.WORK,
    PlanCondition.WORKFLOWS: PlanStage.WORK,
    PlanCondition.REVIEW: PlanStage.REVIEW,
    PlanCondition.MERGING: PlanStage.MERGING,
    PlanCondition.MERGE_WAITS: PlanStage.MERGING,
    PlanCondition.MERGE_STOPPED: PlanStage.MERGING,
    PlanCondition.MERGED: PlanStage.MERGED,
    PlanCondition.BRANCH_HARMED: PlanStage.MERGED,
    PlanCondition.REVERTED: PlanStage.MERGED,
}
OBSTRUCTED_CONDITIONS = (
    PlanCondition.STANDS_STILL,
    PlanCondition.WORKFLOWS,
    PlanCondition.MERGE_WAITS,
    PlanCondition.MERGE_STOPPED,
    PlanCondition.BRANCH_HARMED,
)
"""The conditions in which a person must remove an obstacle."""


class StageCounts(Record):
    """How many of a plan's issues, at any depth, have got how far."""

    total: int = 0
    """All but the dropped ones and the manual steps."""
    ready: int = 0
    """Those whose work is handed in, needs no repair, and is not merged."""
    done: int = 0
    """Those that are merged, or closed as completed."""
    held: int = 0
    """Those that are not ready, and wait for a person."""
    dropped: int = 0
    manual_steps: int = 0
    """The open steps for a person."""
    tasks: int = 0
    """The unticked entries that have no issue."""
    unchanged: int = 0
    """Those of ``done`` that a batch closed because they needed no change."""
    unclosed: int = 0
    """The issues and sub-plans that stay open although their work is merged."""


class PlanPosition(Record):
    """Where a plan is."""

    condition: PlanCondition
    counts: StageCounts
    proposal: DraftId | None = None
    merge: IssueId | None = None
    """The plan or pull request whose request to merge runs or has stopped."""
    awaited: IssueId | None = None
    """The first item outside the plan that it waits for."""
