"""Loads the profiles that runners have used on this machine, for the commands that work without a runner."""

from collections.abc import Mapping
from contextlib import suppress

from bot.basics.errors import Misconfigured
from bot.config.variables import AGENT_VARIABLE, NO_AGENT
from bot.record.previews import COPY_PROFILE
from bot.record.reverts import REVERT_PROFILE
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profiles import list_user_profile_names, load_profile, load_script
from bot.runner.folder import Folder


def load_recorded_profile(name: str, folder: Folder, environment: Mapping[str, str]) -> AgentLaunchProfile | None:
    """Load a profile from the file that its last runner read, or return None if none has run in ``folder``.

    A profile of that name from another file may lack the user's wrapper. Raises Misconfigured.
    """
    source = folder.read_profile_source(name)
    if source is None:
        return next((profile for profile in list_recorded_fallbacks(folder, environment) if profile.name == name), None)
    if source.path and not source.path.is_file():  # A pipe can be read only once.
        raise Misconfigured(f"{source.path}, which had the profile {name}, cannot be read again")
    profile = load_profile(name, source.path, environment)
    if source.has_wrapper and not profile.has_wrapper:
        raise Misconfigured(f"{name} has lost its isolation: restore it, or restart its runner to run without it")
    return profile


def list_recorded_fallbacks(folder: Folder, environment: Mapping[str, str]) -> list[AgentLaunchProfile]:
    """List the fallbacks of the profiles that have run in ``folder``, except those that have had a runner too."""
    names = folder.list_recorded_profiles()
    fallbacks: dict[str, AgentLaunchProfile] = {}
    for name in filter(folder.read_profile_source, names):
        with suppress(Misconfigured):  # Whoever needs that profile reports it.
            if first := load_recorded_profile(name, folder, environment):
                fallbacks |= {profile.name: profile for profile in first.fallback_profiles if profile.name not in names}
    return [*fallbacks.values()]


def list_likely_profile_names(folder: Folder, environment: Mapping[str, str]) -> list[str]:
    """List the profile that the set-up chose, or else those that have run in ``folder``, or else the user's own."""
    chosen = environment.get(AGENT_VARIABLE, "").strip()
    if chosen not in ("", NO_AGENT):
        return [chosen]
    recorded = [name for name in folder.list_recorded_profiles() if name not in (COPY_PROFILE, REVERT_PROFILE)]
    return recorded or list_user_profile_names(environment)


def load_local_profile(name: str, folder: Folder, environment: Mapping[str, str]) -> AgentLaunchProfile:
    """Load a profile as its last runner in ``folder`` had it, or else from the user's file. Raises Misconfigured."""
    return load_recorded_profile(name, folder, environment) or load_profile(name, None, environment)


def load_local_script(name: str, folder: Folder, environment: Mapping[str, str]) -> AgentLaunchProfile:
    """Load a script as its last runner in ``folder`` had it, or else from the user's file. Raises Misconfigured."""
    recorded = load_recorded_profile(name, folder, environment)
    return recorded if recorded and recorded.script else load_script(name, environment)
