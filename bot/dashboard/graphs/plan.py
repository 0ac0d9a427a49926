"""The graph of a plan: the items that have a dependency, and a list of the others."""

from collections import Counter
from collections.abc import Callable, Sequence
from itertools import chain, pairwise
from urllib.parse import urlencode

from bot.dashboard.graphs.drawing import CARD, NODES, Edges, drawing, ends, fitting, item_texts
from bot.dashboard.graphs.layout import MARGIN
from bot.dashboard.page import Data
from bot.dashboard.plan import Plan
from bot.dashboard.plan_views.contents import Contents
from bot.features.awareness.ranking import find_critical_path
from bot.vocabulary import IssueId
from bot.work.reasons import Status

WITH_DONE = 30
"""Dependencies that are done are drawn while the graph has no more nodes than this."""
LISTED = 25
_ORDER = {status: nth for nth, status in enumerate(reversed(Status))}


def graph(contents: Contents, query: dict[str, str]) -> Data:
    """Items that fail the filter are drawn only beside one that passes. ``query`` is kept in links."""
    plan = contents.plan
    passes = contents.passes
    work = plan.audience.work
    path = find_critical_path(plan.master, plan.audience)
    waits, met = (
        {edge: fields for edge, fields in edges.items() if any(map(passes, edge))}
        for edges in _dependencies(plan, path)
    )
    edges = fitting(waits)
    if len(edges) == len(waits) and len(ends(edges)) <= WITH_DONE:
        edges = fitting(waits | met, WITH_DONE)
    drawn = ends(edges)
    waiting = ends(waits)
    items = (one for one in contents.listed if isinstance(one, IssueId))
    others = [one for one in items if one not in drawn and one not in waiting and passes(one)]
    others.sort(key=lambda one: _ORDER[work.get_status(one)])

    def node(item: IssueId) -> Data:
        return _node(plan.row(item, drawn)) | {"critical": item in path, "faint": not passes(item)}

    passed = {name: value for name, value in query.items() if value and name != "view"}
    return drawing(edges, node) | {
        "critical_path": len(path),
        "left_out": len(waits.keys() - edges.keys()),
        "others": {"rows": [*map(plan.row, others[:LISTED])], "more": len(others[LISTED:])},
        "file": f"{plan.path}.svg?{urlencode(passed)}".removesuffix("?"),
        "board": f"{plan.path}?{urlencode({'view': 'board', **passed})}",
    }


def with_all_items(
    drawn: Data, plan: Plan, query: dict[str, str], passes: Callable[[IssueId], bool]
) -> Data:
    """The graph as its JSON was released: ``edges`` hold work up, and ``nodes`` stand for every item.

    Those that the page does not draw lie below it. What exceeds ``NODES`` is counted in a node for each status.
    """
    shown = {(one["item"]["repository"], one["item"]["number"]) for one in drawn["nodes"]}
    homes = plan.audience.state.repositories
    rest = [
        one
        for one in filter(passes, plan.status)
        if (str(homes[one.repo].snapshot.name), one.number) not in shown
    ]
    room = max(0, NODES - len(shown))
    at = {"at": query["at"]} if "at" in query else {}
    nodes = [_node(plan.row(one)) for one in rest[:room]] + [
        _group(status, count, f"{plan.path}/work?{urlencode({'status': status, **at})}")
        for status, count in Counter(map(plan.status.__getitem__, rest[room:])).items()
    ]
    (width, height) = drawn["size"]
    step = CARD.height + MARGIN
    return drawn | {
        "size": [max(width, CARD.width + 2 * MARGIN), height + step * len(nodes)],
        "nodes": drawn["nodes"]
        + [one | {"at": [MARGIN, height + step * nth]} for nth, one in enumerate(nodes)],
        "edges": [one for one in drawn["edges"] if one["kind"] != "met"],
        "met": [one for one in drawn["edges"] if one["kind"] == "met"],
    }


def _node(row: Data) -> Data:
    texts = item_texts(row["item"])
    texts["lines"].append(row["work_status"])
    return row | texts | {"critical": False, "faint": False, "count": 1, "url": row["item"]["url"]}


def _group(status: str, count: int, url: str) -> Data:
    texts = {"label": f"{count:,} more ({status})", "lines": [f"{count:,} more", "", status]}
    return texts | {"item": None, "status": status, "critical": False, "count": count, "url": url}


def _dependencies(plan: Plan, path: Sequence[IssueId]) -> tuple[Edges[IssueId], Edges[IssueId]]:
    """Those that hold work up, the critical path first; and those that are done."""
    work = plan.audience.work
    # On this path an item also waits for its parts.
    waits: Edges[IssueId] = {edge: {"kind": "part", "critical": True} for edge in pairwise(path)}
    met: Edges[IssueId] = {}
    for item in dict.fromkeys(chain(path, plan.status)):
        for one in work.find_blockers(item):
            waits[one.item, item] = waits.get((one.item, item), {}) | {"kind": "waits"}
        for one in work.find_direct_dependencies(item):
            if work.is_dependency_met(item, one):
                met[one.item, item] = {"kind": "met"}
    return (
        {(a, b): fields for (a, b), fields in waits.items() if a != b},
        {edge: fields for edge, fields in met.items() if edge not in waits},
    )
