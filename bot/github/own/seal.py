"""The keyed marker that ends each text which ecos posts with a user's token. It follows the usual marker."""

import hmac
import re

from bot.frozen import dataclass
from bot.github.writes.marker import digest
from bot.vocabulary import Instant

SIGN = "ecos:by "
"""A text without it has no seal."""
_SEAL = re.compile(rf"<!-- {SIGN}([0-9]{{1,15}}) ([0-9a-f]{{20}}) ([0-9a-f]{{20}}) -->")


@dataclass(frozen=True, slots=True)
class Seal:
    """``at``: when the text was sent, by GitHub's clock. ``text``: its digest. ``mac`` also covers where it was sent.

    ``before`` and ``after``: what surrounds the seal now.
    """

    at: Instant
    text: str
    mac: str
    before: str
    after: str

    @property
    def intact(self) -> bool:
        """Anybody can check this, and anybody can make such a seal."""
        return plain_digest(self.before + self.after) == self.text

    def is_made_with(self, key: bytes, place: str) -> bool:
        return hmac.compare_digest(self.mac, _mac(key, self.at, self.text, place))

    @property
    def note_span(self) -> range:
        """The offsets of its note in the text; empty if it has none."""
        line = self.before.rpartition("\n")[2]
        noted = line.startswith("<sub>") and line.endswith("</sub> ")
        return range(len(self.before) - (len(line) if noted else 0), len(self.before))

    def removed(self) -> str:
        """The text without the seal and its note."""
        return self.before[: self.note_span.start].rstrip() + self.after


def sealed(text: str, note: str, key: bytes, at: Instant, place: str) -> str:
    """``note`` tells readers that a tool wrote ``text``; it may be empty."""
    before = f"{text}\n\n<sub>{note}</sub> " if note else f"{text}\n\n"
    written = plain_digest(before)
    return f"{before}<!-- {SIGN}{at} {written} {_mac(key, at, written, place)} -->"


def seal_in(body: str) -> Seal | None:
    """The last one, since a text may quote others."""
    start = body.rfind(f"<!-- {SIGN}")
    if start < 0 or (match := _SEAL.match(body, start)) is None:
        return None
    return Seal(Instant(int(match[1])), match[2], match[3], body[:start], body[match.end() :])


def plain_digest(text: str) -> str:
    """Without what a web form may change: line ends and outer blanks."""
    return digest(text.replace("\r\n", "\n").strip())


def _mac(key: bytes, at: Instant, text: str, place: str) -> str:
    return hmac.digest(key, f"{at} {text} {place}".encode(), "sha256").hex()[:20]
