"""Runs ``ecos serve`` with short timeouts.

A test that kills the bot then need not wait twenty seconds until its unfinished work is taken up again.
"""

import asyncio
import os
import sys

from bot.app.adapters import ReplicaTimeouts
from bot.app.lifecycle import run_replica
from bot.basics.vocabulary import Duration
from bot.config.settings import read_settings
from bot.github.limits import RateLimits as GitHubLimits
from bot.github.writes.task import WriteTimeouts
from bot.lab.demo.chaos import CLIENT_TIMEOUT, HOOK
from bot.orchestrator.runtime.limits import ReplicaLimits

SHORT_WRITE_TIMEOUTS = WriteTimeouts(Duration(1_000), Duration(500))
SHORT_TIMEOUTS = ReplicaTimeouts(
    client_timeout=CLIENT_TIMEOUT,
    hook=HOOK,
    github=GitHubLimits().speed_up(50),
    loop=ReplicaLimits(
        first_retry=Duration(100), reconcile=Duration(200), grace=Duration(100), timeouts=SHORT_WRITE_TIMEOUTS
    ),
)


async def serve_with_short_timeouts() -> None:
    """Run a bot, print its URL, and keep serving until it fails or is killed."""
    async with run_replica(read_settings(os.environ), SHORT_TIMEOUTS) as replica:
        print(f"ecos listens on {replica.url}", flush=True)
        await replica.wait_for_failure()


if __name__ == "__main__":
    sys.exit(asyncio.run(serve_with_short_timeouts()))
