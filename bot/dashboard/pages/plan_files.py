"""The page that lists all plan files, and asks for a confirmation before one is split."""

from bot.dashboard.page import Page, PageData, Request, Viewer
from bot.dashboard.paging import paginate
from bot.dashboard.starting.plan_files import PLAN_FILES_ROUTE, build_file_rows, find_file, list_visible_files
from bot.dashboard.translation import message
from bot.features.plan_finder.report import list_incomplete_repositories


async def _show_files(viewer: Viewer, request: Request) -> PageData:
    """Return the data of the list of plan files. If the URL names a file, the page shows only that one, as
    ``chosen``.
    """
    if "path" in request.query:
        (chosen,) = await build_file_rows(viewer, request.parts, [find_file(viewer, request.query)])
        return {"chosen": chosen, "files": None, "gaps": []}
    files = paginate(request, "files", list_visible_files(viewer), lambda file: {"file": file})
    rows = await build_file_rows(viewer, request.parts, [row["file"] for row in files["rows"]])
    gaps = list_incomplete_repositories(viewer.audience.state, viewer.sees)
    return {"chosen": None, "files": files | {"rows": rows}, "gaps": gaps}


PAGES = (Page(PLAN_FILES_ROUTE, message("Plans in files"), "plan_files/page.html", _show_files),)
