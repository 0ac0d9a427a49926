"""Builds the map page's graphs: the open dependencies of plans and of repositories, and who uses each library."""

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator
from urllib.parse import urlencode

from bot.basics.vocabulary import IssueId, Relation, RepoId
from bot.dashboard.graphs.drawing import (
    REPOSITORY_NODE_SIZE,
    Edges,
    build_item_node_texts,
    build_repository_node_texts,
    collect_nodes,
    draw_graph,
    limit_edges,
)
from bot.dashboard.graphs.map_rows import (
    CrossingDependencies,
    DependencyEnd,
    DependencyRow,
    GraphOfPlans,
    GraphOfRepositories,
    GraphOfUses,
    MapPage,
    MapPlan,
    MapPlanNode,
    MapRepository,
    MapRepositoryNode,
    MapRepositoryRow,
)
from bot.dashboard.page import Viewer
from bot.dashboard.paging import FirstRows
from bot.features.upkeep.plan_finder.uses.report import describe_uses
from bot.state.feature_tables.uses import list_uses
from bot.state.repo_settings import list_sorted_masters
from bot.work.count import count_plan
from bot.work.graph import find_reachable

MAX_MAP_NODES = 30
"""The map has fewer nodes than a plan's graph, since repositories often depend on each other in both directions."""
MAX_LISTED_ROWS = 50

BlockingPair = tuple[IssueId, IssueId]
"""An item, and another item that it blocks."""


class DependencyMap:
    """Builds the data of the map page for one viewer: for everything, for one repository, or for one plan."""

    def __init__(self, viewer: Viewer) -> None:
        self._viewer = viewer
        self._state = viewer.audience.state
        self._work = work = viewer.audience.work
        self._plans = [*filter(work.is_open, dict.fromkeys(list_sorted_masters(self._state)))]
        self._blocking_pairs = [
            (blocker.item, item)
            for item in sorted(filter(work.is_open, work.find_items_with_dependencies()))
            for blocker in work.find_blockers(item)
            if blocker.of == item  # what its parts inherit would be counted again
        ]

    def build_whole_map(self) -> MapPage:
        served = [
            repo
            for repo, repository in self._state.repositories.items()
            if repository.installation is not None and not repository.snapshot.archived
        ]
        return {
            "repository": None,
            "plan": None,
            "plans": self._draw_plan_graph(self._plans),
            "repositories": self._draw_repository_graph(self._blocking_pairs, served),
            "uses": self._draw_uses(served),
            "dependencies": None,
        }

    def build_repository_map(self, repo: RepoId) -> MapPage:
        """Build the map of the plans that have open work in ``repo``, and of the repositories that it blocks
        or waits for.
        """
        plans = [plan for plan in self._plans if repo in {item.repo for item in self._collect_open_work(plan)}]
        waits = [
            (blocker, blocked) for blocker, blocked in self._blocking_pairs if repo in (blocker.repo, blocked.repo)
        ]
        return {
            "repository": self._describe_repository(repo),
            "plan": None,
            "plans": self._draw_plan_graph(plans),
            "repositories": self._draw_repository_graph(waits, (), repo),
            "uses": self._draw_uses({repo}, repo),
            "dependencies": self._list_crossing_dependencies(lambda item: item.repo == repo),
        }

    def build_plan_map(self, plan: IssueId) -> MapPage:
        """Build the map of the plans that ``plan`` blocks or waits for, and of the repositories of its open work."""
        own_items = self._collect_open_work(plan)
        waits = [wait for wait in self._blocking_pairs if not own_items.isdisjoint(wait)]
        return {
            "repository": None,
            "plan": self._describe_plan(plan),
            "plans": self._draw_plan_graph([plan], plan),
            "repositories": self._draw_repository_graph(waits, {item.repo for item in own_items}),
            "uses": self._draw_uses({item.repo for item in own_items}),
            "dependencies": self._list_crossing_dependencies(own_items.__contains__),
        }

    def _collect_open_work(self, plan: IssueId) -> set[IssueId]:
        """Return ``plan`` and its open work at any depth."""
        return {plan, *find_reachable(plan, self._work.find_open_child_work_items)}

    def _find_enclosing_plans(self, item: IssueId) -> set[IssueId]:
        """Return the nearest open plans whose work includes ``item``."""
        work = self._work
        ancestors = find_reachable(
            item,
            lambda current: (
                work.list_open_containing_items(current) if current == item or current not in work.masters else ()
            ),
        )
        return {ancestor for ancestor in ancestors if ancestor in work.masters}

    def _build_edges_between_plans(self) -> Edges[IssueId]:
        counts = Counter[BlockingPair]()
        masters = self._work.masters
        for wait in self._blocking_pairs:
            blocking_plans, blocked_plans = (
                {item} if item in masters else self._find_enclosing_plans(item) for item in wait
            )
            counts.update(
                (source, target)
                for source in blocking_plans - blocked_plans
                for target in blocked_plans - blocking_plans
            )
        edges = _rank_edges_by_count(counts)
        for part in self._plans:
            for whole in sorted(self._find_enclosing_plans(part)):
                edges.setdefault((part, whole), {"kind": "part"})
        for edge in self._iter_feeding_plans():
            edges.setdefault(edge, {"kind": "feeds"})
        return edges

    def _iter_feeding_plans(self) -> Iterator[tuple[IssueId, IssueId]]:
        """Yield each open plan with the other open plans that it feeds."""
        plans = {*self._plans}
        for plan in self._plans:
            for link in self._viewer.audience.list_visible_links(plan, confirmed=True):
                if link.relation is Relation.FEEDS and link.source == plan and link.target in plans:
                    yield plan, link.target

    def _draw_plan_graph(self, plans: Collection[IssueId], chosen: IssueId | None = None) -> GraphOfPlans:
        """Draw the graph of ``plans`` and their neighbours, and list the plans that are not drawn."""
        selected = {*plans}
        all_edges = self._build_edges_between_plans().items()
        relevant_edges = {edge: fields for edge, fields in all_edges if not selected.isdisjoint(edge)}
        edges = limit_edges(relevant_edges, MAX_MAP_NODES)
        drawn = collect_nodes(edges)
        others = [plan for plan in plans if plan not in drawn and plan != chosen]

        def describe_node(item: IssueId, at: list[int]) -> MapPlanNode:
            row = self._describe_plan(item)
            is_faint = chosen is None and item not in selected
            return {
                **row,
                **build_item_node_texts(row["item"]),
                "url": row["path"] if item == chosen else row["url"],
                "chosen": item == chosen,
                "faint": is_faint,
                "at": at,
            }

        return {
            **draw_graph(edges, describe_node),
            "left_out": len(relevant_edges) - len(edges),
            "others": {
                "rows": [*map(self._describe_plan, others[:MAX_LISTED_ROWS])],
                "more": len(others[MAX_LISTED_ROWS:]),
            },
        }

    def _draw_repository_graph(
        self, waits: Iterable[BlockingPair], repos: Iterable[RepoId], chosen: RepoId | None = None
    ) -> GraphOfRepositories:
        """Draw the graph of the repositories between which ``waits`` lead.

        The repositories of ``waits`` and ``repos`` that are not drawn are listed, each with its number of
        dependencies.
        """
        pairs = [(blocker.repo, blocked.repo) for blocker, blocked in waits if blocker.repo != blocked.repo]
        all_edges = _rank_edges_by_count(Counter(pairs))
        counts = Counter(repo for pair in pairs for repo in pair)
        edges = limit_edges(all_edges, MAX_MAP_NODES)

        def build_row(repo: RepoId) -> MapRepositoryRow:
            return {**self._describe_repository(repo), "dependencies": counts[repo], "chosen": repo == chosen}

        def describe_node(repo: RepoId, at: list[int]) -> MapRepositoryNode:
            row = build_row(repo)
            return {**row, **build_repository_node_texts(row["name"], row["short"]), "at": at}

        others = map(build_row, {*repos, *counts} - collect_nodes(edges).keys())
        return {
            **draw_graph(edges, describe_node, REPOSITORY_NODE_SIZE),
            "left_out": len(all_edges) - len(edges),
            "others": sorted(others, key=lambda other: (-other["dependencies"], other["name"].casefold())),
        }

    def _draw_uses(self, repos: Collection[RepoId], chosen: RepoId | None = None) -> GraphOfUses:
        """Draw and list the libraries and the dependents of ``repos``."""
        uses = [use for use in list_uses(self._state) if use.user in repos or use.library in repos]
        edges: Edges[RepoId] = {(use.library, use.user): {"kind": "used"} for use in uses}
        counts = Counter(repo for edge in edges for repo in edge)

        def describe_node(repo: RepoId, at: list[int]) -> MapRepositoryNode:
            row = self._describe_repository(repo)
            texts = build_repository_node_texts(row["name"], row["short"])
            return {**row, **texts, "dependencies": counts[repo], "chosen": repo == chosen, "at": at}

        return {
            **draw_graph(limit_edges(edges, MAX_MAP_NODES), describe_node, REPOSITORY_NODE_SIZE),
            "rows": describe_uses(self._state, uses),
        }

    def _list_crossing_dependencies(self, is_inside: Callable[[IssueId], bool]) -> CrossingDependencies:
        """List the dependencies of which exactly one end ``is_inside``: first what that part waits for, then
        what it blocks.
        """

        def describe_end(item: IssueId) -> DependencyEnd:
            return {"item": self._viewer.describe_item(item), "status": self._work.get_status(item).value}

        def build_rows(waits: list[BlockingPair]) -> FirstRows[DependencyRow]:
            rows: list[DependencyRow] = [
                {"first": describe_end(blocker), "then": describe_end(blocked)}
                for blocker, blocked in waits[:MAX_LISTED_ROWS]
            ]
            return {"rows": rows, "more": len(waits[MAX_LISTED_ROWS:])}

        return {
            "waits_for": build_rows(
                [
                    (blocker, blocked)
                    for blocker, blocked in self._blocking_pairs
                    if is_inside(blocked) and not is_inside(blocker)
                ]
            ),
            "blocks": build_rows(
                [
                    (blocker, blocked)
                    for blocker, blocked in self._blocking_pairs
                    if is_inside(blocker) and not is_inside(blocked)
                ]
            ),
        }

    def _describe_plan(self, plan: IssueId) -> MapPlan:
        item = self._viewer.describe_item(plan)
        count = count_plan(plan, self._work)
        name = f"{item.repository}/{plan.number}"
        return {
            "item": item,
            "done": count.done,
            "total": count.total,
            "also_open": count.also_open,
            "url": _build_map_url(plan=name),
            "path": f"/masters/{name}",
        }

    def _describe_repository(self, repo: RepoId) -> MapRepository:
        name = self._state.repositories[repo].snapshot.name
        short = str(self._viewer.audience.render_repo_name(repo))
        return {"name": str(name), "short": short, "url": _build_map_url(repository=str(name))}


def _rank_edges_by_count[Node: IssueId | RepoId](counts: Counter[tuple[Node, Node]]) -> Edges[Node]:
    """Turn counts of dependencies into edges, those with the most dependencies first."""
    ranked = sorted(counts.items(), key=lambda pair: (-pair[1], pair[0]))
    return {edge: {"kind": "waits", "count": count} for edge, count in ranked}


def _build_map_url(**query: str) -> str:
    return f"/map?{urlencode(query, safe='/')}"
