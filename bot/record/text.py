"""Defines people's texts, which are stored beside the log. Entries contain only a text's id, so that it can be erased.

The id is a digest of the salt and the text. Without the salt nobody can check a guess against the log, and
erasing removes text and salt together. The salt is passed in, since this package uses no random numbers.
"""

from collections.abc import Callable
from hashlib import sha256

from bot.basics.record import Record
from bot.basics.vocabulary import CommentId, Instant, RepoId, TextId

TIME_PREFIX_BYTES = 6
"""The length of the public prefix of a salt and of a text's id, which holds the time in milliseconds.

The prefix makes texts that arrive together adjacent in an index, which halves what a commit has to write.
"""
SALT_BYTES = 16
"""The length of a salt. The ten bytes after the time prefix are random and secret."""
_HASH_HEX_DIGITS = 64 - 2 * TIME_PREFIX_BYTES
_SHA256 = sha256()
"""An empty hash that is copied for each text, since OpenSSL copies one faster than it sets up a new one."""


class Place(Record, order=True):
    """A location of texts: a comment, an item with all its comments, or a whole repository.

    For an item ``comment`` is 0, and for a repository ``number`` is 0 too. GitHub counts both from 1. A title
    or a body belongs to the item.
    """

    repo: RepoId
    number: int = 0
    comment: CommentId = CommentId(0)

    def contains(self, other: Place) -> bool:
        """Return whether ``other`` is this place or lies within it."""
        here = (self.repo, self.number or other.number, self.comment or other.comment)
        return here == (other.repo, other.number, other.comment)


CREW_COMMENT_ID = CommentId(-1)
"""A pseudo comment id for the inputs and outputs of crews about an item, which include other people's words."""


class Text(Record):
    """A person's text with its id and salt, which goes into the side table with the log entry that refers to it."""

    id: TextId
    salt: bytes
    content: str
    place: Place | None = None
    """Where the text is on GitHub, so that it can be found when that place is gone."""


def make_salted_text(content: str, salt: bytes, place: Place | None = None) -> Text:
    """Return ``content`` as a ``Text``, with an id that is computed from the content and ``salt``.

    Lone surrogates are kept (``surrogatepass``), since GitHub's JSON may contain them.
    """
    return Text(compute_text_id(salt, content.encode("utf-8", "surrogatepass")), salt, content, place)


def compute_text_id(salt: bytes, content: bytes) -> TextId:
    """Return the id of a text: the salt's time prefix, then 52 hexadecimal digits of ``sha256(salt ‖ content)``."""
    digest = _SHA256.copy()
    digest.update(salt + content)
    return TextId(salt[:TIME_PREFIX_BYTES].hex() + digest.hexdigest()[:_HASH_HEX_DIGITS])


def make_salt(now: Instant, random_bytes: bytes) -> bytes:
    """Return a salt for a text that arrives at ``now``. It takes ``SALT_BYTES - TIME_PREFIX_BYTES`` random bytes."""
    return now.to_bytes(TIME_PREFIX_BYTES, "big") + random_bytes


class Span(Record, order=True):
    """A reference to ``content[start:end]`` of a text, in code points. So the log quotes people without
    containing their words.
    """

    text: TextId
    start: int
    end: int

    def overlaps(self, other: Span) -> bool:
        """Return whether the two spans share a character of the same text."""
        return self.text == other.text and self.start < other.end and other.start < self.end


TextLookup = Callable[[TextId], str | None]
"""A function that returns a text of the side table by its id, or ``None`` once the text is erased."""


def read_span(span: Span, get_text: TextLookup) -> str:
    """Return the words that ``span`` refers to, or an empty string once their text is erased."""
    return (get_text(span.text) or "")[span.start : span.end]
