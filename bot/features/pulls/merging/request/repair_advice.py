"""Decides whether a pull request needs a fix, and where a view may offer ``ecos repair`` for it."""

from bot.basics.vocabulary import IssueId
from bot.features.pulls.merging.request.selection import is_by_outsider
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.merges import MergeCause, MergeStage, PinnedPull, UntestedReason, find_merge_request
from bot.state.feature_tables.repairs import is_open_same_repo_pull, is_persons_pull, is_push_allowed, takes_remarks
from bot.state.model import State


def needs_fix(pinned: PinnedPull) -> bool:
    """Return whether a conflict, a failed test or a failed check has stopped the merge of ``pinned``."""
    note = pinned.note
    if pinned.is_mended:
        return False
    if pinned.stage is not MergeStage.CHECKS_FAILED or note is None:
        return pinned.stage is MergeStage.CONFLICT
    has_failed_check = note.cause is MergeCause.CHECKS_FAILED and bool(note.started_names)
    return has_failed_check or note.cause in (MergeCause.TEST_FAILED, MergeCause.PINS_FAILED)


def is_in_repair(pull: IssueId, state: State) -> bool:
    """Return whether an agent repairs ``pull``, or a person has asked for that on a pull request of their own."""
    is_running = any(claim.is_repairing and claim.pull == pull for claim in CLAIMS.of(state).values())
    return is_running or is_push_allowed(pull, state)


def may_offer_repair(pull: IssueId, state: State) -> bool:
    """Return whether ``ecos repair`` would take ``pull``, as far as ecos knows without asking GitHub."""
    if not is_persons_pull(pull, state):
        return takes_remarks(pull, state)
    merge = find_merge_request(pull, state)
    was_found_untrusted = merge is not None and merge[1].test_plan.untested is UntestedReason.UNTRUSTED
    return is_open_same_repo_pull(pull, state) and not (was_found_untrusted or is_by_outsider(pull, state))
