"""Defines the data of the map page. The names of the fields are the keys of its JSON."""

from typing import TypedDict

from bot.dashboard.graphs.drawing import Drawing, PlacedNode
from bot.dashboard.paging import FirstRows
from bot.dashboard.plan_rows import CountRow
from bot.features.oversight.review.data import NamedItem
from bot.features.upkeep.plan_finder.uses.report import UseRow


class MapPlan(CountRow):
    item: NamedItem
    url: str
    """The map of this plan."""
    path: str
    """The plan's own page."""


class MapPlanNode(MapPlan, PlacedNode):
    chosen: bool
    faint: bool


class GraphOfPlans(Drawing[MapPlanNode]):
    left_out: int
    """The number of edges that are not drawn."""
    others: FirstRows[MapPlan]


class MapRepository(TypedDict):
    name: str
    short: str
    url: str


class MapRepositoryRow(MapRepository):
    dependencies: int
    chosen: bool


class MapRepositoryNode(MapRepositoryRow, PlacedNode):
    """A repository that is drawn."""


class GraphOfRepositories(Drawing[MapRepositoryNode]):
    left_out: int
    """The number of edges that are not drawn."""
    others: list[MapRepositoryRow]


class GraphOfUses(Drawing[MapRepositoryNode]):
    rows: list[UseRow]
    """All uses, also those that are not drawn."""


class DependencyEnd(TypedDict):
    item: NamedItem
    status: str


class DependencyRow(TypedDict):
    first: DependencyEnd
    then: DependencyEnd


class CrossingDependencies(TypedDict):
    """The dependencies between the chosen plan or repository and all others."""

    waits_for: FirstRows[DependencyRow]
    blocks: FirstRows[DependencyRow]


class MapPage(TypedDict):
    """The map of everything, or of the chosen ``repository`` or ``plan``."""

    repository: MapRepository | None
    plan: MapPlan | None
    plans: GraphOfPlans
    repositories: GraphOfRepositories
    uses: GraphOfUses
    dependencies: CrossingDependencies | None
