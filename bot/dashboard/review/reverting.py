"""The page that says what a revert undoes, and the form that confirms it."""

from collections.abc import Sequence
from dataclasses import dataclass

from bot.basics.vocabulary import IssueId, RepoId
from bot.dashboard.operation import Operation
from bot.dashboard.page import Forbidden, FormNotice, Page, Request, Viewer
from bot.dashboard.submitting import PageOutdated, find_item_by_path, format_item_path, submit_for_decision
from bot.dashboard.translation import message
from bot.features.agents.reverts.facts import RevertConfirmed, RevertList, RevertRefusal, StayReason
from bot.features.agents.reverts.listing import check_rights, fetch_revert_list
from bot.features.agents.reverts.reverted_work import list_plans_to_revert_again, list_restoring_plans
from bot.features.agents.reverts.texts import describe_effects, describe_steps
from bot.features.oversight.review.data import NamedItem
from bot.work.plan import is_pull_request
from bot.work.revert_states import find_revert_plan
from bot.work.status import WorkModel

_NO_ACCESS = message("To revert merged work, you need write access to each of its repositories.")


@dataclass(frozen=True, kw_only=True)
class RevertQuestion:
    item: NamedItem
    steps: list[str]
    sentences: list[str]
    version: str | None
    """Identifies the list that is shown. It is None if the revert is refused."""
    plans: list[NamedItem]
    """The plans that are reverting some of the work already, or restoring it."""
    pull_requests: list[NamedItem]
    """The merged pull requests that are reverted."""
    reverts: list[NamedItem]
    """The merged reverts whose own revert restores the work."""
    back: str
    """The path of the item's own page."""


async def _fetch_list(item: IssueId, viewer: Viewer, request: Request) -> RevertList:
    async def list_writable(repos: Sequence[RepoId]) -> list[RepoId]:
        return [repo for repo in repos if (await viewer.role(repo)).is_at_least(Operation.REVERT.permission)]

    parts = request.parts
    listed = await fetch_revert_list(item, parts.state, parts.calls.ports.github.send, viewer.sees.__contains__)
    return await check_rights(listed, list_writable)


def _list_running_plans(listed: RevertList, work: WorkModel) -> list[IssueId]:
    reverts = (row.revert for row in listed.staying if row.reason is StayReason.BEING_REVERTED)
    plans = {find_revert_plan(revert, work) for revert in reverts if revert}
    return sorted(plan for plan in (*plans, *list_restoring_plans(listed, work)) if plan in work.masters)


def _find_own_page(item: IssueId, viewer: Viewer) -> str:
    work = viewer.audience.work
    page = "masters" if item in work.masters else "review" if is_pull_request(item, work) else "issues"
    return f"/{page}/{format_item_path(viewer, item)}"


async def _show_revert(viewer: Viewer, request: Request) -> RevertQuestion:
    item = viewer.find_item(**request.path)
    named = viewer.describe_item(item)
    back = _find_own_page(item, viewer)
    if not await viewer.has_permission(Operation.REVERT.permission, item.repo):
        return RevertQuestion(
            item=named,
            steps=[],
            sentences=[_NO_ACCESS],
            version=None,
            plans=[],
            pull_requests=[],
            reverts=[],
            back=back,
        )
    audience = viewer.audience
    language = audience.state.policy.language
    listed = await _fetch_list(item, viewer, request)
    return RevertQuestion(
        item=named,
        steps=[*map(str, describe_steps(listed, audience, language))],
        sentences=[*map(str, describe_effects(listed, audience, language))],
        version=None if listed.refusal else listed.digest,
        plans=[*map(viewer.describe_item, _list_running_plans(listed, audience.work))],
        pull_requests=[*map(viewer.describe_item, listed.list_pulls())],
        reverts=[*map(viewer.describe_item, list_plans_to_revert_again(listed, audience.work))],
        back=back,
    )


async def handle_revert(viewer: Viewer, request: Request) -> FormNotice:
    """Begin the revert of the form's item, unless that now takes other work than its page showed."""
    assert viewer.user is not None
    item = find_item_by_path(viewer, request.form.get("item", ""))
    if not (await viewer.role(item.repo)).is_at_least(Operation.REVERT.permission):
        raise Forbidden(_NO_ACCESS)
    listed = await _fetch_list(item, viewer, request)
    if listed.forbidden:
        raise Forbidden(_NO_ACCESS)
    if not listed.refusal and listed.digest == request.form.get("version"):
        await submit_for_decision(request.parts, RevertConfirmed(item, viewer.user, listed))
    elif not _is_underway(listed):  # Else this is the second half of a double click.
        raise PageOutdated
    notice = message("ecos opens a plan that reverts the work. It appears here, for your review and merge.")
    return FormNotice(notice, "/")


def _is_underway(listed: RevertList) -> bool:
    has_issues = any(row.reason is StayReason.BEING_REVERTED for row in listed.staying)
    return listed.refusal is RevertRefusal.UNDERWAY or (listed.refusal is RevertRefusal.NOTHING_LEFT and has_issues)


PAGES = (
    Page("/revert/{owner}/{repo}/{number:int}", message("Revert"), "review/revert.html", _show_revert, live=False),
)
