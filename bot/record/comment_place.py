"""Reads only what a replay needs of received comments, the entries that it reads most."""

import msgspec

from bot.record.entry import Entry
from bot.record.link import Origin
from bot.vocabulary import CommentId, IssueId, RepoId

_COMMENT = b'{"inbound":{"kind":"comment-written",'


class _Repository(msgspec.Struct, gc=False):
    id: RepoId


class _Source(msgspec.Struct, gc=False):
    repository: _Repository | None


class _Item(msgspec.Struct, gc=False):
    id: IssueId


class _Comment(msgspec.Struct, gc=False):
    id: CommentId


class _CommentWritten(msgspec.Struct, gc=False):
    source: _Source
    item: _Item
    comment: _Comment


class _Inbound(msgspec.Struct, gc=False, forbid_unknown_fields=True):
    """Without a version: an entry with one may have another format."""

    kind: str
    data: _CommentWritten


class _Received(msgspec.Struct, gc=False):
    inbound: _Inbound


_decode = msgspec.json.Decoder(_Received).decode


def comment_place(entry: Entry) -> tuple[RepoId | None, Origin] | None:
    """The repository and the place of a received comment, in a third of the time that it takes to decode it whole.

    ``None`` for any other entry, and for what only the codec can read.
    """
    if not entry.payload.startswith(_COMMENT):
        return None
    try:
        said = _decode(entry.payload).inbound.data
    except msgspec.MsgspecError:
        return None
    repository = said.source.repository
    repo = None if repository is None else repository.id
    return repo, Origin(said.item.id, said.comment.id)
