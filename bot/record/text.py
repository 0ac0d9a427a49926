"""Texts of people, stored beside the log: entries contain only the id, so that a text can be erased.

The id is a digest of salt and text. Without the salt nobody can check a guess against the log, and erasing removes text
and salt together. The salt is passed in, since this package uses no random numbers.
"""

from collections.abc import Callable
from hashlib import sha256

from bot.frozen import dataclass
from bot.vocabulary import CommentId, Instant, RepoId, TextId

LEAD_BYTES = 6
"""The public prefix of a salt and of the id: the time in milliseconds. So texts that arrive together are adjacent in an
index, which halves what a commit has to write.
"""
SALT_BYTES = 16
"""The ten bytes after the lead are random and secret."""
_DIGITS = 64 - 2 * LEAD_BYTES
_SHA256 = sha256()
"""Copied for each text, since OpenSSL sets up a new one more slowly."""


@dataclass(frozen=True, slots=True, order=True)
class Place:
    """Where texts are: a comment, an item with all its comments (``comment`` 0), or a whole repository (both 0).

    GitHub counts both from 1. A title or a body belongs to the item.
    """

    repo: RepoId
    number: int = 0
    comment: CommentId = CommentId(0)

    def holds(self, other: "Place") -> bool:
        """Whether ``other`` is this place or lies within it."""
        here = (self.repo, self.number or other.number, self.comment or other.comment)
        return here == (other.repo, other.number, other.comment)


CREW = CommentId(-1)
"""A pseudo comment id for the inputs and outputs of crews about an item, which include other people's words."""


@dataclass(frozen=True, slots=True)
class Text:
    """One text of the side table, on its way to the ledger with the entry that refers to it.

    ``place``: where on GitHub it is, so that it can be found when that is gone.
    """

    id: TextId
    salt: bytes
    content: str
    place: Place | None = None


def salted(content: str, salt: bytes, place: Place | None = None) -> Text:
    """Give ``content`` its id. Lone surrogates are kept (``surrogatepass``), since GitHub's JSON may contain them."""
    return Text(text_id(salt, content.encode("utf-8", "surrogatepass")), salt, content, place)


def text_id(salt: bytes, content: bytes) -> TextId:
    """The id of a text: the salt's lead, then 52 hexadecimal digits of ``sha256(salt ‖ content)``."""
    digest = _SHA256.copy()
    digest.update(salt + content)
    return TextId(salt[:LEAD_BYTES].hex() + digest.hexdigest()[:_DIGITS])


def fresh_salt(now: Instant, dice: bytes) -> bytes:
    """A salt for a text that arrives at ``now``; ``dice`` are ``SALT_BYTES - LEAD_BYTES`` random bytes."""
    return now.to_bytes(LEAD_BYTES, "big") + dice


@dataclass(frozen=True, slots=True, order=True)
class Span:
    """``content[start:end]`` of a text, in code points: how the log quotes people without containing their words."""

    text: TextId
    start: int
    end: int


Words = Callable[[TextId], str | None]
"""Returns a text of the side table; ``None`` once it is erased."""
