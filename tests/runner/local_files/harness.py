"""Helpers for the tests of what a run with another person's commits must do without."""

import asyncio
import json

from bot.runner.jobs.offered_profiles import offer_profile
from bot.runner_api.jobs import TakeJob
from bot.runner_api.operations import TAKE_JOB
from tests.runner.git.origin import run_git_command, write_files


async def read_verdict(morning, pull):
    """Have ``pull`` tested, and return its verdict with the words of each cause."""
    parts = morning.machine.parts
    await parts.bot.call(
        TAKE_JOB, TakeJob(runner="up", profiles=(offer_profile(parts.profile, await parts.pulls.fetch_own_account()),))
    )
    await morning.run_command("plan", pull)
    await morning.do_jobs()
    (row,) = json.loads(await morning.run_command("plan", pull, "--json"))["review"]["verdicts"]
    return row["verdict"]["result"], {reason["cause"]: json.dumps(reason) for reason in row["verdict"]["reasons"]}


async def push_as_reviewer(lab, repository, branch, address, files):
    checkout = lab.folder / f"by-hand-{repository}"
    url = lab.build_person_url(repository)
    await asyncio.to_thread(run_git_command, lab.folder, "clone", "--branch", branch, url, checkout.name)
    write_files(checkout, files)
    run_git_command(checkout, "add", "--all")
    run_git_command(checkout, "-c", f"user.email={address}", "commit", "-m", "By hand")
    await lab.push_as_person(repository, checkout, "HEAD")
    await lab.stage.rest()
