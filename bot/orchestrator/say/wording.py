"""Renders the phrases that the core and the features share: relations, lists, times, and GitHub's names of relations.

All functions are pure.
"""

from collections.abc import Iterable, Sequence
from datetime import UTC, datetime

from bot.basics.vocabulary import FOREVER, Instant, IssueId, Language, Relation
from bot.orchestrator.say.audience import Audience
from bot.record.link import Link
from bot.state.feature_tables.drops import is_reverted
from bot.text.escape import quote_as_code
from bot.text.relations import get_canonical_relation_word
from bot.text.templates import Markdown, MessageTemplates
from bot.work.endings import is_dropped

TEXTS = MessageTemplates(__file__)
MAX_LIST_ROWS = 50
"""The maximum number of rows of a list in a reply."""
MAX_LIST_CHARS = 20_000
"""The maximum number of code points of a list in a reply."""
MAX_LINKED_NAMES = 25
MAX_NAMES_CHARS = 6_000


def render_link_phrase(item: IssueId, link: Link, audience: Audience, language: Language | None = None) -> Markdown:
    """Render ``link`` as seen from ``item``: a verb and the name of the other end, such as ``depends on api#29``."""
    verb = render_link_verb(item, link, audience, language)
    return Markdown("{} {}").format(
        verb, audience.render_item_link(link.target if link.source == item else link.source)
    )


def render_link_verb(item: IssueId, link: Link, audience: Audience, language: Language | None = None) -> Markdown:
    """Render the relation of ``link`` as seen from ``item``, such as ``depends on``."""
    inward = link.source != item
    texts = TEXTS[language or audience.language]
    verb = texts.verb(relation=link.relation.value, inward=inward)
    if inward and link.relation is Relation.CLOSES:
        open_ends = [audience.work.is_open(end) for end in (link.source, link.target)]
        if any(open_ends) or (is_dropped(link.source, audience.state) and not is_reverted(link.source, audience.state)):
            verb = texts.not_closed_by(pending=all(open_ends))
    return verb


def render_link_sentence(link: Link, audience: Audience, language: Language | None = None) -> Markdown:
    """Render ``link`` with both of its ends, such as ``web#54 depends on api#29``."""
    return Markdown("{} {}").format(
        audience.render_item_link(link.source), render_link_phrase(link.source, link, audience, language)
    )


def render_unlink_command(link: Link, audience: Audience) -> str:
    """Return the command that removes ``link`` and no other link."""
    return render_link_command(link, audience, "unlink")


def render_link_command(link: Link, audience: Audience, command: str = "link") -> str:
    """Return the command that states ``link``, or applies another ``command`` to it, as its reader types it."""
    relation = get_canonical_relation_word(link.relation, inverse=False)
    target = audience.render_short_name(link.target)
    source = audience.render_short_name(link.source)
    if audience.where is None:
        return f"ecos {command} '{source}' {relation} '{target}'"
    return f"/ecos {command} {source} {relation} {target}"


def render_native_relation(link: Link, audience: Audience) -> Markdown:
    """Render GitHub's own name for the relation of ``link``, if it has one."""
    return TEXTS[audience.language].native(relation=link.relation.value)


def take_rows_that_fit(rows: Iterable[str], max_chars: int) -> list[str]:
    """Return as many of the first ``rows`` as fit into ``max_chars`` code points.

    ``rows`` is consumed lazily, so the rows after the first that does not fit are not even rendered.
    """
    fitting: list[str] = []
    remaining_chars = max_chars
    for row in rows:
        remaining_chars -= len(row) + 1
        if remaining_chars < 0:
            break
        fitting.append(row)
    return fitting


def truncate_list(rows: Sequence[str], audience: Audience, max_rows: int = MAX_LIST_ROWS) -> Sequence[str]:
    """Return at most the first ``max_rows`` of ``rows``, followed by a row that says how many more there are.

    Only a list in a thread is shortened. The terminal gets all rows.
    """
    if audience.where is None:
        return rows
    fitting = take_rows_that_fit(rows[:max_rows], MAX_LIST_CHARS)
    left_out = len(rows) - len(fitting)
    left_out_row = f"- {TEXTS[audience.language].left_out(count=left_out)}"
    return [*fitting, left_out_row] if left_out else rows


def render_item_names(items: Sequence[IssueId], audience: Audience) -> Markdown:
    """Render visible ``items`` in one line. Many get no links, for which a comment has no room."""
    if len(items) <= MAX_LINKED_NAMES or audience.where is None:
        return Markdown(", ").join(map(audience.render_item_link, items))
    names = take_rows_that_fit((quote_as_code(audience.render_short_name(item)) for item in items), MAX_NAMES_CHARS)
    if left_out := len(items) - len(names):
        names.append(TEXTS[audience.language].left_out(count=left_out))
    return Markdown(", ".join(names))


def format_day(instant: Instant) -> str:
    return f"{datetime.fromtimestamp(instant / 1000, UTC):%Y-%m-%d}"


def format_minute(instant: Instant) -> str:
    """Format ``instant`` as a date and a time to the minute, such as ``2026-11-05 20:00 UTC``."""
    return f"{datetime.fromtimestamp(instant / 1000, UTC):%Y-%m-%d %H:%M} UTC"


def format_end_time(end: Instant) -> str:
    """Format the time at which something ends, or return an empty string if it never ends."""
    return "" if end == FOREVER else format_minute(end)
