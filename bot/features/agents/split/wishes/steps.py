"""Works out the next step of a wish from the whole state. Pure."""

from collections.abc import Container, Sequence

from bot.basics.record import replace
from bot.basics.vocabulary import OPERATOR, IssueId, ItemState, RepoId
from bot.features.agents.proposals.facts import SPLITS
from bot.features.agents.repairs.script_reruns import can_rerun_script
from bot.features.agents.split.wishes.inbounds import Handover, WishAdvanced
from bot.features.plans.drafts.table import OPEN_DRAFTS, list_open_drafts
from bot.record.draft import DraftPurpose
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.comment_receipts import list_handed_versions, map_delivered_versions, name_wish_version
from bot.state.feature_tables.joint_runs import has_state
from bot.state.feature_tables.reverts import REVERT_ISSUES
from bot.state.feature_tables.run_requests import RUN_REQUESTS, RunRequest, find_script
from bot.state.feature_tables.wishes import Wish, WishStage
from bot.state.model import State
from bot.work.wishes import find_pull_for_wish, list_open_issues


def is_planner_busy(plan: IssueId, state: State) -> bool:
    """Return whether a split of ``plan`` is being written."""
    drafts = OPEN_DRAFTS.of(state)
    return any(drafts[name].body is None for name in list_open_drafts(plan, state, DraftPurpose.SPLIT))


def choose_run_request(plan: IssueId, wish: Wish, state: State) -> RunRequest | None:
    """Return the request that gives new issues to the plan's profile, or None if no runner has work of ``plan``."""
    issues = list_open_issues(plan, state)
    if requests := [*filter(None, map(RUN_REQUESTS.of(state).get, issues))]:
        latest = max(requests, key=lambda request: request.at)
        return RunRequest(latest.by, latest.profile)
    runs = filter(None, map(AGENT_RUNS.of(state).get, issues))
    return next((RunRequest(wish.by, run.attempts[0].profile) for run in runs if run.attempts), None)


def choose_earlier_planner(plan: IssueId, wish: Wish, state: State) -> str:
    """Return the profile that has split ``plan`` with ``--agent``, if the maker of ``wish`` may start it.

    The operator may. So may others if it has worked on the plan, since their repairs start it anyway.
    """
    split = SPLITS.of(state).get(plan)
    runs = filter(None, map(AGENT_RUNS.of(state).get, list_open_issues(plan, state)))
    at_work = {attempt.profile for run in runs for attempt in run.attempts}
    return split.agent if split and (wish.by.id == OPERATOR or split.agent in at_work) else ""


def list_default_recipients(plan: IssueId, state: State) -> list[IssueId]:
    """List who gets a wish if no planner chooses: each pull request, and each issue that has none yet."""
    if not has_state(plan, ItemState.OPEN, state):
        return []
    issues = list_open_issues(plan, state, with_hidden=True)
    return sorted({find_pull_for_wish(issue, state) or issue for issue in issues})


def address_wish(wish: Wish, concerned: Sequence[IssueId], permitted: Container[RepoId], state: State) -> Wish:
    """Return ``wish`` with those of ``concerned`` as recipients that are in a ``permitted`` repository."""
    recipients = tuple(item for item in concerned if item.repo in permitted)
    unbegun = tuple(
        item
        for item in recipients
        if not (item in AGENT_RUNS.of(state) or item in CLAIMS.of(state) or find_pull_for_wish(item, state))
        if item not in REVERT_ISSUES.of(state)  # Its first attempt reads nothing.
    )
    missed = tuple(item for item in concerned if item not in recipients)
    return replace(wish, recipients=recipients, pending=recipients, unbegun=unbegun, missed=missed)


def hand_over(plan: IssueId, before: Wish, wish: Wish, state: State) -> WishAdvanced:
    """Return the step from ``before`` to ``wish``, in which each recipient that has a pull request by now gets it.

    So does an issue whose script has stopped before its pull request. One whose agent has read it needs no repair.
    """
    pending = []
    missed = [*wish.missed]
    unbegun = [*wish.unbegun]
    handovers = []
    version = name_wish_version(wish)
    for item in wish.pending:
        if not has_state(item, ItemState.OPEN, state):
            missed.append(item)
        elif (pull := find_pull_for_wish(item, state)) is None:
            if can_rerun_script(item, state) and item not in wish.unbegun:
                handovers.append(Handover(item, item))
                if item in REVERT_ISSUES.of(state):  # It goes to an agent, who is yet to read the wish.
                    pending.append(item)
            else:
                pending.append(item)
        elif item in wish.unbegun:
            continue
        elif version in map_delivered_versions(item, state) and not find_script(item, state):
            unbegun.append(item)
        elif _is_in_running_attempt(version, item, state):  # ecos may see its pull request before its end.
            pending.append(item)
        else:
            handovers.append(Handover(item, pull))
    after = replace(wish, pending=tuple(pending), unbegun=tuple(unbegun), missed=tuple(missed))
    return WishAdvanced(plan, before, after, tuple(handovers))


def _is_in_running_attempt(version: str, issue: IssueId, state: State) -> bool:
    run = AGENT_RUNS.of(state).get(issue)
    return run is not None and run.is_running and version in list_handed_versions(issue, run.attempts[-1].token, state)


def find_stage_after_draft(plan: IssueId, wish: Wish, state: State) -> WishStage:
    """Return the stage of ``wish``, given that its split may have ended."""
    if wish.stage is WishStage.PLANNING and wish.draft not in OPEN_DRAFTS.of(state):
        return WishStage.UNANSWERED
    split = SPLITS.of(state).get(plan)
    is_approved = split is not None and split.draft == wish.draft
    may_be_open = not is_approved and any(list_open_drafts(plan, state, DraftPurpose.SPLIT))
    if wish.stage is not WishStage.PROPOSED or may_be_open:
        return wish.stage
    if split is None or split.at < wish.at:
        return WishStage.UNANSWERED
    return wish.stage if split.underway else WishStage.FILED
