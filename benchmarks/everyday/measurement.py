"""Builds the installation of each size, and runs the parts of the benchmark on a copy of it."""

import asyncio
import compileall
import shutil
from copy import replace
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from benchmarks.against import ROOT
from benchmarks.everyday import reads
from benchmarks.everyday.installation import SAVED_FILE, create_installation, open_installation
from benchmarks.everyday.table import compute_ratios
from benchmarks.everyday.user import User
from benchmarks.everyday.work import Morning, start_runner
from benchmarks.harness.report import Rows
from benchmarks.harness.size import Size
from benchmarks.inputs.busy_tracker import OWNER

PARTS = ("commands", "comments", "pages", "work", "starts")


def run(size: Size) -> dict[str, Any]:
    compileall.compile_dir(ROOT / "bot", quiet=2)
    rows = Rows()
    for item_count in size.tracker_items:
        with TemporaryDirectory(prefix="bench-", dir=size.folder) as name:
            folder = Path(name).resolve()
            built = (size.built or folder).resolve() / str(item_count)
            if not (built / SAVED_FILE).exists():
                shutil.rmtree(built, ignore_errors=True)
                built.mkdir(parents=True)
                asyncio.run(_build(built, item_count))
            copy = shutil.copytree(built, folder / "copy")
            for row, samples in asyncio.run(_measure(copy, size)).samples.items():
                rows.samples[f"{row} @ {item_count}"] = samples
    peers = [row for row in rows.samples if row.startswith((reads.COMMAND_PEER, reads.PAGE_PEER))]
    return {
        "name": "everyday",
        "ecos": rows.table(row for row in rows.samples if row not in peers),
        "peers": rows.table(peers),
        "floor": {},
        "ratios": compute_ratios(rows),
    }


async def _build(folder: Path, item_count: int) -> None:
    """Let a bot import a new tracker, and an agent deliver one plan."""
    async with create_installation(folder, item_count) as installation:
        user = User(installation)
        async with user.run_bot():
            async with start_runner(user, None) as runner:
                delivered_plan = await Morning(user, runner, in_comments=False).deliver_plan()
            installation.subjects = replace(installation.subjects, delivered_plan=delivered_plan)
            await user.wait_for_rest(2)
        installation.save()


async def _measure(folder: Path, size: Size) -> Rows:
    parts, rounds = size.parts or PARTS, size.repetitions
    async with open_installation(folder) as installation:
        user = User(installation)
        async with user.run_bot():
            if "commands" in parts:
                await reads.time_commands(user, rounds)
            if "comments" in parts:
                await reads.time_comments(user, rounds)
            if "pages" in parts:
                await reads.time_pages(user, rounds)
            if "work" in parts:
                await _time_work(user)
        if "commands" in parts:
            await reads.time_commands(user, rounds)
        if "starts" in parts:
            await _time_starts(user)
    return user.rows


async def _time_work(user: User) -> None:
    async with start_runner(user, "ecos run") as runner:
        mornings = [Morning(user, runner, in_comments) for in_comments in (False, True)]
        plans = [await morning.play() for morning in mornings]
        await user.type("ecos doctor", "doctor", variables=user.installation.build_app_environment())
        await user.comment("/ecos doctor", user.installation.subjects.plan, "/ecos doctor")
        # These come last, since nothing waits for the work of a revert.
        for morning, plan in zip(mornings, plans, strict=True):
            await morning.revert(plan)


async def _time_starts(user: User) -> None:
    installation = user.installation
    app = installation.build_app_environment()
    async with user.start_ecos("ecos up", "until you press", "up", "--yes", "--no-browser", variables=app):
        pass
    elsewhere = {"ECOS_DATA_DIR": str(installation.folder / "scanned")}
    await user.type("ecos scan", "scan", OWNER, variables=elsewhere)
    await user.type("ecos scan, again", "scan", OWNER, variables=elsewhere)
    async with user.start_ecos("ecos demo", "The dashboard:", "demo", "--port", "0", variables=elsewhere):
        pass
