"""The graph of a master issue as data: which items are drawn, where, and which are grouped."""

import re
from collections import Counter
from collections.abc import Sequence
from itertools import accumulate, pairwise
from unicodedata import east_asian_width
from urllib.parse import urlencode

from bot.dashboard.layout import HEIGHT, WIDTH, lay_out
from bot.dashboard.page import Data
from bot.dashboard.plan import STATUSES, Plan
from bot.features.awareness.ranking import critical_path
from bot.vocabulary import IssueId

NODES = 60
"""At most, groups included."""
LOOSE = 8
"""Blockers that are drawn for one item, and further items of one status."""
LINE = 32
"""Narrow characters that fit into a node."""
_NOT_XML = re.compile("[\x00-\x1f\ud800-\udfff\ufffe\uffff]")


def graph(plan: Plan, query: dict[str, str]) -> Data:
    """Edges lead from an item to what waits for it. ``query`` is passed on in the links of groups."""
    path = critical_path(plan.master, plan.audience)
    for part, whole in pairwise(path):  # on this path an item also waits for its parts
        plan.blockers[whole] = tuple(dict.fromkeys((part, *plan.blockers.get(whole, ()))))
    drawn = {item: nth for nth, item in enumerate(_chosen(plan, path))}
    steps = set(pairwise(path))
    waits = {(blocker, one) for one in drawn for blocker in plan.blockers.get(one, ())}
    edges = {(drawn[a], drawn[b]): (a, b) in steps for a, b in waits if a in drawn and b in drawn}
    nodes = [_node(plan.row(one, drawn), critical=one in path) for one in drawn]
    rest = Counter(status for one, status in plan.status.items() if one not in drawn)
    for status, count in rest.items():
        url = f"{plan.path}/work?{urlencode({'status': status, **query})}"
        nodes.append(_group(status, count, url))
    layout = lay_out(len(nodes), sorted(edges))
    return {
        "size": [layout.width, layout.height],
        "node_size": [WIDTH, HEIGHT],
        "critical_path": len(path),
        "nodes": [node | {"at": [*layout.places[nth]]} for nth, node in enumerate(nodes)],
        "edges": [
            {"from": a, "to": b, "critical": edges[a, b], "path": layout.paths[a, b]}
            for a, b in sorted(edges, key=lambda edge: (edges[edge], edge))
        ],
    }


def _chosen(plan: Plan, path: Sequence[IssueId]) -> list[IssueId]:
    """The critical path, what waits longest with its blockers, then some of the others."""
    wanted = dict.fromkeys(path)
    for one, blockers in plan.blockers.items():
        wanted |= dict.fromkeys((one, *blockers[:LOOSE]))
    for status in STATUSES:
        wanted |= dict.fromkeys([one for one in plan.having(status) if one not in wanted][:LOOSE])
    fits = len(wanted.keys() | plan.status.keys()) <= NODES
    return [*wanted][: NODES if fits else NODES - len(STATUSES)]


def _node(row: Data, *, critical: bool) -> Data:
    item = row["item"]
    under_way = row["status"] == "in progress"
    status = (row["stage"] or row["work_status"]) if under_way else row["status"]
    marks = "critical" if critical else "", status, "indirect" if row["indirect"] else "", row["by"]
    note = " · ".join(filter(None, dict.fromkeys(marks)))
    number = f"#{item['number']}"
    name = _fitted(item["name"].removesuffix(number), LINE - 4 - len(number)) + number
    return row | {
        "critical": critical,
        "count": 1,
        "url": item["url"],
        "label": _NOT_XML.sub(" ", f"{item['name']} {item['title']} ({note})"),
        "lines": [name, _fitted(item["title"], LINE), _fitted(note, LINE)],
    }


def _group(status: str, count: int, url: str) -> Data:
    return {
        "item": None,
        "status": status,
        "critical": False,
        "count": count,
        "url": url,
        "label": f"{count:,} more ({status})",
        "lines": [f"{count:,} more", "Show as a list", status],
    }


def _fitted(text: str, most: int) -> str:
    widths = accumulate(
        2 if east_asian_width(one) in "WF" else 1 + one.isupper() / 4 for one in text
    )
    fit = sum(width <= most for width in widths)
    return _NOT_XML.sub(" ", text if fit == len(text) else f"{text[: fit - 1].rstrip()}…")
