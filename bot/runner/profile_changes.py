"""Gives a running runner its profile whenever the user's files change."""

import asyncio
from collections.abc import AsyncIterator, Callable, Iterator, Mapping
from contextlib import asynccontextmanager
from dataclasses import fields, replace
from functools import partial
from pathlib import Path

from bot.errors import Misconfigured, Outage
from bot.runner.agents.profiles import Profile, load_profile, locate_accepted, users_file
from bot.runner.parts import Event, Parts
from bot.system.file_changes import follow_changes
from bot.system.tasks import cancel


@asynccontextmanager
async def following_profile(
    parts: Parts, file: Path | None, use: Callable[[Profile], None]
) -> AsyncIterator[None]:
    """Call ``use`` with each new version that works, until the block ends. ``file`` is that of ``--profiles``."""
    task = asyncio.create_task(_follow(parts, file, use))
    try:
        yield
    finally:
        await cancel(task)
    if not task.cancelled():
        task.result()  # Raises what has ended it.


async def _follow(parts: Parts, file: Path | None, use: Callable[[Profile], None]) -> None:
    if file and not await asyncio.to_thread(file.is_file):
        return  # A pipe can be read only once.
    was_refused = False
    async for _ in follow_changes(partial(_list_files, file, parts.environment)):
        name = parts.profile.name
        try:
            profile = await asyncio.to_thread(_load_again, parts, file)
            if profile == parts.profile and not was_refused:
                continue
            use(profile)
        except (Misconfigured, Outage, OSError) as error:
            was_refused = True
            detail = f"The last good profile {name} stays in force: {error}"
        else:
            was_refused = False
            detail = f"The changed profile {name} is in force from the next attempt on."
            if changes := _list_changes(parts.profile, profile):
                detail += f" Changed: {', '.join(changes)}."
            parts = replace(parts, profile=profile)
        parts.report(Event(event="notice", detail=detail))


def _list_changes(old: Profile, new: Profile) -> list[str]:
    """Name the keys that differ, so that no test, limit or wrapper changes unseen. Their values may be secret."""
    keys = (key.name for key in fields(Profile) if key.name != "folder")
    changed = (key for key in keys if getattr(old, key) != getattr(new, key))
    return ["the accepted test commands" if key == "accepted" else key for key in changed]


def _list_files(file: Path | None, environment: Mapping[str, str]) -> Iterator[Path]:
    return filter(None, (file or users_file(environment), locate_accepted(environment)))


def _load_again(parts: Parts, file: Path | None) -> Profile:
    """Load the profile and check it, as at the start. Raises Misconfigured.

    A file that was emptied or removed would leave the shipped profile, without the user's tests, limits and wrapper.
    """
    old = parts.profile
    new = load_profile(old.name, file, parts.environment)
    if new.is_shipped and not old.is_shipped:
        raise Misconfigured(
            f"your file in {old.folder} no longer has it: restore it, or restart to use the shipped profile"
        )
    if old.wrapped and not new.wrapped:
        raise Misconfigured("the new one has no wrapper: restore it, or restart to run without one")
    if new != old:
        replace(parts, profile=new).check()
    return new
