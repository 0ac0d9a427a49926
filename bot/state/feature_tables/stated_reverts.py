"""The table of the pull requests that say they revert others. ``features/pulls/branches`` writes it."""

from collections.abc import Mapping

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId
from bot.state.model import State
from bot.state.table_index import derive_once
from bot.state.tables import FeatureTable


class StatedRevert(Record):
    """What the title, the description or the branch of one pull request says that it reverts."""

    numbers: tuple[int, ...] = ()
    """The numbers of earlier items of the same repository, sorted. They may be unknown, or no pull requests."""
    branch_number: int = 0
    """The number in the name of its branch. Most events of a merged pull request do not show that name."""
    is_disputed: bool = False
    """Whether somebody without triage rights has changed the words since the merge. ``numbers`` are from before."""


STATED_REVERTS = FeatureTable("stated-reverts", IssueId, StatedRevert)


def list_revert_targets(revert: IssueId, state: State) -> list[IssueId]:
    """List the items that the pull request ``revert`` says it reverts."""
    stated = STATED_REVERTS.of(state).get(revert)
    return [IssueId(revert.repo, number) for number in stated.numbers] if stated else []


def list_stated_reverts(pull: IssueId, state: State) -> list[IssueId]:
    """List the pull requests that say they revert ``pull``, merged or not, sorted."""
    return _get_reverts_by_target(state).get(pull, [])


def _group_by_target(rows: Mapping[IssueId, StatedRevert]) -> dict[IssueId, list[IssueId]]:
    reverts_by_target: dict[IssueId, list[IssueId]] = {}
    for revert in sorted(rows):
        for number in rows[revert].numbers:
            reverts_by_target.setdefault(IssueId(revert.repo, number), []).append(revert)
    return reverts_by_target


_get_reverts_by_target = derive_once(STATED_REVERTS, _group_by_target)
