"""Measures how often ``/ecos related`` finds an item's known duplicate or fixed issue in recorded repositories.

``make related`` runs this module.
"""

import gzip
import json
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from bot.features.plans.suggestions.search import MAX_SIMILAR_ITEMS
from bot.orchestrator.say.item_terms import extract_text_terms
from bot.text.tfidf import TfidfIndex
from tests.text.recorded import NO_RECORDING_MESSAGE, find_recording

Item = tuple[str, int]
"""An issue or pull request, as the name of its repository and its number."""
_TARGET = r":? +(?:#|https://github\.com/{}/(?:issues|pull)/)([0-9]+)"
_DUPLICATE = r"\bdup(?:licate|e)? of"
_FIXES = r"\b(?:fix(?:e[sd])?|close[sd]?|resolve[sd]?)"
_REFERENCE = re.compile(r"^.*(?:#[0-9]|/(?:issues|pull)/[0-9]).*$", re.MULTILINE)


def find_known_pairs(name: str, recorded: Any) -> Iterator[tuple[str, Item, Item]]:
    """Yield the pairs of items that "duplicate of" and "fixes" references in a recorded repository connect.

    Each tuple has the kind of the pair, the item to search from, and the partner that the search should find.
    """
    texts = [(issue["number"], issue.get("body")) for issue in recorded["issues"]]
    texts += ((int(comment["issue_url"].split("/")[-1]), comment.get("body")) for comment in recorded["comments"])
    pulls = [(pull["number"], pull.get("body")) for pull in recorded["pulls"]]
    for kind, words, sources in (("duplicate", _DUPLICATE, texts), ("fixes", _FIXES, pulls)):
        for number, text in sources:
            for other in re.findall(words + _TARGET.format(name), text or "", re.IGNORECASE):
                yield kind, (name, number), (name, int(other))


def main(path: Path) -> None:
    """Print for each kind of pair how often the partner ranks first, and how often it is among the shown results."""
    recorded = json.loads(gzip.decompress(path.read_bytes()))
    terms = {
        (name, issue["number"]): extract_text_terms(issue["title"], _REFERENCE.sub("", issue.get("body") or ""))
        for name, repository in recorded.items()
        for issue in repository["issues"]
    }
    index, ranks = TfidfIndex(terms.items()), dict[str, list[int]]()
    for kind, item, partner in sorted({pair for entry in recorded.items() for pair in find_known_pairs(*entry)}):
        if partner in terms and partner != item and item in terms:
            candidates = [candidate for candidate, _ in index.search(terms[item]) if candidate != item]
            ranks.setdefault(kind, []).append(candidates.index(partner) if partner in candidates else MAX_SIMILAR_ITEMS)
    print(len(terms), "items")
    for kind, places in ranks.items():
        first, shown = (sum(rank < most for rank in places) / len(places) for most in (1, MAX_SIMILAR_ITEMS))
        print(f"{kind}: {len(places)} pairs, first {first:.2f}, among {MAX_SIMILAR_ITEMS} {shown:.2f}")


if __name__ == "__main__":
    main(find_recording() or sys.exit(NO_RECORDING_MESSAGE))
