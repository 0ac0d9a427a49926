"""Words what reverts do to the work of an item. Pure."""

from bot.basics.vocabulary import IssueId, Language
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import TEXTS, render_item_names
from bot.text.templates import Markdown
from bot.work.revert_states import RevertNotice, list_revert_notices


def render_revert_notice(notice: RevertNotice, audience: Audience, language: Language) -> Markdown:
    return TEXTS[language].revert_notice(
        state=notice.state.value,
        reverts=render_item_names(notice.reverts, audience),
        pulls=render_item_names(notice.pulls, audience),
    )


def render_revert_notices(item: IssueId, audience: Audience, language: Language) -> list[Markdown]:
    return [render_revert_notice(notice, audience, language) for notice in list_revert_notices(item, audience.work)]
