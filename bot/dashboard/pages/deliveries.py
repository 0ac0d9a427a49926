"""The pages that show what ecos received, and what became of each delivery.

The log is read in a thread, since entries can be large. The sentences that describe the log hide nothing, so
an operator who cannot read every repository gets only kinds and times.
"""

from collections.abc import Container, Iterator
from itertools import islice
from typing import Any, TypedDict
from urllib.parse import quote

from bot.basics.record import get_field_values
from bot.basics.vocabulary import DeliveryId, Index, RepoId
from bot.dashboard.page import (
    BotParts,
    NotFound,
    Page,
    Request,
    Viewer,
    can_read_all_repositories,
    format_iso_time,
)
from bot.dashboard.paging import ROWS_PER_PAGE, PagedRows, paginate, parse_page_number
from bot.dashboard.threads import run_in_thread
from bot.dashboard.translation import message
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.why.cause_history import read_cause_events
from bot.orchestrator.why.cause_narrator import CauseNarrator
from bot.orchestrator.why.log_describer import LogDescriber
from bot.record import codec
from bot.record.entry import Entry
from bot.record.payload import Received, make_webhook_cause
from bot.record.snapshots import RepositorySnapshot

MAX_SCANNED_ENTRIES = 1_000
"""The most log entries that are searched for one page of the list."""
MAX_LINES_PER_ENTRY = 100
"""The most lines that are shown of one log entry."""


class ReceivedRow(TypedDict):
    cause: str
    url: str
    at: str | None
    what: str
    status: str


class DeliveriesPage(TypedDict):
    detailed: bool
    guid: str
    deliveries: list[ReceivedRow]
    older: str | None


class DeliveryStep(TypedDict):
    """One log entry that a delivery led to."""

    entry: Index
    after_ms: int
    kind: str
    summary: str
    lines: list[str]
    cut: bool


class DeliveryPage(TypedDict):
    cause: str
    at: str | None
    detailed: bool
    outlook: list[str]
    steps: PagedRows[DeliveryStep]


def may_open_cause(cause: str, viewer: Viewer, parts: BotParts) -> bool:
    """Tell whether the viewer may see ``cause``. Unless it is a webhook, they must be able to read every repository.

    The names of other causes contain ids of repositories, items and sessions.
    """
    return cause.startswith(_resolve_cause("", parts)) or can_read_all_repositories(viewer, parts)


def build_delivery_url(cause: str) -> str:
    return f"/deliveries/{quote(cause, safe=':/')}"


def _refers_only_to(value: Any, repos: Container[RepoId]) -> bool:
    """Tell whether ``value`` refers to no repository outside ``repos``, such as one that ecos has lost since."""
    if isinstance(value, RepositorySnapshot):
        return value.id in repos
    if isinstance(repo := getattr(value, "repo", None), int) and repo and repo not in repos:
        return False
    elements = value if isinstance(value, tuple) else get_field_values(value).values()
    return all(_refers_only_to(element, repos) for element in elements)


def _create_log_describer(parts: BotParts) -> LogDescriber:
    return LogDescriber(Audience(parts.state, parts.ledger.get_text, ""))


def _build_delivery_list(viewer: Viewer, request: Request) -> DeliveriesPage:
    parts = request.parts
    describer = _create_log_describer(request.parts)
    state = describer.audience.state
    detailed = can_read_all_repositories(viewer, parts)
    index = min(parse_page_number(request, "before", state.applied_index + 1), state.applied_index + 1)
    end = max(1, index - MAX_SCANNED_ENTRIES)
    deliveries = []
    if guid := request.query.get("guid", "").strip():
        deliveries = [*parts.ledger.find_entries_by_key(_resolve_cause(guid, parts))[:1]]
        index = 1
    while index > end and len(deliveries) < ROWS_PER_PAGE:
        index -= 1
        committed = parts.ledger.get_entry(Index(index))
        if committed is not None and committed.first and committed.entry.kind == codec.get_kind_name(Received):
            deliveries.append(committed)
    causes_being_written = {action.cause for action in state.outbox.values() if action.settle_at is None}

    def build_row(entry: Entry) -> ReceivedRow:
        description = entry.kind
        status = "writing" if entry.key in causes_being_written else "handled"
        if isinstance(payload := codec.decode(entry), Received):
            shows_details = detailed and _refers_only_to(payload, viewer.sees)
            description = (
                describer.describe_inbound(payload.inbound)
                if shows_details
                else codec.get_kind_name(type(payload.inbound))
            )
        if (waiting := state.waiting_causes.get(entry.key)) is not None:
            status = "waiting" if waiting.parked is None else "parked"
        return {
            "cause": entry.key,
            "url": build_delivery_url(entry.key),
            "at": format_iso_time(entry.recorded_at),
            "what": description,
            "status": "missed" if entry.key in state.missed_deliveries else status,
        }

    return {
        "detailed": detailed,
        "guid": guid,
        "deliveries": [
            build_row(committed.entry) for committed in deliveries if may_open_cause(committed.entry.key, viewer, parts)
        ],
        "older": f"/deliveries?before={index}" if index > 1 else None,
    }


def _resolve_cause(cause_or_guid: str, parts: BotParts) -> str:
    """Return the cause for a text that is either a cause already, or the GUID of a delivery."""
    return (
        cause_or_guid
        if ":" in cause_or_guid
        else make_webhook_cause(parts.calls.replica.app_id, DeliveryId(cause_or_guid))
    )


def _build_delivery_trace(viewer: Viewer, request: Request) -> DeliveryPage:
    """Return the data of one delivery's page: a step for each of its log entries. Raises NotFound."""
    parts = request.parts
    cause = _resolve_cause(request.path["cause"], parts)
    entries = read_cause_events(cause, parts.ledger) if may_open_cause(cause, viewer, parts) else ()
    if not entries:
        raise NotFound
    story = CauseNarrator(_create_log_describer(parts), parts.ledger, replay=False)
    detailed = can_read_all_repositories(viewer, parts) and _refers_only_to(entries, viewer.sees)

    def describe_step(entry: Entry, lines: Iterator[str]) -> DeliveryStep:
        trace = [*islice(lines, MAX_LINES_PER_ENTRY + 1)] if detailed else [entry.kind]
        return {
            "entry": entry.index,
            "after_ms": entry.recorded_at - entries[0].entry.recorded_at,
            "kind": entry.kind,
            "summary": trace[0],
            "lines": trace[1:MAX_LINES_PER_ENTRY],
            "cut": len(trace) > MAX_LINES_PER_ENTRY,
        }

    return {
        "cause": cause,
        "at": format_iso_time(entries[0].entry.recorded_at),
        "detailed": detailed,
        "outlook": [*story.describe_pending_state(cause)],
        "steps": paginate(request, "steps", [*story.describe_entries(entries)], lambda pair: describe_step(*pair)),
    }


async def _show_deliveries(viewer: Viewer, request: Request) -> DeliveriesPage:
    return await run_in_thread(_build_delivery_list, viewer, request)


async def _show_delivery(viewer: Viewer, request: Request) -> DeliveryPage:
    return await run_in_thread(_build_delivery_trace, viewer, request)


PAGES = (
    Page(
        "/deliveries",
        message("Deliveries"),
        "deliveries.html",
        _show_deliveries,
        menu=60,
        on_laptop=False,
        operators=True,
    ),
    Page("/deliveries/{cause:path}", message("Delivery"), "delivery.html", _show_delivery, operators=True),
)
