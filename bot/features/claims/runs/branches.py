"""Tells a runner's pull request by its branch. The state has only digests of branches, so GitHub is asked."""

import re
from hashlib import sha256

from bot.github.feedback import FeedbackReader, MergeablePull, Send
from bot.state.feature_tables.joint_runs import JOINT_RUN_MEMBERS
from bot.state.model import State
from bot.vocabulary import IssueId, IssueRef


async def shown(send: Send, pull: IssueId, state: State) -> MergeablePull | None:
    home = state.repositories.get(pull.repo)
    if home is None or home.installation is None:
        return None
    ref = IssueRef(home.snapshot.name, pull.number)
    return await FeedbackReader(send, home.installation, ref, {}).pull()


def branch_in(found: MergeablePull | None, pull: IssueId) -> str | None:
    """Empty for a fork, and ``None`` if GitHub did not answer."""
    if found is None or found.head is None:
        return None
    return found.head.ref if found.head.repo and found.head.repo.id == pull.repo else ""


def name_joint_branch(plan: IssueId) -> str:
    """Name the first branch of the run of ``plan``. The digest stands for its repository, which may be private."""
    digest = sha256(f"{plan.repo}/{plan.number}".encode()).hexdigest()
    return f"ecos/plan-{plan.number}-{digest[:6]}"


def is_runners(branch: str, item: IssueId, state: State) -> bool:
    """Whether a runner would push the work of ``item`` to ``branch``."""
    if member := JOINT_RUN_MEMBERS.of(state).get(item):
        return re.fullmatch(rf"{name_joint_branch(member.plan)}(-\d+)?", branch) is not None
    return re.fullmatch(rf"ecos/{item.number}(-.*)?", branch) is not None
