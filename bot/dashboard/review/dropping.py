"""The page that says what dropping an issue does, and the form that confirms it."""

from collections.abc import Sequence
from copy import replace
from dataclasses import dataclass
from hashlib import sha256

from bot.basics.vocabulary import IssueId, RepoId
from bot.dashboard.operation import Operation
from bot.dashboard.page import Forbidden, FormNotice, Page, Request, Viewer
from bot.dashboard.submitting import PageOutdated, find_item_by_path, format_item_path, submit_for_decision
from bot.dashboard.translation import message
from bot.features.agents.runs.drops.effects import fetch_drop_effects
from bot.features.agents.runs.drops.facts import DropCalled, DropEffects
from bot.features.agents.runs.drops.plan_effects import check_rights
from bot.features.agents.runs.drops.texts import describe_effects
from bot.features.oversight.review.data import NamedItem
from bot.state.feature_tables.drops import DROPS

_NO_ACCESS = message("To drop an issue, you need write access to its repository.")


@dataclass(frozen=True, kw_only=True)
class DropQuestion:
    item: NamedItem
    review: str
    """The review to return to, as ``OWNER/REPO/NUMBER``."""
    sentences: list[str]
    version: str | None
    """Identifies the effects that are shown. It is None if the drop is refused."""


async def _fetch_effects(issue: IssueId, viewer: Viewer, request: Request) -> DropEffects:
    async def list_writable(repos: Sequence[RepoId]) -> list[RepoId]:
        visible = (repo for repo in repos if repo in viewer.sees)
        return [repo for repo in visible if (await viewer.role(repo)).is_at_least(Operation.DROP.permission)]

    # This is the whole state, since work that the viewer cannot see must be tested again too.
    state = request.parts.state
    effects = await fetch_drop_effects(issue, state, request.parts.calls.ports.github.send, viewer.sees.__contains__)
    return await check_rights(effects, state, list_writable)


def _describe_effects(effects: DropEffects, viewer: Viewer) -> list[str]:
    audience = viewer.audience
    items = audience.state.items
    visible = replace(
        effects,
        pull=effects.pull if effects.pull and effects.pull.repo in viewer.sees else None,
        built_on_it=tuple(item for item in effects.built_on_it if item in items),
        waiting_for_it=tuple(item for item in effects.waiting_for_it if item in items),
    )
    return [*map(str, describe_effects(visible, audience, audience.state.policy.language))]


def _compute_version(sentences: list[str]) -> str:
    return sha256(ascii(sentences).encode()).hexdigest()[:16]


async def _show_drop(viewer: Viewer, request: Request) -> DropQuestion:
    issue = viewer.find_item(**request.path)
    path = request.query.get("review")
    review = find_item_by_path(viewer, path) if path else issue
    sentences = [_NO_ACCESS]
    version = None
    if await viewer.has_permission(Operation.DROP.permission, issue.repo):
        effects = await _fetch_effects(issue, viewer, request)
        sentences = _describe_effects(effects, viewer)
        version = None if effects.is_refused else _compute_version(sentences)
    return DropQuestion(
        item=viewer.describe_item(issue),
        review=format_item_path(viewer, review),
        sentences=sentences,
        version=version,
    )


async def handle_drop(viewer: Viewer, request: Request) -> FormNotice:
    """Drop the form's issue, unless that now has other effects than its page showed."""
    assert viewer.user is not None
    issue = find_item_by_path(viewer, request.form.get("item", ""))
    review = find_item_by_path(viewer, request.form.get("review", ""))
    if not (await viewer.role(issue.repo)).is_at_least(Operation.DROP.permission):
        raise Forbidden(_NO_ACCESS)
    effects = await _fetch_effects(issue, viewer, request)
    version = _compute_version(_describe_effects(effects, viewer))
    if not effects.is_refused and version == request.form.get("version"):
        await submit_for_decision(request.parts, DropCalled(issue, viewer.user, effects))
    elif issue not in DROPS.of(request.parts.state):  # Else this is the second half of a double click.
        raise PageOutdated
    notice = message("The issue is dropped. Its pull request is not merged while it has that work.")
    if (drop := DROPS.of(request.parts.state).get(issue)) and drop.plan:
        notice = message("The plan is dropped. ecos closes its issues and pull requests.")
    return FormNotice(notice, f"/review/{format_item_path(viewer, review)}")


PAGES = (Page("/drop/{owner}/{repo}/{number:int}", message("Drop"), "review/drop.html", _show_drop, live=False),)
