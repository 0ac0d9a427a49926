"""Splits a listed page of an import into separate inbounds, so that the rules need not know about pages.

All functions are pure.
"""

from bot.basics.vocabulary import Index, IssueId
from bot.record.import_pages import PageListed
from bot.record.inbound import ItemChange, ItemWritten, RelationChanged, TextRereadDue
from bot.state import keys
from bot.state.model import State

PagePart = ItemWritten | TextRereadDue | RelationChanged


def split_page(page: PageListed) -> list[PagePart]:
    """Return an inbound for each item, text and relation of ``page``, in that order."""
    source = page.source
    return [
        *(
            ItemWritten(
                source,
                listed_item.item,
                ItemChange.OTHER,
                imported=True,
                since=listed_item.since,
                marks=listed_item.marks,
            )
            for listed_item in page.items
        ),
        *list_page_texts(page),
        *(RelationChanged(source, relation.link, True, relation.ends, relation.other) for relation in page.relations),
    ]


def list_page_texts(page: PageListed) -> list[TextRereadDue]:
    """Return an inbound for each text of ``page``, which asks to read that text."""
    source = page.source
    repository = page.source.repository
    assert repository is not None, "a page lists one repository"
    return [
        TextRereadDue(
            source=source,
            origin=listed_text.origin,
            text=listed_text.text,
            by=listed_text.by,
            at=listed_text.at,
            written_in=repository,
        )
        for listed_text in page.texts
    ]


def was_removed_after(index: Index, item: IssueId, state: State) -> bool:
    """Return whether ``item`` was removed from the state after the log entry ``index``."""
    return item not in state.items and state.get_version(keys.make_item_key(item)) > index


def is_overtaken(part: PagePart, page: PageListed, state: State) -> bool:
    """Return whether a webhook about ``part`` was decided before ``page``, so that the part is out of date.

    This can happen because a page does not queue in the lanes of its items.
    """
    match part:
        case ItemWritten(item=item):
            return item.id in state.items or state.get_version(keys.make_item_key(item.id)) > page.seen
        case RelationChanged(link=link, ends=ends):
            is_end_removed = any(was_removed_after(page.seen, end.id, state) for end in ends)
            return is_end_removed or (link in state.links and bool(state.links[link].native.heard_at))
        case TextRereadDue():
            return False  # a text that is no longer in its place is not read
