"""``make related``: how often ``/ecos related`` finds an item's known partner in recorded repositories."""

import gzip
import json
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from bot.features.suggestions.search import MAX_SIMILAR_ITEMS
from bot.orchestrator.say.item_terms import extract_text_terms
from bot.text.tfidf import TfidfIndex
from tests.text.recorded import ABSENT, recording

Item = tuple[str, int]
_TARGET = r":? +(?:#|https://github\.com/{}/(?:issues|pull)/)([0-9]+)"
_DUPLICATE = r"\bdup(?:licate|e)? of"
_FIXES = r"\b(?:fix(?:e[sd])?|close[sd]?|resolve[sd]?)"
_REFERENCE = re.compile(r"^.*(?:#[0-9]|/(?:issues|pull)/[0-9]).*$", re.MULTILINE)


def pairs(name: str, recorded: Any) -> Iterator[tuple[str, Item, Item]]:
    """The kind of each pair, the item that searches, and its partner."""
    texts = [(one["number"], one.get("body")) for one in recorded["issues"]]
    texts += (
        (int(one["issue_url"].split("/")[-1]), one.get("body")) for one in recorded["comments"]
    )
    pulls = [(one["number"], one.get("body")) for one in recorded["pulls"]]
    for kind, words, found in (("duplicate", _DUPLICATE, texts), ("fixes", _FIXES, pulls)):
        for number, text in found:
            for other in re.findall(words + _TARGET.format(name), text or "", re.IGNORECASE):
                yield kind, (name, number), (name, int(other))


def main(path: Path) -> None:
    recorded = json.loads(gzip.decompress(path.read_bytes()))
    terms = {
        (name, one["number"]): extract_text_terms(
            one["title"], _REFERENCE.sub("", one.get("body") or "")
        )
        for name, repository in recorded.items()
        for one in repository["issues"]
    }
    index, ranks = TfidfIndex(terms.items()), dict[str, list[int]]()
    for kind, item, partner in sorted({one for it in recorded.items() for one in pairs(*it)}):
        if partner in terms and partner != item and item in terms:
            found = [one for one, _ in index.search(terms[item]) if one != item]
            ranks.setdefault(kind, []).append(
                found.index(partner) if partner in found else MAX_SIMILAR_ITEMS
            )
    print(len(terms), "items")
    for kind, places in ranks.items():
        first, shown = (
            sum(one < most for one in places) / len(places) for most in (1, MAX_SIMILAR_ITEMS)
        )
        print(
            f"{kind}: {len(places)} pairs, first {first:.2f}, among {MAX_SIMILAR_ITEMS} {shown:.2f}"
        )


if __name__ == "__main__":
    main(recording() or sys.exit(ABSENT))
