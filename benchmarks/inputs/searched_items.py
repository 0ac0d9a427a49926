"""A plan of 100 passages, and a year of issues and pull requests in which to search for its work. Both are seeded.

The words follow Zipf's law, since the cost of a search depends on how many items share a word.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import accumulate
from pathlib import Path
from random import Random

from benchmarks.inputs import year_of_work
from benchmarks.inputs.sandbox import REPO, Town
from bot.basics.vocabulary import Instant, IssueId, ItemKind, ItemState, Permission, Relation, RepoId, UserId
from bot.log.salts import generate_salt
from bot.record.fact import Fact, ItemObserved
from bot.record.link import Link, Origin, Provenance
from bot.record.link_facts import LinkAddedByCommand
from bot.record.snapshots import Actor, ItemSnapshot
from bot.record.text import Place, make_salted_text
from bot.system.clock import wall_clock

REPOSITORIES = (REPO.name, *(f"part-{nth}" for nth in range(5)))
"""The first has the plan, and the others have the items."""
PASSAGES = 100
VOCABULARY_WORDS = 20_000
MEAN_BODY_CHARS = 1_500
OUTSIDERS = 200
PULL_SHARE, OPEN_SHARE, OUTSIDER_SHARE, LINKED_SHARE = 2 / 3, 0.11, 0.4, 0.2

_COMMONEST_WORDS = ("the", "to", "a", "of", "in", "is", "and", "for", "this", "it", "that", "with", "on", "not", "be")
_SYLLABLES = tuple(consonant + vowel for consonant in "bcdfglmnprstv" for vowel in "aeiou")
_ENDINGS = ("", "", "n", "t", "s", "ed", "ing", "er", "ation")
_HEADINGS = ("Summary", "Motivation", "Steps to reproduce", "Expected behavior", "Changes", "Testing")
_TEMPLATE_COMMENT = "<!-- Say what changes, and why. Name the issue that this is about. -->"


@dataclass(frozen=True, slots=True)
class ItemText:
    title: str
    body: str


@dataclass(frozen=True, slots=True)
class SearchedTexts:
    """The texts of one search."""

    plan_title: str
    passages: Sequence[str]
    items: Sequence[ItemText]

    def render_plan(self) -> str:
        """Return the plan's description, in which each fourth passage is a paragraph and the others are tasks."""
        blocks = (f"\n{passage}\n" if nth % 4 == 0 else f"- [ ] {passage}" for nth, passage in enumerate(self.passages))
        return "\n".join(blocks).strip()


def generate_texts(item_count: int) -> SearchedTexts:
    """Generate the texts of a plan and of ``item_count`` items."""
    writer = ZipfWriter(Random(0))
    passages = [
        writer.write_sentence(30, 60) if nth % 4 == 0 else writer.write_sentence(6, 20) for nth in range(PASSAGES)
    ]
    items = [ItemText(writer.write_title(), writer.write_body()) for _ in range(item_count)]
    return SearchedTexts(writer.write_title(), passages, items)


class ZipfWriter:
    """Writes Markdown with invented words, of which the nth is used 1/n as often as the first."""

    def __init__(self, dice: Random) -> None:
        self._dice = dice
        words = dict.fromkeys(_COMMONEST_WORDS)
        while len(words) < VOCABULARY_WORDS:
            words["".join(dice.choices(_SYLLABLES, k=dice.randint(2, 3))) + dice.choice(_ENDINGS)] = None
        self._words = list(words)
        self._cumulative_weights = list(accumulate(1 / nth for nth in range(1, VOCABULARY_WORDS + 1)))

    def write_title(self) -> str:
        return " ".join(self._draw_words(5, 12)).capitalize()

    def write_sentence(self, min_words: int, max_words: int) -> str:
        return " ".join(self._draw_words(min_words, max_words)).capitalize() + "."

    def write_body(self) -> str:
        blocks = [_TEMPLATE_COMMENT] if self._dice.random() < 0.2 else []
        length = self._dice.uniform(0.2, 1.65) * MEAN_BODY_CHARS  # The last block goes beyond it.
        while sum(map(len, blocks)) < length:
            blocks.append(self._write_block())
        return "\n\n".join(blocks)

    def _write_block(self) -> str:
        dice = self._dice
        kind = dice.random()
        if kind < 0.2:
            return f"## {dice.choice(_HEADINGS)}"
        if kind < 0.3:
            calls = (f"{'_'.join(self._draw_words(2, 3))}({', '.join(self._draw_words(1, 3))})" for _ in range(4))
            return "\n".join(("```python", *calls, "```"))
        if kind < 0.45:
            return "\n".join(f"- {self.write_sentence(4, 10)}" for _ in range(3))
        if kind < 0.55:
            return f"See #{dice.randint(1, 2_000)} — and https://example.org/{'/'.join(self._draw_words(2, 3))}."
        return " ".join(self.write_sentence(6, 18) for _ in range(dice.randint(1, 4)))

    def _draw_words(self, least: int, most: int) -> list[str]:
        return self._dice.choices(self._words, cum_weights=self._cumulative_weights, k=self._dice.randint(least, most))


def write_ledger(path: Path, there: Town, texts: Sequence[ItemText]) -> None:
    """Write a ledger that has an item for each of ``texts``, spread over the past year."""
    start = wall_clock() - year_of_work.YEAR
    repos = [repo.id for repo in there.world.store.repositories.values() if repo.name != REPO.name]
    items = _generate_items(texts, repos, year_of_work.get_owner(there), start)
    year_of_work.write_items(path, there, items, len(texts), start)


def _generate_items(
    texts: Sequence[ItemText], repos: Sequence[RepoId], owner: Actor, start: int
) -> Iterator[year_of_work.RecordedItem]:
    dice = Random(0)
    outsiders = [Actor(UserId(10**6 + nth), f"outsider-{nth}") for nth in range(OUTSIDERS)]
    by_owner = Provenance(owner.id, owner.login, Permission.ADMIN)
    for nth, text in enumerate(texts):
        item = IssueId(repos[nth % len(repos)], 1 + nth // len(repos))
        title = make_salted_text(text.title, generate_salt(), Place(item.repo, item.number))
        body = make_salted_text(text.body, generate_salt(), Place(item.repo, item.number))
        opened = Instant(start + year_of_work.YEAR * nth // len(texts))
        is_pull = dice.random() < PULL_SHARE
        final_state = ItemState.MERGED if is_pull else ItemState.CLOSED
        snapshot = ItemSnapshot(
            id=item,
            kind=ItemKind.PULL_REQUEST if is_pull else ItemKind.ISSUE,
            state=ItemState.OPEN if dice.random() < OPEN_SHARE else final_state,
            title=title.id,
            body=body.id,
            author=dice.choice(outsiders) if dice.random() < OUTSIDER_SHARE else owner,
            created_at=opened,
            updated_at=opened,
        )
        facts: list[Fact] = [ItemObserved(snapshot, opened)]
        if item.number > 1 and dice.random() < LINKED_SHARE:
            earlier = IssueId(item.repo, dice.randrange(1, item.number))
            facts.append(LinkAddedByCommand(Link(item, Relation.RELATES, earlier), Origin(item), by_owner))
        yield (title, body), facts
