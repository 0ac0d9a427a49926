"""Previews and opens the master issue of a typed sentence or a pasted plan, for the terminal and the dashboard."""

import asyncio
from collections.abc import Collection
from copy import replace
from itertools import count

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.vocabulary import IssueId, RepoId, Visibility
from bot.features.agents.plan_files.arguments import TypedPlan, TypedPlanAnswer, TypedPlanConfirmed, TypedPlanPreview
from bot.features.agents.plan_files.master_issue import PlanFile, list_master_issues
from bot.features.agents.plan_files.open_work import require_work
from bot.features.agents.plan_files.placement import (
    Placement,
    build_typed_scope,
    convert_choice_refusal,
    place_typed_plan,
)
from bot.features.agents.plan_files.refusal import FileRefusalReason, FileRefused
from bot.features.agents.plan_files.service.starting import start_without_plan
from bot.features.agents.plan_files.service.surveys import resolve_typed_source, survey_placement
from bot.features.agents.plan_files.service.writing import write_master_issue
from bot.features.agents.plan_files.typed_text import build_typed_plan_text, clean_typed_text
from bot.features.agents.plan_files.unplanned import find_requested_issue, require_one_issue
from bot.features.agents.previews.asking import PreviewFailed
from bot.features.agents.split.choice.fetching import fetch_choice_facts
from bot.features.agents.split.choice.rule import ChoiceRefused, read_selectors
from bot.features.agents.split.choice.selectors import asks_for_users
from bot.features.agents.split.plan_header import lists_work
from bot.features.agents.split.planner_choice import has_planner
from bot.features.agents.split_drafts.facts import SPLITS
from bot.features.plans.drafts.table import list_open_drafts
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.record.draft import DraftPurpose
from bot.record.previews import CopySource
from bot.state.feature_tables.standing_back import require_not_standing_back
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.work.batches import has_batch_ended, list_unfinished_issues
from bot.work.endings import is_open

_REASONS_TO_ASK = (
    FileRefusalReason.NO_REPOSITORY,
    FileRefusalReason.UNKNOWN_REPOSITORY,
    FileRefusalReason.NO_MATCH,
    FileRefusalReason.UNKNOWN_LANGUAGE,
    FileRefusalReason.TOO_MANY_REPOSITORIES,
)


async def preview_typed_plan(calls: Calls, caller: Caller, typed: TypedPlan) -> TypedPlanAnswer:
    """Tell the operator what would be written, or why repositories must be named. Raises UserMistake."""
    try:
        _, preview = await prepare_typed_plan(calls, typed, caller.state.repositories, is_operator=True)
    except FileRefused as refusal:
        if refusal.reason not in _REASONS_TO_ASK:
            raise
        return TypedPlanAnswer(None, refusal.explanation)
    return TypedPlanAnswer(preview)


async def write_typed_plan(calls: Calls, caller: Caller, confirmed: TypedPlanConfirmed) -> str:
    """Open the issue that the operator has previewed, and return its name. Raises UserMistake or Outage."""
    typed = confirmed.plan
    if confirmed.preview.is_searched or confirmed.preview.look:  # The look has settled the repositories.
        typed = replace(typed, repositories=confirmed.preview.repositories)
    file, preview = await prepare_typed_plan(calls, typed, caller.state.repositories, is_operator=True, looks=False)
    if preview.terms != confirmed.preview.terms:
        raise FileRefused("", FileRefusalReason.CHANGED, "the repositories have changed meanwhile. Ask again")
    write = write_master_issue if file.is_plan else start_without_plan
    return str(caller.format_item_name(await write(calls, DASHBOARD_OPERATOR, file)))


async def prepare_typed_plan(
    calls: Calls, typed: TypedPlan, visible: Collection[RepoId], *, is_operator: bool, looks: bool = True
) -> tuple[PlanFile, TypedPlanPreview]:
    """Return the plan as it would be written, and its preview, for a person who sees the ``visible`` repositories.

    Without ``looks``, its script or copy is not tried. Raises UserMistake or Outage.
    """
    require_not_standing_back(calls.replica.state)
    text = await asyncio.to_thread(clean_typed_text, typed.text)
    plan = await asyncio.to_thread(build_typed_plan_text, text)
    source = resolve_typed_source(typed, build_typed_scope(typed, visible, calls.state, is_operator=is_operator))
    repositories = typed.repositories or (("all",) if source else ())
    placed = replace(typed, text=text, repositories=repositories)
    placement = await _place(calls, placed, visible, source, is_operator=is_operator)
    preview = None
    if looks and (source or typed.looks_first):
        placement, preview = await survey_placement(calls, typed, placement, source)
    state = calls.replica.state
    home = placement.repos[0]
    is_batch = not typed.is_plan and bool(placement.repos[1:] or typed.script or source)
    file = PlanFile(plan, "", home, None, None, given=placement.repos, is_plan=typed.is_plan or is_batch)
    is_planned = has_planner(calls.ports, typed.agent)
    issue_count = None
    if not typed.is_plan:
        require_one_issue(file)
    if file.is_plan:
        file, issue = _identify_plan(file, calls, visible, is_batch=is_batch)
        issue_count = await asyncio.to_thread(require_work, file, state, has_planner=is_planned or is_batch)
    else:
        issue = find_requested_issue(file, state, calls.ports.history.get_text)
    split = SPLITS.of(state).get(issue) if issue else None
    drafts = [*list_open_drafts(issue, state, DraftPurpose.SPLIT)] if issue else []
    unfinished = list_unfinished_issues(issue, state) if issue else []

    def list_names(repos: Collection[RepoId]) -> tuple[str, ...]:
        return tuple(str(state.repositories[repo].snapshot.name) for repo in repos)

    return file, TypedPlanPreview(
        title=plan.title,
        version=plan.version,
        repositories=list_names(placement.repos),
        without_issues=list_names(placement.without_issues),
        exposed=list_names(placement.exposed),
        passed_over=list_names(placement.passed_over),
        left_out=placement.choice.left_out,
        unmatched_exceptions=placement.choice.unmatched_exceptions,
        without_users=list_names(placement.choice.without_users),
        is_searched=placement.choice.is_searched,
        is_public=state.repositories[home].snapshot.visibility is Visibility.PUBLIC,
        has_planner=is_planned,
        is_plan=file.is_plan,
        is_batch=is_batch or (issue_count == 1 and bool(placement.repos[1:]) and not lists_work(plan.text)),
        is_one_issue=issue_count == 1,
        issue=str(get_issue_ref(state, issue)) if issue else None,
        draft=drafts[-1] if drafts else None,
        is_filed=split is not None and not split.undone,
        still_open=tuple(str(get_issue_ref(state, item)) for item in unfinished if item.repo in visible),
        look=preview,
    )


async def _place(
    calls: Calls, typed: TypedPlan, visible: Collection[RepoId], source: CopySource | None, *, is_operator: bool
) -> Placement:
    """Fetch what the choice of repositories needs, and place the plan by the state after that."""
    replica = calls.replica
    scope = build_typed_scope(typed, visible, replica.state, is_operator=is_operator)
    selectors = read_selectors(typed.repositories, typed.text, scope)
    if asks_for_users(selectors):
        await replica.catch_up_on_uses()
        scope = build_typed_scope(typed, visible, replica.state, is_operator=is_operator)
    try:
        facts = await fetch_choice_facts(selectors, scope, calls.ports.github.send, replica.freshness, calls)
    except ChoiceRefused as refusal:
        raise convert_choice_refusal(refusal) from refusal
    except PreviewFailed as failure:
        raise FileRefused("", FileRefusalReason.NOT_SEARCHED, str(failure)) from failure
    return place_typed_plan(
        typed, build_typed_scope(typed, visible, replica.state, is_operator=is_operator), facts, source
    )


def _identify_plan(
    file: PlanFile, calls: Calls, visible: Collection[RepoId], *, is_batch: bool
) -> tuple[PlanFile, IssueId | None]:
    """Return ``file`` with the number of its repetition, and its current master issue if it has one.

    The same words for the same repositories are the same plan, until its issue is closed or its batch has ended:
    "update the dependencies" is new work each month.
    """
    state = calls.replica.state
    issues = list_master_issues(state, calls.ports.history.get_text)
    item_by_key = {issue.mark.key: issue.item for issue in issues if issue.mark.version == file.plan.version}
    current = [
        item
        for item in item_by_key.values()
        if is_open(item, state) and item.repo in visible and not (is_batch and _is_past_occurrence(item, state))
    ]
    for repetition in count():
        file = replace(file, repetition=repetition)
        item = item_by_key.get(file.key)
        if item is None or (item in current and item.repo == file.target):
            break
    if item is None and is_batch:
        # "All" means other repositories once one is added or archived. None may get the same change twice.
        item = next((plan for plan in current if _is_at_work_in(plan, file.given, state)), None)
    return file, item


def _is_past_occurrence(plan: IssueId, state: State) -> bool:
    split = SPLITS.of(state).get(plan)
    if split is None or split.undone or any(list_open_drafts(plan, state, DraftPurpose.SPLIT)):
        return False
    return has_batch_ended(plan, state)


def _is_at_work_in(plan: IssueId, repos: Collection[RepoId], state: State) -> bool:
    return any(issue.repo in repos for issue in list_unfinished_issues(plan, state))
