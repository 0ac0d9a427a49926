"""Reads the edges of a Mermaid flowchart whose nodes name a plan's work."""

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from functools import cache
from itertools import chain, islice, product

from bot.text.order.names import Names, Nodes, Pair
from bot.text.order.wording import AFTER

MOST_EDGES = 500
"""Mermaid's own default limit."""
MOST_MEMBERS = 100
"""The most nodes of one subgraph that are looked up."""
_FLOWCHART = re.compile(r"\s*(?:graph|flowchart)\b")
_NODE = re.compile(r"""\b(\w+) ?[\[({]{1,3}("[^"]*"|[^\[\]{}()]*)[\])}]{1,3}(?::::\w+)?""")
_EDGE = re.compile(
    r"(?<![-=<.])(?:(?:--|==|-\.) ([^>]{1,60}?) )?[-=.]{2,9}> ?(?:\|([^|]{0,60})\|)?"
)
_SUBGRAPH = re.compile(r"\s*subgraph +(\w+)")
_NO_ORDER = re.compile(r"relat|option|parall|part of|contains|\bsee\b|\bliee?\b", re.IGNORECASE)
_NUMBERED = re.compile(r"(?i:i|issue|n)?_?([0-9]+)")


def read_flowchart(rows: Sequence[str], names: Names) -> Iterator[tuple[int, Pair]]:
    """Read each edge, with the index of its row. Other kinds of diagrams state no order."""
    if not any(map(_FLOWCHART.match, rows)):
        return
    labels = {node[1]: node[2] for row in rows for node in _NODE.finditer(row)}
    members = _read_subgraphs(rows)

    @cache
    def find_work(key: str) -> Nodes:
        inner = (_look_up(member, labels.get(member, ""), names) for member in members.get(key, ()))
        return tuple(chain(*inner)) or _look_up(key, labels.get(key, ""), names)

    earlier_keys = defaultdict[str, dict[str, int]](dict)
    for index, earlier, later in islice(_read_edges(rows), MOST_EDGES):
        earlier_keys[later].setdefault(earlier, index)
    for later in filter(find_work, earlier_keys):
        ahead = [*earlier_keys[later].items()]
        seen = {later}
        for key, index in ahead:
            if key not in seen and find_work(key):
                yield index, (find_work(key), find_work(later))
            elif key not in seen:  # The order passes through a node that names no work.
                ahead += ((earlier, index) for earlier in earlier_keys.get(key, ()))
            seen.add(key)


def _read_subgraphs(rows: Sequence[str]) -> dict[str, list[str]]:
    """Read the keys of the nodes in each subgraph. An edge at a subgraph is about all of them."""
    members: dict[str, dict[str, None]] = {}
    enclosing: list[str] = []
    for row in rows[:MOST_EDGES]:
        if subgraph := _SUBGRAPH.match(row):
            enclosing.append(subgraph[1])
        elif row.strip(" \t;") == "end":
            del enclosing[-1:]
        elif enclosing:
            without_labels = _EDGE.sub(" ", _NODE.sub(r"\1", row).partition("%%")[0])
            keys = dict.fromkeys(re.findall(r"\w+", without_labels))
            members.setdefault(enclosing[-1], {}).update(keys)
    return {subgraph: [*keys][:MOST_MEMBERS] for subgraph, keys in members.items()}


def _read_edges(rows: Sequence[str]) -> Iterator[tuple[int, str, str]]:
    """Read the index of each edge's row, and the keys of its earlier and its later node."""
    for index, row in enumerate(rows):
        for statement in _NODE.sub(r"\1", row).partition("%%")[0].split(";"):
            # The split gives three parts for each edge: its label in either notation, and the nodes to its right.
            parts = _EDGE.split(statement)
            for place in range(0, len(parts) - 1, 3):
                label = parts[place + 1] or parts[place + 2] or ""
                if _NO_ORDER.search(label):
                    continue
                ends = [parts[place].split("&"), parts[place + 3].split("&")]
                if AFTER.search(label):
                    ends.reverse()
                for earlier, later in product(*ends):
                    yield index, earlier.strip(), later.strip()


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
