"""``look``: ``ecos up`` looks at all repositories of an account, beside shallow clones with as many jobs.

The time is that of the bot's preview, which ``ecos split`` waits for. Nothing is written on GitHub.
"""

import asyncio
import json
import tempfile
import time
from collections.abc import AsyncIterator, Awaitable
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

import uvloop

from benchmarks.harness import machine
from benchmarks.harness.account import OWNER, Account, serve_account
from benchmarks.harness.process import python
from benchmarks.harness.report import Measures, Rows
from benchmarks.harness.size import Size
from benchmarks.servers.timed_ecos import UNPACED
from bot.cli.agents.runner_folder import locate_runner_folder
from bot.cli.client.remote import call_as_operator
from bot.features.agents.plan_files.arguments import TypedPlan
from bot.features.agents.plan_files.operations import PREVIEW_TYPED
from bot.github.limits import SECOND
from bot.lab.runs.lab import TOKEN
from bot.runner.jobs.kinds.look import MIN_READING_SLOTS
from bot.system.child_process import ChildProcess
from bot.system.tasks import cancel_and_wait

SENTENCE = "Name the licence in the README"
PROFILES = {
    "licence": {
        "script": True,
        "command": ("sh", "-c", "echo 'Licence: MIT' >> README.md"),
        "limits": {"slots": MIN_READING_SLOTS},
    }
}
CASES = {
    "file": TypedPlan(SENTENCE, ("file:README.md",), is_plan=False),
    "text": TypedPlan(SENTENCE, ("text:shop",), is_plan=False),
    "copy": TypedPlan(SENTENCE, is_plan=False, copy="shop-000:README.md"),
    "script": TypedPlan(SENTENCE, ("all",), is_plan=False, script="licence", looks_first=True),
}
GLANCE_SECONDS = 0.2


def run(size: Size) -> dict[str, Any]:
    rows = Rows()
    for count in size.changed_repositories * size.repetitions:
        uvloop.run(_measure_account(size, count, rows))
    peer_rows = [f"shallow clones, {count}" for count in size.changed_repositories]
    return {
        "name": "look",
        "ecos": rows.table(row for row in rows.samples if row not in peer_rows),
        "peers": rows.table(peer_rows),
        "floor": {},
        "ratios": {
            f"{case} / shallow clones, {count}": rows.ratio(f"{case}, {count}", f"shallow clones, {count}", "time_s")
            for count in size.changed_repositories
            for case in CASES
        },
    }


async def _measure_account(size: Size, count: int, rows: Rows) -> None:
    with tempfile.TemporaryDirectory(prefix="bench-", dir=size.folder) as folder:
        async with serve_account(Path(folder), count, has_limits=False) as account, _run_ecos(account):
            for repo in account.github.world.store.repositories:  # Otherwise the first to clone would wait for it.
                account.git.write_branches(repo)
            clones = Path(folder, "clones")
            rows.add(f"shallow clones, {count}", await _measure(account, _clone_all(account, clones), clones))
            for case, typed in CASES.items():
                scratch = locate_runner_folder(account.build_environment(), None).root
                rows.add(f"{case}, {count}", await _measure(account, _preview(account, typed), scratch))


async def _measure(account: Account, work: Awaitable[None], folder: Path) -> Measures:
    """Measure the time and the requests of ``work``, and the most that ``folder`` holds meanwhile."""
    folder_sizes = []

    async def watch_folder() -> None:
        while True:
            folder_sizes.append(await asyncio.to_thread(machine.folder_mb, folder))
            await asyncio.sleep(5 * GLANCE_SECONDS)

    watching = asyncio.create_task(watch_folder())
    since, began_at = account.clock(), time.monotonic()
    try:
        await work
        seconds = time.monotonic() - began_at
    finally:
        await cancel_and_wait(watching)
    return {
        "time_s": seconds,
        "peak_folder_mb": max(*folder_sizes, 0, machine.folder_mb(folder)),
        "counted_requests": sum(request.status != 304 for request in account.list_requests(since)),
    }


async def _clone_all(account: Account, folder: Path) -> None:
    store = account.github.world.store
    names = (str(store.full_name(repo)) for repo in store.repositories.values())
    origin = account.github.url.replace("://", f"://{OWNER}:{TOKEN}@")

    async def run_job() -> None:
        for name in names:
            command = ("git", "clone", "--quiet", "--depth=1", f"{origin}/{name}.git", str(folder / name))
            process = await asyncio.create_subprocess_exec(*command, env=account.build_environment())
            if await process.wait():
                raise RuntimeError(f"{name} cannot be cloned")

    await asyncio.gather(*(run_job() for _ in range(MIN_READING_SLOTS)))


async def _preview(account: Account, typed: TypedPlan) -> None:
    environment = {"ECOS_DATA_DIR": str(account.home / ".local/state/ecos/data")}
    answer = await asyncio.to_thread(call_as_operator, environment, PREVIEW_TYPED, typed)
    if answer.preview is None or len(answer.preview.repositories) != account.repository_count:
        raise RuntimeError(f"the look has missed repositories: {answer}")


@asynccontextmanager
async def _run_ecos(account: Account) -> AsyncIterator[None]:
    """Run ``ecos up`` without an agent, and enter the block once it has read all repositories."""
    profiles = account.home / ".config/ecos/profiles.yml"
    profiles.parent.mkdir(parents=True)
    profiles.write_text(json.dumps(PROFILES), "utf-8")
    log = account.home.with_name("output")
    command = python("timed_ecos", UNPACED, "up", "--yes", "--owner", OWNER, "--adopt", "--no-browser")
    command += ["--agent", "none"]

    def is_at_rest() -> bool:
        requests = account.list_requests(account.clock() - 3 * SECOND)
        return b"until you press" in log.read_bytes() and all(request.status == 304 for request in requests)

    with log.open("ab") as output:
        ecos = ChildProcess(command, account.build_environment(), account.home, output=output, errors=output)
        await ecos.start()
    try:
        while not is_at_rest():
            if ecos.returncode is not None:
                raise RuntimeError(f"ecos up has ended: {log.read_text('utf-8', 'replace')[-3_000:]}")
            await asyncio.sleep(GLANCE_SECONDS)
        yield
    finally:
        await ecos.stop(grace=10)
