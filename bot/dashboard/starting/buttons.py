"""Decides which of the buttons Track, Split, Run and Revert an issue offers, and records the choice of a shared run."""

from typing import TypedDict

from bot.api.caller import Caller, build_caller
from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import IssueId, Permission
from bot.dashboard.page import BotParts, Forbidden, Viewer
from bot.dashboard.runs.access import may_start_agents
from bot.dashboard.signals import build_draft_rows
from bot.dashboard.submitting import DECISION_TIMEOUT_SECONDS
from bot.dashboard.translation import message
from bot.features.agents.reverts.reverted_work import has_work_to_revert
from bot.features.agents.runs.service.requesting import (
    RunsWithOtherPlan,
    preselect_together,
    set_run_together,
)
from bot.features.plans.drafts.table import OPEN_DRAFTS, DraftProgress, compute_draft_progress, list_open_drafts
from bot.messaging.access import RepositoryAccess
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record.draft import DraftPurpose
from bot.state.feature_tables.shared_runs import get_stored_together_choice
from bot.system.tasks import wait_for
from bot.work.plan import is_finished_plan
from bot.work.runnable import is_plan
from bot.work.status import is_open_issue_in_served_repo


class StartButtons(TypedDict):
    """The buttons that a viewer gets for an issue, and the state of its split."""

    track: bool
    split: bool
    run: bool
    revert: bool
    together: bool | None
    """See :func:`get_together_choice`."""
    splitting: bool
    """Whether a draft is being written."""
    progress: DraftProgress | None
    proposal: str | None
    """The URL of a draft that waits."""
    may_approve: bool


async def get_together_choice(viewer: Viewer, item: IssueId) -> bool | None:
    """Tell whether a shared run is preselected for ``item``. Return None if the viewer has nothing to choose."""
    if await may_start_agents(viewer, item.repo):
        return preselect_together(item, viewer.audience.work)
    return None


async def act_as_operator(parts: BotParts) -> Caller:
    """Return a caller with the rights of the operator's terminal. It sees everything, so check the viewer's
    access first.
    """
    return await build_caller(OPERATOR_GRANT, parts.get_shared(_build_access), parts.calls.ports)


def _build_access(parts: BotParts) -> RepositoryAccess:
    return RepositoryAccess(lambda: parts.state, parts.calls.ports.github, parts.now)


async def offer_buttons(viewer: Viewer, item: IssueId, *, has_work_to_run: bool) -> StartButtons:
    """Return which of the buttons the viewer gets for ``item``, and the state of its split."""
    state = viewer.audience.state
    may_act = is_open_issue_in_served_repo(item, state) and await viewer.has_permission(Permission.TRIAGE, item.repo)
    may_write = await viewer.has_permission(Permission.WRITE, item.repo)
    splits = [*list_open_drafts(item, state, DraftPurpose.SPLIT)]
    proposed = [row.draft for row in build_draft_rows(item, viewer) if row.draft in splits]
    unwritten = [OPEN_DRAFTS.of(state)[name] for name in splits if OPEN_DRAFTS.of(state)[name].body is None]
    is_splitting = bool(unwritten)
    is_finished = is_finished_plan(item, viewer.audience.work)
    has_parts = is_plan(item, viewer.audience.work)
    return {
        "track": may_act and item not in viewer.audience.work.masters,
        "split": may_act and not (proposed or is_splitting or is_finished),
        "run": has_work_to_run and await may_start_agents(viewer, item.repo),
        "revert": may_write and has_work_to_revert(item, viewer.audience.work),
        "together": await get_together_choice(viewer, item) if has_parts else None,
        "splitting": is_splitting,
        "progress": compute_draft_progress(unwritten[0]) if unwritten else None,
        "proposal": f"/drafts/{proposed[0]}" if proposed else None,
        "may_approve": may_write,
    }


async def record_together_choice(plan: IssueId, viewer: Viewer, parts: BotParts, *, together: bool) -> None:
    """Record whether the issues of ``plan`` run together, if that choice has changed. Raises Outage.

    Call it before any of the issues is requested.
    """
    assert viewer.user is not None
    if together == get_stored_together_choice(plan, parts.state):
        return
    if not await may_start_agents(viewer, plan.repo):
        raise Forbidden(message("Only the person who runs ecos may start agents."))
    operator = await act_as_operator(parts)
    try:
        await wait_for(set_run_together(parts.calls, operator, plan, viewer.user, together), DECISION_TIMEOUT_SECONDS)
    except RunsWithOtherPlan:
        # The refusal names that plan, which the viewer may not see.
        raise UserMistake(
            message(
                "Some of its issues already share pull requests with another plan. "
                "End that first, with ecos run PLAN --no-together."
            )
        ) from None
    except TimeoutError:
        raise Outage("a form is not decided yet") from None
