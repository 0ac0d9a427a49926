"""Counts from the sandbox's journal and the ledger file what ecos has done, and checks it."""

import re
from collections import Counter, defaultdict
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from bot.lab.audit.deeds import audit_deeds
from bot.lab.audit.deliveries import audit_decisions, audit_deliveries
from bot.lab.audit.evidence import Discrepancies, Evidence, Scene
from bot.lab.audit.expectations import judge
from bot.lab.audit.journal_file import read_journal
from bot.lab.audit.ledger_file import read_ledger
from bot.lab.audit.logbook import Logbook, Place, logbook, place_of
from bot.lab.audit.polled import audit_changes
from bot.lab.audit.sections import audit_sections
from bot.lab.audit.standing_links import standing
from bot.lab.sandbox.stories.story import Expectation


@dataclass(frozen=True, slots=True)
class Audit:
    """The numbers, and a sentence for each failure.

    ``drafts``: how many were written; ``engines``: how many by each engine, or quoted from a ``session``;
    ``trouble``: why a crew could not write one.
    """

    deliveries: int
    decided: int
    actions: int
    links: int
    comments: int
    duplicates: int
    lost: int
    twins_healed: int
    parked: int
    failures: tuple[str, ...]
    drafts: int = 0
    engines: Mapping[str, int] = field(default_factory=dict)
    trouble: tuple[str, ...] = ()


def audit(journal: Path, ledger: Path, scene: Scene, expect: tuple[Expectation, ...]) -> Audit:
    """Check both files. Raises UserMistake for a meaningless expectation, Misconfigured for an unreadable file."""
    evidence = gather(journal, ledger, scene)
    discrepancies = Discrepancies()
    if evidence.file.broken is not None:
        discrepancies.wrong(f"the chain of hashes is broken: {evidence.file.broken}")
    deliveries = (audit_deliveries if scene.polled is None else audit_changes)(evidence, discrepancies)
    decided = audit_decisions(evidence, discrepancies)
    actions = audit_deeds(evidence, discrepancies)
    audit_sections(evidence, discrepancies)
    _audit_words(evidence, discrepancies)
    drafted = [fact["data"] for fact in evidence.book.facts_in_effect() if fact["kind"] == "drafted"]
    quoted = {one["data"]["draft"] for one in evidence.book.facts_in_effect() if one["kind"] == "notes-quoted"}
    for one in expect:
        instead = judge(one, evidence)
        if instead is not None:
            discrepancies.wrong(instead)
    return Audit(
        deliveries=deliveries,
        decided=decided,
        actions=actions,
        links=len(evidence.standing.confirmed()),
        comments=len(list(evidence.shown())),
        duplicates=discrepancies.duplicates,
        lost=discrepancies.lost,
        twins_healed=evidence.book.twins_healed,
        parked=len(evidence.book.parked),
        failures=tuple(discrepancies.failures),
        drafts=len(drafted),
        engines=Counter(
            "session" if one["draft"] in quoted and one["engine"] == "template" else one["engine"] for one in drafted
        ),
        trouble=tuple(dict.fromkeys(draft["trouble"] for draft in drafted if draft["trouble"])),
    )


def gather(journal: Path, ledger: Path, scene: Scene) -> Evidence:
    """Read both files and combine them."""
    file = read_ledger(ledger)
    book = logbook(file)
    links = standing(book.facts_in_effect())
    return Evidence(scene, file, book, read_journal(journal, scene.bot), links, _moves(book))


def _moves(book: Logbook) -> Mapping[Place, Place]:
    return {
        place_of(fact["data"]["item"]): place_of(fact["data"]["moved_to"])
        for fact in book.facts_in_effect()
        if fact["kind"] == "item-removed" and fact["data"]["moved_to"]
    }


def _audit_words(evidence: Evidence, discrepancies: Discrepancies) -> None:
    """Check that the words that prove a link contain the number of its other end, or a former number."""
    former = defaultdict[Place, set[int]](set)
    for place in evidence.moves:
        former[evidence.now_at(place)].add(place[1])
    for (here, _), proofs in evidence.standing.proofs.items():
        for link, proof in proofs.items():
            other = link.target if link.source == here else link.source
            text = evidence.file.texts.get(proof.text)
            words = "" if text is None else text[proof.start : proof.end]
            numbers = "|".join(map(str, {other[1], *former[other]}))
            if words and not re.search(rf"(?<!\d)(?:{numbers})(?!\d)", words):
                discrepancies.wrong(
                    f"{evidence.spell(link.source)} {link.relation} {evidence.spell(link.target)}"
                    f" rests on {words!r}, which does not name it"
                )
