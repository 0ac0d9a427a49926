"""For operators: what waits, what GitHub refused, what is left of its rate limits, and the replicas.

Reasons are free text that may name a repository, so they are for those who can read every one.
"""

import asyncio
from collections.abc import Mapping
from dataclasses import asdict
from typing import Any

from bot import __version__
from bot.dashboard.page import Data, Page, Parts, Request, Viewer, iso
from bot.dashboard.pages.deliveries import address, may_open, reads_all
from bot.dashboard.paging import ROWS, paged
from bot.dashboard.threads import in_thread
from bot.dashboard.translation import message
from bot.errors import Outage
from bot.messaging.bus.queue import JobRow
from bot.messaging.jsonrpc import Nothing
from bot.orchestrator.why.waits import Wait, list_pending_work
from bot.state.pending import Refusal
from bot.state.views import WaitingRow, list_parked_causes
from bot.vocabulary import IssueId

TIMEOUT = 2.0
"""Seconds to wait for the list of jobs."""


async def _queues(viewer: Viewer, request: Request) -> Data:
    parts = request.parts
    report = {
        **parts.calls.replica.build_status_report(),
        **(await parts.group.work() if parts.group else {}),
    }
    jobs = await _jobs(parts)
    detailed = reads_all(viewer, parts)
    faults = parts.messaging.report()["faults"] if parts.messaging else {}
    blank = {} if detailed else {"key": "", "reason": ""}
    return await in_thread(_backlog, viewer, request, report) | {
        "detailed": detailed,
        "jobs_known": jobs is not None,
        "jobs": paged(request, "jobs", jobs or [], lambda job: asdict(job) | blank),
        "faults": [
            f"{what}: {why}" if detailed else message("Something does not work: run ecos doctor.")
            for what, why in sorted((faults | report["missing"]).items())[:ROWS]
        ],
        "failed_calls": [
            {"call": call, "reason": reason, "count": count}
            for call, reason, count in report["refused"]
        ],
        "limits": paged(request, "limits", report["allowances"], lambda one: _limit(viewer, one)),
    }


async def _jobs(parts: Parts) -> list[JobRow] | None:
    """``None`` during an outage, when the rest of the page is needed most."""
    try:
        async with asyncio.timeout(TIMEOUT):
            return await parts.messaging.board.jobs(Nothing()) if parts.messaging else []
    except (Outage, TimeoutError):
        return None


def _backlog(viewer: Viewer, request: Request, report: Mapping[str, Any]) -> Data:
    """It grows with what waits, so it runs in a thread."""
    state = request.parts.state
    detailed = reads_all(viewer, request.parts)

    def wait(one: Wait) -> Data:
        why = one.why if detailed else ""
        return {"what": one.what.value, "count": one.number, "since": iso(one.since), "why": why}

    def stuck(one: WaitingRow) -> Data:
        return {
            "cause": one.cause,
            "url": address(one.cause),
            "why": one.parked if detailed else "",
        }

    def refusal(item: IssueId, one: Refusal) -> Data:
        what = one.what if detailed else one.what.partition(" ")[0]
        return {"item": viewer.item(item), "what": what, "status": one.refused.status}

    causes = [
        one for one in list_parked_causes(state) if may_open(one.cause, viewer, request.parts)
    ]
    refused = viewer.audience.state.refused
    items = sorted(filter(viewer.audience.can_see_item, refused))
    refusals = [(item, one) for item in items for one in refused[item]]
    return {
        "waiting": paged(
            request, "waiting", [*list_pending_work(state, request.parts.ledger, report)], wait
        ),
        "missed": len(state.missed),
        "parked": paged(request, "parked", causes, stuck),
        "refusals": paged(request, "refusals", refusals, lambda pair: refusal(*pair)),
    }


def _limit(viewer: Viewer, allowance: Data) -> Data:
    home = allowance["installation"]
    known = viewer.audience.state.repositories.values()
    owners = (one.snapshot.name.owner for one in known if one.installation == home)
    account = next(owners, f"installation {home}")
    return allowance | {"account": account, "reset": iso(allowance["reset"])}


async def _replicas(_: Viewer, request: Request) -> Data:
    state = request.parts.state
    group = request.parts.group
    own: Data = {"release": __version__, "entry": state.applied, "term": state.term}
    own |= {"recorded_at": iso(state.recorded_at), "events_behind": request.parts.feed.behind}
    if group is None:
        return own | {"summary": message("ecos runs as a single replica."), "group": None}
    # Only a member of a group loads the code of replication.
    from bot.cluster.group.status import summary  # noqa: PLC0415
    from bot.cluster.untrusted.advice import HOW_TO_VERIFY, after_lies  # noqa: PLC0415

    status = group.status()
    members = [
        asdict(one) | {"repositories": len(one.repositories), "healthy": one.healthy}
        for one in status.members
    ]
    details = {
        "summary": summary(status),
        "advice": after_lies(status),
        "how_to_verify": HOW_TO_VERIFY,
    }
    return own | details | {"group": asdict(status) | {"members": members}}


PAGES = (
    Page("/queues", message("Queues"), "queues.html", _queues, menu=70, operators=True),
    Page("/replicas", message("Replicas"), "replicas.html", _replicas, menu=80, operators=True),
)
