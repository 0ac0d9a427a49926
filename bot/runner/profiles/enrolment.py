"""Prepares the first use of a profile by the operator. ``tell`` prints a sentence for the user."""

from collections.abc import Callable
from pathlib import Path

from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.connection import BotConnection
from bot.runner.folder import Folder
from bot.runner_api import runs
from bot.runner_api.operations import ENROLL, LIST, SET
from bot.runner_api.run_listing import List, Set
from bot.system.terminal import substitute_program_name

DEFAULT_DAILY_MINUTES = 240
_warned_folders: set[Path] = set()
"""The runners' folders for which this process has warned."""


async def enroll_profile(bot: BotConnection, profile: AgentLaunchProfile, tell: Callable[[str], None]) -> None:
    """Register ``profile`` with the default daily limit, unless it has its own, is known or is a script.

    A known profile keeps its limits, even if the user has removed the daily one. Raises Outage.
    """
    agent = profile.name
    is_known = any(row.name == agent for row in (await bot.call(LIST, List())).profiles)
    await bot.call(ENROLL, runs.Enroll(agent))
    if is_known or profile.script or "daily_minutes" in profile.limits:
        return
    await bot.call(SET, Set(agent, runs.ProfileLimits(daily_minutes=DEFAULT_DAILY_MINUTES)))
    tell(
        substitute_program_name(
            f"{agent} works at most {DEFAULT_DAILY_MINUTES} minutes a day. "
            f"`ecos run set {agent} --daily-minutes N` changes that."
        )
    )


def warn_of_missing_wrapper(profile: AgentLaunchProfile, folder: Folder, tell: Callable[[str], None]) -> None:
    """Tell the user once what an agent without a wrapper can read, and why it has none. Raises OSError.

    A built-in script starts no program but the tests, which every other warning covers too.
    """
    if profile.has_wrapper or not folder.record_wrapper_warning(profile.name, profile.bubblewrap_obstacle):
        return
    if not (profile.is_built_in and folder.root in _warned_folders):
        tell(format_wrapper_warning(profile))
    _warned_folders.add(folder.root)


def format_wrapper_warning(profile: AgentLaunchProfile) -> str:
    kind = "script" if profile.script else "agent"
    subject = f"The tests of {profile.name}" if profile.is_built_in else f"The {kind} {profile.name} and the tests"
    lines = (
        f"Warning: no isolation. {subject} run as you: they can read all your files and credentials.",
        profile.bubblewrap_obstacle,
        "To isolate them, see docs/reference/profiles.md#wrap-the-agent",
    )
    return "\n".join(filter(None, lines))
