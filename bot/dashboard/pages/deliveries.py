"""What ecos received, and what became of each delivery. The log is read in a thread: entries can be large.

The log's sentences hide nothing. So an operator who cannot read every repository gets only kinds and times.
"""

from collections.abc import Container, Iterator
from dataclasses import fields, is_dataclass
from itertools import islice
from typing import Any
from urllib.parse import quote

from bot.dashboard.page import Data, NotFound, Page, Parts, Request, Viewer, iso
from bot.dashboard.paging import ROWS, number, paged
from bot.dashboard.threads import in_thread
from bot.dashboard.translation import message
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.why.cause_history import read_cause_events
from bot.orchestrator.why.sentences import LogDescriber
from bot.orchestrator.why.story import CauseNarrator
from bot.record import codec
from bot.record.entry import Entry
from bot.record.payload import Received, make_webhook_cause
from bot.record.snapshots import RepositorySnapshot
from bot.vocabulary import DeliveryId, Index, RepoId

SEARCHED = 1_000
"""Entries of the log, for one page of the list."""
LINES = 100
"""Of one entry."""


def reads_all(viewer: Viewer, parts: Parts) -> bool:
    """Whether the viewer sees every repository, or would if none were out of reach."""
    would_see = viewer.audience.state.include_unreachable_repos().repositories
    return all(repo in would_see for repo in parts.state.repositories)


def may_open(cause: str, viewer: Viewer, parts: Parts) -> bool:
    """The names of causes that are no webhooks contain ids of repositories, items and sessions."""
    return cause.startswith(_cause("", parts)) or reads_all(viewer, parts)


def address(cause: str) -> str:
    return f"/deliveries/{quote(cause, safe=':/')}"


def _within(value: Any, repos: Container[RepoId]) -> bool:
    """Whether ``value`` refers to no other repository, such as one that ecos has lost since."""
    if isinstance(value, RepositorySnapshot):
        return value.id in repos
    if isinstance(repo := getattr(value, "repo", None), int) and repo and repo not in repos:
        return False
    if is_dataclass(value):
        value = tuple(getattr(value, one.name) for one in fields(value))
    return not isinstance(value, tuple) or all(_within(one, repos) for one in value)


def _sentences(parts: Parts) -> LogDescriber:
    return LogDescriber(Audience(parts.state, parts.ledger.text, ""))


def _listed(viewer: Viewer, request: Request) -> Data:
    parts = request.parts
    say = _sentences(request.parts)
    state = say.audience.state
    detailed = reads_all(viewer, parts)
    index = min(number(request, "before", state.applied + 1), state.applied + 1)
    end = max(1, index - SEARCHED)
    found = []
    if wanted := request.query.get("guid", "").strip():
        found = [*parts.ledger.by_key(_cause(wanted, parts))[:1]]
        index = 1
    while index > end and len(found) < ROWS:
        index -= 1
        one = parts.ledger.entry(Index(index))
        if one is not None and one.first and one.entry.kind == codec.get_kind_name(Received):
            found.append(one)
    writing = {one.cause for one in state.outbox.values() if one.settle_at is None}

    def row(entry: Entry) -> Data:
        what = entry.kind
        status = "writing" if entry.key in writing else "handled"
        if isinstance(payload := codec.decode(entry), Received):
            shown = detailed and _within(payload, viewer.sees)
            what = (
                say.describe_inbound(payload.inbound)
                if shown
                else codec.get_kind_name(type(payload.inbound))
            )
        if (waiting := state.waiting.get(entry.key)) is not None:
            status = "waiting" if waiting.parked is None else "parked"
        return {
            "cause": entry.key,
            "url": address(entry.key),
            "at": iso(entry.recorded_at),
            "what": what,
            "status": "missed" if entry.key in state.missed else status,
        }

    return {
        "detailed": detailed,
        "guid": wanted,
        "deliveries": [row(one.entry) for one in found if may_open(one.entry.key, viewer, parts)],
        "older": f"/deliveries?before={index}" if index > 1 else None,
    }


def _cause(words: str, parts: Parts) -> str:
    """``words``: a cause, or the GUID of a delivery."""
    return (
        words if ":" in words else make_webhook_cause(parts.calls.replica.app_id, DeliveryId(words))
    )


def _traced(viewer: Viewer, request: Request) -> Data:
    parts = request.parts
    cause = _cause(request.path["cause"], parts)
    life = read_cause_events(cause, parts.ledger) if may_open(cause, viewer, parts) else ()
    if not life:
        raise NotFound
    story = CauseNarrator(_sentences(parts), parts.ledger, replay=False)
    detailed = reads_all(viewer, parts) and _within(life, viewer.sees)

    def step(entry: Entry, lines: Iterator[str]) -> Data:
        trace = [*islice(lines, LINES + 1)] if detailed else [entry.kind]
        return {
            "entry": entry.index,
            "after_ms": entry.recorded_at - life[0].entry.recorded_at,
            "kind": entry.kind,
            "summary": trace[0],
            "lines": trace[1:LINES],
            "cut": len(trace) > LINES,
        }

    return {
        "cause": cause,
        "at": iso(life[0].entry.recorded_at),
        "detailed": detailed,
        "outlook": [*story.describe_pending_state(cause)],
        "steps": paged(request, "steps", [*story.describe_entries(life)], lambda pair: step(*pair)),
    }


async def _recent(viewer: Viewer, request: Request) -> Data:
    return await in_thread(_listed, viewer, request)


async def _delivery(viewer: Viewer, request: Request) -> Data:
    return await in_thread(_traced, viewer, request)


PAGES = (
    Page("/deliveries", message("Deliveries"), "deliveries.html", _recent, menu=60, operators=True),
    Page(
        "/deliveries/{cause:path}", message("Delivery"), "delivery.html", _delivery, operators=True
    ),
)
