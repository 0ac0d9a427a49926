"""``ecos serve`` with shorter timeouts: a test that kills it need not wait twenty seconds for what it left."""

import asyncio
import os
import sys

from bot.app import Timeouts
from bot.config.settings import read_settings
from bot.github.limits import RateLimits as GitHubLimits
from bot.github.writes.task import WriteTimeouts
from bot.lab.demo.chaos import CLIENT_TIMEOUT, HOOK
from bot.orchestrator.runtime.limits import Limits
from bot.running import run_replica
from bot.vocabulary import Duration

TIMEOUT = WriteTimeouts(Duration(1_000), Duration(500))
QUICK = Timeouts(
    client_timeout=CLIENT_TIMEOUT,
    hook=HOOK,
    github=GitHubLimits().speed_up(50),
    loop=Limits(
        first_retry=Duration(100),
        reconcile=Duration(200),
        grace=Duration(100),
        timeouts=TIMEOUT,
    ),
)


async def serve() -> None:
    async with run_replica(read_settings(os.environ), QUICK) as replica:
        print(f"ecos listens on {replica.url}", flush=True)
        await replica.wait_for_failure()


if __name__ == "__main__":
    sys.exit(asyncio.run(serve()))
