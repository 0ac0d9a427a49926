"""Ends the programs and removes the checkouts that a job has left. A killed runner's agent would go on spending."""

import asyncio
from collections.abc import AsyncIterator, Iterable, Mapping
from contextlib import asynccontextmanager, closing, suppress

from bot.runner.agents import launch, supervise
from bot.runner.agents.cannot_start import CannotStart
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.blame.probe import prepare_probe
from bot.runner.folder import Folder, IssueFiles
from bot.runner.parts import RunnerParts
from bot.system.files import remove_file, remove_tree


@asynccontextmanager
async def use_job_files(parts: RunnerParts, files: IssueFiles, profile: AgentLaunchProfile) -> AsyncIterator[None]:
    """Reserve ``files`` for the programs of ``profile``, and clean up before and after."""
    parts.folder.create_subfolders()
    # A runner that has lost its lease may not know that yet.
    with closing(await files.wait_for_lock()):
        await clean_up_job(files, profile, parts.environment)
        files.job_mark.write_text(profile.name, "utf-8")
        try:
            yield
        finally:
            await clean_up_job(files, profile, parts.environment)


async def end_abandoned_jobs(
    folder: Folder, profiles: Iterable[AgentLaunchProfile], environment: Mapping[str, str]
) -> None:
    """Clean up after the jobs of ``profiles`` and of their reviewers that no process does any more."""
    by_name = {profile.name: profile for own in profiles for profile in (own.reviewer_profile, own) if profile}
    with suppress(OSError):  # The next poll tries again.
        for files, name in folder.list_begun_jobs():
            if name in by_name and (lock := files.try_lock()):
                with closing(lock):
                    await clean_up_job(files, by_name[name], environment)


async def clean_up_job(files: IssueFiles, profile: AgentLaunchProfile, environment: Mapping[str, str]) -> None:
    """End what runs for the job that had ``files``, and remove its scratch folder. Call this with their lock."""
    folder = files.scratch
    launch_spec = launch.LaunchSpec(
        profile=profile,
        repository="",
        workspace=folder,
        clone=folder,
        folder=folder,
        log=folder / "log",
        environment=environment,
    )
    with suppress(CannotStart, OSError):  # The next job with these files tries again.
        await supervise.end_leftover_processes(launch_spec)
        await supervise.end_leftover_processes(prepare_probe(launch_spec))
        await asyncio.to_thread(remove_tree, folder)
    remove_file(files.job_mark)
