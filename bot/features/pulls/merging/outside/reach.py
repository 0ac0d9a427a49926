"""Finds whom the listed pull requests can reach. It asks GitHub only where the answer can change the list."""

from collections.abc import Mapping
from contextlib import suppress

from bot.basics.errors import Outage
from bot.basics.vocabulary import ChangeReach, IssueId
from bot.features.pulls.merging.outside.texts import map_unread_repos
from bot.features.pulls.merging.remote.remote_repository import MergeablePull, find_remote_repository
from bot.github.files.comparison import build_comparison_call, read_comparison
from bot.github.pulls import Send
from bot.github.shared_reads import forget_failure
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.sync.branch_work import find_comparison_reach
from bot.state.feature_tables.branch_inspections import get_branch_inspection
from bot.state.feature_tables.uses import list_uses
from bot.state.model import State
from bot.work.outside_dependents import list_outside_dependents


def list_pulls_to_compare(pulls: Mapping[IssueId, MergeablePull], audience: Audience) -> list[IssueId]:
    """List those ``pulls`` that have users or may have some, and whose head commit ecos has not read."""
    state = audience.state
    uses = list_uses(state)
    finishing = [pull for pull in pulls if not pulls[pull].goes_into_side_branch(pull.repo, state)]
    with_unknown_dependents = map_unread_repos(finishing, audience)
    return [
        pull
        for pull in finishing
        if get_branch_inspection(pull, state).head != pulls[pull].head_commit
        if pull in with_unknown_dependents or list_outside_dependents(pull.repo, (), uses, state)
    ]


async def fetch_change_reach(pull: IssueId, remote_pull: MergeablePull, state: State, send: Send) -> ChangeReach:
    """Fetch whom ``pull`` can reach at the head commit of ``remote_pull``. If GitHub does not tell, that is all."""
    remote = find_remote_repository(pull.repo, state, send)
    base_commit = remote_pull.base.sha if remote_pull.base else ""
    if remote is None or not base_commit or not remote_pull.head_commit:
        return ChangeReach.ALL_USERS
    call = build_comparison_call(remote.installation, remote.name, base_commit, remote_pull.head_commit)
    with suppress(Outage):
        return find_comparison_reach(read_comparison(await send(call)))
    forget_failure(call, send)  # The merge can do without the answer, so the repository is not to be left out.
    return ChangeReach.ALL_USERS
