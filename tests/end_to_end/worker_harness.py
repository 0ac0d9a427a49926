"""Runs ``ecos worker`` as a process."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from bot.app.lifecycle import Running
from tests.cli.living import LiveSandbox
from tests.end_to_end.process import FRESH_PROCESS_COMMAND, EcosProcess, ecos, spawn_ecos


@asynccontextmanager
async def run_worker(life: LiveSandbox, replica: Running, name: str, queue: str) -> AsyncIterator[EcosProcess]:
    """Start ``ecos worker`` for ``queue``, and yield it once it has started its first job."""
    _, token, _ = await ecos(life.environment, "token", "add", name, "--work", queue)
    given = {"ECOS_URL": replica.url, "ECOS_TOKEN": token, "ECOS_REQUEST_DEADLINE": "600"}
    given |= {name: value for name, value in life.environment.items() if "_LLM" in name}
    served = EcosProcess(await spawn_ecos(given, "worker", command=FRESH_PROCESS_COMMAND), "")
    try:
        assert served.process.stdout is not None
        assert b"takes jobs" in await served.process.stdout.readline()
        assert b"started" in await served.process.stdout.readline()
        yield served
    finally:
        if served.process.returncode is None:
            served.process.terminate()
            assert (await served.wait_for_exit_code(), served.err) == (0, "")
