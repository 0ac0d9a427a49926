"""Compares the commits that the review of a plan covers with those that its pull requests have now. Pure."""

from collections.abc import Iterator

from bot.basics.vocabulary import IssueId, ItemState
from bot.findings.stored import read_pull_proofs
from bot.record.text import TextLookup
from bot.state.feature_tables.branch_inspections import BRANCH_INSPECTIONS, get_branch_inspection
from bot.state.feature_tables.plan_reviews import PlanReview, PlanReviewStage, PullHeads
from bot.state.feature_tables.pull_tests import get_pull_tests
from bot.state.feature_tables.shared_runs import find_joined_pull, has_state, list_run_members
from bot.state.model import State


def list_open_heads(plan: IssueId, state: State) -> PullHeads:
    """List the open pull requests of the shared run. The head of one that ecos has not read yet is empty."""
    pulls = {find_joined_pull(issue, state) for issue in list_run_members(plan, state)}
    return tuple(
        (pull, state.head_commits.get(pull, ""))
        for pull in sorted(filter(None, pulls))
        if not has_state(pull, ItemState.MERGED, state)
    )


def is_outdated(plan: IssueId, review: PlanReview, state: State, get_text: TextLookup) -> bool:
    """Return whether work was pushed or rejected since ``review`` began. Clean merges and moved pins do not count."""
    return next(find_changed_pulls(plan, review, state, get_text), None) is not None


def has_outdated_result(plan: IssueId, review: PlanReview, state: State, get_text: TextLookup) -> bool:
    """Return whether what a reviewer has found, or has not, is about earlier commits."""
    if review.stage is PlanReviewStage.DONE:
        return is_outdated(plan, review, state, get_text)
    return review.findings is not None


def find_changed_pulls(plan: IssueId, review: PlanReview, state: State, get_text: TextLookup) -> Iterator[IssueId]:
    """Yield the pull requests that are new or rejected since ``review`` began, or that have other work now."""
    reviewed = dict(review.heads)
    for pull in sorted({*reviewed, *dict(list_open_heads(plan, state))}):
        inspection = BRANCH_INSPECTIONS.of(state).get(pull)
        has_unread_push = inspection is not None and not (inspection.head or inspection.is_final)
        if pull not in reviewed or has_unread_push or has_state(pull, ItemState.CLOSED, state):
            yield pull
            continue
        head = state.head_commits.get(pull, reviewed[pull])
        if reviewed[pull] not in list_heads_with_same_work(pull, head, state, get_text):
            yield pull


def list_heads_with_same_work(pull: IssueId, head: str, state: State, get_text: TextLookup) -> list[str]:
    """List ``head``, and the earlier heads since which only the base was merged or pins were moved."""
    proofs = read_pull_proofs(pull, state, get_text)
    parents = {commit: proof.merged_onto for commit, proof in proofs.items()}
    results = get_pull_tests(pull, state).results
    parents |= {result.commit: result.moved_from for result in results if result.moved_from}
    parents |= get_branch_inspection(pull, state).base_merges
    heads = [head]
    while parent := parents.pop(heads[-1], ""):
        heads.append(parent)
    return heads
