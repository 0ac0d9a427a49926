"""Recognises a runner's pull request by the name of its branch.

The state has only digests of branch names, so the name is fetched from GitHub.
"""

import re
from hashlib import sha256

from bot.basics.vocabulary import IssueId, RepoId
from bot.github.feedback import MergeablePull
from bot.runner_api.runs import SHARED_BRANCH_PREFIX
from bot.state.feature_tables.shared_runs import MEMBERS_BY_PLAN_AND_REPO, SHARED_RUN_MEMBERS, SharedRunMember
from bot.state.model import State
from bot.state.visibility import may_readers_know


def get_head_branch_name(fetched: MergeablePull | None, pull: IssueId) -> str | None:
    """Return the name of the head branch of the ``fetched`` pull request.

    The name is empty for a fork, and ``None`` if GitHub did not answer.
    """
    if fetched is None or fetched.head is None:
        return None
    return fetched.head.ref if fetched.head.repo and fetched.head.repo.id == pull.repo else ""


def build_shared_branch_name(plan: IssueId, repo: RepoId, state: State) -> str:
    """Return the name of the first shared branch in ``repo`` for the shared run of ``plan``. One in use stays."""
    numbered, unnumbered = _list_shared_branch_names(plan)
    for member in MEMBERS_BY_PLAN_AND_REPO.find_rows((plan, repo), state).values():
        if member.branch:
            return numbered if member.branch.startswith(numbered) else unnumbered
    return numbered if may_readers_know(state, plan.repo, repo) else unnumbered


def _list_shared_branch_names(plan: IssueId) -> tuple[str, str]:
    """Return the usual name, and that for readers who may not know of ``plan``."""
    digest = sha256(f"{plan.repo}/{plan.number}".encode()).hexdigest()[:6]
    return f"{SHARED_BRANCH_PREFIX}{plan.number}-{digest}", f"{SHARED_BRANCH_PREFIX}{digest}"


def is_runner_branch(branch: str, item: IssueId, state: State) -> bool:
    """Return whether a runner would push the work on ``item`` to ``branch``."""
    return is_branch_of_work(branch, item, SHARED_RUN_MEMBERS.of(state).get(item))


def is_branch_of_work(branch: str, item: IssueId, member: SharedRunMember | None) -> bool:
    """Return whether ``branch`` is that of the shared run of ``member``, or without one, that of ``item`` alone."""
    if member:
        return any(re.fullmatch(rf"{name}(-\d+)?", branch) for name in _list_shared_branch_names(member.plan))
    return re.fullmatch(rf"ecos/{item.number}(-.*)?", branch) is not None
