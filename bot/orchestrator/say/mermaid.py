"""The neighbourhood of an item as a Mermaid flowchart, which GitHub draws inside a comment.

An arrow leads from an item to what needs it, as on the dashboard.
Pure and bounded. Titles are untrusted: nothing in them may become a node, an edge or a directive.
https://mermaid.js.org/syntax/flowchart.html
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import islice

from bot.orchestrator.say.audience import Audience, other_end
from bot.orchestrator.say.wording import TEXTS
from bot.record.link import Link
from bot.text.plain import shortened
from bot.vocabulary import IssueId, Relation
from bot.work.reasons import Status

STEPS = 2
NODES = 40
EDGES = 80
TITLE = 40
"""Code points of a title that a node shows."""

JOINERS = "\u200c\u200d"
"""Invisible, but parts of Persian words and of emoji."""

_BACKWARDS = (Relation.DEPENDS_ON, Relation.COORDINATES, Relation.USES, Relation.INTEGRATES)
"""Relations whose source needs their target."""
_CLASSES = """\
  classDef open fill:#dafbe1,stroke:#1a7f37,color:#1f2328
  classDef done fill:#ddd6fe,stroke:#8250df,color:#1f2328
  classDef blocked fill:#ffebe9,stroke:#cf222e,color:#1f2328"""
_DROPPED = "  classDef dropped fill:#eaeef2,stroke:#6e7781,color:#1f2328"
_CLASS_OF = {one: one.value for one in (Status.DONE, Status.DROPPED, Status.BLOCKED)}


def neighbourhood(item: IssueId, audience: Audience) -> list[IssueId]:
    """The items within :data:`STEPS` links of ``item`` that may be shown, the nearest first."""
    found = {item: None}
    ring = [item]
    for _ in range(STEPS):
        ends = (other_end(link, one) for one in ring for link in audience.shown(one))
        ring = list(dict.fromkeys(ends))
        found |= dict.fromkeys(ring)
    return list(found)[1:]


def graph(item: IssueId, near: Sequence[IssueId], audience: Audience) -> str:
    """A Mermaid block with ``item``, ``near`` and the links among them; ``""`` without neighbours."""
    nodes = [item, *near[: NODES - 1]]
    return drawing(nodes, edges(nodes, audience), audience, verbs=True) if near else ""


def drawing(
    nodes: Sequence[IssueId], links: Iterable[Link], audience: Audience, *, verbs: bool = False
) -> str:
    """A Mermaid block with ``nodes`` and those ``links`` that join two of them."""
    names = {one: f"n{nth}" for nth, one in enumerate(nodes)}
    inside = (link for link in links if link.source in names and link.target in names)
    lines = ["flowchart LR"]
    lines += [
        f'  {names[one]}["{_label(one, audience)}"]:::{_class(one, audience)}' for one in nodes
    ]
    for link in islice(inside, EDGES):
        inward = link.relation in _BACKWARDS
        start, end = (link.target, link.source) if inward else (link.source, link.target)
        verb = TEXTS[audience.language].verb(relation=link.relation.value, inward=inward)
        label = f'|"{verb}"|' if verbs else ""
        lines.append(f"  {names[start]} -->{label} {names[end]}")
    dropped = [_DROPPED] if Status.DROPPED in map(audience.work.get_status, nodes) else []
    return "\n".join(("```mermaid", *lines, _CLASSES, *dropped, "```"))


def sketch(labels: Mapping[str, str], arrows: Sequence[tuple[str, str]]) -> str:
    """A Mermaid block of things that need not be items. ``arrows`` join keys of ``labels``."""
    names = {key: f"n{nth}" for nth, key in enumerate(islice(labels, NODES))}
    lines = [
        f'  {name}["{_plain(shortened(labels[key], 2 * TITLE))}"]' for key, name in names.items()
    ]
    inside = ((names[one], names[other]) for one, other in arrows if {one, other} <= names.keys())
    lines += (f"  {one} --> {other}" for one, other in islice(inside, EDGES))
    return "\n".join(("```mermaid", "flowchart LR", *lines, "```"))


def edges(nodes: Iterable[IssueId], audience: Audience) -> Iterator[Link]:
    for one in nodes:
        yield from (link for link in audience.shown(one) if link.source == one)


def _class(item: IssueId, audience: Audience) -> str:
    return _CLASS_OF.get(audience.work.get_status(item), "open")


def _label(item: IssueId, audience: Audience) -> str:
    """Name and title on one line, which Mermaid wraps. With a ``<br/>`` it would read the title as Markdown."""
    title = (audience.title_words(item) or "").strip()
    return _plain(f"{audience.short(item)} {shortened(title, TITLE)}".strip())


def _plain(words: str) -> str:
    """Letters, digits and blanks as they are; all else as an entity, which Mermaid shows and does not interpret."""
    return "".join(
        char if char.isalnum() or char in " -_./" else f"#{ord(char)};"
        for char in words
        if char.isprintable() or char in JOINERS
    )
