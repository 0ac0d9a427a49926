"""Tells the user and the bot when a runner waits for a rate limit of GitHub."""

import asyncio
from contextlib import suppress

from bot.basics.errors import Outage
from bot.basics.vocabulary import Instant
from bot.github.limits import SECOND, LimitScope, describe_limit_wait
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.runner_api.operations import REPORT_RATE_LIMIT
from bot.runner_api.runs import MAX_RATE_LIMIT_SECONDS, ReportRateLimit
from bot.system.clock import wall_clock


async def report_rate_limits(parts: RunnerParts) -> None:
    """Report each wait for a rate limit, until cancelled. Meanwhile, requests wait for as long as a limit lasts."""
    waits = asyncio.Queue[tuple[LimitScope, Instant]]()
    parts.limit_gate.on_limit = lambda scope, until: waits.put_nowait((scope, until))
    try:
        while True:
            scope, until = await waits.get()
            parts.report(RunnerEvent(event="notice", detail=describe_limit_wait(scope, until)))
            seconds = min(max(0, until - wall_clock()) / SECOND, MAX_RATE_LIMIT_SECONDS)
            with suppress(Outage):  # The bot then learns of the limit from its own next write.
                await parts.bot.call_or_raise_outage(REPORT_RATE_LIMIT, ReportRateLimit(seconds))
    finally:
        parts.limit_gate.on_limit = None
