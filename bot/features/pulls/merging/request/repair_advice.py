"""Decides whether a pull request needs a fix, and where a view may offer ``ecos repair`` for it."""

from bot.basics.vocabulary import IssueId
from bot.features.pulls.merging.request.selection import is_by_outsider
from bot.orchestrator.decide.writer_trust import is_known_untrusted
from bot.state.feature_tables.merges import (
    MergeCause,
    MergeNote,
    MergeStage,
    UntestedReason,
    find_merge_request,
)
from bot.state.feature_tables.repair_causes import find_issue_for_repair, takes_feedback
from bot.state.feature_tables.repairs import (
    get_repair_state,
    is_open_same_repo_pull,
    is_persons_pull,
    is_push_allowed,
    is_repair_running,
)
from bot.state.feature_tables.run_requests import is_meant_for_runner
from bot.state.model import State
from bot.work.repairs import ignores_feedback, will_be_repaired, would_request_start_repair
from bot.work.status import WorkModel, build_work_for_readers


def is_fixable_stop(stage: MergeStage, note: MergeNote | None) -> bool:
    """Return whether a merge stops for a conflict, a failed test or a failed check, which a new commit can remove."""
    if stage is not MergeStage.CHECKS_FAILED or note is None:
        return stage is MergeStage.CONFLICT
    if note.missed_base:  # Its work may be correct.
        return False
    has_failed_check = note.cause is MergeCause.CHECKS_FAILED and bool(note.started_names)
    return has_failed_check or note.cause in (MergeCause.TEST_FAILED, MergeCause.PINS_FAILED)


def has_repair_advice(stage: MergeStage, note: MergeNote | None) -> bool:
    """Return whether the words of a stop say who repairs the pull request, so that no next step must repeat it."""
    has_other_words = note is not None and bool(note.users or note.has_doubts or note.gap or note.items)
    return is_fixable_stop(stage, note) and not has_other_words


def is_in_repair(pull: IssueId, state: State) -> bool:
    """Return whether an agent repairs ``pull``, or is about to since a person has asked for that on their own."""
    if is_push_allowed(pull, state):
        return will_be_repaired(pull, build_work_for_readers(state, pull.repo))
    return is_repair_running(pull, state)


def will_runner_repair(pull: IssueId, work: WorkModel) -> bool:
    """Return whether a text may promise that a runner takes the agent's or script's ``pull`` back, if it fails."""
    issue = find_issue_for_repair(pull, work.state)
    if issue is None or issue == pull or issue.repo != pull.repo:
        return False
    return is_meant_for_runner(issue, "", work.state) and will_be_repaired(pull, work)


def may_offer_repair(pull: IssueId, state: State) -> bool:
    """Return whether ``ecos repair`` would take ``pull`` and lead to work, as far as the state tells."""
    is_accepted = _may_push_for_person(pull, state) if is_persons_pull(pull, state) else takes_feedback(pull, state)
    return is_accepted and would_request_start_repair(pull, build_work_for_readers(state, pull.repo))


def may_ask_agent(pull: IssueId, state: State) -> bool:
    """Return whether ``ecos repair`` would bring ``pull`` to an agent. A script would only give its result again."""
    return may_offer_repair(pull, state) and not ignores_feedback(pull, state)


def _may_push_for_person(pull: IssueId, state: State) -> bool:
    if get_repair_state(pull, state).refused_head == state.head_commits.get(pull):
        return False
    merge = find_merge_request(pull, state)
    was_found_untrusted = merge is not None and merge[1].announced_test.untested is UntestedReason.UNTRUSTED
    if was_found_untrusted or is_by_outsider(pull, state) or is_known_untrusted(pull, state, None, trust_agents=False):
        return False
    return is_open_same_repo_pull(pull, state)
