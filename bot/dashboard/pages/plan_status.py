"""The status of all plans, or of one, over a period: what was finished, what is new or blocked, and what comes next."""

from dataclasses import dataclass
from datetime import UTC, datetime

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Instant
from bot.commands.times import parse_period_start
from bot.dashboard.cache import PageCache
from bot.dashboard.page import NotFound, Page, Request, Viewer, format_iso_time
from bot.dashboard.translation import message
from bot.features.oversight.awareness.next_step.finder import StepFinder
from bot.features.oversight.awareness.period.description import (
    PeriodDescription,
    PlanDescription,
    describe_period_status,
)
from bot.features.oversight.awareness.period.status import build_period_status, is_plan
from bot.features.oversight.review.data import NamedItem

DEFAULT_PERIOD = "7d"
MINUTE_MS = 60_000


@dataclass(frozen=True, slots=True, kw_only=True)
class StatusPage:
    """The data of ``status.html``."""

    item: NamedItem | None
    """The plan that was asked for, or None for all."""
    period: str
    """The period as the address has it, such as ``7d``."""
    since: str | None
    plans: tuple[PlanDescription, ...]
    quiet: tuple[PlanDescription, ...]


async def show_status(viewer: Viewer, request: Request) -> StatusPage:
    root = viewer.find_item(**request.path) if request.path else None
    if root is not None and not is_plan(root, viewer.audience.work):
        raise NotFound
    period = request.query.get("since") or DEFAULT_PERIOD
    # An open page is refreshed whenever its data changes, so a period of hours moves only once a minute.
    now = Instant(request.parts.now() // MINUTE_MS * MINUTE_MS)
    start = parse_period_start(period, now)
    if start is None:
        start = _parse_time(period)
    if start is None:
        raise UserMistake(message("Give the period as a duration such as 7d, or as a date such as 2026-03-02."))

    def compute(reader: Viewer) -> PeriodDescription:
        audience = reader.audience
        status = build_period_status(start, audience, StepFinder(audience, reader.live).find_step, root)
        return describe_period_status(status, audience, audience.state.policy.language)

    described = await request.parts.get_shared(PageCache).get_or_compute((start, root), viewer, compute, "status")
    return StatusPage(
        item=viewer.describe_item(root) if root else None,
        period=period,
        since=format_iso_time(start),
        plans=described.plans,
        quiet=described.quiet,
    )


def _parse_time(text: str) -> Instant | None:
    """Parse a time such as ``2026-03-02T09:30:00Z``, with which a view of a plan's past links here."""
    try:
        moment = datetime.strptime(text, "%Y-%m-%dT%H:%M:%SZ").replace(tzinfo=UTC)
    except ValueError:
        return None
    return Instant(max(0, 1000 * int(moment.timestamp())))


PAGES = (
    Page("/status", message("Status of the plans"), "status.html", show_status),
    Page("/status/{owner}/{repo}/{number:int}", message("Status of the plans"), "status.html", show_status),
)
