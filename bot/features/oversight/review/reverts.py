"""Describes the reverts of an item's work for pages, the terminal and their JSON. Pure."""

from bot.basics.vocabulary import IssueId, Language
from bot.features.oversight.review.data import RevertRow
from bot.features.oversight.review.issue_review import name_item
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.reverts import render_revert_notice
from bot.text.markdown.strip import strip_markdown
from bot.work.revert_states import list_revert_notices


def describe_reverts(item: IssueId, audience: Audience, language: Language) -> list[RevertRow]:
    return [
        RevertRow(
            state=notice.state,
            words=strip_markdown(render_revert_notice(notice, audience, language)),
            reverts=[name_item(revert, audience) for revert in notice.reverts],
            pull_requests=[name_item(pull, audience) for pull in notice.pulls],
        )
        for notice in list_revert_notices(item, audience.work)
    ]
