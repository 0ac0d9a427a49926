"""Reads the edges of a Mermaid flowchart whose nodes name a plan's work."""

import re
from collections.abc import Iterator, Sequence

from bot.text.order.names import Names, Nodes, Pair
from bot.text.order.wording import AFTER

_FLOWCHART = re.compile(r"\s*(?:graph|flowchart)\b")
_NODE = re.compile(r"""\b(\w+) ?[\[({]{1,3}("[^"]*"|[^\[\]{}()]*)[\])}]{1,3}(?::::\w+)?""")
_EDGE = re.compile(
    r"(?<![-=<.])(?:(?:--|==|-\.) ([^>]{1,60}?) )?[-=.]{2,9}> ?(?:\|([^|]{0,60})\|)?"
)
_NO_ORDER = re.compile(r"relat|option|parall|part of|contains|\bsee\b|\bliee?\b", re.IGNORECASE)
_NUMBERED = re.compile(r"(?i:i|issue|n)?_?([0-9]+)")


def read_flowchart(rows: Sequence[str], names: Names) -> Iterator[tuple[int, Pair]]:
    """Read each edge, with the index of its row. Other kinds of diagrams state no order."""
    if not any(map(_FLOWCHART.match, rows)):
        return
    labels = {node[1]: node[2] for row in rows for node in _NODE.finditer(row)}
    for index, row in enumerate(rows):
        code = _NODE.sub(r"\1", row).partition("%%")[0]
        for statement in code.split(";"):
            # Each edge adds its two ways to write a label, and its right end.
            parts = _EDGE.split(statement)
            for place in range(0, len(parts) - 1, 3):
                label = parts[place + 1] or parts[place + 2] or ""
                left = _find_work(parts[place], labels, names)
                right = _find_work(parts[place + 3], labels, names)
                if left and right and not _NO_ORDER.search(label):
                    yield index, (right, left) if AFTER.search(label) else (left, right)


def _find_work(end: str, labels: dict[str, str], names: Names) -> Nodes:
    """Find the work at one end of an edge, such as ``A & B``."""
    keys = [key.strip() for key in end.split("&")]
    return tuple(node for key in keys for node in _look_up(key, labels.get(key, ""), names))


def _look_up(key: str, label: str, names: Names) -> Nodes:
    """Look up a node by a name in its label, by the label's words, or by its key."""
    for group in names.find_groups(label.replace("#35;", "#")):
        if not group.is_bare:
            return group.nodes
    if nodes := names.find_title(label or key):
        return nodes
    groups = names.find_groups(key)
    if not groups and (number := _NUMBERED.fullmatch(key)):
        groups = names.find_groups(f"#{number[1]}")
    return groups[0].nodes if groups else ()
