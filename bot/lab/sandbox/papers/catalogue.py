"""The papers that the fakes know."""

import re
import unicodedata
from functools import cache
from pathlib import Path

import yaml

from bot.basics.record import Record


class Work(Record):
    """Crossref knows it if it has a ``doi``, and arXiv if it has an id there.

    Of a DOI of another ``agency``, Crossref knows only that.
    """

    title: str
    authors: list[str]
    year: int
    doi: str = ""
    arxiv: str = ""
    abstract: str = ""
    agency: str = "Crossref"


@cache
def shipped() -> tuple[Work, ...]:
    rows = yaml.safe_load(Path(__file__).with_suffix(".yml").read_text("utf-8"))
    return tuple(Work(**row) for row in rows)


def tokens(text: str) -> list[str]:
    bare = re.sub("[\u0300-\u036f]", "", unicodedata.normalize("NFKD", text))
    return re.findall(r"\w+", bare.lower())
