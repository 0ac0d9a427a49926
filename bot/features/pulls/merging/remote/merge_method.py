"""Decides with which method a pull request is merged. Its coroutines raise Outage."""

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId
from bot.features.pulls.merging.remote.branch_rules import list_merge_methods, requires_signatures
from bot.features.pulls.merging.remote.remote_repository import MergeablePull, RemoteRepository
from bot.record.policy import MergeMethod
from bot.state.feature_tables.merges import MethodSubstitute, RebaseObstacle
from bot.state.model import State
from bot.state.repo_settings import find_chosen_merge_method


class MethodOptions(Record):
    """The methods that the base of a pull request allows, and what decides among them. Pure."""

    allowed: tuple[MergeMethod, ...] = tuple(MergeMethod)
    chosen: MergeMethod | None = None
    """The method that the policy names."""
    joins_bases: bool = False
    """Whether the pull request is between the base and the default branch."""
    needs_signatures: bool = False

    def choose(self, *, can_rebase: bool = True) -> MergeMethod | None:
        """Return the method to merge with, or ``None`` if GitHub would refuse each."""
        usable = [method for method in self.allowed if can_rebase or method is not MergeMethod.REBASE]
        # After a squash or a rebase, git does not know that both branches have these changes.
        preferred = (MergeMethod.MERGE, self.chosen) if self.joins_bases else (self.chosen,)
        return next((method for method in (*preferred, *usable) if method in usable), None)

    def is_undecided(self, rebaseable: bool | None) -> bool:
        """Return whether the method depends on ``rebaseable``, which GitHub is still computing."""
        return rebaseable is None and self.choose() is MergeMethod.REBASE

    def find_substitute(self, rebaseable: bool | None) -> MethodSubstitute | None:
        """Return what a list must say about the method. ``rebaseable`` is ``None`` if that is not known for good."""
        first_choice = self.choose()
        used = self.choose(can_rebase=rebaseable is not False)
        chosen = self.chosen or MergeMethod.MERGE
        if used is None:  # The list names the stop.
            return None
        if self.joins_bases:
            is_expected = used is chosen is MergeMethod.MERGE
            return None if is_expected else MethodSubstitute(chosen, used, joins_bases=True)
        if used is not first_choice:
            return MethodSubstitute(chosen, used, obstacle=RebaseObstacle.COMMITS)
        if self.is_undecided(rebaseable) and (fallback := self.choose(can_rebase=False)):
            return MethodSubstitute(chosen, fallback, obstacle=RebaseObstacle.POSSIBLE)
        if chosen is MergeMethod.REBASE and self.needs_signatures:
            return MethodSubstitute(chosen, used, obstacle=RebaseObstacle.SIGNATURES)
        return None if self.chosen in (None, used) else MethodSubstitute(chosen, used)


async def fetch_method_options(
    pull: IssueId, shown: MergeablePull, remote: RemoteRepository, state: State
) -> MethodOptions:
    settings, rules = await remote.fetch_method_limits(shown.base_name)
    is_from_base = shown.comes_from_base_or_default(pull.repo, state)
    return MethodOptions(
        allowed=tuple(list_merge_methods(settings, rules)),
        chosen=find_chosen_merge_method(state, pull.repo),
        joins_bases=is_from_base and not shown.goes_into_side_branch(pull.repo, state),
        needs_signatures=requires_signatures(rules),
    )


async def fetch_merge_method(pull: IssueId, remote: RemoteRepository, state: State) -> MergeMethod | None:
    """Fetch the method for ``pull``. It is ``None`` if there is none, or if GitHub has yet to say whether there is."""
    shown = await remote.fetch_pull(pull.number)
    if shown is None:
        return None
    options = await fetch_method_options(pull, shown, remote, state)
    return None if options.is_undecided(shown.rebaseable) else options.choose(can_rebase=bool(shown.rebaseable))
