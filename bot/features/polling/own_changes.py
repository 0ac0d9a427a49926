"""Lists the changes on GitHub that ecos knows of before a poll shows them. This module is pure."""

from bot.state.feature_tables.deliveries import RUNNER_DELIVERIES
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeStage
from bot.state.model import State
from bot.vocabulary import IssueId


def list_own_changes(state: State) -> set[tuple[IssueId, str]]:
    """List pull requests, with each commit that a runner pushed to them, and with ``merged`` if ecos merged them."""
    pushes = {
        (delivery.pull, delivery.commit)
        for deliveries in RUNNER_DELIVERIES.of(state).values()
        for delivery in deliveries
    }
    merges = {
        (pinned.pull, pinned.stage.value)
        for request in MERGE_REQUESTS.of(state).values()
        for pinned in request.pulls
        if pinned.stage is MergeStage.MERGED
    }
    return pushes | merges
