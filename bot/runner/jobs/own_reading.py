"""Books a reading that a person has started on this machine, and reports what its agent uses."""

import asyncio
import secrets
from collections.abc import Callable, Coroutine
from contextlib import suppress
from typing import Any, TypeVar

import msgspec

from bot.errors import Misconfigured, Outage, UserMistake
from bot.features.runs.arguments import ProfileLimits
from bot.features.runs.released.arguments import ReportReading, TakeReading
from bot.features.runs.released.operations import REPORT_READING, TAKE_READING
from bot.record.draft import CrewFault
from bot.runner.connection import LAST_REPORT_TIMEOUT_SECONDS, REPORT_INTERVAL_SECONDS
from bot.runner.parts import RunnerParts
from bot.runner.reading.agent import ReadingAgent
from bot.system.tasks import cancel_and_wait, wait_for

Answer = TypeVar("Answer")
MAX_FAILED_REPORTS = 30

_REFUSALS = {
    CrewFault.AGENT_PAUSED: "{name} is paused: `ecos run resume {name}` ends the pause",
    CrewFault.AGENT_LIMIT: "{name} has reached a daily limit: `ecos run set {name}` raises it",
    None: "{name} is reading code for another job: try again when that has ended",
}


async def run_own_reading(parts: RunnerParts, read: Callable[[ReadingAgent], Coroutine[Any, Any, Answer]]) -> Answer:
    """Run ``read`` with an agent whose time and money count against the limits of the profile.

    Raises UserMistake if the profile may not work now, and Outage if the bot stays away.
    """
    name = parts.profile.name
    limits = msgspec.convert({**parts.profile.limits}, ProfileLimits)
    taken = await parts.bot.call(TAKE_READING, TakeReading(secrets.token_hex(8), limits, own_profile=name))
    if (grant := taken.grant) is None:
        raise UserMistake(_REFUSALS[taken.fault].format(name=name))
    agent = ReadingAgent(parts.workspaces.git, grant.seconds, grant.dollars)

    async def report_use(*, is_last: bool = False) -> bool:
        report = ReportReading(name, grant.token, agent.seconds_used, agent.dollars_to_charge, is_last=is_last)
        return (await parts.bot.call(REPORT_READING, report)).order is not None

    work = asyncio.create_task(read(agent))
    failed_reports = 0
    try:
        while failed_reports < MAX_FAILED_REPORTS:
            await asyncio.wait([work], timeout=REPORT_INTERVAL_SECONDS)
            if work.done():
                return work.result()
            try:
                if not await report_use():
                    break
                failed_reports = 0
            except Outage:
                failed_reports += 1
        raise Outage(f"{name} was stopped, since the bot no longer counts its time and money: try again")
    finally:
        await cancel_and_wait(work, repeat_seconds=5)
        with suppress(Outage, Misconfigured, UserMistake, TimeoutError):
            await wait_for(report_use(is_last=True), LAST_REPORT_TIMEOUT_SECONDS)
