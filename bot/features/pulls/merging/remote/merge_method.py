"""Decides with which method a pull request is merged. Its coroutines raise Outage."""

from bot.basics.vocabulary import IssueId
from bot.features.pulls.merging.remote.remote_repository import RemoteRepository
from bot.record.policy import MergeMethod
from bot.state.base_branches import find_configured_base
from bot.state.feature_tables.merges import MethodSubstitute
from bot.state.model import State
from bot.state.repo_settings import find_chosen_merge_method


async def fetch_merge_method(
    pull: IssueId, remote: RemoteRepository, state: State
) -> tuple[MergeMethod, MethodSubstitute | None]:
    """Fetch the method for ``pull``, and what the list must say about it, if anything."""
    chosen = find_chosen_merge_method(state, pull.repo)
    shown = await remote.fetch_pull(pull.number)
    if shown is None:
        return chosen or MergeMethod.MERGE, None
    is_from_base = shown.comes_from_base_or_default(pull.repo, state)
    joins_bases = is_from_base and not shown.goes_into_side_branch(pull.repo, state)
    # After a squash or a rebase, git does not know that both branches have these changes.
    preferred = (MergeMethod.MERGE, chosen) if joins_bases else (chosen,)
    used = await remote.choose_merge_method(shown.base_name, *preferred)
    is_expected = chosen in (None, used) and (used is MergeMethod.MERGE or not joins_bases)
    return used, None if is_expected else MethodSubstitute(chosen or MergeMethod.MERGE, used, joins_bases)


async def fetch_method_substitute(pull: IssueId, remote: RemoteRepository, state: State) -> MethodSubstitute | None:
    """Fetch what the list must say about the method for ``pull``. Without a key of the policy, nothing is read."""
    if not (find_chosen_merge_method(state, pull.repo) or find_configured_base(state, pull.repo)):
        return None
    _, substitute = await fetch_merge_method(pull, remote, state)
    return substitute
