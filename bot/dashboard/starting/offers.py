"""Which of the buttons Track, Split and Run an issue or a plan offers, for ``issue/starting.html``."""

from dataclasses import asdict

from bot.api.caller import Caller, caller_of
from bot.dashboard.page import Data, Parts, Viewer
from bot.dashboard.signals import drafts
from bot.features.claims.runs.service.requesting import is_plan, list_issues_to_run
from bot.features.drafts.table import OPEN_DRAFTS, compute_draft_progress, list_open_drafts
from bot.messaging.access import Access
from bot.messaging.tokens import OPERATOR
from bot.record.draft import DraftPurpose
from bot.state.feature_tables.joint_runs import has_active_joint_run
from bot.state.feature_tables.run_requests import is_run_requested
from bot.vocabulary import IssueId, Permission, RepoId
from bot.work.reasons import Status
from bot.work.status import Work, is_workable


def list_issues_to_request(item: IssueId, work: Work) -> list[IssueId]:
    """List the issues that Run on ``item`` is for: nobody has taken, held or requested them."""
    return [
        issue
        for issue in list_issues_to_run(item, work)
        if work.get_status(issue) in (Status.READY, Status.BLOCKED)
        and not is_run_requested(issue, "", work.state)
    ]


async def may_run(viewer: Viewer, repo: RepoId) -> bool:
    """Run starts programs on the operator's machine, so no role on GitHub is enough."""
    return viewer.operates and await viewer.may(Permission.TRIAGE, repo)


async def offer_together(viewer: Viewer, item: IssueId) -> bool | None:
    """Tell whether the plan ``item`` runs together. Return ``None`` if it is no plan, or the viewer may not choose."""
    if is_plan(item, viewer.audience.work) and await may_run(viewer, item.repo):
        return has_active_joint_run(item, viewer.audience.state)
    return None


async def act_as_operator(parts: Parts) -> Caller:
    """Return the caller that the terminal is. It sees everything: check the viewer's rights first."""
    return await caller_of(OPERATOR, parts.kept(_build_access), parts.calls.ports)


def _build_access(parts: Parts) -> Access:
    return Access(lambda: parts.state, parts.calls.ports.github, parts.now)


async def offer_buttons(viewer: Viewer, item: IssueId, *, has_work_to_run: bool) -> Data:
    """``splitting``: a proposal is being written, with ``progress``. ``proposal``: the page of one that waits.

    ``together``: see :func:`offer_together`.
    """
    state = viewer.audience.state
    may_act = is_workable(item, state) and await viewer.may(Permission.TRIAGE, item.repo)
    splits = [*list_open_drafts(item, state, DraftPurpose.SPLIT)]
    shown = [row["draft"] for row in drafts(item, viewer) if row["draft"] in splits]
    unwritten = [
        OPEN_DRAFTS.of(state)[name] for name in splits if OPEN_DRAFTS.of(state)[name].body is None
    ]
    is_splitting = bool(unwritten)
    return {
        "track": may_act and item not in viewer.audience.work.masters,
        "split": may_act and not (shown or is_splitting),
        "run": has_work_to_run and await may_run(viewer, item.repo),
        "together": await offer_together(viewer, item),
        "splitting": is_splitting,
        "progress": asdict(compute_draft_progress(unwritten[0])) if unwritten else None,
        "proposal": f"/drafts/{shown[0]}" if shown else None,
    }
