"""Asks GitHub about a pull request, for what the state does not hold or may not have learned yet."""

from bot.basics.vocabulary import IssueId, IssueRef
from bot.github.feedback import FeedbackReader, MergeablePull, Send
from bot.state.model import State


async def fetch_pull_from_github(send: Send, pull: IssueId, state: State) -> MergeablePull | None:
    """Fetch ``pull`` from GitHub, or return ``None`` if ecos cannot read it."""
    repository = state.repositories.get(pull.repo)
    if repository is None or repository.installation is None:
        return None
    ref = IssueRef(repository.snapshot.name, pull.number)
    return await FeedbackReader(send, repository.installation, ref, {}).fetch_pull()
