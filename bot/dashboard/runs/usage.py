"""Adds up the time and cost of an issue's agents, including what the running one has used so far."""

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, Permission
from bot.dashboard.page import BotParts, Viewer
from bot.dashboard.runs.rows import UsageRow
from bot.state.feature_tables.accounts import find_booking
from bot.state.feature_tables.attempts import AgentAttempt, Run
from bot.state.feature_tables.bookings import MICROS_PER_DOLLAR, AttemptBooking, Usage


def sum_usage(run: Run, parts: BotParts) -> Usage:
    if not run.is_running:
        return run.total
    running = add_live_usage(run.attempts[-1], parts)
    return run.total + Usage(time=running.time, cost=running.cost or 0)


def describe_reviews(use: Usage, *, with_cost: bool) -> UsageRow | None:
    """Describe the part of ``use`` that went into reviews, if any did."""
    if not use.review_time:
        return None
    return UsageRow(
        seconds=use.review_time // 1000,
        dollars=use.review_cost / MICROS_PER_DOLLAR if with_cost else None,
        estimated=with_cost and use.assumed_review_cost > 0,
    )


async def may_see_cost(viewer: Viewer, item: IssueId) -> bool:
    return viewer.operator or await viewer.has_permission(Permission.WRITE, item.repo)


def add_live_usage(attempt: AgentAttempt, parts: BotParts) -> AgentAttempt:
    """Return ``attempt`` with its time and cost so far if it is still running, and else unchanged."""
    if attempt.ending or not (booking := find_booking(attempt.profile, attempt.token, parts.state)):
        return attempt
    booking = apply_latest_report(booking, parts)
    return replace(attempt, time=booking.time, cost=booking.cost)


def apply_latest_report(booking: AttemptBooking, parts: BotParts) -> AttemptBooking:
    """Return ``booking`` with the time and cost of the runner's latest report. The log has only some of the reports."""
    report = parts.reports.get(booking.item)
    if report and report.token == booking.token and report.time >= booking.time:
        return replace(booking, time=report.time, cost=report.cost)
    return booking
