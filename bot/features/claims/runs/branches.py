"""Tells a runner's pull request by its branch. The state has only digests of branches, so GitHub is asked."""

import re

from bot.github.feedback import FeedbackReader, MergeablePull, Send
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


def is_runners(branch: str, item: IssueId) -> bool:
    return re.fullmatch(rf"ecos/{item.number}(-.*)?", branch) is not None
