"""The runs of ``ecos run``, its profiles, and one run with its attempts and output.

Cost and output are for those who may write in the issue's repository. An open dashboard shows no output.
"""

from collections.abc import Iterable

from bot.dashboard.actions import homes_of, owns_profile, question, sees_profile, target
from bot.dashboard.page import Data, NotFound, Page, Parts, Request, Viewer, iso
from bot.dashboard.paging import paged
from bot.dashboard.translation import message
from bot.features.claims.rules import identify_wait_for_person
from bot.features.claims.runs.comment.feature import TEXTS
from bot.features.claims.runs.limits import build_budget, list_running_bookings
from bot.frozen import replace
from bot.record.policy import Agent
from bot.state.feature_tables.agents import find_agent_by_name
from bot.state.feature_tables.attempts import (
    AGENT_RUNS,
    MICROS_PER_DOLLAR,
    PROFILE_ACCOUNTS,
    AgentAttempt,
    Booking,
    InterventionReason,
    Run,
    Usage,
    find_booking,
    find_intervention_reason,
    get_usage_today,
)
from bot.state.feature_tables.holds import find_open_question
from bot.vocabulary import IssueId, Permission
from bot.work.status import is_workable

MOST_RUNNING = 100


async def running(viewer: Viewer, parts: Parts) -> list[Data]:
    """The agents at work, the oldest first, for the macro ``runs``."""
    return await run_rows(viewer, parts, _at_work(viewer, parts)[:MOST_RUNNING])


async def paused(viewer: Viewer, parts: Parts) -> list[Data]:
    """The profiles that are paused or at a limit of the day, for the macro ``profiles``."""
    profiles = await _profiles(viewer, parts)
    return [profile for profile in profiles if profile["paused"] or profile["spent_limit"]]


def _at_work(viewer: Viewer, parts: Parts) -> list[IssueId]:
    state = viewer.audience.state
    booked = sorted(list_running_bookings(parts.state), key=lambda one: one.token)
    return [
        one.item for one in booked if one.item in AGENT_RUNS.of(state) and one.item in state.items
    ]


async def run_rows(viewer: Viewer, parts: Parts, items: Iterable[IssueId]) -> list[Data]:
    return [await _row(viewer, parts, item) for item in items]


async def _row(viewer: Viewer, parts: Parts, item: IssueId) -> Data:
    state = viewer.audience.state
    triage = await viewer.may(Permission.TRIAGE, item.repo)
    run = AGENT_RUNS.of(state)[item]
    need = find_intervention_reason(item, state)
    last = _current(run.attempts[-1], parts) if run.attempts else None
    at_work = run.is_running
    workable = is_workable(item, state)
    total = (
        run.total + Usage(time=last.time, cost=last.cost or 0) if last and at_work else run.total
    )
    if need is InterventionReason.STOPPED and workable:
        how = "stopping" if at_work else "stopped"
    elif at_work:
        how = "running"
    else:
        how = "asking" if find_open_question(item, state) else "ended"
    return {
        "item": viewer.item(item),
        "target": target(viewer, item),
        "url": f"/runs/{target(viewer, item)}",
        "state": how,
        "status": viewer.audience.work.get_status(item).value,
        "result": _result(viewer, last) if last else "",
        "profile": last.profile if last else "",
        "attempts": last.number if last else 0,
        "seconds": total.time // 1000,
        "dollars": total.cost / MICROS_PER_DOLLAR if await _sees_cost(viewer, item) else None,
        "pull_request": _pull(viewer, run),
        "question": await question(viewer, item),
        "may_stop": triage and workable and how == "running",
        "may_release": triage
        and how == "stopped"
        and identify_wait_for_person(item, state) is not None,
    }


async def _sees_cost(viewer: Viewer, item: IssueId) -> bool:
    return viewer.operator or await viewer.may(Permission.WRITE, item.repo)


def _current(attempt: AgentAttempt, parts: Parts) -> AgentAttempt:
    """With the time and cost so far, if it runs."""
    if attempt.ending or not (booking := find_booking(attempt.profile, attempt.token, parts.state)):
        return attempt
    booking = _reported(booking, parts)
    return replace(attempt, time=booking.time, cost=booking.cost)


def _reported(booking: Booking, parts: Parts) -> Booking:
    """The log has only some of a runner's reports."""
    report = parts.reports.get(booking.item)
    if report and report.token == booking.token and report.time >= booking.time:
        return replace(booking, time=report.time, cost=report.cost)
    return booking


def _result(viewer: Viewer, attempt: AgentAttempt) -> str:
    """In the words of the run's comment."""
    texts = TEXTS[viewer.audience.state.policy.language]
    return str(texts.result(ending=attempt.ending or "", turn=bool(attempt.repairs)))


def _pull(viewer: Viewer, run: Run) -> Data | None:
    return viewer.item(run.pull) if run.pull and viewer.audience.can_see_item(run.pull) else None


async def _runs(viewer: Viewer, request: Request) -> Data:
    state = viewer.audience.state
    parts = request.parts
    at_work = _at_work(viewer, parts)
    runs = dict(AGENT_RUNS.of(state).items())

    def newest(item: IssueId) -> tuple[int, IssueId]:
        run = runs[item]
        return -(run.attempts[-1].began if run.attempts else run.began), item

    others = sorted((item for item in runs.keys() - {*at_work} if item in state.items), key=newest)
    held = {
        item
        for item in others
        if (runs[item].need is InterventionReason.STOPPED or find_open_question(item, state))
        and is_workable(item, state)
    }
    lists = {
        "running": at_work,
        "waiting": [item for item in others if item in held],
        "ended": [item for item in others if item not in held],
    }
    data = {}
    for name, items in lists.items():
        page = paged(request, name, items, lambda item: {"id": item})
        data[name] = page | {
            "rows": await run_rows(viewer, parts, (one["id"] for one in page["rows"]))
        }
    return {**data, "profiles": await _profiles(viewer, parts)}


async def _profiles(viewer: Viewer, parts: Parts) -> list[Data]:
    """GitHub is asked about one repository of each. To ask about all takes many calls, so that waits for a pause."""
    rows = []
    for name in sorted(PROFILE_ACCOUNTS.of(parts.state)):
        if (agent := find_agent_by_name(name, parts.state)) and sees_profile(viewer, agent, parts):
            owns = owns_profile(viewer, agent, parts)
            pauses = owns or await viewer.may(Permission.WRITE, homes_of(agent, parts)[0])
            if pauses or viewer.operator:
                rows.append(_profile(viewer, parts, agent, owns=owns, pauses=pauses))
    return rows


def _profile(viewer: Viewer, parts: Parts, agent: Agent, *, owns: bool, pauses: bool) -> Data:
    """``today`` is for operators and the profile's user."""
    budget = build_budget(agent.name, parts.state, parts.now())
    account = budget.account
    pause = budget.pause
    use = sum(
        (_reported(one, parts).usage for one in account.running),
        get_usage_today(account, budget.now),
    )
    most = budget.limits.get("daily_dollars")
    today = {
        "seconds": use.time // 1000,
        "dollars": use.cost / MICROS_PER_DOLLAR,
        "most_dollars": None if most is None else most / MICROS_PER_DOLLAR,
    }
    return {
        "name": agent.name,
        "running": len(account.running),
        "paused": str(pause.cause or "paused") if pause else None,
        "paused_until": iso(pause.until) if pause else None,
        "spent_limit": budget.exhausted_daily_limit and str(budget.exhausted_daily_limit),
        "today": today if owns or viewer.operator else None,
        "may_pause": pauses and pause is None,
        "may_resume": owns and pause is not None and pause == account.pause,
    }


async def _run(viewer: Viewer, request: Request) -> Data:
    parts = request.parts
    item = viewer.find(**request.path)
    if item not in AGENT_RUNS.of(viewer.audience.state):
        raise NotFound(message("No runner has worked on this issue."))
    writes = await viewer.may(Permission.WRITE, item.repo)
    report = parts.reports.get(item)
    output = (report.output if report else "") if writes else None
    return await describe_run(viewer, parts, item) | {"output": output}


async def describe_run(viewer: Viewer, parts: Parts, item: IssueId) -> Data:
    """Describe the run of ``item`` and its attempts, the newest first."""
    run = AGENT_RUNS.of(viewer.audience.state)[item]
    attempts = [_current(one, parts) for one in reversed(run.attempts)]
    with_cost = await _sees_cost(viewer, item)
    return {
        "run": await _row(viewer, parts, item),
        "attempts": [_attempt(viewer, one, with_cost=with_cost) for one in attempts],
    }


def _attempt(viewer: Viewer, attempt: AgentAttempt, *, with_cost: bool) -> Data:
    return {
        "number": attempt.number,
        "repair": bool(attempt.repairs),
        "profile": attempt.profile,
        "began": iso(attempt.began),
        "seconds": attempt.time // 1000,
        "dollars": attempt.cost / MICROS_PER_DOLLAR
        if with_cost and attempt.cost is not None
        else None,
        "estimated": with_cost and attempt.estimated,
        "ending": attempt.ending.value if attempt.ending else None,
        "result": _result(viewer, attempt),
    }


PAGES = (
    Page("/runs", message("Runs"), "runs.html", _runs, menu=10),
    Page("/runs/{owner}/{repo}/{number:int}", message("One run"), "run.html", _run),
)
