"""Lists a large merge from what ecos has read, since GitHub's limits stretch a new reading to minutes. Pure.

No request follows from this list alone. The terminal compares it with a new reading, and asks again if they differ.
"""

from datetime import UTC, datetime

from bot.basics.vocabulary import IssueId
from bot.features.pulls.merging.findings.listing import foresee_scope
from bot.features.pulls.merging.predicting.listing import MergeListing
from bot.features.pulls.merging.predicting.prediction import predict_from_state
from bot.features.pulls.merging.remote.remote_repository import MergeablePull
from bot.features.pulls.merging.request.check_waivers import Waivers
from bot.features.pulls.merging.request.dependencies import map_dependents
from bot.features.pulls.merging.request.prediction_data import MergePrediction
from bot.features.pulls.merging.request.selection import MAX_UNPACED_PULLS
from bot.github.objects import BranchRepository, PullBranch
from bot.orchestrator.say.audience import Audience
from bot.state.base_branches import find_configured_base
from bot.state.feature_tables.branch_inspections import get_change_reach
from bot.state.feature_tables.branches import BRANCHES, goes_into_side_branch
from bot.state.feature_tables.pull_tests import list_unmoved_pins
from bot.state.feature_tables.uses import MANIFEST_SUMMARIES
from bot.state.model import State


def list_merge_from_state(
    item: IssueId, audience: Audience, waivers: Waivers
) -> tuple[MergeListing, MergePrediction] | None:
    """Return what a merge of ``item`` would take and come to, or None if GitHub must be asked first.

    That is so for a small merge, and for one that has a pin, a fork or a side branch.
    """
    state = audience.state
    prediction = predict_from_state(item, audience, waivers)
    pulls = {pull: recalled for pull in prediction.listed if (recalled := _recall_plain_pull(pull, state))}
    if len(pulls) <= MAX_UNPACED_PULLS or len(pulls) < len(prediction.listed):
        return None
    listing = MergeListing(
        pulls=pulls,
        left_out=prediction.left_out,
        observed=tuple(foresee_scope(item, prediction, audience).observed),
        dependents=map_dependents(prediction.listed, audience),
        trusted=frozenset(pulls),
        reaches={pull: get_change_reach(pull, pulls[pull].head_commit, state) for pull in pulls},
    )
    return listing, prediction


def _recall_plain_pull(pull: IssueId, state: State) -> MergeablePull | None:
    """Return ``pull`` as GitHub has last shown it, if it leads from its repository into no side branch."""
    head = state.head_commits.get(pull)
    branches = BRANCHES.of(state).get(pull)
    summary = MANIFEST_SUMMARIES.of(state).get(pull.repo)
    if not (head and branches and summary and summary.default_branch):
        return None
    if goes_into_side_branch(pull, state) or not branches.head or list_unmoved_pins(pull, head, state):
        return None
    other_base = find_configured_base(state, pull.repo) if branches.base else None
    repository = BranchRepository(id=pull.repo, default_branch=summary.default_branch)
    updated_at = datetime.fromtimestamp(state.items[pull].updated_at / 1000, UTC)
    return MergeablePull(
        number=pull.number,
        title="",
        created_at=updated_at,
        updated_at=updated_at,
        head=PullBranch(sha=head, repo=repository),
        base=PullBranch(sha="", ref=other_base or summary.default_branch, repo=repository),
    )
