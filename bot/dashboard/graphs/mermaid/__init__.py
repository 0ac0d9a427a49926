"""Draws Mermaid's flowcharts as SVG: parses them and arranges them in layers, without network or scripts.

It supports a small part of the language. ``ecos graph`` and the sandbox's pages use it.
Everything is escaped, and there are no style attributes, as a strict content security policy requires.
"""

from copy import replace
from functools import lru_cache

from markupsafe import escape

from bot.dashboard.graphs.mermaid.canvas import Canvas
from bot.dashboard.graphs.mermaid.grammar import Graph, NotUnderstood, parse
from bot.dashboard.graphs.mermaid.layers import TooBig, layered
from bot.dashboard.graphs.mermaid.outlines import extent, outline
from bot.dashboard.graphs.mermaid.places import Place, placed
from bot.dashboard.graphs.mermaid.strokes import draw_edges, gaps

MARGIN = 12.0


def picture(graph: Graph) -> str:
    """Raises NotUnderstood for a graph that is too big."""
    try:
        layers = layered(len(graph.nodes), [(one.source, one.target) for one in graph.edges])
    except TooBig as big:
        raise NotUnderstood from big
    sideways = graph.direction in ("LR", "RL")
    extents = [extent(node) for node in graph.nodes]
    sizes = extents if sideways else [(high, wide) for wide, high in extents]
    places = [_moved(one) for one in placed(layers, sizes, gaps(graph, layers, sideways=sideways))]
    canvas = Canvas(
        graph.direction,
        max(one.along + one.deep / 2 for one in places) + MARGIN,
        max(one.across + one.broad / 2 for one in places) + MARGIN,
    )
    drawn = list(draw_edges(graph, layers, places, canvas))
    for node, place, size in zip(graph.nodes, places, extents, strict=False):
        drawn.append(outline(node, canvas.xy((place.along, place.across)), size))
    return _framed(graph, canvas, "".join(drawn))


def _moved(place: Place) -> Place:
    return replace(place, along=place.along + MARGIN, across=place.across + MARGIN)


def _framed(graph: Graph, canvas: Canvas, drawn: str) -> str:
    wide, high = (f"{one:.0f}" for one in canvas.size)
    title = graph.title or f"A graph: {len(graph.nodes)} nodes, {len(graph.edges)} edges"
    return (
        f'<svg class="graph" role="img" width="{wide}" height="{high}" '
        f'viewBox="0 0 {wide} {high}"><title>{escape(title)}</title>{drawn}</svg>'
    )


@lru_cache(maxsize=64)
def draw(text: str) -> str | None:
    """An ``<svg>``, or None if this is not a supported flowchart."""
    try:
        return picture(parse(text))
    except NotUnderstood:
        return None
