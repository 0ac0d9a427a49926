"""Reloads the profile of a running runner whenever the user's files change."""

import asyncio
from collections.abc import AsyncIterator, Callable, Iterator, Mapping
from contextlib import asynccontextmanager, suppress
from copy import replace
from dataclasses import fields
from functools import partial
from pathlib import Path

from bot.basics.errors import Misconfigured, Outage
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.agents.profiles import load_accepted_tests, load_profile, locate_accepted_tests, locate_user_profiles
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.runner.profiles.renames import follow_renames_of_bot, keep_following_renames
from bot.system.file_changes import watch_files
from bot.system.tasks import cancel_and_wait


@asynccontextmanager
async def watch_profile(
    parts: RunnerParts, file: Path | None, apply_profile: Callable[[AgentLaunchProfile], None]
) -> AsyncIterator[None]:
    """Call ``apply_profile`` with each new valid version of the profile, until the block ends.

    ``file`` is the file that ``--profiles`` names.
    """
    task = asyncio.create_task(_reload_on_changes(parts, file, apply_profile))
    renaming = asyncio.create_task(keep_following_renames(parts.bot, parts.environment, partial(report_notice, parts)))
    try:
        yield
    finally:
        await cancel_and_wait(task, renaming)
    if not task.cancelled():
        task.result()  # Raises what has ended it.


async def reload_accepted_commands(parts: RunnerParts) -> Mapping[str, RepositorySteps]:
    """Follow the renames of repositories now, and return the accepted commands as they then are."""
    if parts.profile.accepted:
        await follow_renames_of_bot(parts.bot, parts.settings, partial(report_notice, parts))
        with suppress(Misconfigured):  # The last good ones stay in force.
            return await asyncio.to_thread(load_accepted_tests, parts.settings)
    return parts.profile.accepted


def report_notice(parts: RunnerParts, detail: str) -> None:
    parts.report(RunnerEvent(event="notice", detail=detail))


async def _reload_on_changes(
    parts: RunnerParts, file: Path | None, apply_profile: Callable[[AgentLaunchProfile], None]
) -> None:
    if file and not await asyncio.to_thread(file.is_file):
        return  # A pipe can be read only once.
    was_refused = False
    async for _ in watch_files(partial(_list_watched_files, file, parts.environment)):
        name = parts.profile.name
        try:
            profile = await asyncio.to_thread(_reload_profile, parts, file)
            if profile == parts.profile and not was_refused:
                continue
            apply_profile(profile)
            with suppress(OSError):
                parts.folder.record_profile_source(name, file, has_wrapper=profile.has_wrapper)
        except (Misconfigured, Outage, OSError) as error:
            was_refused = True
            detail = f"The last good profile {name} stays in force: {error}"
        else:
            was_refused = False
            detail = f"The changed profile {name} is in force from the next attempt on."
            if changes := _list_changed_keys(parts.profile, profile):
                detail += f" Changed: {', '.join(changes)}."
            parts = replace(parts, profile=profile)
        report_notice(parts, detail)


def _list_changed_keys(old: AgentLaunchProfile, new: AgentLaunchProfile) -> list[str]:
    """Return the keys in which two profiles differ, so that no test, limit or wrapper changes unnoticed.

    Their values are left out, since they may be secret.
    """
    derived_keys = ("file", "declines_bubblewrap", "has_default_bubblewrap", "bubblewrap_obstacle")
    keys = (key.name for key in fields(AgentLaunchProfile) if key.name not in derived_keys)
    # A reviewer or fallback has a copy of `works_for`, which is no change of its own.
    old, new = (replace(_clear_named_people(profile), works_for=profile.works_for) for profile in (old, new))
    if old.reviewer == new.reviewer == new.name:  # The profile reviews its own work, so each change shows twice.
        old = replace(old, reviewer_profile=new.reviewer_profile)
    changed = (key for key in keys if getattr(old, key) != getattr(new, key))
    names = {"accepted": "the accepted test commands", "reviewer_profile": "reviewer", "fallback_profiles": "fallback"}
    return [*dict.fromkeys(names.get(key, key) for key in changed)]


def _clear_named_people(profile: AgentLaunchProfile) -> AgentLaunchProfile:
    """Return ``profile`` without ``works_for``, also in the profiles that it contains."""
    return replace(
        profile,
        works_for=(),
        reviewer_profile=profile.reviewer_profile and _clear_named_people(profile.reviewer_profile),
        predecessor=profile.predecessor and _clear_named_people(profile.predecessor),
        fallback_profiles=tuple(map(_clear_named_people, profile.fallback_profiles)),
    )


def _list_watched_files(file: Path | None, environment: Mapping[str, str]) -> Iterator[Path]:
    return filter(None, (file or locate_user_profiles(environment), locate_accepted_tests(environment)))


def _reload_profile(parts: RunnerParts, file: Path | None) -> AgentLaunchProfile:
    """Load the profile and validate it as at the start. Raises Misconfigured.

    A file that was emptied or removed is refused, since it would leave the shipped profile, without the
    user's tests, limits and wrapper.
    """
    old = parts.profile
    new = load_profile(old.name, file, parts.environment)
    if new.is_shipped and not old.is_shipped:
        raise Misconfigured(
            f"your file in {old.file.parent} no longer has it: restore it, or restart to use the shipped profile"
        )
    if old.has_wrapper and not new.has_wrapper:
        raise Misconfigured("the new one has no isolation: restore it, or restart to run without it")
    wrapped = {fallback.name for fallback in old.fallback_profiles if fallback.has_wrapper}
    if any(fallback.name in wrapped and not fallback.has_wrapper for fallback in new.fallback_profiles):
        raise Misconfigured("its fallback has lost its isolation: restore it, or restart to run without it")
    if new != old:
        replace(parts, profile=new).check_programs()
    return new
