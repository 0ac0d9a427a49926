"""Fills the default branches of a lab, and lets its runner answer looks."""

import asyncio
from contextlib import asynccontextmanager, nullcontext
from copy import replace

from bot.basics.vocabulary import RepoName
from bot.features.agents.previews.asking import preview_change
from bot.lab.runs.lab import OWNER
from bot.lab.sandbox.changes.code import receive
from bot.lab.sandbox.model.commits import Draft, commit, tip
from bot.lab.sandbox.model.records import Ref, Stamp
from bot.record.previews import PREVIEW_KIND
from bot.runner.jobs.local import MACHINE_KINDS, LocalProfiles
from bot.runner.jobs.loop import JobLoop
from bot.runner_api.jobs import TakeJob
from bot.system.tasks import cancel_and_wait


def find_repo(lab, name):
    return lab.stage.world.store.names[RepoName(OWNER, name).casefold()]


def commit_files(lab, name, files):
    """Put one commit with the texts ``files`` on the default branch of the repository ``name``. None deletes."""
    world, repo = lab.stage.world, find_repo(lab, name)
    branch = world.store.default_branch(repo)
    stamp = Stamp(world.store.repositories[repo].owner, lab.stage.clock())
    contents = {path: None if text is None else text.encode() for path, text in files.items()}
    store, made = commit(world.store, stamp, Draft(repo, tip(world.store, repo), branch, "", contents, "Add files"))
    world.record("Commit", receive(store, stamp, Ref(repo, branch), made.sha), stamp.at)
    return made.sha


def make_empty(lab, name):
    """Take the default branch from a repository that git has not been asked for yet."""
    store, repo = lab.stage.world.store, find_repo(lab, name)
    lab.stage.world.store = replace(store, tips=store.tips.delete(Ref(repo, store.default_branch(repo))))


def build_loop_of_ecos_up(machine, environment):
    parts = machine.parts
    profiles = LocalProfiles(
        environment=environment,
        folder=parts.folder,
        bot=parts.bot,
        open_runner_parts=lambda profile: nullcontext(replace(parts, profile=profile)),
        tell=machine.notices.append,
        machine_kinds=MACHINE_KINDS,
    )
    return JobLoop(parts.bot, profiles, TakeJob(runner="up"), machine.notices.append)


@asynccontextmanager
async def serve_looks(machine, loop=None):
    """Let ``loop``, or else the machine's profile, take looks until the block ends."""
    loop = loop or machine.build_job_loop(PREVIEW_KIND)
    machine.lab.stage.run.bot.calls.ports.job_board.wake_runner = loop.wake
    task = asyncio.create_task(loop.run())
    try:
        yield
    finally:
        await cancel_and_wait(task, repeat_seconds=60)


async def ask(lab, question, *names):
    """Look at the repositories ``names``, as the handler of an operation does."""
    return await preview_change([find_repo(lab, name) for name in names], question, lab.stage.run.bot.calls)


async def look(machine, question, *names):
    async with serve_looks(machine):
        return await ask(machine.lab, question, *names)
