"""Reads the edges of a Mermaid flowchart whose nodes name a plan's work."""

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from functools import cache
from itertools import chain, islice, product

from bot.text.lazy_pattern import compile_lazily
from bot.text.sequence.dependency_phrases import AFTER_PHRASE
from bot.text.sequence.names import SequenceNodes, SequencePair, WorkNameIndex

MAX_EDGES = 500
"""The maximum number of edges that are read. It is Mermaid's own default limit."""
MAX_SUBGRAPH_NODES = 100
"""The maximum number of nodes of one subgraph that are looked up."""
_FLOWCHART = compile_lazily(r"\s*(?:graph|flowchart)\b")
_NODE = compile_lazily(r"""\b(\w+) ?[\[({]{1,3}("[^"]*"|[^\[\]{}()]*)[\])}]{1,3}(?::::\w+)?""")
_EDGE = compile_lazily(r"(?<![-=<.])(?:(?:--|==|-\.) ([^>]{1,60}?) )?[-=.]{2,9}> ?(?:\|([^|]{0,60})\|)?")
_SUBGRAPH = compile_lazily(r"\s*subgraph +(\w+)")
_NON_ORDERING_LABEL = compile_lazily(r"relat|option|parall|part of|contains|\bsee\b|\bliee?\b", re.IGNORECASE)
_ISSUE_NUMBER_KEY = compile_lazily(r"(?i:i|issue|n)?_?([0-9]+)")


def read_sequence_from_flowchart(rows: Sequence[str], names: WorkNameIndex) -> Iterator[tuple[int, SequencePair]]:
    """Yield the earlier and later work of each edge, with the index of the edge's row. Other kinds of
    diagrams state no order.
    """
    if not any(map(_FLOWCHART.match, rows)):
        return
    labels = {node[1]: node[2] for row in rows for node in _NODE.finditer(row)}
    members = _read_subgraph_members(rows)

    @cache
    def find_work_for_node_key(key: str) -> SequenceNodes:
        inner = (_resolve_node_to_plan_work(member, labels.get(member, ""), names) for member in members.get(key, ()))
        return tuple(chain(*inner)) or _resolve_node_to_plan_work(key, labels.get(key, ""), names)

    earlier_keys = defaultdict[str, dict[str, int]](dict)
    for index, earlier, later in islice(_read_edges(rows), MAX_EDGES):
        earlier_keys[later].setdefault(earlier, index)
    for later in filter(find_work_for_node_key, earlier_keys):
        pending = [*earlier_keys[later].items()]
        visited = {later}
        for key, index in pending:
            if key not in visited and find_work_for_node_key(key):
                yield index, (find_work_for_node_key(key), find_work_for_node_key(later))
            elif key not in visited:  # The order passes through a node that names no work.
                pending += ((earlier, index) for earlier in earlier_keys.get(key, ()))
            visited.add(key)


def _read_subgraph_members(rows: Sequence[str]) -> dict[str, list[str]]:
    """Return the keys of the nodes in each subgraph. An edge to or from a subgraph applies to all of its nodes."""
    members: dict[str, dict[str, None]] = {}
    enclosing: list[str] = []
    for row in rows[:MAX_EDGES]:
        if subgraph := _SUBGRAPH.match(row):
            enclosing.append(subgraph[1])
        elif row.strip(" \t;") == "end":
            del enclosing[-1:]
        elif enclosing:
            without_labels = _EDGE.sub(" ", _NODE.sub(r"\1", row).partition("%%")[0])
            keys = dict.fromkeys(re.findall(r"\w+", without_labels))
            members.setdefault(enclosing[-1], {}).update(keys)
    return {subgraph: [*keys][:MAX_SUBGRAPH_NODES] for subgraph, keys in members.items()}


def _read_edges(rows: Sequence[str]) -> Iterator[tuple[int, str, str]]:
    """Yield, for each edge, the index of its row and the keys of its earlier and its later node."""
    for index, row in enumerate(rows):
        for statement in _NODE.sub(r"\1", row).partition("%%")[0].split(";"):
            # The split gives three parts for each edge: its label in either notation, and the nodes to its right.
            parts = _EDGE.split(statement)
            for part_index in range(0, len(parts) - 1, 3):
                label = parts[part_index + 1] or parts[part_index + 2] or ""
                if _NON_ORDERING_LABEL.search(label):
                    continue
                ends = [parts[part_index].split("&"), parts[part_index + 3].split("&")]
                if AFTER_PHRASE.search(label):
                    ends.reverse()
                for earlier, later in product(*ends):
                    yield index, earlier.strip(), later.strip()


def _resolve_node_to_plan_work(key: str, label: str, names: WorkNameIndex) -> SequenceNodes:
    """Return the work that a node means, trying a name in its label, then the label as a title, and then the
    node's key.
    """
    for group in names.find_work_name_groups(label.replace("#35;", "#")):
        if not group.is_bare:
            return group.nodes
    if nodes := names.find_work_by_title(label or key):
        return nodes
    groups = names.find_work_name_groups(key)
    if not groups and (number := _ISSUE_NUMBER_KEY.fullmatch(key)):
        groups = names.find_work_name_groups(f"#{number[1]}")
    return groups[0].nodes if groups else ()
