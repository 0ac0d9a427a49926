"""The command ``ecos worker``, which runs slow jobs (crews and imports) for a bot on another machine."""

import asyncio
import re
import socket
from collections.abc import Callable, Mapping
from contextlib import AsyncExitStack, aclosing, suppress
from copy import replace
from dataclasses import dataclass
from functools import lru_cache

import click

from bot.api.arguments import TakeJob
from bot.api.rpc.client import HttpxRpcClient
from bot.app.operations import LIST_QUEUES, REPORT_JOB, TAKE_JOB
from bot.basics.errors import Misconfigured, Outage
from bot.cli.client import remote
from bot.cli.output.formatting import print_safe_text
from bot.cli.terminal import pass_settings
from bot.config.crews import read_crew_settings
from bot.config.variables import CREWS_QUEUE, IMPORTS_QUEUE, read_variables_with_defaults
from bot.crews.install_check import explain_missing_crewai, select_crew_python
from bot.crews.shell import CrewPool
from bot.github.app_auth import parse_configured_token
from bot.github.client import HttpGitHub
from bot.messaging.jobs import crews, pages
from bot.messaging.jobs.worker import (
    JOBS_PER_QUEUE,
    JobAssignment,
    JobWorker,
    Report,
    ReportReply,
    ReportWithQueue,
    wait_after_outage,
)
from bot.messaging.jsonrpc import Nothing
from bot.system.signals import add_stop_signal_handler


@click.command("worker")
@click.option(
    "--slots",
    type=click.IntRange(1, 16),
    default=JOBS_PER_QUEUE,
    show_default=True,
    help="How many jobs of each queue run at once.",
)
@pass_settings
def worker_command(environment: Mapping[str, str], slots: int) -> None:
    """Do jobs for a bot until SIGTERM or Ctrl-C: write drafts with a model (crews), and read repositories (imports).

    Set ECOS_URL to the bot's address, and ECOS_TOKEN to a token from `ecos token add NAME --work crews`. A worker
    does not need the App's key. See docs/reference/machines.md.
    """
    if not read_variables_with_defaults(environment)["ECOS_TOKEN"]:
        raise Misconfigured("ECOS_TOKEN is not set: `ecos token add NAME --work crews` on the bot's machine makes one")
    with suppress(asyncio.CancelledError):
        asyncio.run(_run_workers(environment, slots))


async def _run_workers(environment: Mapping[str, str], slots: int) -> None:
    """Run ``slots`` workers for each queue that the token allows, until a stop signal cancels them."""
    main_task = asyncio.current_task()
    assert main_task is not None
    add_stop_signal_handler(main_task.cancel)
    async with AsyncExitStack() as stack:
        client = await stack.enter_async_context(aclosing(remote.create_rpc_client(environment)))
        report = lru_cache(1)(print_safe_text)  # a line that repeats the last one is left out
        queues = await _fetch_queue_names(client, report)
        performers = {IMPORTS_QUEUE: pages.build_page_performer(_create_github_client)}
        if CREWS_QUEUE in queues:
            settings = read_crew_settings(read_variables_with_defaults(environment), environment)
            if not select_crew_python(settings).exists():
                raise Misconfigured(explain_missing_crewai(settings))
            pool = CrewPool(replace(settings, at_once=slots, background=False))
            stack.push_async_callback(pool.close)
            performers[CREWS_QUEUE] = crews.build_crew_performer(pool, settings.model)
        host = re.sub(r"[^A-Za-z0-9.-]", "", socket.gethostname()).strip(".-")[:40] or "worker"
        report(f"ecos worker takes jobs for {' and '.join(queues)}")
        try:
            async with asyncio.TaskGroup() as group:
                for queue in queues * slots:
                    worker = JobWorker(host, RemoteJobSource(client, queue), performers[queue], report)
                    group.create_task(worker.run())
        except ExceptionGroup as errors:
            raise errors.exceptions[0] from None


@dataclass(frozen=True, slots=True)
class RemoteJobSource:
    """Takes the jobs of one queue from a bot over its API, and reports on them to that bot."""

    client: HttpxRpcClient
    queue: str

    async def claim(self, worker: str, wait: float) -> JobAssignment | None:
        request = TakeJob(self.queue, worker, min(wait, self.client.timeout_seconds / 2))
        return (await self.client.call(TAKE_JOB, request)).assignment

    async def report(self, report: Report) -> ReportReply:
        return await self.client.call(REPORT_JOB, ReportWithQueue(self.queue, report))


async def _fetch_queue_names(client: HttpxRpcClient, report: Callable[[str], None]) -> list[str]:
    """Ask the bot which queues this worker may take jobs from. During an outage, retry until the bot answers."""
    while True:
        try:
            return await client.call(LIST_QUEUES, Nothing())
        except Outage as outage:
            await wait_after_outage(outage, report)


def _create_github_client(api: str, token: str) -> HttpGitHub:
    return HttpGitHub(api, parse_configured_token(token, "the job's token"))
