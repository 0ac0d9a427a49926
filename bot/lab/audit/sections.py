"""Checks the sections in bodies: each was approved before it was written, and no text of a person was lost.

It parses the markers itself. Everything outside of them counts as written by people.
"""

import re
from collections import Counter
from collections.abc import Iterator
from hashlib import sha256

from bot.lab.audit.evidence import Discrepancies, Evidence
from bot.lab.audit.journal_file import Body
from bot.lab.audit.logbook import Place

_NAMES = ("link-theory", "findings", "updates", "summary", "changelog", "bibliography")
_SECTION = re.compile(
    rf"(?:\n\n)?^<!-- ecos:section ({'|'.join(_NAMES)}) \d+ [0-9a-f]+ -->\n(.*?)\n<!-- ecos:end \1 [^>]*-->$",
    re.MULTILINE | re.DOTALL,
)

_PROPOSED = re.compile(r"`/ecos approve ([0-9a-f]{8})`")


def sections_of(text: str) -> dict[str, str]:
    """The text between the markers, by the section's name; of copies, the first."""
    return dict(reversed(_SECTION.findall(_plain(text))))


def theirs(text: str) -> str:
    """The text outside of the markers, without the blank line that separates the section."""
    stripped = _SECTION.sub("", _plain(text))
    first = _SECTION.match(_plain(text))
    return stripped.removeprefix("\n\n") if first else stripped


def sections_at(place: Place, evidence: Evidence) -> Iterator[str]:
    """Each section that the App ever wrote there, the last one last."""
    for body in evidence.journal.bodies.get(place, ()):
        if body.ours:
            yield from sections_of(body.text).values()


def standing_section(place: Place, evidence: Evidence) -> str | None:
    """The sections that are there at the end, as one text."""
    bodies = evidence.journal.bodies.get(place)
    found = sections_of(bodies[-1].text) if bodies else {}
    return "\n\n".join(found[name] for name in sorted(found)) if found else None


def audit_sections(evidence: Evidence, discrepancies: Discrepancies) -> None:
    approved = dict(_approvals(evidence))
    for place, bodies in evidence.journal.bodies.items():
        where = evidence.spell(place)
        typed: set[tuple[str, str]] = set()
        for body in bodies:
            sections = set(sections_of(body.text).items())
            if not body.ours:
                typed |= sections  # a write of one section sends the others as people left them
            for name, section in sorted(sections - typed):
                erased = approved.get((place, name, None), body.at + 1)
                if approved.get((place, name, _digest(section)), erased) > body.at:
                    discrepancies.too_many(1, f"{where} got a section that nobody had approved")
        _audit_words(where, bodies, discrepancies)
    _audit_receipts(evidence, discrepancies)
    _audit_steps(evidence, discrepancies)


def _audit_steps(evidence: Evidence, discrepancies: Discrepancies) -> None:
    """Check that no agent was asked twice for the same answer, even after a crash, and no draft proposed twice."""
    steps = Counter[tuple[str, str]]()
    for fact in evidence.book.facts_in_effect():
        if fact["kind"] == "crew-answered":
            steps[fact["data"]["draft"], fact["data"]["step"]] += 1
        if fact["kind"] == "drafted" and fact["data"]["engine"] != "person":
            steps[fact["data"]["draft"], "report"] += 1
    for (draft, step), count in steps.items():
        discrepancies.too_many(count - 1, f"draft {draft} has its {step} {count} times")
    proposed = Counter(name for one in evidence.shown() for name in set(_PROPOSED.findall(one.texts[0])))
    for draft, count in proposed.items():
        discrepancies.too_many(count - 1, f"draft {draft} is proposed {count} times")


def _audit_words(where: str, bodies: list[Body], discrepancies: Discrepancies) -> None:
    versions = [theirs(body.text) for body in bodies if not body.ours]
    if versions and theirs(bodies[-1].text) != versions[-1]:
        discrepancies.missing(f"what a person last wrote in the body of {where} does not stand there")


def _audit_receipts(evidence: Evidence, discrepancies: Discrepancies) -> None:
    """Check that each section with a receipt was in the body."""
    for name, receipt in evidence.book.receipts.items():
        deed = evidence.book.deeds.get(name)
        if deed is None or deed.what not in _NAMES or receipt.text is None:
            continue
        if receipt.text not in {_digest(one) for one in sections_at(deed.place, evidence)}:
            discrepancies.missing(f"the section of {evidence.spell(deed.place)} has a receipt and was never written")


def _approvals(evidence: Evidence) -> Iterator[tuple[tuple[Place, str, str | None], int]]:
    """Item, section and digest of each approved text, and its time; the digest is ``None`` if the text is erased."""
    book = evidence.book
    targets = {
        fact["data"]["draft"]: ((fact["data"]["item"]["repo"], fact["data"]["item"]["number"]), fact["data"]["purpose"])
        for fact in book.facts_in_effect()
        if fact["kind"] == "draft-asked"
    }
    for cause in reversed(book.facts):
        for fact in book.facts[cause]:
            if fact["kind"] == "draft-approved":
                text = evidence.file.texts.get(fact["data"]["body"])
                digest = None if text is None else _digest(text)
                yield (*targets[fact["data"]["draft"]], digest), book.since[cause]


def _digest(content: str) -> str:
    return sha256(content.encode("utf-8", "surrogatepass")).hexdigest()[:20]


def _plain(text: str) -> str:
    return text.replace("\r\n", "\n")
