"""The whole bot, without the pauses between calls to GitHub, since those are not measured."""

import asyncio
import os
import sys
from copy import replace
from pathlib import Path

import structlog

from benchmarks.servers.run import until_told
from bot.app.adapters import ReplicaTimeouts
from bot.app.lifecycle import run_replica
from bot.basics.vocabulary import Duration
from bot.config.group import read_group_file
from bot.config.settings import read_settings
from bot.github.limits import RateLimits
from bot.system.event_loop import new_event_loop

ENDLESS = 10**9
UNPACED = ReplicaTimeouts(
    github=replace(
        RateLimits(),
        points_per_minute=ENDLESS,
        content_per_hour=ENDLESS,
        response_time=Duration(ENDLESS),
        background_response_time=Duration(ENDLESS),
        write_gap=Duration(0),
    )
)


async def river() -> None:
    """An argument is the file of a member, as for ``ecos serve --group``."""
    group = read_group_file(Path(sys.argv[1])) if sys.argv[1:] else None
    async with run_replica(replace(read_settings(os.environ), group=group), UNPACED) as replica:
        while not (group or replica.bot.shell.is_leading):  # noqa: ASYNC110 what is waited for has no event
            await asyncio.sleep(0.01)
        await until_told()


if __name__ == "__main__":
    structlog.configure(
        wrapper_class=structlog.make_filtering_bound_logger("warning"),
        logger_factory=structlog.PrintLoggerFactory(sys.stderr),
    )
    with asyncio.Runner(loop_factory=new_event_loop) as runner:
        runner.run(river())
