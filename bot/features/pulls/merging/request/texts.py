"""Words how a reader asks for a merge."""

from bot.basics.vocabulary import IssueId, Language
from bot.orchestrator.say.audience import Audience
from bot.state.views import get_issue_ref
from bot.text.templates import Markdown, MessageTemplates

_TEXTS = MessageTemplates(__file__)


def render_merge_command(item: IssueId, audience: Audience, language: Language, options: str = "") -> Markdown:
    """Say how this reader asks for the merge of ``item``: in its thread, or on the terminal."""
    thread = audience.render_item_link(item) if audience.where else ""
    return _TEXTS[language].how_to_ask(name=str(get_issue_ref(audience.state, item)), thread=thread, options=options)
