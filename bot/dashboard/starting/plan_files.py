"""Describes the plan files that a viewer may see, as rows for ``plan_files/rows.html``."""

from collections.abc import Mapping, Sequence
from urllib.parse import urlencode

from bot.basics.vocabulary import IssueId, RepoId
from bot.dashboard.cache import PageCache
from bot.dashboard.page import BotParts, NotFound, Viewer
from bot.dashboard.translation import message
from bot.features.agents.plan_files.master_issue import list_master_issues, make_file_key
from bot.features.agents.plan_files.refusal import FileRefusalReason
from bot.features.agents.plan_files.service.writing import REQUIRED_PERMISSION
from bot.features.oversight.review.data import NamedItem
from bot.features.upkeep.plan_finder.report import PlanFileLink, describe_plan_file, list_plan_files

PLAN_FILES_ROUTE = "/plan-files"
SPLIT_REFUSAL_TEXTS = {
    FileRefusalReason.NO_RIGHT: message("To split a file, you need write access in its repository."),
    FileRefusalReason.NOT_FOUND: message("ecos cannot find this file any more. Go back and reload the list."),
    FileRefusalReason.TOO_LARGE: message("This file is larger than 1 MB. Divide it into several plans."),
    FileRefusalReason.NO_TEXT: message("This file is no text that ecos can read. Save it as UTF-8, and push it again."),
    FileRefusalReason.NO_PLAN: message(
        "This file does not look like a plan. A plan describes work, in prose or in a list. "
        "Templates and records of decisions are not plans."
    ),
    FileRefusalReason.NO_WORK: message(
        "This plan has no open work: all its tasks are done or dropped. Add a task, or untick one."
    ),
    FileRefusalReason.TOO_MANY_ISSUES: message(
        "This plan would give more issues than one draft can have. Group its tasks under headings, or divide it."
    ),
    FileRefusalReason.NEEDS_MODEL: message(
        "This file lists no tasks, and a plan in prose needs a language model. "
        "Choose one with `ecos up --model`, or write the tasks as a checklist."
    ),
    FileRefusalReason.ISSUE_MOVED: message(
        "The master issue of this file has moved to another repository. Use `ecos split`."
    ),
    FileRefusalReason.ISSUE_CLOSED: message(
        "The master issue of this file is closed. Reopen it, or close it as not planned to start anew."
    ),
    FileRefusalReason.ISSUE_TOO_LONG: message(
        "The master issue of this file would get too long. Shorten what was added there."
    ),
    FileRefusalReason.CHANGED: message("The master issue of this file has just changed. Try again in a minute."),
    FileRefusalReason.NOT_WRITTEN: message(
        "The master issue could not be written. `ecos split` with this file says why."
    ),
}
"""What the Split button says if a file is refused."""
_SANDBOX_REFUSAL_TEXTS = {
    FileRefusalReason.NEEDS_MODEL: message(
        "This file lists no tasks, and a plan in prose needs a language model. "
        "Set ECOS_LLM before you start the sandbox, or write the tasks as a checklist."
    ),
    FileRefusalReason.NOT_SEARCHED: message("No runner could search the repositories. Name them below."),
}
"""What the sandbox says in place of the refusals whose commands would reach the real installation."""


class PlanFileRow(PlanFileLink):
    master: NamedItem | None
    split: str | None
    """The URL of the confirmation page, if the viewer may split the file."""


def adapt_refusal_to_sandbox(text: str, reason: FileRefusalReason, viewer: Viewer) -> str:
    """Return ``text``, or the words for ``reason`` that the sandbox has in its place."""
    return _SANDBOX_REFUSAL_TEXTS.get(reason, text) if viewer.audience.state.is_sandbox else text


def list_visible_files(viewer: Viewer) -> list[tuple[RepoId, str]]:
    return list_plan_files(viewer.audience.state, viewer.sees, viewer.audience.words)


def find_file(viewer: Viewer, fields: Mapping[str, str]) -> tuple[RepoId, str]:
    """Return the listed file that the ``fields`` of an address or a form name. Raises NotFound."""
    repositories = viewer.audience.state.repositories
    wanted_file = fields.get("repository", "").casefold(), fields.get("path")
    for repo, path in list_visible_files(viewer):
        if (str(repositories[repo].snapshot.name).casefold(), path) == wanted_file:
            return repo, path
    raise NotFound


async def build_file_rows(viewer: Viewer, parts: BotParts, files: Sequence[tuple[RepoId, str]]) -> list[PlanFileRow]:
    """Describe each file, with its master issue and the button that the viewer may press."""
    if not files:
        return []
    issues = await parts.get_shared(PageCache).get_or_compute("issues of files", viewer, _index_master_issues)
    return [await _build_row(viewer, repo, path, _find_master(repo, path, issues)) for repo, path in files]


def _index_master_issues(viewer: Viewer) -> dict[str, IssueId]:
    """Return the master issues of files by their keys. If two have one key, the first counts."""
    issues: dict[str, IssueId] = {}
    for issue in list_master_issues(viewer.audience.state, viewer.audience.words):
        issues.setdefault(issue.mark.key, issue.item)
    return issues


def _find_master(repo: RepoId, path: str, issues: Mapping[str, IssueId]) -> IssueId | None:
    """Return the master issue of the file ``path`` in ``repo``, or None if it has none.

    The file's own repository is tried first. ``ecos split --repository`` may have chosen another.
    """
    others = sorted({issue.repo for issue in issues.values()})
    keys = (make_file_key(target, repo, path) for target in (repo, *others))
    return next((issues[key] for key in keys if key in issues), None)


async def _build_row(viewer: Viewer, repo: RepoId, path: str, master: IssueId | None) -> PlanFileRow:
    """Describe one plan file.

    The button writes only in the file's repository, so there is none if the master issue is elsewhere.
    """
    audience = viewer.audience
    name = audience.state.repositories[repo].snapshot.name
    is_here = master is None or master.repo == repo
    may_split = is_here and await viewer.has_permission(REQUIRED_PERMISSION, repo)
    confirmation = f"{PLAN_FILES_ROUTE}?{urlencode({'repository': str(name), 'path': path})}"
    return {
        **describe_plan_file(audience.state.repositories[repo].snapshot, path, audience.state, audience.pages),
        "master": viewer.describe_item(master) if master else None,
        "split": confirmation if may_split else None,
    }
