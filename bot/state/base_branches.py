"""Says in which branches of a repository work counts as done: in its base, and in its default branch. Pure.

Every other branch is a side branch. The base is the default branch, unless ``find_configured_base`` gives another.
"""

from bot.basics.vocabulary import RepoId
from bot.record.snapshots import hash_branch_name
from bot.state.model import State
from bot.state.repo_settings import find_configured_base


def map_configured_bases(state: State) -> dict[RepoId, str]:
    """Return the base of each known repository for which the policy names one."""
    named = filter(None, (state.resolve_repository_name(base.repo) for base in state.policy.base_branches))
    repos = (repository.snapshot.id for repository in named)
    return {repo: branch for repo in repos if (branch := find_configured_base(state, repo))}


def is_base_or_default(branch: str, default_branch: str, repo: RepoId, state: State) -> bool:
    """Return whether work is done in the branch of ``repo`` with this name. No runner pushes to such a branch."""
    return branch in (default_branch, find_configured_base(state, repo))


def is_side_branch(digest: str, repo: RepoId, state: State) -> bool:
    """Return whether work is not yet done in the branch with this ``digest``, as ``Branches.base`` has it."""
    return bool(digest) and digest != hash_branch_name(find_configured_base(state, repo))
