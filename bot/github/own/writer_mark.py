"""The hidden line that says which installation of ecos wrote a comment. It follows the usual marker.

It has no key, since other installations must read it. What proves it is the account that wrote the comment last.
"""

import re

from bot.frozen import dataclass
from bot.github.own.agent_mark import has_agent_mark
from bot.github.own.seal import plain_digest
from bot.vocabulary import Instant, RepoName

WRITER_SIGN = "ecos:writer "
"""A text without it has no mark."""
_MARK = re.compile(rf"\n\n<!-- {WRITER_SIGN}((?:[0-9]{{1,15}} ){{6}})([0-9a-f]{{20}}) -->\s*\Z")


@dataclass(frozen=True, slots=True)
class WriterMark:
    """``took_over``: when the installation last did, or 0. ``founded``: when its ledger began.

    ``started`` and ``sent`` are by GitHub's clock. ``lot`` names this start, and ``displaced`` the start of the
    other installation from which it took over.
    """

    took_over: Instant
    started: Instant
    lot: int
    founded: Instant
    sent: Instant
    displaced: int = 0

    @property
    def rank(self) -> tuple[Instant, Instant, int]:
        """The higher one goes on. A start or a take-over only raises it, so two never give way to each other."""
        return self.took_over, self.started, self.lot


def add_writer_mark(text: str, mark: WriterMark, repo: RepoName) -> str:
    """Return ``text`` as it is posted in ``repo``."""
    fields = mark.took_over, mark.started, mark.lot, mark.founded, mark.sent, mark.displaced
    numbers = "".join(f"{number} " for number in fields)
    return f"{text}\n\n<!-- {WRITER_SIGN}{numbers}{_compute_check(text, numbers, repo)} -->"


def remove_writer_mark(body: str) -> str:
    return _MARK.sub("", body)


def read_writer_mark(body: str, repo: RepoName) -> WriterMark | None:
    """Read the mark that ends ``body``, unless it was made for another text or repository, or an agent wrote it."""
    match = _MARK.search(body)
    if match is None or has_agent_mark(body):
        return None
    numbers, check = match.groups()
    if check != _compute_check(body[: match.start()], numbers, repo):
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


def _compute_check(text: str, numbers: str, repo: RepoName) -> str:
    return plain_digest(f"{repo.casefold()} {numbers}{text}")
