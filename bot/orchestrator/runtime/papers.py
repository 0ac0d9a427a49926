"""Papers, their ids, and the words of titles and names."""

import re
from urllib.parse import quote

from bot.frozen import dataclass
from bot.text.relations import unaccented

ARXIV_ID = re.compile(r"[0-9]{2}(?:0[1-9]|1[0-2])\.[0-9]{4,5}|[a-z-]{2,10}/[0-9]{7}")
DOI = re.compile(r"(?!\S*/\.\.?(?:/|$))10\.[0-9]{4,9}/[\w.;:()<>/+-]{1,150}", re.ASCII)
"""Without dot segments, which would lead to another path."""

_LETTERS = str.maketrans({"ł": "l", "ø": "o", "đ": "d", "ı": "i", "æ": "ae", "œ": "oe"})
_FILLER = re.compile(
    "an?|the|of|in|on|for|to|and|or|not|andnot|with|by|via|l[ae]?|les|d[eu]?|des|et"
)


@dataclass(frozen=True, slots=True)
class Paper:
    """``id``: a DOI in lower case or an arXiv id. ``years``: of each edition that is known, the main one first."""

    id: str
    title: str
    authors: tuple[str, ...] = ()
    years: tuple[int, ...] = ()

    @property
    def link(self) -> str | None:
        """``None`` if the id is not valid."""
        if ARXIV_ID.fullmatch(self.id):
            return f"https://arxiv.org/abs/{self.id}"
        return f"https://doi.org/{quote(self.id)}" if DOI.fullmatch(self.id) else None


def words(text: str) -> list[str]:
    """In lower case, without accents and punctuation."""
    return re.findall(r"[^\W_]+", unaccented(text).casefold().translate(_LETTERS))


def keywords(text: str) -> list[str]:
    return [word for word in words(text) if not _FILLER.fullmatch(word)]
