"""Says which revert has taken a merged pull request back, or is doing that. Every view asks here. Pure."""

from collections.abc import Iterator, Mapping

from bot.basics.frozen import dataclass
from bot.basics.vocabulary import IssueId
from bot.orchestrator.say.merged_work import is_revert_done
from bot.state.feature_tables.batches import BATCH_ISSUES
from bot.state.feature_tables.drops import is_reverted
from bot.state.feature_tables.repairs import is_open_same_repo_pull
from bot.state.feature_tables.reverts import REVERT_ISSUES, RevertIssue
from bot.state.feature_tables.stated_reverts import list_stated_reverts
from bot.state.model import State
from bot.state.table_index import derive_once
from bot.work.endings import is_open
from bot.work.reverts import is_revert, list_reverts_in_effect
from bot.work.status import WorkModel


@dataclass(frozen=True, slots=True)
class PullRevert:
    """The revert of a merged pull request."""

    revert: IssueId
    """An issue of ``ecos revert``, or a person's pull request. It is in the same repository."""
    is_merged: bool
    restoring: IssueId | None = None
    """The open revert of the merged ``revert``."""


@dataclass(frozen=True, slots=True)
class _Effect:
    """What the merge of the revert's ``issue`` does to the work of one pull request."""

    issue: IssueId
    restores: bool


def find_pull_revert(pull: IssueId, state: State) -> PullRevert | None:
    """Return the revert that keeps the work of ``pull`` out, or else the one that is taking it back."""
    rows = REVERT_ISSUES.of(state)
    effects = _get_effects_by_pull(state).get(pull, ())
    reverts = [effect.issue for effect in effects if not effect.restores]
    if reverts and is_reverted(pull, state):
        newest = max(reverts, key=lambda issue: (rows[issue].is_merged, issue))
        restoring = (effect.issue for effect in effects if effect.restores and _is_under_way(effect.issue, state))
        return PullRevert(newest, is_merged=True, restoring=next(restoring, None))
    if under_way := [issue for issue in reverts if _is_under_way(issue, state)]:
        return PullRevert(under_way[0], is_merged=False)
    return _find_revert_by_person(pull, state)


def find_revert_plan(revert: IssueId, work: WorkModel) -> IssueId:
    """Return the plan of ``revert``, or ``revert`` itself if it has none that the readers may see."""
    batch = BATCH_ISSUES.of(work.state).get(revert) if revert in REVERT_ISSUES.of(work.state) else None
    return batch.plan if batch and work.sees(batch.plan.repo) and batch.plan in work.state.items else revert


def _find_revert_by_person(pull: IssueId, state: State) -> PullRevert | None:
    if merged := list_reverts_in_effect(pull, state):
        own_revert = find_pull_revert(merged[-1], state)
        return PullRevert(merged[-1], is_merged=True, restoring=own_revert.revert if own_revert else None)
    # Anybody can write "Reverts #2" in a pull request from a fork.
    stated = (revert for revert in list_stated_reverts(pull, state) if is_open_same_repo_pull(revert, state))
    return next((PullRevert(revert, is_merged=False) for revert in stated if is_revert(revert, state)), None)


def _is_under_way(issue: IssueId, state: State) -> bool:
    """Return whether the revert's ``issue`` is open, or so newly merged that ecos has yet to decide on that."""
    return not REVERT_ISSUES.of(state)[issue].is_merged and (is_open(issue, state) or is_revert_done(issue, state))


def _map_effects(rows: Mapping[IssueId, RevertIssue]) -> dict[IssueId, list[_Effect]]:
    """Map each pull request to the issues that take it back or restore it, also by reverting another revert."""

    def iter_pulls(issue: IssueId, *, restores: bool) -> Iterator[tuple[IssueId, bool]]:
        task = rows[issue].task
        yield from ((IssueId(issue.repo, number), restores) for number in task.list_pull_numbers())
        for earlier in task.issues:
            if earlier in rows and earlier.repo == issue.repo and earlier < issue:
                yield from iter_pulls(earlier, restores=not restores)

    effects: dict[IssueId, list[_Effect]] = {}
    for issue in sorted(rows):
        for pull, restores in iter_pulls(issue, restores=False):
            effects.setdefault(pull, []).append(_Effect(issue, restores))
    return effects


_get_effects_by_pull = derive_once(REVERT_ISSUES, _map_effects)
