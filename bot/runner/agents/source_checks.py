"""Refuses to start a program that would lack a package source, and so could install a namesake from elsewhere."""

from pathlib import Path

from bot.runner.agents.cannot_start import CannotStart
from bot.runner.agents.fence import bubblewrap
from bot.runner.agents.fence.disk import LocalDisk
from bot.runner.agents.fence.mounts import build_fence
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.source_variables import is_source_variable
from bot.runner.agents.variables.installer_settings import iter_source_files
from bot.toolchains.project_command import Command

_CONTAINER_PROGRAMS = ("docker", "podman", "nerdctl")


def refuse_lost_sources(launch: LaunchSpec, *, agent: bool) -> None:
    """Raise CannotStart if an installer would miss a package source, and so take a namesake from elsewhere."""
    profile = launch.profile
    grant = launch.grant_variables(agent=agent)
    if names := ", ".join(grant.unlisted_sources):
        place = f"the profile {profile.name}"
        if not (profile.command or profile.is_built_in):  # No file has it: it stands in where no runner has run.
            place = "your agent's profile and run `ecos run --agent NAME` once"
        raise CannotStart(
            f"nothing runs without the package source in {names}, which holds a password: "
            f"add it to `variables` of {place}, or unset it"
        )
    wrapper = " ".join(profile.wrapper)
    is_container = wrapper and Path(profile.wrapper[0]).stem.casefold() in _CONTAINER_PROGRAMS
    if is_container and "{variable}" not in wrapper and "--env-" not in wrapper:
        for name in filter(is_source_variable, grant.variables):
            if name not in wrapper:
                raise CannotStart(
                    f"nothing runs without the package source in {name}, which the container does not get: "
                    f'add `-e, "{{variable}}"` to `wrapper` of the profile {profile.name}, or unset it'
                )
    if profile.bubblewrap and (paths := launch.list_granted_source_paths(agent=agent)):
        fence = build_fence(launch.build_fence_request(agent=agent), LocalDisk())
        if hidden := ", ".join(str(path) for path in paths if fence.find_hidden_stop(str(path), LocalDisk())):
            raise CannotStart(
                f"nothing runs without the package source {hidden}, which bubblewrap hides. To show it, give the "
                f"profile {profile.name} `bubblewrap: {{read: [{hidden}]}}`"
            )


def refuse_hidden_installer_settings(launch: LaunchSpec, command: Command) -> None:
    """Raise CannotStart if ``command`` starts an installer whose source is in a file that bubblewrap hides."""
    if not launch.profile.bubblewrap:
        return
    granted = launch.grant_variables(agent=False).variables
    for file in iter_source_files(bubblewrap.build_base_request(launch.environment)):
        installer = file.installer
        if file.has_credential and installer.is_started_by(command) and not file.is_replaced_by(granted):
            fence = build_fence(launch.build_fence_request(agent=False), LocalDisk())
            if fence.find_hidden_stop(file.path, LocalDisk()):
                advice = f"give the profile {launch.profile.name} `bubblewrap: {{read: [{file.path}]}}`"
                if installer.usual_variable:
                    advice = f"set {installer.usual_variable} and list it under `variables`, or {advice}"
                raise CannotStart(
                    f"no installer runs without the package source in {file.path}, which bubblewrap hides since "
                    f"it has a password: {advice}"
                )
