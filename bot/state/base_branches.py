"""Says which branch is the base of a repository, and in which branches work counts as done. Pure.

The base is the default branch, unless the policy names another. Work is done in both, and any other is a side branch.
"""

from bot.basics.vocabulary import RepoId
from bot.record.snapshots import hash_branch_name
from bot.state.model import State


def map_configured_bases(state: State) -> dict[RepoId, str]:
    """Return the base of each known repository that the policy names, under its name of today or a former one."""
    bases: dict[RepoId, str] = {}
    for base in state.policy.base_branches:
        if repository := state.resolve_repository_name(base.repo):
            bases.setdefault(repository.snapshot.id, base.branch)
    return bases


def find_configured_base(state: State, repo: RepoId) -> str | None:
    """Return the branch that the policy names as the base of ``repo``, or None if it names none."""
    return map_configured_bases(state).get(repo)


def is_base_or_default(branch: str, default_branch: str, repo: RepoId, state: State) -> bool:
    """Return whether work is done in the branch of ``repo`` with this name. No runner pushes to such a branch."""
    return branch in (default_branch, find_configured_base(state, repo))


def is_side_branch(digest: str, repo: RepoId, state: State) -> bool:
    """Return whether work is not yet done in the branch with this ``digest``, as ``Branches.base`` has it."""
    return bool(digest) and digest != hash_branch_name(find_configured_base(state, repo))
