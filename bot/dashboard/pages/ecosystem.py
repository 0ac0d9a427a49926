"""All plans and repositories with the dependencies between them, or one of them with its neighbours."""

from bot.dashboard.cache import Cache
from bot.dashboard.filters import Filters
from bot.dashboard.graphs.ecosystem import Map
from bot.dashboard.page import Data, NotFound, Page, Request, Viewer
from bot.dashboard.translation import message
from bot.errors import UserMistake
from bot.state.repo_settings import masters


async def map_page(viewer: Viewer, request: Request) -> Data:
    cache, state = request.parts.kept(Cache), viewer.audience.state
    name, address = (request.query.get(one, "").strip() for one in ("repository", "plan"))
    if name and address:
        raise UserMistake(message("Choose a plan or a repository, not both."))
    if name:
        if len(repos := Filters(repository=name).repositories(state)) != 1:
            raise NotFound
        (repo,) = repos
        return await cache.get(repo, viewer, lambda one: Map(one).of_repository(repo), "map")
    if address:
        if len(words := address.replace("#", "/").split("/")) != 3:
            raise UserMistake(message("Name the plan as OWNER/REPOSITORY/NUMBER."))
        if (plan := viewer.find(*words)) not in masters(state):
            raise NotFound
        return await cache.get(plan, viewer, lambda one: Map(one).of_plan(plan), "map")
    return await cache.get("map", viewer, lambda one: Map(one).whole())


PAGES = (Page("/map", message("Map"), "map.html", map_page, menu=5),)
