"""Words a message from an item's name, the kind of event and links. Other people's servers get nothing else."""

from collections.abc import Sequence

from bot.basics.vocabulary import DraftId, IssueId
from bot.features.oversight.awareness.needs import NeedKind
from bot.features.oversight.awareness.news.events import Event
from bot.features.oversight.awareness.news.texts import format_roll_up_url
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.holds import find_open_question
from bot.state.repo_settings import resolve_settings
from bot.text.templates import MessageTemplates

TEXTS = MessageTemplates(__file__)


def render_message(events: Sequence[Event], audience: Audience, dashboard: str) -> tuple[str, str]:
    """Return the title and body of the message about ``events``, which are all of one kind.

    ``dashboard`` is the dashboard's address without its key. A phone cannot open it, so an item links to GitHub.
    """
    event = events[0]
    item = event.item
    repository = audience.state.repositories[item.repo].snapshot if item else None
    texts = TEXTS[resolve_settings(audience.state, repository).language]
    sentence = str(texts.announcement(event=event.kind, more=len(events) - 1))
    if item is None or repository is None:
        return "ecos", f"{sentence}\n{dashboard}"
    lines = [sentence, _find_url_on_github(event, item, audience)]
    if event.entry and event.entry.pulls and event.entry.page_url:
        lines.append(event.entry.page_url)
    return f"ecos: {repository.name}#{item.number}", "\n".join(lines)


def _find_url_on_github(event: Event, item: IssueId, audience: Audience) -> str:
    """Return the address of the comment with the review, the proposal or the question, or else that of ``item``."""
    state = audience.state
    entry = event.entry
    thread_url = audience.format_item_url(item)
    if entry and entry.pulls:
        return format_roll_up_url(item, audience) or thread_url
    if entry and entry.rule is NeedKind.PROPOSAL:
        comment = OPEN_DRAFTS.of(state)[DraftId(entry.name)].comment
    else:
        question = find_open_question(item, state)
        comment = question.comment if question else None
    return f"{thread_url}#issuecomment-{comment}" if comment else thread_url
