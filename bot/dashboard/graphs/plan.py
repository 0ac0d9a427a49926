"""Builds the graph of a plan, which draws the items that have a dependency and lists the others."""

from collections import Counter
from collections.abc import Callable, Sequence
from itertools import chain, pairwise
from urllib.parse import urlencode

from bot.basics.vocabulary import IssueId
from bot.dashboard.graphs.drawing import (
    ITEM_NODE_SIZE,
    MAX_NODES,
    Drawing,
    DrawnEdge,
    Edges,
    NodeTexts,
    PlacedNode,
    build_item_node_texts,
    collect_nodes,
    draw_graph,
    limit_edges,
)
from bot.dashboard.graphs.layout import GRAPH_MARGIN
from bot.dashboard.paging import FirstRows
from bot.dashboard.plan import PlanPresenter
from bot.dashboard.plan_rows import WorkRow
from bot.dashboard.plan_views.contents import PlanContents
from bot.features.oversight.awareness.ranking import find_critical_path
from bot.work.reasons import WorkStatus

MAX_NODES_WITH_MET_DEPENDENCIES = 30
"""Dependencies that are done are drawn while the graph has no more nodes than this."""
MAX_LISTED_ROWS = 25
_STATUS_SEQUENCE = {status: index for index, status in enumerate(reversed(WorkStatus))}


class _PlanGraphNode(PlacedNode):
    critical: bool
    count: int
    """The number of items that it stands for."""
    url: str


class ItemNode(WorkRow, _PlanGraphNode):
    faint: bool
    """Whether it fails the filters."""


class OverflowNode(_PlanGraphNode):
    """Stands for the items with one status for which the JSON version has no room."""

    item: None
    status: str


class PlanGraph(Drawing[ItemNode | OverflowNode]):
    critical_path: int
    """The number of items on that path."""
    left_out: int
    """The number of open dependencies that are not drawn."""
    others: FirstRows[WorkRow]
    file: str
    board: str


class JsonPlanGraph(PlanGraph):
    met: list[DrawnEdge]
    """The dependencies that are done, which are not in ``edges`` here."""


def build_plan_graph(contents: PlanContents, query: dict[str, str]) -> PlanGraph:
    """Build the dependency graph of a plan. Its links keep the parameters in ``query``.

    An item that fails the filters is drawn only beside one that passes them.
    """
    plan = contents.plan
    passes = contents.passes_filters
    work = plan.audience.work
    path = find_critical_path(plan.master, plan.audience)
    waits, met = (
        {edge: fields for edge, fields in edges.items() if any(map(passes, edge))}
        for edges in _collect_dependency_edges(plan, path)
    )
    edges = limit_edges(waits)
    if len(edges) == len(waits) and len(collect_nodes(edges)) <= MAX_NODES_WITH_MET_DEPENDENCIES:
        edges = limit_edges(waits | met, MAX_NODES_WITH_MET_DEPENDENCIES)
    drawn = collect_nodes(edges)
    waiting = collect_nodes(waits)
    items = (part for part in contents.listed_parts if isinstance(part, IssueId))
    others = [item for item in items if item not in drawn and item not in waiting and passes(item)]
    others.sort(key=lambda item: _STATUS_SEQUENCE[work.get_status(item)])

    def describe_node(item: IssueId, at: list[int]) -> ItemNode | OverflowNode:
        return _build_item_node(plan.build_row(item, drawn), at, critical=item in path, faint=not passes(item))

    link_query = {name: value for name, value in query.items() if value and name != "view"}
    return {
        **draw_graph(edges, describe_node),
        "critical_path": len(path),
        "left_out": len(waits.keys() - edges.keys()),
        "others": {"rows": [*map(plan.build_row, others[:MAX_LISTED_ROWS])], "more": len(others[MAX_LISTED_ROWS:])},
        "file": f"{plan.path}.svg?{urlencode(link_query)}".removesuffix("?"),
        "board": f"{plan.path}?{urlencode({'view': 'board', **link_query})}",
    }


def extend_graph_for_json(
    drawn: PlanGraph, plan: PlanPresenter, query: dict[str, str], passes: Callable[[IssueId], bool]
) -> JsonPlanGraph:
    """Convert a drawn graph to its released JSON form, where ``edges`` are open dependencies and ``nodes``
    cover every item.

    The items that the page does not draw are placed below the graph. What exceeds ``MAX_NODES`` is counted in
    one node for each status.
    """
    shown = {(node["item"].repository, node["item"].number) for node in drawn["nodes"] if node["item"]}
    repositories = plan.audience.state.repositories
    undrawn = [
        item
        for item in filter(passes, plan.item_statuses)
        if (str(repositories[item.repo].snapshot.name), item.number) not in shown
    ]
    room = max(0, MAX_NODES - len(shown))
    time_query = {"at": query["at"]} if "at" in query else {}
    (width, height) = drawn["size"]
    step = ITEM_NODE_SIZE.height + GRAPH_MARGIN
    nodes: list[ItemNode | OverflowNode] = []
    for item in undrawn[:room]:
        nodes.append(_build_item_node(plan.build_row(item), [GRAPH_MARGIN, height + step * len(nodes)]))
    for status, count in Counter(map(plan.item_statuses.__getitem__, undrawn[room:])).items():
        url = f"{plan.path}/work?{urlencode({'status': status, **time_query})}"
        nodes.append(_build_overflow_node(status, count, url, [GRAPH_MARGIN, height + step * len(nodes)]))
    return {
        **drawn,
        "size": [max(width, ITEM_NODE_SIZE.width + 2 * GRAPH_MARGIN), height + step * len(nodes)],
        "nodes": drawn["nodes"] + nodes,
        "edges": [edge for edge in drawn["edges"] if edge["kind"] != "met"],
        "met": [edge for edge in drawn["edges"] if edge["kind"] == "met"],
    }


def _build_item_node(row: WorkRow, at: list[int], *, critical: bool = False, faint: bool = False) -> ItemNode:
    texts = build_item_node_texts(row["item"])
    texts["lines"].append(row["work_status"])
    return {**row, **texts, "critical": critical, "faint": faint, "count": 1, "url": row["item"].url, "at": at}


def _build_overflow_node(status: str, count: int, url: str, at: list[int]) -> OverflowNode:
    """Build the node that stands for ``count`` further items with this ``status``."""
    texts: NodeTexts = {"label": f"{count:,} more ({status})", "lines": [f"{count:,} more", "", status]}
    return {**texts, "item": None, "status": status, "critical": False, "count": count, "url": url, "at": at}


def _collect_dependency_edges(plan: PlanPresenter, path: Sequence[IssueId]) -> tuple[Edges[IssueId], Edges[IssueId]]:
    """Return the edges of the dependencies that hold work up, the critical path first, and those of the ones
    that are done.
    """
    work = plan.audience.work
    # On this path an item also waits for its parts.
    waits: Edges[IssueId] = {edge: {"kind": "part", "critical": True} for edge in pairwise(path)}
    met: Edges[IssueId] = {}
    for item in dict.fromkeys(chain(path, plan.item_statuses)):
        for dependency in work.find_blockers(item):
            edge = dependency.item, item
            waits[edge] = {**waits[edge], "kind": "waits"} if edge in waits else {"kind": "waits"}
        for dependency in work.find_direct_dependencies(item):
            if work.is_dependency_met(item, dependency):
                met[dependency.item, item] = {"kind": "met"}
    return (
        {(source, target): fields for (source, target), fields in waits.items() if source != target},
        {edge: fields for edge, fields in met.items() if edge not in waits},
    )
