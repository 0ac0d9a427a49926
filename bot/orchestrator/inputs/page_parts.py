"""The parts of a listed page as inbounds of their own, so that the rules need not know about pages. Pure."""

from bot.record.inbound import ItemChange, ItemWritten, RelationChanged, TextDue
from bot.record.listed import PageListed
from bot.state import keys
from bot.state.model import State
from bot.vocabulary import Index, IssueId

Part = ItemWritten | TextDue | RelationChanged


def parts(page: PageListed) -> list[Part]:
    source = page.source
    return [
        *(
            ItemWritten(
                source, one.item, ItemChange.OTHER, imported=True, since=one.since, marks=one.marks
            )
            for one in page.items
        ),
        *texts(page),
        *(RelationChanged(source, one.link, True, one.ends, one.other) for one in page.relations),
    ]


def texts(page: PageListed) -> list[TextDue]:
    source = page.source
    home = page.source.repository
    assert home is not None, "a page lists one repository"
    return [
        TextDue(
            source=source, origin=one.origin, text=one.text, by=one.by, at=one.at, written_in=home
        )
        for one in page.texts
    ]


def removed_after(seen: Index, item: IssueId, known: State) -> bool:
    return item not in known.items and known.get_version(keys.make_item_key(item)) > seen


def is_overtaken(part: Part, page: PageListed, known: State) -> bool:
    """Whether a webhook about ``part`` was decided first. A page does not queue in the lanes of its items."""
    match part:
        case ItemWritten(item=item):
            return (
                item.id in known.items or known.get_version(keys.make_item_key(item.id)) > page.seen
            )
        case RelationChanged(link=link, ends=ends):
            gone = any(removed_after(page.seen, one.id, known) for one in ends)
            return gone or (link in known.links and bool(known.links[link].native.heard_at))
        case TextDue():
            return False  # a text that is no longer in its place is not read
