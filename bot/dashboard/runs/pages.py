"""The pages that show the agent runs of ``ecos run``, its profiles, and one run with its attempts and output.

The cost is for those who may write in the issue's repository. ``runs/access.py`` says who gets the output.
"""

from collections.abc import Iterable
from typing import TypedDict

from bot.basics.vocabulary import IssueId, Permission
from bot.dashboard.hidden_characters import reveal_hidden_characters
from bot.dashboard.page import BotParts, NotFound, Page, Request, Viewer, format_iso_time
from bot.dashboard.paging import PagedRows, paginate, replace_rows
from bot.dashboard.questions import describe_open_question
from bot.dashboard.runs.access import can_see_profile, is_profile_owner, list_profile_repositories, may_read_transcript
from bot.dashboard.runs.activities import describe_run_activity, list_job_rows
from bot.dashboard.runs.rows import AttemptRow, DailyUsageRow, ProfileRow, ProgramRow, RunDetails, RunRow, RunState
from bot.dashboard.runs.transcript import TRANSCRIPT_PAGE
from bot.dashboard.runs.usage import add_live_usage, apply_latest_report, describe_reviews, may_see_cost, sum_usage
from bot.dashboard.submitting import format_item_path
from bot.dashboard.translation import message
from bot.features.agents.claims.rules import identify_wait_for_person
from bot.features.agents.runs.bookings.limits import build_budget, list_running_bookings
from bot.features.agents.runs.comment.feature import TEXTS, name_attempt_ending
from bot.features.oversight.review.data import NamedItem
from bot.features.oversight.review.issue_review import name_item
from bot.record.policy import Agent
from bot.state.feature_tables.accounts import PROFILE_ACCOUNTS
from bot.state.feature_tables.agents import find_agent_by_name
from bot.state.feature_tables.attempts import (
    AGENT_RUNS,
    AgentAttempt,
    InterventionReason,
    Run,
    find_intervention_reason,
)
from bot.state.feature_tables.bookings import MICROS_PER_DOLLAR, Usage
from bot.state.feature_tables.holds import find_open_question, find_unsettled_question
from bot.work.reasons import WorkStatus
from bot.work.status import is_open_in_served_repo

MAX_RUNNING_ROWS = 100


class RunsPage(TypedDict):
    running: PagedRows[RunRow]
    waiting: PagedRows[RunRow]
    continuing: PagedRows[RunRow]
    ended: PagedRows[RunRow]
    profiles: list[ProfileRow]
    jobs: list[ProgramRow]


class RunPage(TypedDict):
    run: RunRow
    attempts: list[AttemptRow]
    output: str | None
    """None if the viewer may not read it."""
    jobs: list[ProgramRow]


async def list_running_agents(viewer: Viewer, parts: BotParts) -> list[RunRow]:
    """Return the rows of the agents that are at work, the oldest first, for the template macro ``runs``."""
    return await build_run_rows(viewer, parts, _list_running_items(viewer, parts)[:MAX_RUNNING_ROWS])


async def list_paused_profiles(viewer: Viewer, parts: BotParts) -> list[ProfileRow]:
    """Return the rows of the profiles that are paused or have reached a daily limit, for the template macro
    ``profiles``.
    """
    profiles = await _list_profile_rows(viewer, parts)
    return [profile for profile in profiles if profile.paused or profile.spent_limit]


def _list_running_items(viewer: Viewer, parts: BotParts) -> list[IssueId]:
    """Return the visible issues on which an agent is running, the oldest first."""
    state = viewer.audience.state
    booked = sorted(list_running_bookings(parts.state), key=lambda booking: booking.token)
    return [booking.item for booking in booked if booking.item in AGENT_RUNS.of(state) and booking.item in state.items]


async def build_run_rows(viewer: Viewer, parts: BotParts, items: Iterable[IssueId]) -> list[RunRow]:
    return [await _build_run_row(viewer, parts, item) for item in items]


async def _build_run_row(viewer: Viewer, parts: BotParts, item: IssueId) -> RunRow:
    state = viewer.audience.state
    may_triage = await viewer.has_permission(Permission.TRIAGE, item.repo)
    run = AGENT_RUNS.of(state)[item]
    need = find_intervention_reason(item, state)
    last_attempt = add_live_usage(run.attempts[-1], parts) if run.attempts else None
    is_running = run.is_running
    workable = is_open_in_served_repo(item, state)
    total = sum_usage(run, parts)
    run_state: RunState
    if need is InterventionReason.STOPPED and workable:
        run_state = "stopping" if is_running else "stopped"
    elif is_running:
        run_state = "running"
    elif _will_continue(viewer, item):
        run_state = "continuing"
    else:
        run_state = "asking" if find_open_question(item, state) else "ended"
    with_cost = await may_see_cost(viewer, item)
    return RunRow(
        item=name_item(item, viewer.audience),
        target=format_item_path(viewer, item),
        url=f"/runs/{format_item_path(viewer, item)}",
        state=run_state,
        status=viewer.audience.work.get_status(item).value,
        result=_describe_attempt_result(viewer, item, last_attempt) if last_attempt else "",
        profile=last_attempt.profile if last_attempt else "",
        attempts=last_attempt.number if last_attempt else 0,
        seconds=total.time // 1000,
        dollars=total.cost / MICROS_PER_DOLLAR if with_cost else None,
        reviews=describe_reviews(total, with_cost=with_cost),
        pull_request=_describe_run_pull(viewer, run),
        question=await describe_open_question(viewer, item),
        may_stop=may_triage and workable and run_state == "running",
        may_release=may_triage and run_state == "stopped" and identify_wait_for_person(item, state) is not None,
        activity=await describe_run_activity(viewer, parts, item, run),
    )


def _will_continue(viewer: Viewer, item: IssueId) -> bool:
    """Tell whether the agent's question has its answer, so that the issue goes back to an agent."""
    state = viewer.audience.state
    question = find_unsettled_question(item, state)
    return (
        question is not None
        and question.answer is not None
        and is_open_in_served_repo(item, state)
        and viewer.audience.work.get_status(item) is not WorkStatus.ON_HOLD
    )


def _describe_attempt_result(viewer: Viewer, item: IssueId, attempt: AgentAttempt) -> str:
    """Say how ``attempt`` ended, in the same words as the run's comment on GitHub."""
    texts = TEXTS[viewer.audience.state.policy.language]
    ending = name_attempt_ending(item, attempt, viewer.audience.state)
    return str(texts.result(ending=ending, is_repair=bool(attempt.repairs)))


def _describe_run_pull(viewer: Viewer, run: Run) -> NamedItem | None:
    return name_item(run.pull, viewer.audience) if run.pull and viewer.audience.can_see_item(run.pull) else None


async def _show_runs(viewer: Viewer, request: Request) -> RunsPage:
    state = viewer.audience.state
    parts = request.parts
    running_items = _list_running_items(viewer, parts)
    runs = dict(AGENT_RUNS.of(state).items())

    def rank_newest_first(item: IssueId) -> tuple[int, IssueId]:
        run = runs[item]
        return -(run.attempts[-1].began if run.attempts else run.began), item

    others = sorted((item for item in runs.keys() - {*running_items} if item in state.items), key=rank_newest_first)
    waiting = {
        item
        for item in others
        if (runs[item].need is InterventionReason.STOPPED or find_open_question(item, state))
        and is_open_in_served_repo(item, state)
    }
    continuing = {item for item in others if item not in waiting and _will_continue(viewer, item)}

    async def build_list(name: str, items: list[IssueId]) -> PagedRows[RunRow]:
        page = paginate(request, name, items, lambda item: item)
        return replace_rows(page, await build_run_rows(viewer, parts, page["rows"]))

    return RunsPage(
        running=await build_list("running", running_items),
        waiting=await build_list("waiting", [item for item in others if item in waiting]),
        continuing=await build_list("continuing", [item for item in others if item in continuing]),
        ended=await build_list("ended", [item for item in others if item not in waiting and item not in continuing]),
        profiles=await _list_profile_rows(viewer, parts),
        jobs=await list_job_rows(viewer, parts),
    )


async def _list_profile_rows(viewer: Viewer, parts: BotParts) -> list[ProfileRow]:
    """Return the rows of the runner profiles that the viewer may see.

    GitHub is asked about only one repository of each profile. Asking about all takes many calls, so that is
    done only when somebody pauses the profile.
    """
    rows = []
    for name in sorted(PROFILE_ACCOUNTS.of(parts.state)):
        if (agent := find_agent_by_name(name, parts.state)) and can_see_profile(viewer, agent, parts):
            is_owner = is_profile_owner(viewer, agent, parts)
            may_pause = is_owner or await viewer.has_permission(
                Permission.WRITE, list_profile_repositories(agent, parts)[0]
            )
            if may_pause or viewer.operator:
                rows.append(_build_profile_row(viewer, parts, agent, is_owner=is_owner, may_pause=may_pause))
    return rows


def _build_profile_row(viewer: Viewer, parts: BotParts, agent: Agent, *, is_owner: bool, may_pause: bool) -> ProfileRow:
    budget = build_budget(agent.name, parts.state, parts.now())
    account = budget.account
    pause = budget.pause
    use = sum((apply_latest_report(booking, parts).usage for booking in account.running), budget.used_today)
    daily_limit = budget.limits.get("daily_dollars")
    today = DailyUsageRow(
        seconds=use.time // 1000,
        dollars=use.cost / MICROS_PER_DOLLAR,
        reviews=describe_reviews(use, with_cost=True),
        most_dollars=None if daily_limit is None else daily_limit / MICROS_PER_DOLLAR,
    )
    return ProfileRow(
        name=agent.name,
        running=len(account.running),
        paused=str(pause.cause or "paused") if pause else None,
        paused_until=format_iso_time(pause.until) if pause else None,
        spent_limit=budget.exhausted_daily_limit and str(budget.exhausted_daily_limit),
        today=today if is_owner or viewer.operator else None,
        may_pause=may_pause and pause is None,
        may_resume=is_owner and pause is not None and pause == account.pause,
        may_raise_limit=is_owner and budget.exhausted_daily_limit is not None,
    )


async def _show_run(viewer: Viewer, request: Request) -> RunPage:
    parts = request.parts
    item = viewer.find_item(**request.path)
    if item not in AGENT_RUNS.of(viewer.audience.state):
        raise NotFound(message("No runner has worked on this issue."))
    output: str | None = reveal_hidden_characters(parts.reports.read_output(item))
    if not await may_read_transcript(viewer, parts, item):
        output = None
    details = await describe_run(viewer, parts, item)
    return RunPage(
        run=details.run, attempts=details.attempts, output=output, jobs=await list_job_rows(viewer, parts, item)
    )


async def describe_run(viewer: Viewer, parts: BotParts, item: IssueId) -> RunDetails:
    """Describe the run of ``item`` and its attempts, the newest first."""
    run = AGENT_RUNS.of(viewer.audience.state)[item]
    attempts = [add_live_usage(attempt, parts) for attempt in reversed(run.attempts)]
    with_cost = await may_see_cost(viewer, item)
    return RunDetails(
        run=await _build_run_row(viewer, parts, item),
        attempts=[_build_attempt_row(viewer, item, attempt, with_cost=with_cost) for attempt in attempts],
    )


def _build_attempt_row(viewer: Viewer, item: IssueId, attempt: AgentAttempt, *, with_cost: bool) -> AttemptRow:
    return AttemptRow(
        number=attempt.number,
        repair=bool(attempt.repairs),
        profile=attempt.profile,
        began=format_iso_time(attempt.began),
        seconds=attempt.time // 1000,
        dollars=attempt.cost / MICROS_PER_DOLLAR if with_cost and attempt.cost is not None else None,
        estimated=with_cost and attempt.estimated,
        reviews=describe_reviews(
            sum((charge.review_usage for charge in attempt.reviews), Usage()), with_cost=with_cost
        ),
        ending=attempt.ending.value if attempt.ending else None,
        result=_describe_attempt_result(viewer, item, attempt),
    )


PAGES = (
    Page("/runs", message("Runs"), "runs.html", _show_runs, menu=10),
    Page("/runs/{owner}/{repo}/{number:int}", message("One run"), "run.html", _show_run),
    TRANSCRIPT_PAGE,
)
