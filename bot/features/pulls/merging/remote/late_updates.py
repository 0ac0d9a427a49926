"""Finds the updates of branches that no request has checked, since it was cancelled, stopped or replaced first.

Such a commit would count as the answer to a request for changes.
"""

from collections.abc import Iterator

from bot.features.pulls.merging.remote.base_merge import merges_only_base
from bot.features.pulls.merging.remote.remote_repository import find_remote_repository
from bot.features.pulls.merging.request.facts import MergeStepDue
from bot.github.pulls import Send
from bot.state.feature_tables.merges import MERGE_REQUESTS
from bot.state.feature_tables.repairs import RepairReason, get_repair_state
from bot.state.model import State


class LateUpdateFinder:
    """Reads the commits that seem to answer a request for changes, and remembers those that really do."""

    def __init__(self) -> None:
        self._answers = set[MergeStepDue]()

    async def fetch_steps(self, state: State, send: Send) -> list[MergeStepDue]:
        """Return a step for each such commit that only merges the base. Raises Outage."""
        suspects = dict(_list_possible_updates(state))
        self._answers.intersection_update(suspects)
        updates = []
        for step, base in suspects.items():
            remote = find_remote_repository(step.pull.repo, state, send)
            if remote is None or step in self._answers:
                continue
            if await merges_only_base(remote, step.old_head, step.new_head, base):
                updates.append(step)
            else:
                self._answers.add(step)
        return updates


def _list_possible_updates(state: State) -> Iterator[tuple[MergeStepDue, str]]:
    """Yield the step that would record each possible update, with the name of the base."""
    for item, request in sorted(MERGE_REQUESTS.of(state).items()):
        for requested in request.pulls:
            head = state.head_commits.get(requested.pull)
            if not (requested.may_update and head):
                continue
            answered_heads = {
                old_head
                for change in get_repair_state(requested.pull, state).requests
                if change.flaw in (RepairReason.CHANGES, RepairReason.ASKED) and head not in change.heads
                for old_head in change.heads
            }
            for old_head in sorted(answered_heads):
                step = MergeStepDue(
                    item,
                    request.at,
                    requested.pull,
                    requested.stage,
                    new_head=head,
                    merges_base=True,
                    old_head=old_head,
                )
                yield step, requested.base
