"""The list of all plan files, and the confirmation before one is split."""

from bot.dashboard.page import Data, Page, Request, Viewer
from bot.dashboard.paging import paged
from bot.dashboard.starting.plan_files import PAGE, build_file_rows, find_file, list_visible_files
from bot.dashboard.translation import message
from bot.features.plan_finder.report import list_incomplete_repositories


async def _show_files(viewer: Viewer, request: Request) -> Data:
    """If the address names a file, the page shows only that one, as ``chosen``."""
    if "path" in request.query:
        (chosen,) = await build_file_rows(viewer, request.parts, [find_file(viewer, request.query)])
        return {"chosen": chosen, "files": None, "gaps": []}
    files = paged(request, "files", list_visible_files(viewer), lambda file: {"file": file})
    rows = await build_file_rows(viewer, request.parts, [row["file"] for row in files["rows"]])
    gaps = list_incomplete_repositories(viewer.audience.state, viewer.sees)
    return {"chosen": None, "files": files | {"rows": rows}, "gaps": gaps}


PAGES = (Page(PAGE, message("Plans in files"), "plan_files/page.html", _show_files),)
