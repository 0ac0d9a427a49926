"""Names the repositories without which the batch of a plan goes on. Pure."""

from bot.basics.vocabulary import IssueId, Language
from bot.features.agents.split_drafts.facts import SPLITS
from bot.orchestrator.say.audience import Audience
from bot.text.templates import Markdown
from bot.work.endings import is_left_out
from bot.work.texts import describe_left_out


def describe_left_out_repositories(plan: IssueId, audience: Audience, language: Language) -> list[Markdown]:
    """Return a phrase for each reason why some repositories of ``plan`` get no change, with or without an issue."""
    state = audience.state
    split = SPLITS.of(state).get(plan)
    repos = {part.repo for part in split.parts if part.is_in_batch and part.item is None} if split else set()
    repos.update(issue.repo for issue in audience.work.find_parts(plan) if is_left_out(issue, state))
    return [*describe_left_out(repos, audience.work, language)]
