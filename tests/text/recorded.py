"""Measures the precision and recall of dependency parsing on texts that were recorded on github.com.

Usage: ``python -m tests.text.recorded``.
"""

import gzip
import json
import os
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NamedTuple

from bot.basics.vocabulary import Relation
from bot.text.links import apply_github_closing_keywords, read_links
from bot.text.markdown.reader import parse_markdown
from bot.text.mentions import count_possible_mentions
from bot.text.relations import build_grammar_settings

LABELS_FILE = Path(__file__).parent / "labelled" / "recorded.tsv"
NO_RECORDING_MESSAGE = "ECOS_CONFORMANCE_DATA names no folder with real/bitcoin-core.json.gz"
_GRAMMAR = build_grammar_settings(aliases=("gui", "secp256k1"))
_BOT_LOGIN = "user188"
"""The login of the recorded projects' own bot, which uses an ordinary user account."""


class Reference(NamedTuple):
    """A reference from a recorded text to the item ``target``, with a relation on whether it states a dependency."""

    repository: str
    item: int
    comment: int
    """The id of the comment, or 0 for the item's description."""
    target: str
    relation: str
    """One of ``depends``, ``needed-by`` and ``none``."""


@dataclass(frozen=True)
class RecordedText:
    """The description of a recorded issue or pull request, or a comment on it."""

    repository: str
    item: int
    comment: int
    pull: bool
    body: str

    def parse_dependencies(self) -> Iterator[tuple[Reference, bool]]:
        """Yield each dependency that ecos parses from the text, together with whether it is only a guess."""
        if not count_possible_mentions(self.body):
            return
        claims = read_links(parse_markdown(self.body), _GRAMMAR, description=not self.comment).claims
        owner, _, name = self.repository.partition("/")
        for claim in apply_github_closing_keywords(claims) if self.pull and not self.comment else claims:
            word, mention = claim.guess or claim, claim.mention
            target = f"{mention.owner or owner}/{mention.repo or name}#{mention.number}".lower()
            if word.relation is Relation.DEPENDS_ON and target != f"{self.repository}#{self.item}":
                relation = "needed-by" if word.inverse else "depends"
                reference = Reference(self.repository, self.item, self.comment, target, relation)
                yield reference, claim.guess is not None


@dataclass(frozen=True)
class Score:
    """The counts from comparing the dependencies that ecos parses with the labelled ones."""

    texts: int
    judged: int
    """The number of references that have a label."""
    true: int
    """The number of references that are labelled as dependencies."""
    found: int
    """The number of dependencies that ecos parsed, without its guesses."""
    right: int
    """The number of parsed dependencies that agree with their label."""
    unjudged: tuple[Reference, ...]
    """The parsed dependencies that have no label. They count as wrong."""
    guessed: int
    """The number of labelled dependencies that ecos missed but offered as a guess."""

    @property
    def precision(self) -> float:
        return self.right / max(1, self.found)

    @property
    def recall(self) -> float:
        return self.right / max(1, self.true)


def find_recording() -> Path | None:
    """Return the path of the recorded GitHub data under ``ECOS_CONFORMANCE_DATA``, or None if it is not there."""
    folder = os.environ.get("ECOS_CONFORMANCE_DATA", "")
    path = Path(folder, "real", "bitcoin-core.json.gz")
    return path if folder and path.is_file() else None


def read_labels() -> Iterator[Reference]:
    for line in LABELS_FILE.read_text(encoding="utf-8").splitlines()[1:]:
        repository, item, comment, target, relation = line.split("\t")
        yield Reference(repository, int(item), int(comment), target, relation)


def load_held_out_texts(path: Path) -> list[RecordedText]:
    """Return the non-empty texts that people wrote in items with an odd number.

    The parser's rules were tuned on the items with an even number.
    """
    recorded = json.loads(gzip.decompress(path.read_bytes()))
    texts = (text for name, answers in recorded.items() for text in _extract_texts(name, answers))
    return [text for text in texts if text.item % 2 and text.body]


def _extract_texts(repository: str, answers: dict[str, Any]) -> Iterator[RecordedText]:
    """Yield the descriptions in a repository's recorded API responses, and the comments that were not written
    by bots.
    """
    pulls = {pull["number"] for pull in answers["pulls"]}
    for record in answers["issues"]:
        yield RecordedText(repository, record["number"], 0, record["number"] in pulls, record.get("body") or "")
    for kind, address in (("comments", "issue_url"), ("review_comments", "pull_request_url")):
        for record in answers[kind]:
            item, user = int(record[address].rpartition("/")[2]), record["user"] or {}
            if user.get("type") != "Bot" and user.get("login") != _BOT_LOGIN:
                yield RecordedText(repository, item, record["id"], item in pulls, record.get("body") or "")


def score_recording(path: Path) -> Score:
    """Parse the held-out texts of the recording at ``path``, and compare their dependencies with the labels."""
    texts, judged = load_held_out_texts(path), set(read_labels())
    parsed = [dependency for text in texts for dependency in text.parse_dependencies()]
    found = {reference for reference, guess in parsed if not guess}
    true = {reference for reference in judged if reference.relation != "none"}
    return Score(
        texts=len(texts),
        judged=len(judged),
        true=len(true),
        found=len(found),
        right=len(found & true),
        unjudged=tuple(sorted(reference for reference in found - true if _has_no_label(reference, judged))),
        guessed=len((true - found) & {reference for reference, guess in parsed if guess}),
    )


def _has_no_label(reference: Reference, judged: set[Reference]) -> bool:
    return all(reference._replace(relation=other.relation) != other for other in judged)


def main() -> None:
    path = find_recording()
    if path is None:
        print(f"Recorded texts are skipped: {NO_RECORDING_MESSAGE}.")
        return
    result = score_recording(path)
    print(
        f"\nDependencies in {result.texts} recorded texts ({result.judged} references judged):\n"
        f"precision {result.precision:.3f} ({result.found - result.right} of {result.found} wrong)   "
        f"recall {result.recall:.3f} "
        f"({result.true - result.right} of {result.true} lost, {result.guessed} of them guessed)"
    )
    for reference in result.unjudged:
        print(f"Counted as wrong until {LABELS_FILE.name} has a label:", *reference)


if __name__ == "__main__":
    main()
