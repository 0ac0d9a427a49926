"""``python -m tests.text.recorded``: how well dependencies are read out of texts that were recorded on github.com."""

import gzip
import json
import os
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NamedTuple

from bot.text.links import apply_closing_keywords, read_links
from bot.text.markdown.reader import parse_markdown
from bot.text.mentions import count_possible_mentions
from bot.text.relations import build_grammar
from bot.vocabulary import Relation

LABELS = Path(__file__).parent / "labelled" / "recorded.tsv"
ABSENT = "ECOS_CONFORMANCE_DATA names no folder with real/bitcoin-core.json.gz"
_GRAMMAR = build_grammar(aliases=("gui", "secp256k1"))
_BOT_AS_USER = "user188"
"""The projects' own bot, which has the account of a person."""


class Reference(NamedTuple):
    """``comment``: 0 for the description. ``verdict``: ``depends``, ``needed-by`` or ``none``."""

    repository: str
    item: int
    comment: int
    target: str
    verdict: str


@dataclass(frozen=True)
class Text:
    repository: str
    item: int
    comment: int
    pull: bool
    body: str

    def dependencies(self) -> Iterator[tuple[Reference, bool]]:
        """Those that ecos reads, each with whether it is only a guess."""
        if not count_possible_mentions(self.body):
            return
        claims = read_links(
            parse_markdown(self.body), _GRAMMAR, description=not self.comment
        ).claims
        owner, _, name = self.repository.partition("/")
        for claim in apply_closing_keywords(claims) if self.pull and not self.comment else claims:
            word, mention = claim.guess or claim, claim.mention
            target = f"{mention.owner or owner}/{mention.repo or name}#{mention.number}".lower()
            if word.relation is Relation.DEPENDS_ON and target != f"{self.repository}#{self.item}":
                verdict = "needed-by" if word.inverse else "depends"
                one = Reference(self.repository, self.item, self.comment, target, verdict)
                yield one, claim.guess is not None


@dataclass(frozen=True)
class Score:
    """``unjudged``: found, but without a label; these count as wrong. ``guessed``: missed, but offered as a guess."""

    texts: int
    judged: int
    true: int
    found: int
    right: int
    unjudged: tuple[Reference, ...]
    guessed: int

    @property
    def precision(self) -> float:
        return self.right / max(1, self.found)

    @property
    def recall(self) -> float:
        return self.right / max(1, self.true)


def recording() -> Path | None:
    folder = os.environ.get("ECOS_CONFORMANCE_DATA", "")
    path = Path(folder, "real", "bitcoin-core.json.gz")
    return path if folder and path.is_file() else None


def labels() -> Iterator[Reference]:
    for line in LABELS.read_text(encoding="utf-8").splitlines()[1:]:
        repository, item, comment, target, verdict = line.split("\t")
        yield Reference(repository, int(item), int(comment), target, verdict)


def odd_half(path: Path) -> list[Text]:
    """What people wrote in the items with an odd number. The rules were tuned on the others."""
    recorded = json.loads(gzip.decompress(path.read_bytes()))
    texts = (one for name, answers in recorded.items() for one in _texts(name, answers))
    return [one for one in texts if one.item % 2 and one.body]


def _texts(repository: str, answers: dict[str, Any]) -> Iterator[Text]:
    pulls = {one["number"] for one in answers["pulls"]}
    for one in answers["issues"]:
        yield Text(repository, one["number"], 0, one["number"] in pulls, one.get("body") or "")
    for kind, address in (("comments", "issue_url"), ("review_comments", "pull_request_url")):
        for one in answers[kind]:
            item, user = int(one[address].rpartition("/")[2]), one["user"] or {}
            if user.get("type") != "Bot" and user.get("login") != _BOT_AS_USER:
                yield Text(repository, item, one["id"], item in pulls, one.get("body") or "")


def score(path: Path) -> Score:
    texts, judged = odd_half(path), set(labels())
    said = [one for text in texts for one in text.dependencies()]
    found = {one for one, guess in said if not guess}
    true = {one for one in judged if one.verdict != "none"}
    return Score(
        texts=len(texts),
        judged=len(judged),
        true=len(true),
        found=len(found),
        right=len(found & true),
        unjudged=tuple(sorted(one for one in found - true if _has_no_label(one, judged))),
        guessed=len((true - found) & {one for one, guess in said if guess}),
    )


def _has_no_label(one: Reference, judged: set[Reference]) -> bool:
    return all(one._replace(verdict=other.verdict) != other for other in judged)


def main() -> None:
    path = recording()
    if path is None:
        print(f"Recorded texts are skipped: {ABSENT}.")
        return
    its = score(path)
    print(
        f"\nDependencies in {its.texts} recorded texts ({its.judged} references judged):\n"
        f"precision {its.precision:.3f} ({its.found - its.right} of {its.found} wrong)   "
        f"recall {its.recall:.3f} ({its.true - its.right} of {its.true} lost, {its.guessed} of them guessed)"
    )
    for one in its.unjudged:
        print(f"Counted as wrong until {LABELS.name} has a label:", *one)


if __name__ == "__main__":
    main()
