"""A small sample plan with several kinds of findings, about which tests write true and false sentences."""

from bot.basics.vocabulary import FactId, IssueId, ItemState, Language, Relation, RepoId, Visibility
from bot.crews.brief import Brief, PlanLineKind, TheoryFact, WorkFact
from bot.record.draft import DraftPurpose


def make_task_fact(nth: int, words: str, ticked: bool | None, *refers: int, under: int = 1) -> TheoryFact:
    """Build the plan task ``T<nth>`` that refers to the work numbered ``refers``.

    Its parent is the item numbered ``under``, or none if that is 0.
    """
    named = tuple(FactId(f"W{ref}") for ref in refers)
    return TheoryFact(
        FactId(f"T{nth}"), PlanLineKind.TASK, words, ticked, named, FactId(f"T{under}") if under else None
    )


def make_work_fact(nth: int, ref: str, title: str, state: ItemState, *, pull: bool = False) -> WorkFact:
    """Build the public issue or pull request ``W<nth>`` that is part of the plan."""
    return WorkFact(
        FactId(f"W{nth}"), IssueId(RepoId(1), nth), ref, title, state, Relation.PART_OF, False, Visibility.PUBLIC, pull
    )


BRIEF = Brief(
    DraftPurpose.LINK_THEORY,
    IssueId(RepoId(9), 1),
    "octo/plan#1",
    "Replicas that agree",
    Visibility.PUBLIC,
    Language.ENGLISH,
    theory=(
        TheoryFact(FactId("T1"), PlanLineKind.HEADING, "Storage"),
        make_task_fact(2, "Write the ledger in SQLite 3.46", None, 1, 2),
        make_task_fact(3, "Group commit", False, 3, 4, 5),
        make_task_fact(4, "Hash chain", None),
        make_task_fact(5, "Snapshots of the State Machine", True, 6),
        make_task_fact(6, "Compaction, phase 2", False, 1),
        make_task_fact(7, "Leases", True),
        make_task_fact(8, "Pre-vote", False),
    ),
    work=(
        make_work_fact(1, "FLUENCE#10", "Ledger on disk", ItemState.CLOSED),
        make_work_fact(2, "FLUENCE#11", "Ledger pragmas", ItemState.MERGED, pull=True),
        make_work_fact(3, "FLUENCE#12", "Batch appends", ItemState.OPEN),
        make_work_fact(4, "FLUENCE#13", "fsync once a batch", ItemState.CLOSED),
        make_work_fact(5, "FLUENCE#14", "Measure group commit as approved", ItemState.OPEN),
        make_work_fact(6, "WAZAA#20", "Restore snapshots", ItemState.OPEN, pull=True),
        make_work_fact(7, "octo/docs#8", "Fix the closed door of the shed", ItemState.OPEN),
        make_work_fact(8, "octo/docs#9", "Ledger, given up", ItemState.CLOSED, pull=True),
    ),
)
