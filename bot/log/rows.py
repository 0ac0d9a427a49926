"""Converts the ledger's rows to types, and back. ``schema`` defines the columns."""

from typing import Any

from bot.log.history import Slot
from bot.record.text import Place, Text
from bot.vocabulary import CommentId, Index, Instant, RepoId, Term, TextId

Row = tuple[Any, ...]
"""A row as SQLite returns it; its columns depend on the statement."""


def slot_of(row: Row) -> Slot:
    """From index, term, kind, key, payload, time, mark."""
    index, term, kind, key, payload, stamped_at, mark = row
    return Slot(Index(index), Term(term), kind, key, payload, Instant(stamped_at), mark=mark)


def text_row(text: Text, index: Index) -> Row:
    """The columns to insert: id, salt, content, entry, and place."""
    content = text.content.encode("utf-8", "surrogatepass")
    place = text.place
    if place is None:
        return (text.id, text.salt, content, index, None, None, None)
    return (text.id, text.salt, content, index, place.repo, place.number, place.comment)


def text_of(row: Row) -> Text:
    """From id, salt, content, and place."""
    name, salt, content, repo, number, comment = row
    place = None if repo is None else Place(RepoId(repo), number, CommentId(comment))
    return Text(TextId(name), salt, content.decode("utf-8", "surrogatepass"), place)
