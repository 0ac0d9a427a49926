"""The table of the commits that runners have pushed for each issue, kept for the review.

``features/agents/runs`` writes the table.
"""

from collections.abc import Mapping

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, RepoId, TextId
from bot.state.feature_tables.removed_work import is_work_removed
from bot.state.feature_tables.repair_triggers import RepairTrigger
from bot.state.model import State
from bot.state.table_index import derive_once
from bot.state.tables import FeatureTable


class Delivery(Record):
    """One commit that a runner pushed to a pull request, with what the agent reported about it."""

    pull: IssueId
    commit: str
    summary: TextId | None = None
    """The agent's own summary of its work."""
    tests: TextId | None = None
    """The test commands that passed, one per line."""
    is_repair: bool = False
    broke_off: bool = False
    proof: TextId | None = None
    """The ``CommitProof`` as JSON."""
    fails_earlier_tests: bool = False
    ignores_failures: bool = False
    restored_commits: tuple[str, ...] = ()
    """The commits of ``pull`` whose earlier tests pass again on this one."""
    repairs_whole_pull: bool = False
    """Whether it stays in a joint pull request when its issue is dropped."""
    starts_over: bool = False
    """Whether the earlier work on the issue had been taken out."""
    sources: tuple[RepoId, ...] = ()
    """The other repositories whose code the output in ``proof`` may quote."""
    triggers: tuple[RepairTrigger, ...] = ()
    """What a repair answers."""
    has_uncovered_folders: bool = False
    """Whether it changes a project that no test command covers."""
    lacks_work: bool = False
    """Whether its proof lists unpublished changes that may be part of the work."""


RUNNER_DELIVERIES = FeatureTable("deliveries", IssueId, tuple[Delivery, ...])
"""For each issue, the commits that runners pushed, oldest first. A runner of an already released version
reports none.
"""


def _group_by_pull(rows: Mapping[IssueId, tuple[Delivery, ...]]) -> dict[IssueId, list[tuple[IssueId, Delivery]]]:
    groups: dict[IssueId, list[tuple[IssueId, Delivery]]] = {}
    for issue in sorted(rows):
        for delivery in rows[issue]:
            if delivery.pull.repo == issue.repo:
                groups.setdefault(delivery.pull, []).append((issue, delivery))
    return groups


_get_deliveries_by_pull = derive_once(RUNNER_DELIVERIES, _group_by_pull)


def list_standing_deliveries(issue: IssueId, pull: IssueId, state: State) -> list[Delivery]:
    """List the deliveries for ``issue`` whose work ``pull`` still has, oldest first."""
    standing: list[Delivery] = []
    for delivery in RUNNER_DELIVERIES.of(state).get(issue, ()):
        if delivery.pull == pull:
            standing = [delivery] if delivery.starts_over else [*standing, delivery]
    return [] if standing and is_work_removed(issue, pull, state) else standing


def find_delivery_item(issue: IssueId, pull: IssueId, state: State) -> IssueId:
    """Return the item under which runners' commits for ``issue`` in ``pull`` are kept: a person's has its repairs."""
    return pull if pull in RUNNER_DELIVERIES.of(state) and not list_standing_deliveries(issue, pull, state) else issue


def list_leftover_repairs(pull: IssueId, state: State) -> list[Delivery]:
    """List the repairs that ``pull`` still has, although the work on their issues was taken out."""
    return [
        delivery
        for issue, delivery in list_pull_deliveries(pull, state)
        if delivery.repairs_whole_pull and delivery not in list_standing_deliveries(issue, pull, state)
    ]


def map_weakening_commits(pull: IssueId, state: State) -> dict[str, IssueId]:
    """Map each commit of ``pull`` whose earlier tests fail, and which no later commit has restored, to its issue."""
    rows = [
        (issue, delivery)
        for issue, delivery in list_pull_deliveries(pull, state)
        if delivery.repairs_whole_pull or delivery in list_standing_deliveries(issue, pull, state)
    ]
    restored = {commit for _, delivery in rows for commit in delivery.restored_commits}
    return {
        delivery.commit: issue
        for issue, delivery in rows
        if delivery.fails_earlier_tests and delivery.commit not in restored
    }


def list_pull_deliveries(pull: IssueId, state: State) -> list[tuple[IssueId, Delivery]]:
    return [*_get_deliveries_by_pull(state).get(pull, ())]
