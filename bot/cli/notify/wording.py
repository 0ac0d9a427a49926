"""Words a message from an item's name, the kind of event and links. Other people's servers get nothing else."""

from collections.abc import Sequence

from bot.cli.notify.events import Event
from bot.orchestrator.say.audience import Audience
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
    lines = [sentence, f"{audience.pages}/{repository.name}/issues/{item.number}"]
    if event.review_url:
        lines.append(event.review_url)
    return f"ecos: {repository.name}#{item.number}", "\n".join(lines)
