"""Says who has taken an issue, from its claim, its assignees and the pull request that closes it."""

from bot.basics.vocabulary import IssueId, ItemState
from bot.state.feature_tables.claims import (
    CLAIMS,
    EXPIRED_CLAIM_COUNTS,
    MAX_EXPIRED_CLAIMS,
    ClaimStage,
    TakenReason,
    find_closing_pull,
    get_stored_marks,
)
from bot.state.feature_tables.repairs import name_pull_maker
from bot.state.feature_tables.shared_runs import find_joined_pull, has_state
from bot.state.model import State


def find_taken_reason(item: IssueId, state: State) -> TakenReason | None:
    """Return why ``item`` is taken, such as by a claim, an assignee or a pull request, or None if it is free.

    The answer is the same for every viewer who may see the item.
    """
    claim = CLAIMS.of(state).get(item)
    assignees = get_stored_marks(item, state).manual_assignees
    if claim:
        holder_name = str(claim.holder)
    elif assignees:
        holder_name = f"@{assignees[0]}"
    else:
        holder_name = ""
    pull = find_closing_pull(item, state)
    if pull is not None:
        stage = ClaimStage.IN_REVIEW if pull.is_open_pull else ClaimStage.MERGED
        return TakenReason(stage, holder_name or name_pull_maker(pull.id, state, item), pull.id)
    if joined_pull := find_joined_pull(item, state):  # ecos may not have read that on GitHub yet.
        is_merged = has_state(joined_pull, ItemState.MERGED, state)
        return TakenReason(ClaimStage.MERGED if is_merged else ClaimStage.IN_REVIEW, holder_name)
    if claim is not None:
        return TakenReason(ClaimStage.DONE if claim.stage is ClaimStage.DONE else ClaimStage.CLAIMED, holder_name)
    if assignees:
        return TakenReason(ClaimStage.ASSIGNED, holder_name)
    return TakenReason(ClaimStage.STUCK) if EXPIRED_CLAIM_COUNTS.of(state).get(item, 0) >= MAX_EXPIRED_CLAIMS else None
