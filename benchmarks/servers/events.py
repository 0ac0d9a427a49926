"""The whole bot, as in ``unpaced_bot``. At its end it writes to the file ``argv[1]`` at which times it stored
events."""

import json
import os
import sys
from pathlib import Path
from time import monotonic
from unittest.mock import patch

import structlog
import uvloop

from benchmarks.servers.run import until_told
from benchmarks.servers.unpaced_bot import UNPACED
from bot.app.lifecycle import run_replica
from bot.config.settings import read_settings


async def serve() -> list[float]:
    times: list[float] = []
    async with run_replica(read_settings(os.environ), UNPACED) as replica:
        news = replica.bot.messaging.feed.news
        notify_all = news.notify_all

        def timed() -> None:
            times.append(monotonic())
            notify_all()

        with patch.object(news, "notify_all", timed):
            await until_told()
    return times


if __name__ == "__main__":
    structlog.configure(
        wrapper_class=structlog.make_filtering_bound_logger("warning"),
        logger_factory=structlog.PrintLoggerFactory(sys.stderr),
    )
    Path(sys.argv[1]).write_text(json.dumps(uvloop.run(serve())), "utf-8")
