"""Loads labelled plans. Each has the body of a master issue, its linked work, and the correct findings about both.

The plans and labels were written by a model. Two more plans are loaded from the conformance data beside the
checkout, if it exists.
"""

from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from bot.basics.vocabulary import FactId, IssueId, ItemState, Language, Relation, RepoId, Visibility
from bot.crews.brief import MAX_FACT_TEXT_LENGTH, Brief, PlanLineKind, PlanWorkPair, TheoryFact, WorkFact
from bot.record.draft import DraftPurpose
from bot.text.entries import OutlineEntry
from bot.text.markdown.reader import parse_markdown
from bot.text.mentions import ItemMention
from bot.text.outline import read_outline_entries
from bot.text.relations import build_grammar_settings
from tests.data_folders import OWN_DATA

REPOSITORIES_WITHOUT_WORK = ("SECRET", "CACHE")
"""The repositories that plans mention but that have no linked work."""
BUNDLED_PLAN_FILES = sorted(Path(__file__).parent.joinpath("labelled").glob("*.yaml"))
LABELLED_PLAN_FILES = [*BUNDLED_PLAN_FILES, *sorted(OWN_DATA.glob("plans/*.yaml"))]
REALISTIC_PLAN_FILES = sorted(OWN_DATA.glob("plans/real-shaped/*.yaml"))
ABANDONED_PULLS = {
    "agreement": {"Leases for": ["FLUENCE#16"]},
    "equipages": {"Approbation": ["KIVA#13"]},
    "identity": {"Reset passwords": ["monolith#520"]},
    "release": {"Dark mode": ["api#861"]},
}
"""The pull requests that were closed without being merged, by plan and by the plan item that they were for."""


@dataclass(frozen=True)
class LabelledPlan:
    """A plan with its expected pairs and findings, which refer to the ids in its brief."""

    name: str
    brief: Brief
    pairs: frozenset[PlanWorkPair]
    given_up: frozenset[PlanWorkPair]
    contradictions: frozenset[FactId]
    missing: frozenset[FactId]
    unplanned: frozenset[FactId]


def build_labelled_brief(plan: dict[str, Any]) -> Brief:
    """Build the brief of a labelled plan, as the leader builds one from an issue's body and links."""
    work = tuple(_build_work_fact(nth, row) for nth, row in enumerate(plan["work"], 1))
    refs = {fact.ref.casefold(): fact.id for fact in work}
    own_repository = plan["ref"].partition("#")[0]
    names = {fact.ref.partition("#")[0].rpartition("/")[2] for fact in work}
    words = build_grammar_settings(aliases=(own_repository, *names, *REPOSITORIES_WITHOUT_WORK))
    entries = read_outline_entries(parse_markdown(plan["body"]), words, MAX_FACT_TEXT_LENGTH)
    return Brief(
        purpose=DraftPurpose.LINK_THEORY,
        target=IssueId(RepoId(1), 1),
        ref=plan["ref"],
        title=plan["title"],
        visibility=Visibility.PUBLIC,
        language=Language(plan["language"]),
        theory=tuple(_build_theory_fact(nth, entry, own_repository, refs) for nth, entry in enumerate(entries, 1)),
        work=work,
    )


def load_labelled_plan(file: Path) -> LabelledPlan:
    plan = yaml.safe_load(file.read_text("utf-8"))
    brief = build_labelled_brief(plan)
    refs = {fact.ref: fact.id for fact in brief.work}

    def find_item_id(start: str) -> FactId:
        (item_id,) = [fact.id for fact in brief.theory if fact.words.startswith(start)]
        return item_id

    def parse_pairs(labels: dict[str, list[str]]) -> frozenset[PlanWorkPair]:
        return frozenset(PlanWorkPair(find_item_id(t), refs[w]) for t, works in labels.items() for w in works)

    return LabelledPlan(
        file.stem,
        brief,
        parse_pairs(plan["pairs"]),
        parse_pairs(ABANDONED_PULLS.get(file.stem, {})),
        frozenset(map(find_item_id, plan["contradictions"])),
        frozenset(map(find_item_id, plan["missing"])),
        frozenset(refs[w] for w in plan["unplanned"]),
    )


def _build_work_fact(number: int, row: dict[str, Any]) -> WorkFact:
    return WorkFact(
        id=FactId(f"W{number}"),
        item=IssueId(RepoId(2 + number), int(row["ref"].partition("#")[2])),
        ref=row["ref"],
        title=row["title"],
        state=ItemState(row["state"]),
        relation=Relation(row["relation"]),
        inverse=False,
        visibility=Visibility.PUBLIC,
        pull_request=row.get("pull", False),
        body=row.get("body", ""),
    )


def _build_theory_fact(number: int, entry: OutlineEntry, own_repository: str, refs: dict[str, FactId]) -> TheoryFact:
    names = (_normalize_reference(mention, own_repository) for mention in entry.mentions)
    named = dict.fromkeys(refs[name] for name in names if name in refs)
    return TheoryFact(
        id=FactId(f"T{number}"),
        kind=PlanLineKind(entry.kind),
        words=entry.words,
        ticked=entry.ticked,
        refers=tuple(named),
        under=None if entry.under is None else FactId(f"T{entry.under + 1}"),
    )


def _normalize_reference(mention: ItemMention, own_repository: str) -> str:
    repo = "/".join(filter(None, (mention.owner, mention.repo))) or own_repository
    return f"{repo}#{mention.number}".casefold()
