"""Words that texts of the core and of features share: relations, times, and GitHub's names of relations. Pure."""

from collections.abc import Iterable, Sequence
from datetime import UTC, datetime

from bot.orchestrator.say.audience import Audience
from bot.record.link import Link
from bot.text.relations import canonical_word
from bot.text.templates import Markdown, Texts
from bot.vocabulary import FOREVER, Instant, IssueId, Relation
from bot.work.endings import is_dropped

TEXTS = Texts(__file__)
ROWS = 50
"""Rows of a list in a reply, at most."""
SHARE = 20_000
"""Code points of a list in a reply, at most."""


def phrase(item: IssueId, link: Link, audience: Audience) -> Markdown:
    """The link from the side of ``item``, with the name of the other end."""
    inward = link.source != item
    say = TEXTS[audience.language]
    verb = say.verb(relation=link.relation.value, inward=inward)
    if inward and link.relation is Relation.CLOSES:
        open_ends = [audience.work.is_open(end) for end in (link.source, link.target)]
        if any(open_ends) or is_dropped(link.source, audience.state):
            verb = say.not_closed_by(pending=all(open_ends))
    return Markdown("{} {}").format(verb, audience.name(link.source if inward else link.target))


def sentence(link: Link, audience: Audience) -> Markdown:
    """``KIVA#54 depends on WAZAA#29``."""
    return Markdown("{} {}").format(audience.name(link.source), phrase(link.source, link, audience))


def unlinking(link: Link, audience: Audience) -> str:
    """The command that removes ``link`` and no other one."""
    return linking(link, audience, "unlink")


def linking(link: Link, audience: Audience, command: str = "link") -> str:
    """The command that states ``link``."""
    relation = canonical_word(link.relation, inverse=False)
    target = audience.short(link.target)
    source = audience.short(link.source)
    return f"/ecos {command} {target} as {relation} from {source}"


def native_name(link: Link, audience: Audience) -> Markdown:
    """GitHub's name of the relation, if it has one."""
    return TEXTS[audience.language].native(relation=link.relation.value)


def cut(rows: Iterable[str], share: int) -> list[str]:
    """The first of ``rows`` that fit into ``share`` code points. Those behind them are not even rendered."""
    fitting: list[str] = []
    remaining_chars = share
    for row in rows:
        remaining_chars -= len(row) + 1
        if remaining_chars < 0:
            break
        fitting.append(row)
    return fitting


def listed(rows: Sequence[str], audience: Audience, most: int = ROWS) -> Sequence[str]:
    """In a thread only the first ``most`` of ``rows``, and how many more there are; on the terminal all."""
    if audience.where is None:
        return rows
    kept = cut(rows[:most], SHARE)
    left_out = len(rows) - len(kept)
    more = f"- {TEXTS[audience.language].left_out(count=left_out)}"
    return [*kept, more] if left_out else rows


def day(at: Instant) -> str:
    return f"{datetime.fromtimestamp(at / 1000, UTC):%Y-%m-%d}"


def minute(at: Instant) -> str:
    return f"{datetime.fromtimestamp(at / 1000, UTC):%Y-%m-%d %H:%M} UTC"


def end_of(end: Instant) -> str:
    """When something ends; empty for never."""
    return "" if end == FOREVER else minute(end)
