"""Implements ``runs.list``, which lists the profiles with their limits and use, and the agent runs of open issues."""

from collections.abc import Iterable, Iterator

from bot.api.caller import Caller
from bot.basics.errors import UserMistake
from bot.basics.vocabulary import DAY, IssueId
from bot.features.agents.runs.bookings.limits import ProfileBudget, build_budget
from bot.features.agents.runs.service.known_runners import KnownRunners
from bot.features.agents.runs.service.obstacle_texts import explain_pause_or_fault
from bot.features.agents.runs.service.reports import ReportStore
from bot.features.agents.runs.service.units import convert_settings_to_limits
from bot.messaging.events.formats import format_timestamp
from bot.messaging.tokens import OPERATOR_GRANT
from bot.runner_api import run_listing
from bot.state.feature_tables.accounts import PROFILE_ACCOUNTS, find_booking, find_job_booking
from bot.state.feature_tables.attempts import AGENT_RUNS, AgentAttempt, Run, find_intervention_reason
from bot.state.feature_tables.bookings import MICROS_PER_DOLLAR, Usage
from bot.state.feature_tables.pull_tests import is_run_with_token
from bot.work.status import is_open_in_served_repo


def build_listing(
    caller: Caller, params: run_listing.List, runners: KnownRunners, reports: ReportStore, can_go_on: bool
) -> run_listing.RunListing:
    """Return the profiles and agent runs that the caller may see, and the workspaces whose issue has ended.

    An agent sees only its own profile and runs. An issue that was stopped before any attempt belongs to no
    profile.
    """
    state = caller.state
    agent_runs = AGENT_RUNS.of(caller.state)
    refused_names = (client.name for client in runners.list_refused())
    profile_names = (
        sorted({*PROFILE_ACCOUNTS.of(state), *runners.declared_limits, *refused_names})
        if caller.grant == OPERATOR_GRANT
        else [caller.holder.agent]
    )
    run_rows = (
        _build_run_row(caller, item, run, reports)
        for item in sorted(item for item in agent_runs if is_open_in_served_repo(item, state))
        if item.repo in caller.sees and (run := agent_runs[item])
        if (run.attempts[-1].profile in profile_names if run.attempts else find_intervention_reason(item, state))
    )
    ended_workspaces = (name for name in params.workspaces if _has_issue_ended(caller, name))
    profile_rows = tuple(build_profile_row(caller, name, runners) for name in profile_names)
    return run_listing.RunListing(profile_rows, (*run_rows,), (*ended_workspaces,), can_go_on=can_go_on)


def _has_issue_ended(caller: Caller, name: str) -> bool:
    try:
        return not is_open_in_served_repo(caller.resolve_item(name), caller.state)
    except UserMistake:  # deleted or hidden
        return True


def build_profile_row(caller: Caller, name: str, runners: KnownRunners) -> run_listing.ProfileRow:
    declared = runners.declared_limits.get(name)
    budget = build_budget(name, caller.state, caller.ports.now(), declared)
    pause = budget.pause
    running = budget.account.running
    today = budget.used_today
    reached_limit = budget.exhausted_daily_limit
    refusal = next((client.explain_refusal() for client in runners.list_refused() if client.name == name), "")
    return run_listing.ProfileRow(
        name=name,
        limits=convert_settings_to_limits(budget.limits),
        running=len(running),
        is_planning=any(job.reviewed_plan is None for job in budget.account.jobs),
        paused=str(pause.cause or "paused") if pause else None,
        paused_until=format_timestamp(pause.until) if pause and pause.until else None,
        attempts=today.attempts + len(running),
        seconds=(today.time + sum(booking.time for booking in running)) / 1000,
        dollars=(today.cost + sum(booking.cost or 0 for booking in running)) / MICROS_PER_DOLLAR,
        is_asking=runners.is_asking(name, budget.now),
        reached_daily_limit=reached_limit.value if reached_limit else None,
        assumed_dollars=_sum_assumed_dollars(_list_attempts_ended_today(budget), today),
        reviewing=len(budget.running_reviews),
        reviewing_own=sum(booking.review in budget.running_reviews for booking in running),
        review_seconds=today.review_time / 1000,
        review_dollars=today.review_cost / MICROS_PER_DOLLAR,
        has_token=is_run_with_token(name, caller.state),
        obstacle=explain_pause_or_fault(budget, caller.build_work_model()),
        refusal=refusal,
        jobs=tuple(_list_running_jobs(caller, name)),
    )


def _list_running_jobs(caller: Caller, profile: str) -> Iterator[run_listing.RunningJob]:
    for lease in caller.ports.job_board.leases.values():
        # A job with a booking has an agent, and counts as a review or as planning.
        if lease.taker.agent == profile and not (lease.is_lost or find_job_booking(lease.token, caller.state)):
            item = lease.job.item
            name = str(caller.format_item_name(item)) if item and item.repo in caller.sees else ""
            yield run_listing.RunningJob(kind=lease.job.kind, item=name)


def _list_attempts_ended_today(budget: ProfileBudget) -> list[AgentAttempt]:
    return [
        attempt
        for run in AGENT_RUNS.of(budget.state).values()
        for attempt in run.attempts
        if attempt.profile == budget.profile and (attempt.ended or 0) // DAY == budget.now // DAY
    ]


def _sum_assumed_dollars(attempts: Iterable[AgentAttempt], use: Usage) -> float:
    """Return what was charged for those of ``attempts``, and the reviews in ``use``, whose agent reported no cost."""
    for_attempts = sum(attempt.cost or 0 for attempt in attempts if attempt.estimated)
    return (for_attempts + use.assumed_review_cost) / MICROS_PER_DOLLAR


def _build_run_row(caller: Caller, item: IssueId, run: Run, reports: ReportStore) -> run_listing.RunRow:
    last_attempt = run.attempts[-1] if run.attempts else None
    need = find_intervention_reason(item, caller.state)
    booking = find_booking(last_attempt.profile, last_attempt.token, caller.state) if last_attempt else None
    total = run.total + booking.usage if booking else run.total
    if booking and booking.review:
        total += booking.review.usage
    visible_pull = run.pull if run.pull and run.pull.repo in caller.sees else None
    return run_listing.RunRow(
        item=str(caller.format_item_name(item)),
        profile=last_attempt.profile if last_attempt else "",
        slot=booking.slot if booking else None,
        attempts=total.attempts,
        repairs=total.repairs,
        seconds=total.time / 1000,
        dollars=total.cost / MICROS_PER_DOLLAR,
        ending=last_attempt.ending if last_attempt else None,
        needs=need.value if need else None,
        pull_request=str(caller.format_item_name(visible_pull)) if visible_pull else None,
        assumed_dollars=_sum_assumed_dollars(run.attempts, total),
        review_seconds=total.review_time / 1000,
        review_dollars=total.review_cost / MICROS_PER_DOLLAR,
        activity=reports.get_activity(item, booking.token) if booking else None,
        last_attempt=last_attempt.number if last_attempt else 0,
    )
