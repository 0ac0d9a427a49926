"""Turns bubblewrap on for each profile that works inside it, unless the user has said no. No model is called."""

import subprocess
import sys
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from copy import replace
from pathlib import Path
from tempfile import TemporaryDirectory

from bot.basics.errors import Misconfigured
from bot.config.variables import BUBBLEWRAP_VARIABLE
from bot.runner.agents.cannot_start import CannotStart, ProgramHidden
from bot.runner.agents.fence.bubblewrap import TRIAL_SECONDS, find_start_problem
from bot.runner.agents.fence.choices import read_choices, save_isolation, save_obstacle
from bot.runner.agents.fence.disk import LocalDisk
from bot.runner.agents.fence.mounts import build_fence
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profile_keys import SharedPaths
from bot.runner.agents.profiles import ProfileLoader, load_profiles
from bot.runner.agents.sign_ins import AgentHome, explain_hidden_sign_in
from bot.runner.gateway.address import find_gateway

WHAT_BUBBLEWRAP_SHOWS = (
    "Inside it, agents and tests see their workspace and your programs, but not your other files or your credentials. "
    "The network stays open."
)
_TRIAL_ARGUMENTS_BY_PROGRAM = {"codex": ("sandbox", "--", "true")}
"""Codex runs each command in a sandbox of its own, which not every machine can start inside another."""


def isolate_if_possible(
    load: ProfileLoader, settings: Mapping[str, str], tell: Callable[[str], None]
) -> AgentLaunchProfile:
    """Save whether a profile that is about to run does so inside bubblewrap, and return it. Raises Misconfigured.

    A yes is final, and ``tell`` announces it. A no is looked at again by each start.
    """
    profile = load()
    for author in (profile, *profile.fallback_profiles):
        # Its reviewer and its fallbacks get its wrapper. If it has none, each of them may still work inside.
        if _decide_for_profile(author, settings, tell):
            break
        if author.reviewer_profile and author.reviewer != author.name:
            _decide_for_profile(author.reviewer_profile, settings, tell)
    return load()


def _decide_for_profile(profile: AgentLaunchProfile, settings: Mapping[str, str], tell: Callable[[str], None]) -> bool:
    """Return whether ``profile`` is isolated from now on."""
    if profile.declines_bubblewrap or (profile.has_wrapper and not profile.has_default_bubblewrap):
        return profile.has_wrapper
    choices = read_choices(settings)
    is_covered = choices.covers(profile.name)
    # A built-in script has no program of its own that could fail inside.
    if choices.answer is not None or profile.name in choices.isolated or (is_covered and profile.is_built_in):
        return is_covered
    obstacle = find_machine_obstacle(settings)
    if obstacle and is_covered:  # It has worked here before, so nothing goes on without it.
        return True
    try:
        obstacle = obstacle or find_profile_obstacle(profile, settings)
    except CannotStart:  # It starts nowhere yet, and its runner says why.
        return is_covered
    if obstacle:
        with suppress(OSError):  # The warning then lacks its cause.
            if obstacle != choices.obstacles.get(profile.name):
                save_obstacle(profile.name, obstacle, settings)
        return False
    try:
        is_new = save_isolation(profile.name, settings)
    except OSError as error:
        raise Misconfigured(
            f"bubblewrap works here, but that choice cannot be saved ({error}): set {BUBBLEWRAP_VARIABLE} to yes or no"
        ) from None
    if is_new:
        tell(_announce(profile))
    return True


def _announce(profile: AgentLaunchProfile) -> str:
    subject = "scripts and tests" if profile.is_built_in else f"{profile.name} and its tests"
    key = "" if profile.is_built_in else f" or give the profile {profile.name} `bubblewrap: false`,"
    return (
        f"From now on, {subject} run only inside bubblewrap. {WHAT_BUBBLEWRAP_SHOWS}\n"
        f"To do without it, set {BUBBLEWRAP_VARIABLE}=no,{key} and start ecos again."
    )


def find_machine_obstacle(settings: Mapping[str, str]) -> str | None:
    """Return why bubblewrap runs nothing on this machine, or None if it starts."""
    problem = find_start_problem(settings) if sys.platform == "linux" else "only Linux has it"
    return problem and f"bubblewrap does not start: {problem}"


def find_profile_obstacle(profile: AgentLaunchProfile, settings: Mapping[str, str]) -> str | None:
    """Return why ``profile``, or an agent that would get its wrapper, would not work inside bubblewrap.

    Raises CannotStart if the profile's own agent does not start without bubblewrap either.
    """
    if obstacle := _find_agent_obstacle(profile, settings):
        return obstacle
    for role, helper in _iter_helpers(profile):
        with suppress(CannotStart):
            if obstacle := _find_agent_obstacle(helper, settings):
                return f"Its {role} {helper.name} would have to run inside too. {obstacle}"
    return None


def _iter_helpers(profile: AgentLaunchProfile) -> Iterator[tuple[str, AgentLaunchProfile]]:
    """Yield the role and the settings of each other agent that has no wrapper but the one that ``profile`` gives it."""
    authors = (profile, *profile.fallback_profiles)
    roles = [("fallback", fallback) for fallback in profile.fallback_profiles]
    roles += [("reviewer", author.reviewer_profile) for author in authors if author.reviewer_profile]
    seen = {profile.name}
    for role, helper in roles:
        if helper.name not in seen and (helper.has_default_bubblewrap or not helper.has_wrapper):
            seen.add(helper.name)
            yield role, helper


def _find_agent_obstacle(profile: AgentLaunchProfile, settings: Mapping[str, str]) -> str | None:
    """Return why the program or the sign-in of this one agent would not work inside. Raises CannotStart."""
    if profile.is_built_in:
        return None
    with TemporaryDirectory(prefix="ecos-isolation-", ignore_cleanup_errors=True) as folder:
        scratch = Path(folder).resolve()
        isolated = replace(profile, bubblewrap=profile.bubblewrap or SharedPaths())
        launch_spec = LaunchSpec(isolated, "", scratch, scratch, scratch, scratch, settings)
        try:
            launch_spec.resolve_agent_command()
        except ProgramHidden as error:
            return str(error)
        program = Path(profile.command[0]).name
        if cause := explain_hidden_sign_in(program, _build_agent_home(launch_spec)):
            return f"bubblewrap is not used, since {cause}"
        return _try_program(launch_spec, program)


def _build_agent_home(launch_spec: LaunchSpec) -> AgentHome:
    variables = launch_spec.build_environment(agent=True)
    request = launch_spec.build_fence_request(agent=True)
    return AgentHome(
        request=replace(request, variables=variables),
        fence=build_fence(request, LocalDisk()),
        variables=variables,
        has_gateway=find_gateway(launch_spec) is not None,
    )


def _try_program(launch_spec: LaunchSpec, program: str) -> str | None:
    """Start a known agent with arguments that cost nothing, and say so if that fails only inside bubblewrap."""
    # Any other program might ignore the arguments, and do its work.
    if not any(shipped.command[:1] == (program,) for shipped in load_profiles(None, {}).values()):
        return None
    arguments = _TRIAL_ARGUMENTS_BY_PROGRAM.get(program, ("--version",))
    outside = replace(launch_spec, profile=replace(launch_spec.profile, bubblewrap=None))
    with suppress(OSError, subprocess.TimeoutExpired):  # A busy machine is no reason to do without.
        if _has_failed(launch_spec, arguments) and not _has_failed(outside, arguments):
            return f"bubblewrap is not used, since `{' '.join((program, *arguments))}` fails only inside it"
    return None


def _has_failed(launch_spec: LaunchSpec, arguments: tuple[str, ...]) -> bool:
    command = launch_spec.wrap_command((launch_spec.profile.command[0], *arguments), agent=True)
    trial = subprocess.run(  # noqa: S603 the program of the user's own profile
        launch_spec.resolve_program(command, agent=True),
        cwd=launch_spec.workspace,
        env=launch_spec.build_environment(agent=True),
        stdin=subprocess.DEVNULL,
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
        timeout=TRIAL_SECONDS,
        check=False,
    )
    return trial.returncode != 0
