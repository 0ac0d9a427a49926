"""The map: open dependencies, counted between plans and between repositories."""

from collections import Counter
from collections.abc import Callable, Collection, Iterable
from urllib.parse import urlencode

from bot.dashboard.graphs.drawing import (
    LINE,
    Edges,
    Node,
    drawing,
    ends,
    fitting,
    item_texts,
    repository_texts,
)
from bot.dashboard.page import Data, Viewer
from bot.state.repo_settings import list_masters_in_order
from bot.vocabulary import IssueId, RepoId
from bot.work.graph import find_reachable
from bot.work.plan import compute_progress

NODES = 30
"""Fewer than in a plan's graph: repositories often depend on each other in both directions."""
LISTED = 50

Wait = tuple[IssueId, IssueId]
"""An item, and one that it blocks."""


class Map:
    def __init__(self, viewer: Viewer) -> None:
        self._viewer = viewer
        self._state = viewer.audience.state
        self._work = work = viewer.audience.work
        self._plans = [*filter(work.is_open, dict.fromkeys(list_masters_in_order(self._state)))]
        self._waits = [
            (one.item, item)
            for item in sorted(filter(work.is_open, work.find_items_with_dependencies()))
            for one in work.find_blockers(item)
            if one.of == item  # what its parts inherit would be counted again
        ]

    def whole(self) -> Data:
        served = [
            repo
            for repo, known in self._state.repositories.items()
            if known.installation is not None and not known.snapshot.archived
        ]
        return {
            "repository": None,
            "plan": None,
            "plans": self._plan_graph(self._plans),
            "repositories": self._repository_graph(self._waits, served),
            "dependencies": None,
        }

    def of_repository(self, repo: RepoId) -> Data:
        """The plans that have open work in it, and the repositories that it blocks or waits for."""
        plans = [one for one in self._plans if repo in {item.repo for item in self._under(one)}]
        waits = [(a, b) for a, b in self._waits if repo in (a.repo, b.repo)]
        return {
            "repository": self._repository(repo),
            "plan": None,
            "plans": self._plan_graph(plans),
            "repositories": self._repository_graph(waits, (), repo),
            "dependencies": self._crossing(lambda item: item.repo == repo),
        }

    def of_plan(self, plan: IssueId) -> Data:
        """The plans that it blocks or waits for, and the repositories of its open work."""
        own = self._under(plan)
        waits = [wait for wait in self._waits if not own.isdisjoint(wait)]
        return {
            "repository": None,
            "plan": self._plan(plan),
            "plans": self._plan_graph([plan], plan),
            "repositories": self._repository_graph(waits, {item.repo for item in own}),
            "dependencies": self._crossing(own.__contains__),
        }

    def _under(self, plan: IssueId) -> set[IssueId]:
        return {plan, *find_reachable(plan, self._work.find_open_work)}

    def _above(self, item: IssueId) -> set[IssueId]:
        """The nearest open plans that ``item`` is work of."""
        work = self._work
        found = find_reachable(
            item,
            lambda one: (
                work.list_open_containing_items(one)
                if one == item or one not in work.masters
                else ()
            ),
        )
        return {one for one in found if one in work.masters}

    def _between_plans(self) -> Edges[IssueId]:
        counts = Counter[Wait]()
        masters = self._work.masters
        for wait in self._waits:
            first, then = ({one} if one in masters else self._above(one) for one in wait)
            counts.update((a, b) for a in first - then for b in then - first)
        edges = _by_count(counts)
        for part in self._plans:
            for whole in sorted(self._above(part)):
                edges.setdefault((part, whole), {"kind": "part"})
        return edges

    def _plan_graph(self, plans: Collection[IssueId], chosen: IssueId | None = None) -> Data:
        """``plans`` with their neighbours."""
        wanted = {*plans}
        found = self._between_plans().items()
        every = {edge: fields for edge, fields in found if not wanted.isdisjoint(edge)}
        edges = fitting(every, NODES)
        drawn = ends(edges)
        others = [one for one in plans if one not in drawn and one != chosen]

        def node(item: IssueId) -> Data:
            row = self._plan(item)
            faint = chosen is None and item not in wanted
            opened = {"url": row["path"]} if item == chosen else {}
            return (
                row | item_texts(row["item"]) | opened | {"chosen": item == chosen, "faint": faint}
            )

        return drawing(edges, node) | {
            "left_out": len(every) - len(edges),
            "others": {"rows": [*map(self._plan, others[:LISTED])], "more": len(others[LISTED:])},
        }

    def _repository_graph(
        self, waits: Iterable[Wait], repos: Iterable[RepoId], chosen: RepoId | None = None
    ) -> Data:
        """Those of ``waits`` and ``repos`` that are not drawn are listed, each with its number of dependencies."""
        pairs = [(a.repo, b.repo) for a, b in waits if a.repo != b.repo]
        every = _by_count(Counter(pairs))
        counts = Counter(repo for pair in pairs for repo in pair)
        edges = fitting(every, NODES)

        def row(repo: RepoId) -> Data:
            return self._repository(repo) | {"dependencies": counts[repo], "chosen": repo == chosen}

        def node(repo: RepoId) -> Data:
            return row(repo) | repository_texts(row(repo))

        others = map(row, {*repos, *counts} - ends(edges).keys())
        return drawing(edges, node, LINE) | {
            "left_out": len(every) - len(edges),
            "others": sorted(
                others, key=lambda one: (-one["dependencies"], one["name"].casefold())
            ),
        }

    def _crossing(self, inside: Callable[[IssueId], bool]) -> Data:
        """The dependencies with one end ``inside``: first what that part waits for, then what it blocks."""

        def end(item: IssueId) -> Data:
            return {"item": self._viewer.item(item), "status": self._work.get_status(item).value}

        def listed(waits: list[Wait]) -> Data:
            rows = [{"first": end(a), "then": end(b)} for a, b in waits[:LISTED]]
            return {"rows": rows, "more": len(waits[LISTED:])}

        return {
            "waits_for": listed([(a, b) for a, b in self._waits if inside(b) and not inside(a)]),
            "blocks": listed([(a, b) for a, b in self._waits if inside(a) and not inside(b)]),
        }

    def _plan(self, plan: IssueId) -> Data:
        item = self._viewer.item(plan)
        found = compute_progress(plan, self._work)
        name = f"{item['repository']}/{plan.number}"
        return {
            "item": item,
            "done": found.done,
            "total": found.total,
            "url": _narrowed(plan=name),
            "path": f"/masters/{name}",
        }

    def _repository(self, repo: RepoId) -> Data:
        name = self._state.repositories[repo].snapshot.name
        short = str(self._viewer.audience.render_repo_name(repo))
        return {"name": str(name), "short": short, "url": _narrowed(repository=str(name))}


def _by_count(counts: Counter[tuple[Node, Node]]) -> Edges[Node]:
    """The most dependencies first."""
    ranked = sorted(counts.items(), key=lambda pair: (-pair[1], pair[0]))
    return {edge: {"kind": "waits", "count": count} for edge, count in ranked}


def _narrowed(**query: str) -> str:
    return f"/map?{urlencode(query, safe='/')}"
