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


class PushedCommit(Record):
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
    """Whether it stays in a shared pull request when its issue is dropped."""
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


PUSHED_COMMITS = FeatureTable("deliveries", IssueId, tuple[PushedCommit, ...])
"""For each issue, the commits that runners pushed, oldest first. A runner of an already released version
reports none.
"""


def _group_by_pull(
    rows: Mapping[IssueId, tuple[PushedCommit, ...]],
) -> dict[IssueId, list[tuple[IssueId, PushedCommit]]]:
    groups: dict[IssueId, list[tuple[IssueId, PushedCommit]]] = {}
    for issue in sorted(rows):
        for pushed in rows[issue]:
            if pushed.pull.repo == issue.repo:
                groups.setdefault(pushed.pull, []).append((issue, pushed))
    return groups


_get_commits_by_pull = derive_once(PUSHED_COMMITS, _group_by_pull)


def list_standing_commits(issue: IssueId, pull: IssueId, state: State) -> list[PushedCommit]:
    """List the pushed commits for ``issue`` whose work ``pull`` still has, oldest first."""
    standing: list[PushedCommit] = []
    for pushed in PUSHED_COMMITS.of(state).get(issue, ()):
        if pushed.pull == pull:
            standing = [pushed] if pushed.starts_over else [*standing, pushed]
    return [] if standing and is_work_removed(issue, pull, state) else standing


def find_item_of_pushed_commits(issue: IssueId, pull: IssueId, state: State) -> IssueId:
    """Return the item under which runners' commits for ``issue`` in ``pull`` are kept: a person's has its repairs."""
    return pull if pull in PUSHED_COMMITS.of(state) and not list_standing_commits(issue, pull, state) else issue


def list_leftover_repairs(pull: IssueId, state: State) -> list[PushedCommit]:
    """List the repairs that ``pull`` still has, although the work on their issues was taken out."""
    return [
        pushed
        for issue, pushed in list_commits_pushed_to_pull(pull, state)
        if pushed.repairs_whole_pull and pushed not in list_standing_commits(issue, pull, state)
    ]


def map_weakening_commits(pull: IssueId, state: State) -> dict[str, IssueId]:
    """Map each commit of ``pull`` whose earlier tests fail, and which no later commit has restored, to its issue."""
    rows = [
        (issue, pushed)
        for issue, pushed in list_commits_pushed_to_pull(pull, state)
        if pushed.repairs_whole_pull or pushed in list_standing_commits(issue, pull, state)
    ]
    restored = {commit for _, pushed in rows for commit in pushed.restored_commits}
    return {
        pushed.commit: issue for issue, pushed in rows if pushed.fails_earlier_tests and pushed.commit not in restored
    }


def list_commits_pushed_to_pull(pull: IssueId, state: State) -> list[tuple[IssueId, PushedCommit]]:
    return [*_get_commits_by_pull(state).get(pull, ())]
