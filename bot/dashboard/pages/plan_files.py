"""The page that lists all plan files, and asks for a confirmation before one is split."""

from typing import TypedDict

from bot.dashboard.page import Page, Request, Viewer
from bot.dashboard.paging import PagedRows, paginate, replace_rows
from bot.dashboard.starting.plan_files import (
    PLAN_FILES_ROUTE,
    PlanFileRow,
    build_file_rows,
    find_file,
    list_visible_files,
)
from bot.dashboard.translation import message
from bot.features.upkeep.plan_finder.report import FileListGap, list_incomplete_repositories


class PlanFilesPage(TypedDict):
    chosen: PlanFileRow | None
    files: PagedRows[PlanFileRow] | None
    gaps: list[FileListGap]


async def _show_files(viewer: Viewer, request: Request) -> PlanFilesPage:
    """Return the data of the list of plan files. If the URL names a file, the page shows only that one, as
    ``chosen``.
    """
    if "path" in request.query:
        (chosen,) = await build_file_rows(viewer, request.parts, [find_file(viewer, request.query)])
        return {"chosen": chosen, "files": None, "gaps": []}
    files = paginate(request, "files", list_visible_files(viewer), lambda file: file)
    rows = await build_file_rows(viewer, request.parts, files["rows"])
    gaps = list_incomplete_repositories(viewer.audience.state, viewer.sees)
    return {"chosen": None, "files": replace_rows(files, rows), "gaps": gaps}


PAGES = (Page(PLAN_FILES_ROUTE, message("Plans in files"), "plan_files/page.html", _show_files),)
