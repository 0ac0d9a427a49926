"""Labelled plans: the body of a master issue, its linked work, and what is right to say of both.

Plans and labels are model-written. Two more plans lie beside the checkout, where there are any.
"""

from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from bot.crews.brief import MAX_FACT_TEXT_LENGTH, Brief, Pair, Theory, TheoryFact, WorkFact
from bot.record.draft import DraftPurpose
from bot.text.entries import Entry
from bot.text.markdown.reader import parse_markdown
from bot.text.mentions import Mention
from bot.text.outline import read_entries
from bot.text.relations import build_grammar
from bot.vocabulary import (
    FactId,
    IssueId,
    ItemState,
    Language,
    Relation,
    RepoId,
    Visibility,
)
from tests.data_folders import OWN_DATA

OTHERS = ("SECRET", "CACHE")
"""Repositories that plans name and that have no work."""
OWN = sorted(Path(__file__).parent.joinpath("labelled").glob("*.yaml"))
FILES = [*OWN, *sorted(OWN_DATA.glob("plans/*.yaml"))]
REAL_SHAPED = sorted(OWN_DATA.glob("plans/real-shaped/*.yaml"))
GIVEN_UP = {
    "agreement": {"Leases for": ["FLUENCE#16"]},
    "equipages": {"Approbation": ["KIVA#13"]},
    "identity": {"Reset passwords": ["monolith#520"]},
    "release": {"Dark mode": ["api#861"]},
}
"""Pull requests that were closed without being merged, and what they were for."""


@dataclass(frozen=True)
class Gold:
    """A plan and its labels, by the ids of its brief."""

    name: str
    brief: Brief
    pairs: frozenset[Pair]
    given_up: frozenset[Pair]
    contradictions: frozenset[FactId]
    missing: frozenset[FactId]
    unplanned: frozenset[FactId]


def brief_from(plan: dict[str, Any]) -> Brief:
    """The brief of a labelled plan, as the leader makes one of a body and its links."""
    work = tuple(_work(nth, row) for nth, row in enumerate(plan["work"], 1))
    refs = {fact.ref.casefold(): fact.id for fact in work}
    own = plan["ref"].partition("#")[0]
    names = {fact.ref.partition("#")[0].rpartition("/")[2] for fact in work}
    words = build_grammar(aliases=(own, *names, *OTHERS))
    entries = read_entries(parse_markdown(plan["body"]), words, MAX_FACT_TEXT_LENGTH)
    return Brief(
        purpose=DraftPurpose.LINK_THEORY,
        target=IssueId(RepoId(1), 1),
        ref=plan["ref"],
        title=plan["title"],
        visibility=Visibility.PUBLIC,
        language=Language(plan["language"]),
        theory=tuple(_theory(nth, entry, own, refs) for nth, entry in enumerate(entries, 1)),
        work=work,
    )


def load(file: Path) -> Gold:
    plan = yaml.safe_load(file.read_text("utf-8"))
    brief = brief_from(plan)
    refs = {fact.ref: fact.id for fact in brief.work}

    def item(start: str) -> FactId:
        (found,) = [fact.id for fact in brief.theory if fact.words.startswith(start)]
        return found

    def pairs(labels: dict[str, list[str]]) -> frozenset[Pair]:
        return frozenset(Pair(item(t), refs[w]) for t, works in labels.items() for w in works)

    return Gold(
        file.stem,
        brief,
        pairs(plan["pairs"]),
        pairs(GIVEN_UP.get(file.stem, {})),
        frozenset(map(item, plan["contradictions"])),
        frozenset(map(item, plan["missing"])),
        frozenset(refs[w] for w in plan["unplanned"]),
    )


def _work(nth: int, row: dict[str, Any]) -> WorkFact:
    return WorkFact(
        id=FactId(f"W{nth}"),
        item=IssueId(RepoId(2 + nth), int(row["ref"].partition("#")[2])),
        ref=row["ref"],
        title=row["title"],
        state=ItemState(row["state"]),
        relation=Relation(row["relation"]),
        inverse=False,
        visibility=Visibility.PUBLIC,
        pull_request=row.get("pull", False),
        body=row.get("body", ""),
    )


def _theory(nth: int, entry: Entry, own: str, refs: dict[str, FactId]) -> TheoryFact:
    names = (_name(mention, own) for mention in entry.mentions)
    named = dict.fromkeys(refs[name] for name in names if name in refs)
    return TheoryFact(
        id=FactId(f"T{nth}"),
        kind=Theory(entry.kind),
        words=entry.words,
        ticked=entry.ticked,
        refers=tuple(named),
        under=None if entry.under is None else FactId(f"T{entry.under + 1}"),
    )


def _name(mention: Mention, own: str) -> str:
    repo = "/".join(filter(None, (mention.owner, mention.repo))) or own
    return f"{repo}#{mention.number}".casefold()
