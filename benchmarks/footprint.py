"""``footprint``: the time until the bot is ready and until its first reply, and its memory then and after a story."""

import asyncio
import subprocess
import tempfile
import time
from pathlib import Path
from typing import Any

import httpx2

from benchmarks.harness import machine, peers
from benchmarks.harness.process import TIMEOUT, Process, free_port
from benchmarks.harness.report import Measures, Rows
from benchmarks.harness.size import Size
from benchmarks.inputs import sandbox as town
from benchmarks.reply import Watch, beside
from bot.basics.vocabulary import Instant, RepoName
from bot.lab import sandbox
from bot.lab.sandbox import acts, shell
from bot.lab.sandbox.journal import Delivered
from bot.lab.sandbox.stage import Names, play
from bot.lab.sandbox.stories.seed import Identity, public_half, seed
from bot.lab.sandbox.stories.story import Story, load_story
from bot.lab.sandbox.world import World

STORY = Path(sandbox.__file__).parent / "stories/first.yml"
QUIET = 3.0
"""Seconds without a request to GitHub after which the story counts as finished; comments are a second apart."""
GLANCE = 0.005
FIRST_COMMAND = "first command"


def run(size: Size) -> dict[str, Any]:
    rows = Rows()
    machine.pin(machine.LOAD_CORE)
    for _ in range(size.repetitions):
        with tempfile.TemporaryDirectory(prefix="bench-", dir=size.folder) as name:
            rows.add("ecos serve", asyncio.run(_ecos(Path(name), size)))
            rows.add(FIRST_COMMAND, asyncio.run(_time_first_command(Path(name))))
            if peers.probot() is not None:
                rows.add("probot", _probot(Path(name)))
    missing = {} if peers.probot() else {"probot": peers.MISSING}
    return {
        "name": "footprint",
        "ecos": rows.table(["ecos serve", FIRST_COMMAND]),
        "peers": rows.table(["probot"]) | missing,
        "floor": {"python -c pass": {"ready_s": round(_time_bare_python(), 3)}},
        "ratios": {
            f"ecos / probot, {measure}": rows.ratio("ecos serve", "probot", measure)
            for measure in ("ready_s", "resident_mb")
        },
        "notes": {"story": STORY.stem, "environment": peers.as_deployed()[1]},
    }


async def _ecos(folder: Path, size: Size) -> Measures:
    story, key = load_story(STORY), town.private_key()
    world = World(seed(story, Identity(town.APP_ID, public_half(key), town.SECRET)))
    async with shell.running(world, None, None, _now) as box:
        port = free_port()
        there = town.Town(world, key)
        environment = there.environment(box.api_url, folder / "data", port)
        box.webhook_url = f"http://127.0.0.1:{port}/webhooks"
        start = time.perf_counter()
        server = Process([peers.as_deployed()[0], "-m", "bot", "serve"], environment, says_ready=False)
        await asyncio.to_thread(server.__enter__)
        try:
            await wait_until_ready(f"http://127.0.0.1:{port}/readyz")
            measures = {"ready_s": time.perf_counter() - start}
            await wait_until_quiet(world)
            measures["resident_mb"] = server.resident_mb()
            await _play(story, box, size)
            await wait_until_quiet(world)
            measures["resident_after_story_mb"] = server.resident_mb()
        finally:
            await asyncio.to_thread(server.__exit__, None, None, None)
        told = [entry.status for entry in world.journal if isinstance(entry, Delivered)]
        return measures | {"deliveries": len(told), "taken": sum(status < 300 for status in told)}


async def _time_first_command(folder: Path) -> Measures:
    """Comment ``/ecos help`` as soon as a new bot is ready. Code that it has not loaded yet delays the reply."""
    watch = Watch()
    there = town.found(town.private_key(), watch, empty=["api"], plans=True)
    async with shell.running(there.world, None, None, _now) as box:
        port = free_port()
        box.webhook_url = f"http://127.0.0.1:{port}/webhooks"
        environment = there.environment(box.api_url, folder / "first", port)
        start = time.perf_counter()
        async with beside(Process([peers.as_deployed()[0], "-m", "bot", "serve"], environment, says_ready=False)):
            await wait_until_ready(f"http://127.0.0.1:{port}/readyz")
            there.world.act(acts.Comment(town.SPEAKER, RepoName(town.SPEAKER, "api"), 1, "/ecos help"), _now())
            box.touched()
            async with asyncio.timeout(TIMEOUT):
                while not watch.answered:  # noqa: ASYNC110 what is waited for has no event
                    await asyncio.sleep(GLANCE)
    return {"webhook_to_reply_s": watch.answered[1] - watch.asked[1], "start_to_reply_s": watch.answered[1] - start}


async def _play(story: Story, box: shell.Sandbox, size: Size) -> None:
    names: Names = {}
    for act in story.acts[: size.acts]:
        names, _ = play(box.world, act, names, _now())
        box.touched()
        while not box.idle():  # noqa: ASYNC110 what is waited for has no event
            await asyncio.sleep(GLANCE)


async def wait_until_quiet(world: World) -> None:
    seen, since = len(world.journal), time.monotonic()
    while time.monotonic() - since < QUIET:
        await asyncio.sleep(GLANCE)
        if len(world.journal) != seen:
            seen, since = len(world.journal), time.monotonic()


async def wait_until_ready(url: str) -> None:
    async with asyncio.timeout(TIMEOUT), httpx2.AsyncClient(trust_env=False) as client:
        while True:
            try:
                if (await client.get(url)).status_code == 200:
                    return
            except httpx2.TransportError:
                pass  # not yet
            await asyncio.sleep(GLANCE)


def _probot(folder: Path) -> Measures:
    command = peers.probot()
    assert command is not None
    key = town.private_key()
    environment = town.Town(town.found(key).world, key).environment("http://127.0.0.1:1", folder, 1)
    start = time.perf_counter()
    with Process([*command, str(free_port()), peers.probot_entry()], environment) as server:
        ready = time.perf_counter() - start
        return {"ready_s": ready, "resident_mb": server.resident_mb()}


def _time_bare_python() -> float:
    start = time.perf_counter()
    subprocess.run([peers.as_deployed()[0], "-c", "pass"], check=True)
    return time.perf_counter() - start


def _now() -> Instant:
    return Instant(time.time_ns() // 1_000_000)
