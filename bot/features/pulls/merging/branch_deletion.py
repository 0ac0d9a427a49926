"""Deletes a runner's own branch once its pull request is merged, whoever has merged it.

The rule knows only that a runner has pushed to the pull request. The write asks GitHub for all else, on each try.
"""

from collections.abc import Collection, Iterator
from copy import replace

from bot.basics.branch_names import BRANCH_PREFIX
from bot.basics.errors import Outage
from bot.basics.vocabulary import Instant, IssueId, ItemState
from bot.features.pulls.merging.remote.remote_repository import MergeablePull, RemoteRepository
from bot.github.port import Call, Outcome
from bot.github.writes.classify import (
    MIN_RETRY_DELAY,
    CallSuccess,
    RetryLater,
    compute_retry_delay,
    postpone_or_give_up,
)
from bot.github.writes.single_call import send_mutation, skip_if_no_call
from bot.github.writes.task import WritePerformed, WriteResult, WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.incoming_text import is_imported
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action
from bot.record.inbound import Inbound
from bot.record.kind import kind
from bot.state.feature_tables.pushed_commits import list_commits_pushed_to_pull
from bot.state.feature_tables.shared_runs import has_state

_DELETE_MUTATION = (
    "mutation($repository:ID!,$name:GitRefname!,$commit:GitObjectID!){updateRefs(input:{repositoryId:$repository,"
    f'refUpdates:[{{name:$name,beforeOid:$commit,afterOid:"{"0" * 40}"}}]}}){{clientMutationId}}}}'
)
"""Deletes a branch only if it is at ``commit``. The REST call has no such condition, and could lose a push."""


@kind("delete-merged-branch")
class DeleteMergedBranch(Action):
    """The action that deletes the branch of the merged pull request ``item``, if nobody needs it any more."""

    item: IssueId

    @classmethod
    def define_write(cls) -> WriteKind[DeleteMergedBranch]:
        return WriteKind(
            action=cls,
            target=make_item_target("branch"),
            priority=WritePriority.GATE,
            late_write_harm=LateWriteHarm.NONE,
            perform=_delete_branch,
            render=_attach_runner_commits,
            describe=lambda action, log: f"delete the branch of {log.format_item(action.item)}",
            skip_if_unneeded=lambda task, _: skip_if_no_call(task),
        )


def delete_merged_branches(inbound: Inbound, situation: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Yield a deletion for each pull request that has just been merged, and that has a runner's commit."""
    if not changes.after.policy.delete_branches or is_imported(inbound):
        return
    for pull in sorted(changes.faces):
        was_merged = has_state(pull, ItemState.MERGED, changes.before)
        is_merged = has_state(pull, ItemState.MERGED, changes.after)
        if is_merged and not was_merged and list_commits_pushed_to_pull(pull, changes.after):
            yield DeleteMergedBranch(pull)


def _attach_runner_commits(task: WriteTask, action: DeleteMergedBranch, audience: Audience) -> WriteTask:
    """Return ``task`` with the commits that runners have pushed, unless the deletion was turned off since."""
    state = audience.state
    commits = frozenset(pushed.commit for _, pushed in list_commits_pushed_to_pull(action.item, state))
    return replace(task, write_input=commits) if state.policy.delete_branches else task


async def _delete_branch(task: WriteTask) -> WriteResult:
    assert isinstance(task.write_input, frozenset), "a task without an input is skipped"
    answered_at = Instant(0)

    async def send(call: Call) -> Outcome:
        nonlocal answered_at
        response = await task.send(call)
        answered_at = response.at
        return response.outcome

    remote = RemoteRepository(send, task.installation, task.repo)
    try:
        pull = await remote.fetch_pull(task.action.item.number)
        may_delete = pull is not None and await _may_delete_branch(pull, task.write_input, remote)
    except Outage as outage:
        retry_at = Instant(answered_at + compute_retry_delay(MIN_RETRY_DELAY, task.tries.failure_count))
        return postpone_or_give_up(task, RetryLater(str(outage), answered_at, retry_at, uncertain=False))
    head = pull.head if pull else None
    if not (may_delete and head and head.repo):
        return WritePerformed(status=0, already=True)
    response = await send_mutation(
        task, _DELETE_MUTATION, repository=head.repo.node_id, name=f"refs/heads/{head.ref}", commit=head.sha
    )
    if isinstance(response, CallSuccess):
        return WritePerformed(response.status, request_id=response.request_id)
    return postpone_or_give_up(task, response)


async def _may_delete_branch(pull: MergeablePull, runner_commits: Collection[str], remote: RemoteRepository) -> bool:
    """Return whether a runner has made the branch of ``pull``, all of it is merged, and it is unused. Raises Outage."""
    branch = pull.head.ref if pull.head else ""
    if not (pull.merged_at and pull.is_from_own_repository and branch.startswith(BRANCH_PREFIX)):
        return False
    if await remote.fetch_branch_tip(branch) != pull.head_commit or await remote.is_app_forbidden_to_merge():
        return False
    # A runner also goes on with a branch that a person has begun under such a name. A rebase keeps only the trailer.
    first_commit = await remote.fetch_first_commit(pull.number)
    if first_commit is None or not (first_commit.sha in runner_commits or first_commit.list_issues()):
        return False
    return not await remote.is_used_by_other_pull(branch, pull.number)
