"""The plan files that a viewer may see, as rows for ``plan_files/rows.html``."""

from collections.abc import Mapping
from urllib.parse import urlencode

from bot.dashboard.page import Data, NotFound, Viewer
from bot.features.plan_finder.report import describe_file, list_files
from bot.vocabulary import Permission, RepoId

PAGE = "/plan-files"
NEEDED = Permission.TRIAGE


def list_visible_files(viewer: Viewer) -> list[tuple[RepoId, str]]:
    return list_files(viewer.audience.state, viewer.sees)


def find_file(viewer: Viewer, fields: Mapping[str, str]) -> tuple[RepoId, str]:
    """Return the listed file that the ``fields`` of an address or a form name. Raises NotFound."""
    repositories = viewer.audience.state.repositories
    wanted = fields.get("repository", "").casefold(), fields.get("path")
    for repo, path in list_visible_files(viewer):
        if (str(repositories[repo].snapshot.name).casefold(), path) == wanted:
            return repo, path
    raise NotFound


async def build_row(viewer: Viewer, repo: RepoId, path: str) -> Data:
    """``split``: the page that asks for a confirmation, if the viewer may split the file."""
    audience = viewer.audience
    name = audience.state.repositories[repo].snapshot.name
    master = None
    may_split = await viewer.may(NEEDED, repo)
    confirmation = f"{PAGE}?{urlencode({'repository': str(name), 'path': path})}"
    return describe_file(name, path, audience.pages) | {
        "master": viewer.item(master) if master else None,
        "split": confirmation if may_split else None,
    }
