"""Builds the graph of a plan, which draws the items that have a dependency and lists the others."""

from collections.abc import Sequence
from itertools import chain, pairwise
from urllib.parse import urlencode

from bot.basics.vocabulary import IssueId
from bot.dashboard.graphs.drawing import (
    Drawing,
    Edges,
    PlacedNode,
    build_item_node_texts,
    collect_nodes,
    draw_graph,
    limit_edges,
)
from bot.dashboard.paging import FirstRows
from bot.dashboard.plan import PlanPresenter
from bot.dashboard.plan_rows import WorkRow
from bot.dashboard.plan_views.contents import PlanContents, PlanLine
from bot.features.oversight.awareness.ranking import find_critical_path
from bot.work.reasons import WorkStatus

MAX_NODES_WITH_MET_DEPENDENCIES = 30
"""Dependencies that are done are drawn while the graph has no more nodes than this."""
MAX_LISTED_ROWS = 25
_STATUS_SEQUENCE = {status: index for index, status in enumerate(reversed(WorkStatus))}


class ItemNode(WorkRow, PlacedNode):
    critical: bool
    faint: bool
    """Whether it fails the filters."""
    url: str


class PlanGraph(Drawing[ItemNode]):
    critical_path: int
    """The number of items on that path."""
    left_out: int
    """The number of open dependencies that are not drawn."""
    blocked: FirstRows[PlanLine]
    """The blocked items that have no arrow, since their blocker is missing or hidden."""
    others: FirstRows[WorkRow]
    file: str
    board: str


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
    without_arrow = [item for item in items if item not in waiting and passes(item)]
    blocked = [item for item in without_arrow if work.get_status(item) is WorkStatus.BLOCKED]
    others = [item for item in without_arrow if item not in drawn and work.get_status(item) is not WorkStatus.BLOCKED]
    others.sort(key=lambda item: _STATUS_SEQUENCE[work.get_status(item)])

    def describe_node(item: IssueId, at: list[int]) -> ItemNode:
        row = plan.build_row(item, drawn)
        texts = build_item_node_texts(row["item"])
        texts["lines"].append(row["work_status"])
        return {**row, **texts, "critical": item in path, "faint": not passes(item), "url": row["item"].url, "at": at}

    link_query = {name: value for name, value in query.items() if value and name != "view"}
    return {
        **draw_graph(edges, describe_node),
        "critical_path": len(path),
        "left_out": len(waits.keys() - edges.keys()),
        "blocked": {
            "rows": [*map(contents.describe_part, blocked[:MAX_LISTED_ROWS])],
            "more": len(blocked[MAX_LISTED_ROWS:]),
        },
        "others": {"rows": [*map(plan.build_row, others[:MAX_LISTED_ROWS])], "more": len(others[MAX_LISTED_ROWS:])},
        "file": f"{plan.path}.svg?{urlencode(link_query)}".removesuffix("?"),
        "board": f"{plan.path}?{urlencode({'view': 'board', **link_query})}",
    }


def _collect_dependency_edges(plan: PlanPresenter, path: Sequence[IssueId]) -> tuple[Edges[IssueId], Edges[IssueId]]:
    """Return the edges of the dependencies that block work, the critical path first, and those of the ones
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
