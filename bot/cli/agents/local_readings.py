"""Does readings on this machine for ``ecos split`` and ``ecos up``, which need no runner for that."""

from collections.abc import AsyncIterator, Callable, Mapping
from contextlib import asynccontextmanager
from dataclasses import replace

from bot.cli.agents.daily_limit import limit_new_profile
from bot.cli.agents.run_control import locate_runner_folder
from bot.cli.agents.run_screen import NO_SANDBOX_WARNING
from bot.cli.agents.runner_parts import open_runner_parts
from bot.errors import Misconfigured
from bot.features.runs.arguments import Enroll
from bot.features.runs.operations import ENROLL
from bot.runner.jobs.kinds.planning import try_reading
from bot.runner.parts import RunnerParts
from bot.runner.profiles.recorded import load_local_profile


@asynccontextmanager
async def open_reading_parts(
    environment: Mapping[str, str], profile_name: str, tell: Callable[[str], None]
) -> AsyncIterator[RunnerParts]:
    """Yield what the readings of a profile need. Raises Misconfigured if its agent could not start, and Outage."""
    environment = {**environment, "ECOS_TOKEN": ""}
    folder = locate_runner_folder(environment, None)
    profile = load_local_profile(profile_name, folder, environment).without_steps()
    try:
        async with open_runner_parts(environment, profile, folder.create()) as parts:
            parts.check_programs()
            parts.folder.create_subfolders()
            await limit_new_profile(environment, profile)
            await parts.bot.call(ENROLL, Enroll(profile.name))
            if not profile.has_wrapper and parts.folder.record_wrapper_warning(profile.name):
                tell(NO_SANDBOX_WARNING.format(name=profile.name))
            yield replace(parts, report=lambda event: tell(event.detail))
    except OSError as error:
        raise Misconfigured(f"{folder.root} cannot be used: {error.strerror or error}") from None


async def do_reading(environment: Mapping[str, str], profile_name: str, name: str, tell: Callable[[str], None]) -> None:
    """Do the reading ``name`` if it still waits. Raises Misconfigured, UserMistake and Outage."""
    async with open_reading_parts(environment, profile_name, tell) as parts:
        await try_reading(parts, name)
