"""The map page, which shows all plans and repositories with their dependencies, or one of them with its neighbours."""

import re

from bot.basics.errors import UserMistake
from bot.dashboard.cache import PageCache
from bot.dashboard.filters import ItemFilters, parse_item_reference
from bot.dashboard.graphs.ecosystem import DependencyMap
from bot.dashboard.graphs.map_rows import MapPage
from bot.dashboard.page import NotFound, Page, Request, Viewer
from bot.dashboard.translation import message
from bot.state.repo_settings import find_master_issues


async def show_map(viewer: Viewer, request: Request) -> MapPage:
    cache = request.parts.get_shared(PageCache)
    state = viewer.audience.state
    repository_name, plan_reference = (request.query.get(parameter, "").strip() for parameter in ("repository", "plan"))
    if repository_name and plan_reference:
        raise UserMistake(message("Choose a plan or a repository, not both."))
    if repository_name:
        if len(repos := ItemFilters(repository=repository_name).find_repositories(state)) != 1:
            raise NotFound
        (repo,) = repos
        return await cache.get_or_compute(
            repo, viewer, lambda reader: DependencyMap(reader).build_repository_map(repo), "map"
        )
    if plan_reference:
        named = parse_item_reference("#".join(plan_reference.replace("#", "/").rsplit("/", 1)), state)
        plans = [item for item in named if item in find_master_issues(state) and item in state.items]
        if len(plans) > 1 or not re.search("[#/][0-9]+$", plan_reference):
            raise UserMistake(message("Name the plan as OWNER/REPOSITORY/NUMBER."))
        if not plans:
            raise NotFound
        (plan,) = plans
        return await cache.get_or_compute(
            plan, viewer, lambda reader: DependencyMap(reader).build_plan_map(plan), "map"
        )
    return await cache.get_or_compute("map", viewer, lambda reader: DependencyMap(reader).build_whole_map())


PAGES = (Page("/map", message("Map"), "map.html", show_map, menu=5),)
