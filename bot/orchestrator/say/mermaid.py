"""Renders the neighbourhood of an item as a Mermaid flowchart, which GitHub draws inside a comment.

An arrow leads from an item to what needs it, as on the dashboard. The functions are pure, and their output is
bounded. Titles are untrusted: nothing in them may become a node, an edge or a directive. See
https://mermaid.js.org/syntax/flowchart.html
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import islice

from bot.basics.vocabulary import IssueId, Relation
from bot.orchestrator.say.audience import Audience, get_other_end
from bot.orchestrator.say.wording import TEXTS
from bot.record.link import Link
from bot.text.plain import truncate_line
from bot.work.reasons import WorkStatus

MAX_LINK_DISTANCE = 2
MAX_NODES = 40
MAX_EDGES = 80
MAX_TITLE_CHARS = 40
"""The number of code points of a title that a node shows."""

ZERO_WIDTH_JOINERS = "\u200c\u200d"
"""Characters that are kept although they are invisible, since they are parts of Persian words and of emoji."""

_REVERSED_RELATIONS = (Relation.DEPENDS_ON, Relation.COORDINATES, Relation.USES, Relation.INTEGRATES)
"""The relations whose source needs their target, so that the arrow leads from the target to the source."""
_CLASS_DEFINITIONS = """\
  classDef open fill:#dafbe1,stroke:#1a7f37,color:#1f2328
  classDef done fill:#ddd6fe,stroke:#8250df,color:#1f2328
  classDef blocked fill:#ffebe9,stroke:#cf222e,color:#1f2328"""
_DROPPED_CLASS_DEFINITION = "  classDef dropped fill:#eaeef2,stroke:#6e7781,color:#1f2328"
_CLASS_BY_STATUS = {status: status.value for status in (WorkStatus.DONE, WorkStatus.DROPPED, WorkStatus.BLOCKED)}


def find_neighbours(item: IssueId, audience: Audience) -> list[IssueId]:
    """Return the visible items that are at most :data:`MAX_LINK_DISTANCE` links away from ``item``, the
    nearest first.
    """
    visited = {item: None}
    frontier = [item]
    for _ in range(MAX_LINK_DISTANCE):
        ends = (
            get_other_end(link, frontier_item)
            for frontier_item in frontier
            for link in audience.list_visible_links(frontier_item)
        )
        frontier = list(dict.fromkeys(ends))
        visited |= dict.fromkeys(frontier)
    return list(visited)[1:]


def render_neighbourhood(item: IssueId, neighbours: Sequence[IssueId], audience: Audience) -> str:
    """Render a Mermaid block with ``item``, its ``neighbours`` and the links among them.

    The result is empty if there are no neighbours.
    """
    nodes = [item, *neighbours[: MAX_NODES - 1]]
    return (
        render_item_flowchart(nodes, list_outgoing_links(nodes, audience), audience, verbs=True) if neighbours else ""
    )


def render_item_flowchart(
    nodes: Sequence[IssueId], links: Iterable[Link], audience: Audience, *, verbs: bool = False
) -> str:
    """Render a Mermaid block with the items ``nodes`` and those ``links`` that join two of them.

    With ``verbs``, each arrow is labelled with its relation.
    """
    names = {node: f"n{position}" for position, node in enumerate(nodes)}
    inner_links = (link for link in links if link.source in names and link.target in names)
    lines = ["flowchart LR"]
    lines += [
        f'  {names[node]}["{_render_node_label(node, audience)}"]:::{_get_node_class(node, audience)}' for node in nodes
    ]
    for link in islice(inner_links, MAX_EDGES):
        inward = link.relation in _REVERSED_RELATIONS
        start, end = (link.target, link.source) if inward else (link.source, link.target)
        verb = TEXTS[audience.language].verb(relation=link.relation.value, inward=inward)
        label = f'|"{verb}"|' if verbs else ""
        lines.append(f"  {names[start]} -->{label} {names[end]}")
    dropped = [_DROPPED_CLASS_DEFINITION] if WorkStatus.DROPPED in map(audience.work.get_status, nodes) else []
    return "\n".join(("```mermaid", *lines, _CLASS_DEFINITIONS, *dropped, "```"))


def render_label_flowchart(labels: Mapping[str, str], arrows: Sequence[tuple[str, str]]) -> str:
    """Render a Mermaid block whose nodes are ``labels`` and need not be items. ``arrows`` join keys of ``labels``."""
    names = {key: f"n{position}" for position, key in enumerate(islice(labels, MAX_NODES))}
    lines = [
        f'  {name}["{_escape_label(truncate_line(labels[key], 2 * MAX_TITLE_CHARS))}"]' for key, name in names.items()
    ]
    inner_arrows = ((names[start], names[end]) for start, end in arrows if {start, end} <= names.keys())
    lines += (f"  {start} --> {end}" for start, end in islice(inner_arrows, MAX_EDGES))
    return "\n".join(("```mermaid", "flowchart LR", *lines, "```"))


def list_outgoing_links(nodes: Iterable[IssueId], audience: Audience) -> Iterator[Link]:
    """Yield the visible confirmed links whose source is one of ``nodes``."""
    for node in nodes:
        yield from (link for link in audience.list_visible_links(node) if link.source == node)


def _get_node_class(item: IssueId, audience: Audience) -> str:
    return _CLASS_BY_STATUS.get(audience.work.get_status(item), "open")


def _render_node_label(item: IssueId, audience: Audience) -> str:
    """Render the name and the title of ``item`` on one line, which Mermaid wraps.

    With a ``<br/>`` between them, Mermaid would read the title as Markdown.
    """
    title = (audience.get_title_text(item) or "").strip()
    return _escape_label(f"{audience.render_short_name(item)} {truncate_line(title, MAX_TITLE_CHARS)}".strip())


def _escape_label(words: str) -> str:
    """Escape ``words`` for a Mermaid label, so that Mermaid shows them and interprets nothing.

    Letters, digits, blanks and a few harmless signs stay as they are. Other printable characters become
    entities.
    """
    return "".join(
        char if char.isalnum() or char in " -_./" else f"#{ord(char)};"
        for char in words
        if char.isprintable() or char in ZERO_WIDTH_JOINERS
    )
