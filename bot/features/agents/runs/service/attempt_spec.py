"""Describes the spec that a runner gets: its issue, its dependencies, and what its attempt may use."""

from msgspec.structs import replace as replace_struct

from bot.api.caller import Caller
from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.bookings.limits import build_budget
from bot.features.agents.runs.fallbacks import has_fallback
from bot.features.agents.runs.service.pushed_commits import list_commits_to_judge
from bot.features.agents.runs.service.questions import get_item_language
from bot.features.agents.runs.service.shared_run_selection import describe_shared_run
from bot.features.agents.runs.service.units import compute_remaining
from bot.findings.foreign_commits import list_runner_commits
from bot.findings.of_commits import list_commits_to_restore
from bot.findings.stored import read_proof
from bot.record.reverts import RevertTask
from bot.runner_api import runs as types
from bot.state.feature_tables.attempts import AGENT_RUNS, Run
from bot.state.feature_tables.bookings import MICROS_PER_DOLLAR, AttemptBooking
from bot.state.feature_tables.drops import DropStage, list_dropped_bases, list_pending_drops
from bot.state.feature_tables.holds import QUESTIONS
from bot.state.feature_tables.kept_workflows import find_approved_workflows
from bot.state.feature_tables.merge_tests import list_finished_tests
from bot.state.feature_tables.pending_pushes import PENDING_PUSHES
from bot.state.feature_tables.pin_test_installs import has_failed_with_pins
from bot.state.feature_tables.removed_work import REMOVED_WORK
from bot.state.feature_tables.repair_causes import is_repair_for_whole_pull
from bot.state.feature_tables.reverts import find_revert_task
from bot.state.feature_tables.run_requests import find_copy_task
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS, find_joined_pull
from bot.state.model import State
from bot.state.visibility import may_readers_know, may_show_code
from bot.text.consent import agrees_to_overwrite
from bot.work.requests import find_recurring_change_of_occurrence
from bot.work.shared_runs import list_unmerged_prerequisites

MAX_DEPENDENCIES_PER_ATTEMPT = 20


async def build_attempt_spec(
    caller: Caller, item: IssueId, pull: IssueId | None, branch: str | None
) -> types.AttemptSpec:
    """Describe the spec for ``item``, without the fields that the log decides.

    A waived dependency is left out, because it would hold back the pull request.
    """
    row = await caller.describe_item(item)
    work = caller.build_work_model()
    state = caller.state
    name = str(caller.format_item_name(item))
    unmerged_basis = [
        issue
        for issue in list_unmerged_prerequisites(item, work)
        if issue.repo != item.repo and issue in SHARED_RUN_MEMBERS.of(state)
    ]
    met_dependencies = [
        dependency.item
        for dependency in work.find_direct_dependencies(item)
        if not dependency.sequence and work.is_dependency_met(item, dependency)
    ]
    dependency_names = (
        str(caller.format_item_name(blocker))
        for blocker in (*unmerged_basis, *met_dependencies)
        if may_readers_know(state, blocker.repo, item.repo)
    )
    return types.AttemptSpec(
        item=name,
        repository=name.partition("#")[0],
        number=item.number,
        title=row["title"] or "",
        url=row.get("url", ""),
        language=get_item_language(caller, item).value,
        attempt=0,
        pull_request=pull.number if pull else None,
        branch=branch,
        depends_on=tuple(dependency_names)[:MAX_DEPENDENCIES_PER_ATTEMPT],
    )


def add_attempt_to_spec(
    caller: Caller, state: State, spec: types.AttemptSpec, booking: AttemptBooking
) -> types.AttemptSpec | None:
    """Return ``spec`` with the number, token, use and allowance of its attempt, or None if the agent run is gone."""
    if (run := AGENT_RUNS.of(state).get(booking.item)) is None:
        return None
    attempt = run.attempts[-1]
    budget = build_budget(attempt.profile, state, booking.seen, booking.declared)
    run_after_failure = replace(run, used=run.used + booking.usage)
    member = SHARED_RUN_MEMBERS.of(state).get(booking.item)
    judged = list_commits_to_judge(spec, booking.item, caller)
    approved = find_approved_workflows(booking.item, state)
    pull = IssueId(booking.item.repo, spec.pull_request) if spec.pull_request else None
    return replace_struct(
        spec,
        judged_commits=judged,
        weakening_commits=tuple(list_commits_to_restore(judged)),
        joint=describe_shared_run(caller, booking.item, member.plan) if member else None,
        dropped=_name_dropped_bases(caller, booking.item),
        issue_to_revert=_find_issue_to_revert(booking.item, state) if booking.is_repair else None,
        repairs_whole_pull=booking.is_repair and is_repair_for_whole_pull(booking.item, state),
        commits_before_plan=_list_commits_before_plan(caller, state, spec, booking.item),
        tries_pins=bool(pull and has_failed_with_pins(pull, state)),
        runner_commits=tuple(sorted(list_runner_commits(pull, state))) if pull else (),
        replaceable_heads=_list_replaceable_heads(caller, booking.item),
        approved_workflows=approved.diff.digest if approved else "",
        is_redone=not booking.is_repair and booking.item in REMOVED_WORK.of(state),
        earlier_push=_describe_earlier_push(caller, booking),
        attempt=attempt.number,
        counted_attempt=0 if booking.is_repair else run.used.attempts + 1,
        repair_number=run.total.repairs + 1 if booking.is_repair else 0,
        token=booking.token,
        seconds=booking.time / 1000,
        dollars=None if booking.time and booking.cost is None else (booking.cost or 0) / MICROS_PER_DOLLAR,
        seconds_left=compute_remaining(booking.most_time, booking.time, 1000),
        dollars_left=compute_remaining(booking.most_cost, booking.cost, MICROS_PER_DOLLAR),
        needs_repair=attempt.repairs,
        is_last=budget.find_need_for_person(run_after_failure, is_repair=booking.is_repair) is not None,
        has_fallback=has_fallback(booking, state, booking.seen),
        fallback=attempt.profile if attempt.profile in run.chain[1:] else "",
        taken_over=_describe_hand_over(run),
        is_last_today=not budget.has_attempts_left_today,
        copy=_describe_copy(caller, state, booking.item),
        revert=_describe_revert(state, booking.item),
    )


def _describe_revert(state: State, issue: IssueId) -> RevertTask | None:
    """Describe what ``issue`` takes back. The work's issues may be in repositories that the runner does not see."""
    task = find_revert_task(issue, state)
    return replace(task, issues=()) if task else None


def _describe_copy(caller: Caller, state: State, issue: IssueId) -> types.CopySpec | None:
    """Describe the copy of ``issue``, if runner and readers may still see its source. A resumed attempt may not."""
    task = find_copy_task(issue, state)
    if task is None or task.source.repo not in caller.sees or not may_show_code(state, task.source.repo, issue.repo):
        return None
    repeated = find_recurring_change_of_occurrence(issue, state)
    # Only a repetition keeps to the path. One whose order has ended has no approval to go by.
    approved_at = repeated[1].given_at if repeated else (0 if task.source.keeps_to_path else None)
    name = str(state.repositories[task.source.repo].snapshot.name)
    return types.CopySpec(repository=name, task=task, approved_at=approved_at)


def _describe_hand_over(run: Run) -> tuple[str, str] | None:
    match run.attempts:
        case [*_, before, running] if before.profile != running.profile and before.profile in run.chain:
            return before.profile, before.ending or ""
        case _:
            return None


def _list_commits_before_plan(
    caller: Caller, state: State, spec: types.AttemptSpec, issue: IssueId
) -> tuple[tuple[int, str], ...]:
    """List the commits against which the last test of the merge has failed, if it has."""
    tests = list_finished_tests(IssueId(issue.repo, spec.pull_request), state) if spec.pull_request else []
    return tuple(row for test in tests[-1:] for row in test.commits_before_plan if row[0] in caller.sees)


def _describe_earlier_push(caller: Caller, booking: AttemptBooking) -> types.EarlierPush | None:
    push = PENDING_PUSHES.of(caller.state).get(booking.item)
    pushed = push.pushed if push else None
    if pushed is None or pushed.is_repair != booking.is_repair:
        return None
    summary = caller.get_stored_text(pushed.summary) if pushed.summary else None
    return types.EarlierPush(
        commit=pushed.commit,
        summary=summary or "",
        broke_off=pushed.broke_off,
        proof=read_proof(pushed, caller.get_stored_text),
    )


def _name_dropped_bases(caller: Caller, issue: IssueId) -> tuple[str, ...]:
    """Name what ``issue`` and its shared pull request go on without, as far as their readers may know of it."""
    state = caller.state
    items = filter(None, (issue, find_joined_pull(issue, state)))
    bases = {basis for item in items for basis in list_dropped_bases(item, state)}
    known = (basis for basis in sorted(bases) if may_readers_know(state, basis.repo, issue.repo))
    return tuple(str(name) for name in map(caller.format_item_name, known) if name)


def _find_issue_to_revert(issue: IssueId, state: State) -> int | None:
    """Return the number of a dropped issue whose revert conflicts in the shared pull request of ``issue``."""
    pull = find_joined_pull(issue, state)
    drops = list_pending_drops(pull, state) if pull else {}
    return next((dropped.number for dropped, drop in drops.items() if drop.stage is DropStage.CONFLICT), None)


def _list_replaceable_heads(caller: Caller, item: IssueId) -> tuple[str, ...]:
    """List the commits up to which a person has agreed that the script of ``item`` overwrites all work."""
    return tuple(
        question.foreign_head
        for question in QUESTIONS.of(caller.state).get(item, ())
        if question.foreign_head
        and question.answer
        and agrees_to_overwrite(caller.get_stored_text(question.answer.text) or "")
    )
