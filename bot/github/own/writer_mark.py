"""Creates and parses the writer mark: the hidden line that says which installation of ecos wrote a comment.
It follows the usual marker.

The mark has no key, since other installations must read it. It is proven by the account that wrote the
comment last.
"""

import re

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, RepoName
from bot.github.own.agent_mark import has_agent_mark
from bot.github.own.seal import compute_normalized_digest

WRITER_MARK_PREFIX = "ecos:writer "
"""The words that begin every writer mark. A text without them has no mark."""
_MARK = re.compile(rf"\n\n<!-- {WRITER_MARK_PREFIX}((?:[0-9]{{1,15}} ){{6}})([0-9a-f]{{20}}) -->\s*\Z")


class WriterMark(Record):
    """Identifies the installation of ecos that wrote a comment, and ranks it against other installations."""

    took_over: Instant
    """When the installation last took over from another, or 0 if it never did."""
    started: Instant
    """When the installation started, by GitHub's clock."""
    lot: int
    """The number that identifies this start of the installation."""
    founded: Instant
    """When the installation's ledger began."""
    sent: Instant
    """When the comment was sent, by GitHub's clock."""
    displaced: int = 0
    """The ``lot`` of the other installation's start from which this installation took over."""

    @property
    def rank(self) -> tuple[Instant, Instant, int]:
        """The value by which installations are compared: the one with the higher rank keeps writing.

        A start or a take-over only raises the rank, so two installations never give way to each other.
        """
        return self.took_over, self.started, self.lot


def add_writer_mark(text: str, mark: WriterMark, repo: RepoName) -> str:
    """Return ``text`` with ``mark`` appended, as it is posted in ``repo``."""
    fields = mark.took_over, mark.started, mark.lot, mark.founded, mark.sent, mark.displaced
    numbers = "".join(f"{number} " for number in fields)
    return f"{text}\n\n<!-- {WRITER_MARK_PREFIX}{numbers}{_compute_checksum(text, numbers, repo)} -->"


def remove_writer_mark(body: str) -> str:
    return _MARK.sub("", body)


def read_writer_mark(body: str, repo: RepoName) -> WriterMark | None:
    """Read the mark that ends ``body``, unless it was made for another text or repository, or an agent wrote it."""
    match = _MARK.search(body)
    if match is None or has_agent_mark(body):
        return None
    numbers, check = match.groups()
    if check != _compute_checksum(body[: match.start()], numbers, repo):
        return None
    took_over, started, lot, founded, sent, displaced = map(int, numbers.split())
    return WriterMark(
        took_over=Instant(took_over),
        started=Instant(started),
        lot=lot,
        founded=Instant(founded),
        sent=Instant(sent),
        displaced=displaced,
    )


def _compute_checksum(text: str, numbers: str, repo: RepoName) -> str:
    return compute_normalized_digest(f"{repo.casefold()} {numbers}{text}")
