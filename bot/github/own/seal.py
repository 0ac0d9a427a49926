"""Creates and parses the seal: the keyed marker that ends each text which ecos posts with a user's token. It
follows the usual marker.
"""

import hmac
import re

from bot.basics.record import Record
from bot.basics.vocabulary import Instant
from bot.github.writes.marker import hash_text

SEAL_PREFIX = "ecos:by "
"""The words that begin every seal. A text without them has no seal."""
_SEAL = re.compile(rf"<!-- {SEAL_PREFIX}([0-9]{{1,15}}) ([0-9a-f]{{20}}) ([0-9a-f]{{20}}) -->")


class Seal(Record):
    """A seal that was found in a text, together with the text around it."""

    at: Instant
    """When the text was sent, by GitHub's clock."""
    text: str
    """The digest of the text as it was sent."""
    mac: str
    """The keyed hash of the time, the digest, and the place to which the text was sent."""
    before: str
    """The text that precedes the seal now."""
    after: str
    """The text that follows the seal now."""

    @property
    def is_intact(self) -> bool:
        """Whether the text still has the digest that the seal names. Anybody can check this, and anybody can
        make such a seal.
        """
        return compute_normalized_digest(self.before + self.after) == self.text

    def is_made_with(self, key: bytes, place: str) -> bool:
        """Return whether the seal was made with ``key`` for a text that was sent to the path ``place``."""
        return hmac.compare_digest(self.mac, _compute_mac(key, self.at, self.text, place))

    @property
    def note_span(self) -> range:
        """The offsets in the text of the visible note before the seal. The range is empty if there is no note."""
        line = self.before.rpartition("\n")[2]
        has_note = line.startswith("<sub>") and line.endswith("</sub> ")
        return range(len(self.before) - (len(line) if has_note else 0), len(self.before))

    def strip_seal(self) -> str:
        """Return the text without the seal and its note."""
        return self.before[: self.note_span.start].rstrip() + self.after


def append_seal(text: str, note: str, key: bytes, sent_at: Instant, place: str) -> str:
    """Return ``text`` followed by ``note`` and a seal.

    ``note`` tells readers that a tool wrote the text, and may be empty.
    """
    before = f"{text}\n\n<sub>{note}</sub> " if note else f"{text}\n\n"
    text_digest = compute_normalized_digest(before)
    return f"{before}<!-- {SEAL_PREFIX}{sent_at} {text_digest} {_compute_mac(key, sent_at, text_digest, place)} -->"


def find_seal(body: str) -> Seal | None:
    """Return the seal of ``body``, or None. Only the last seal counts, since a text may quote others."""
    start = body.rfind(f"<!-- {SEAL_PREFIX}")
    if start < 0 or (match := _SEAL.match(body, start)) is None:
        return None
    return Seal(Instant(int(match[1])), match[2], match[3], body[:start], body[match.end() :])


def compute_normalized_digest(text: str) -> str:
    """Return a digest of ``text`` that ignores what a web form may change: the kind of line ends, and white
    space at both ends.
    """
    return hash_text(text.replace("\r\n", "\n").strip())


def _compute_mac(key: bytes, sent_at: Instant, text_digest: str, place: str) -> str:
    return hmac.digest(key, f"{sent_at} {text_digest} {place}".encode(), "sha256").hex()[:20]
