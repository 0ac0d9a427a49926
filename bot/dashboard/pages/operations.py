"""The operators' pages, which show what waits, what GitHub refused, what is left of its rate limits, and the replicas.

Reasons are free text that may name a repository, so only viewers who can read every repository get them.
"""

import asyncio
from copy import replace

from msgspec import to_builtins

from bot import __version__
from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueId
from bot.cluster.group.status import render_group_summary
from bot.cluster.untrusted.advice import HOW_TO_VERIFY, render_advice_on_lies
from bot.dashboard.operator_rows import (
    BacklogLists,
    GroupPage,
    OwnReplicaRow,
    ParkedEventRow,
    PendingRow,
    QueuesPage,
    RateLimitRow,
    RefusedWriteRow,
    ReplicasPage,
)
from bot.dashboard.page import BotParts, Page, Request, Viewer, can_read_all_repositories, format_iso_time
from bot.dashboard.pages.deliveries import build_delivery_url, may_open_cause
from bot.dashboard.paging import ROWS_PER_PAGE, paginate
from bot.dashboard.threads import run_in_thread
from bot.dashboard.translation import message
from bot.messaging.bus.queue import JobRow
from bot.messaging.jsonrpc import Nothing
from bot.orchestrator.why.bot_report import AllowanceReport, BotReport, PendingWorkReport
from bot.orchestrator.why.waits import PendingWork, list_pending_work
from bot.state.pending import ActionRefusal
from bot.state.views import WaitingRow, list_parked_causes

JOB_LIST_TIMEOUT_SECONDS = 2.0
"""How long the page waits for the list of jobs."""


async def _show_queues(viewer: Viewer, request: Request) -> QueuesPage:
    parts = request.parts
    leader_report = await parts.group.fetch_leader_work_report() if parts.group else PendingWorkReport()
    report: BotReport = {**BotReport(), **parts.calls.replica.build_status_report(), **leader_report}
    jobs = await _fetch_jobs(parts)
    detailed = can_read_all_repositories(viewer, parts)
    faults = parts.messaging.build_status_report()["faults"] if parts.messaging else {}
    backlog = await run_in_thread(_describe_backlog, viewer, request, report)
    return {
        **backlog,
        "detailed": detailed,
        "may_unpark": viewer.operates,
        "jobs_known": jobs is not None,
        "jobs": paginate(request, "jobs", jobs or [], lambda job: job if detailed else replace(job, key="", reason="")),
        "faults": [
            f"{component}: {fault}" if detailed else message("Something does not work: run ecos doctor.")
            for component, fault in sorted((faults | report["missing"]).items())[:ROWS_PER_PAGE]
        ],
        "failed_calls": [{"call": call, "reason": reason, "count": count} for call, reason, count in report["refused"]],
        "limits": paginate(
            request, "limits", report["allowances"], lambda allowance: _build_rate_limit_row(viewer, allowance)
        ),
    }


async def _fetch_jobs(parts: BotParts) -> list[JobRow] | None:
    """Fetch the list of jobs. Return None during an outage, when the rest of the page is needed most."""
    try:
        async with asyncio.timeout(JOB_LIST_TIMEOUT_SECONDS):
            return await parts.messaging.board.list_jobs(Nothing()) if parts.messaging else []
    except Outage, TimeoutError:
        return None


def _describe_backlog(viewer: Viewer, request: Request, report: BotReport) -> BacklogLists:
    """Describe what waits, what is parked, and what GitHub refused. The cost grows with the backlog, so run
    it in a thread.
    """
    state = request.parts.state
    detailed = can_read_all_repositories(viewer, request.parts)

    def build_wait_row(entry: PendingWork) -> PendingRow:
        reason = entry.why if detailed else ""
        return {"what": entry.what.value, "count": entry.number, "since": format_iso_time(entry.since), "why": reason}

    def build_parked_row(row: WaitingRow) -> ParkedEventRow:
        return {"cause": row.cause, "url": build_delivery_url(row.cause), "why": row.parked if detailed else ""}

    def build_refusal_row(item: IssueId, refused_write: ActionRefusal) -> RefusedWriteRow:
        description = refused_write.what if detailed else refused_write.what.partition(" ")[0]
        return {"item": viewer.describe_item(item), "what": description, "status": refused_write.refused.status}

    causes = [row for row in list_parked_causes(state) if may_open_cause(row.cause, viewer, request.parts)]
    refused = viewer.audience.state.refused_actions
    items = sorted(filter(viewer.audience.can_see_item, refused))
    refusals = [(item, refused_write) for item in items for refused_write in refused[item]]
    return {
        "waiting": paginate(
            request, "waiting", [*list_pending_work(state, request.parts.ledger, report)], build_wait_row
        ),
        "missed": len(state.missed_deliveries),
        "parked": paginate(request, "parked", causes, build_parked_row),
        "refusals": paginate(request, "refusals", refusals, lambda pair: build_refusal_row(*pair)),
    }


def _build_rate_limit_row(viewer: Viewer, allowance: AllowanceReport) -> RateLimitRow:
    installation = allowance["installation"]
    repositories = viewer.audience.state.repositories.values()
    owners = (repository.snapshot.name.owner for repository in repositories if repository.installation == installation)
    account = next(owners, f"installation {installation}")
    return RateLimitRow(
        installation=installation,
        limit=allowance["limit"],
        left=allowance["left"],
        most=allowance["most"],
        reset=format_iso_time(allowance["reset"]),
        account=account,
    )


async def _show_replicas(_: Viewer, request: Request) -> ReplicasPage:
    state = request.parts.state
    group = request.parts.group
    own_status: OwnReplicaRow = {
        "release": __version__,
        "entry": state.applied_index,
        "term": state.term,
        "recorded_at": format_iso_time(state.recorded_at),
        "events_behind": request.parts.feed.entries_behind,
    }
    if group is None:
        return {**own_status, "summary": message("ecos runs as a single replica."), "group": None}
    # Only a member of a group loads the code of replication.
    status = group.build_status()
    members = [
        to_builtins(member) | {"repositories": len(member.repositories), "healthy": member.healthy}
        for member in status.members
    ]
    page: GroupPage = {
        **own_status,
        "summary": render_group_summary(status),
        "advice": render_advice_on_lies(status),
        "how_to_verify": HOW_TO_VERIFY,
        "group": to_builtins(status) | {"members": members},
    }
    return page


PAGES = (
    Page("/queues", message("Queues"), "queues.html", _show_queues, menu=70, on_laptop=False, operators=True),
    Page("/replicas", message("Replicas"), "replicas.html", _show_replicas, menu=80, on_laptop=False, operators=True),
)
