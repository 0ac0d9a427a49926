"""All plans and repositories with the dependencies between them, or one of them with its neighbours."""

import re

from bot.dashboard.cache import Cache
from bot.dashboard.filters import Filters, items_named
from bot.dashboard.graphs.ecosystem import Map
from bot.dashboard.page import Data, NotFound, Page, Request, Viewer
from bot.dashboard.translation import message
from bot.errors import UserMistake
from bot.state.repo_settings import find_master_issues


async def map_page(viewer: Viewer, request: Request) -> Data:
    cache = request.parts.kept(Cache)
    state = viewer.audience.state
    name, address = (request.query.get(one, "").strip() for one in ("repository", "plan"))
    if name and address:
        raise UserMistake(message("Choose a plan or a repository, not both."))
    if name:
        if len(repos := Filters(repository=name).repositories(state)) != 1:
            raise NotFound
        (repo,) = repos
        return await cache.get(repo, viewer, lambda one: Map(one).of_repository(repo), "map")
    if address:
        named = items_named("#".join(address.replace("#", "/").rsplit("/", 1)), state)
        plans = [one for one in named if one in find_master_issues(state) and one in state.items]
        if len(plans) > 1 or not re.search("[#/][0-9]+$", address):
            raise UserMistake(message("Name the plan as OWNER/REPOSITORY/NUMBER."))
        if not plans:
            raise NotFound
        (plan,) = plans
        return await cache.get(plan, viewer, lambda one: Map(one).of_plan(plan), "map")
    return await cache.get("map", viewer, lambda one: Map(one).whole())


PAGES = (Page("/map", message("Map"), "map.html", map_page, menu=5),)
