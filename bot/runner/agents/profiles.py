"""Loads agent profiles: those that ship with ecos, and those in the user's file.

A repository's checkout is never searched for a profile.
"""

from collections.abc import Callable, Iterator, Mapping
from copy import replace
from pathlib import Path

from bot.basics.errors import Misconfigured
from bot.config.document import read_document
from bot.config.values import quote_for_error
from bot.config.variables import AGENT_VARIABLE, DEMO_CONFIG_VARIABLE, NO_AGENT, REVIEWER_VARIABLE
from bot.record.previews import COPY_PROFILE
from bot.record.reverts import REVERT_PROFILE
from bot.runner.agents.fence.choices import BubblewrapChoices, read_choices
from bot.runner.agents.profile import SHIPPED_PROFILES_FILE, AgentLaunchProfile
from bot.runner.agents.profile_keys import (
    RepositorySteps,
    SharedPaths,
    parse_repositories,
)
from bot.runner.agents.profiles_file import read_profiles_file
from bot.runner.agents.source_variables import is_source_variable
from bot.runner.agents.unproven_commands import UnprovenCommands
from bot.system.files import is_missing
from bot.system.places import get_config_folder

type ProfileLoader = Callable[[], AgentLaunchProfile]
"""Returns one profile, with the choice of bubblewrap that is saved at that moment. Raises Misconfigured."""


def locate_user_profiles(environment: Mapping[str, str]) -> Path | None:
    """Return the path of the user's profiles file, which need not exist, or ``None`` without a home folder."""
    try:
        folder = get_config_folder(environment) / "ecos"
    except OSError:
        return None
    candidates = folder / "profiles.yml", folder / "profiles.yaml"
    return next((file for file in candidates if not is_missing(file)), candidates[0])


def load_profiles(file: Path | None, environment: Mapping[str, str]) -> dict[str, AgentLaunchProfile]:
    """Load the shipped profiles and those of ``file``, which defaults to the user's file. Raises Misconfigured."""
    return _resolve_profiles(_read_profiles(file, environment), environment)


def _read_profiles(file: Path | None, environment: Mapping[str, str]) -> dict[str, AgentLaunchProfile]:
    """Return the profiles as their files have them."""
    profiles = {
        name: replace(shipped, variables=(), agent_variables=shipped.variables)
        for name, shipped in read_profiles_file(SHIPPED_PROFILES_FILE, {}).items()
    }
    if file is None and (default_file := locate_user_profiles(environment)) and not is_missing(default_file):
        file = default_file
    if file is not None:
        profiles = read_profiles_file(file, profiles)
    if (demo_folder := environment.get(DEMO_CONFIG_VARIABLE)) and Path(demo_folder, "profiles.yml").exists():
        profiles |= read_profiles_file(Path(demo_folder, "profiles.yml"), {})
    return profiles


def _resolve_profiles(
    profiles: dict[str, AgentLaunchProfile], environment: Mapping[str, str]
) -> dict[str, AgentLaunchProfile]:
    """Add the saved choices to ``profiles``, and what each gets from the others."""
    profiles = _add_chosen_reviewer(profiles, environment)
    choices = read_choices(environment)
    profiles = {name: _apply_bubblewrap_choice(profile, choices) for name, profile in profiles.items()}
    accepted = load_accepted_tests(environment)
    unproven = locate_unproven_commands(environment)
    profiles = {
        name: replace(
            profile, accepted=accepted, unproven=unproven, reviewer_profile=_resolve_reviewer(profile, profiles)
        )
        for name, profile in profiles.items()
    }
    if agent := profiles.get(environment.get(AGENT_VARIABLE, "").strip()):
        profiles |= {name: _share_tests(script, agent) for name, script in profiles.items() if script.script}
    elif agent := _find_only_agent(profiles):
        agent = replace(agent, works_for=())  # Only the choice in the set-up lets a script work for its people.
        profiles |= {name: _share_tests(script, agent) for name, script in profiles.items() if script.is_built_in}
    return {
        name: replace(profile, fallback_profiles=tuple(_resolve_fallbacks(profile, profiles)))
        for name, profile in profiles.items()
    }


def build_plain_profile(name: str, environment: Mapping[str, str]) -> AgentLaunchProfile:
    """Return a profile without an agent, which has the accepted commands and the set-up's choice of bubblewrap."""
    profile = AgentLaunchProfile(name, accepted=load_accepted_tests(environment))
    return _apply_bubblewrap_choice(profile, read_choices(environment))


def _apply_bubblewrap_choice(profile: AgentLaunchProfile, choices: BubblewrapChoices) -> AgentLaunchProfile:
    if profile.has_wrapper or profile.declines_bubblewrap:
        return profile
    if choices.covers(profile.name):
        return replace(profile, bubblewrap=SharedPaths(), has_default_bubblewrap=True)
    return replace(profile, bubblewrap_obstacle=choices.obstacles.get(profile.name, ""))


def _find_only_agent(profiles: Mapping[str, AgentLaunchProfile]) -> AgentLaunchProfile | None:
    """Return the agent in the user's file, if it has just one beside that one's reviewer and fallbacks."""
    own = [profile for profile in profiles.values() if not (profile.is_shipped or profile.script)]
    helpers = {name for profile in own for name in (profile.reviewer, profile.fallback) if name != profile.name}
    agents = [profile for profile in own if profile.name not in helpers]
    return agents[0] if len(agents) == 1 else None


def _share_tests(script: AgentLaunchProfile, agent: AgentLaunchProfile) -> AgentLaunchProfile:
    """Let the test commands of ``agent`` check the work of ``script``, unless they would leave their wrapper."""
    if not agent.script:
        script = replace(script, works_for=tuple(dict.fromkeys((*script.works_for, *agent.works_for))))
    script = _share_sources(script, agent)
    if script.is_built_in:  # The user has not written this profile, and so has not chosen to do without a wrapper.
        script = _keep_wrapped(script, agent)
        has_own_wrapper = script.has_wrapper and not script.has_default_bubblewrap
        # The tests may need what bubblewrap hides. A copy stays inside, since it brings other people's files.
        if agent.declines_bubblewrap and not (has_own_wrapper or script.makes_copies):
            script = replace(script, bubblewrap=None, has_default_bubblewrap=False, declines_bubblewrap=True)
    elif script.has_default_bubblewrap and agent.bubblewrap and not agent.script:
        script = replace(script, bubblewrap=agent.bubblewrap)  # The agent's tests need the paths that it lists.
    would_leave_container = bool(agent.wrapper) and script.has_default_bubblewrap
    if agent.script or (agent.has_wrapper and not script.has_wrapper) or would_leave_container:
        return script
    if script.timeout == AgentLaunchProfile.timeout and not script.test:
        script = replace(script, timeout=max(script.timeout, agent.timeout))
    return replace(script, predecessor=agent, siblings=script.siblings or agent.siblings)


def _add_chosen_reviewer(
    profiles: dict[str, AgentLaunchProfile], environment: Mapping[str, str]
) -> dict[str, AgentLaunchProfile]:
    """Give the agent of the set-up the reviewer that was chosen there, unless its profile has that key."""
    author = profiles.get(environment.get(AGENT_VARIABLE, "").strip())
    name = environment.get(REVIEWER_VARIABLE, "").strip().casefold()
    if author is None or author.script or author.reviewer is not None or name in ("", NO_AGENT):
        return profiles
    if name not in profiles:
        raise Misconfigured(
            f"{REVIEWER_VARIABLE}: there is no profile {quote_for_error(name)}: "
            f"take one of {', '.join(sorted(profiles))}, or {NO_AGENT}"
        )
    return profiles | {author.name: replace(author, reviewer=name)}


def _resolve_reviewer(
    author: AgentLaunchProfile, profiles: Mapping[str, AgentLaunchProfile]
) -> AgentLaunchProfile | None:
    """Return the settings with which the reviewer of ``author`` starts, if it has one."""
    if not author.reviewer:
        return None
    reviewer = replace(profiles[author.reviewer].without_steps(), reviewer="", reviewer_profile=None)
    return _keep_wrapped(_share_sources(reviewer, author), author)


def _share_sources(profile: AgentLaunchProfile, author: AgentLaunchProfile) -> AgentLaunchProfile:
    """Give ``profile`` the package sources of ``author`` that it does not name, since it installs the same packages."""
    own = {name.upper() for name in (*profile.variables, *profile.environment)}

    def is_shared(name: str) -> bool:
        return is_source_variable(name) and name.upper() not in own

    written = {name: text for name, text in author.environment.items() if is_shared(name)}
    return replace(
        profile,
        variables=(*profile.variables, *filter(is_shared, author.variables)),
        environment={**profile.environment, **written},
    )


def _keep_wrapped(profile: AgentLaunchProfile, author: AgentLaunchProfile) -> AgentLaunchProfile:
    """Give ``profile`` the wrapper of ``author`` unless it has its own, since it runs the author's code."""
    if (profile.has_wrapper and not profile.has_default_bubblewrap) or not author.has_wrapper:
        return profile
    return replace(
        profile,
        wrapper=author.wrapper,
        bubblewrap=author.bubblewrap,
        has_default_bubblewrap=author.has_default_bubblewrap,
        cleanup=author.cleanup,
        # The file says what `{profiles}` in the wrapper means.
        file=profile.file if author.has_default_bubblewrap else author.file,
    )


def _resolve_fallbacks(
    first: AgentLaunchProfile, profiles: Mapping[str, AgentLaunchProfile]
) -> Iterator[AgentLaunchProfile]:
    """Yield the settings of the fallbacks of ``first``. Where one names no checks, its work gets those of the last."""
    if not first.fallback:
        return
    second = _keep_wrapped(_share_sources(profiles[first.fallback], first), first)
    if not second.test:
        timeout = max(first.timeout, second.timeout)
        second = replace(second, tests_first=first.tests_first or second.tests_first, timeout=timeout)
    second = replace(
        second,
        predecessor=first,
        reviewer=first.reviewer if second.reviewer is None else second.reviewer,
        siblings=second.siblings or first.siblings,
        skills=second.skills or first.skills,
        works_for=first.works_for,
        file=first.file,
    )
    second = replace(second, reviewer_profile=_resolve_reviewer(second, profiles))
    yield second
    yield from _resolve_fallbacks(second, profiles)


def locate_accepted_tests(environment: Mapping[str, str]) -> Path | None:
    """Return the path of the file with the test commands that the user has accepted.

    The file need not exist. The result is ``None`` without a home folder.
    """
    if demo_folder := environment.get(DEMO_CONFIG_VARIABLE):
        return Path(demo_folder, "tests.yml")
    profiles_file = locate_user_profiles(environment)
    return profiles_file and profiles_file.with_name("tests.yml")


def locate_unproven_commands(environment: Mapping[str, str]) -> UnprovenCommands:
    file = locate_accepted_tests(environment)
    return UnprovenCommands(file and file.with_name("unproven-commands"))


def load_accepted_tests(environment: Mapping[str, str]) -> dict[str, RepositorySteps]:
    """Load the test commands that the user has accepted, by repository. Raises Misconfigured."""
    file = locate_accepted_tests(environment)
    return parse_repositories(read_document(file)) if file and not is_missing(file) else {}


def list_user_profile_names(environment: Mapping[str, str]) -> list[str]:
    """List the names of the profiles in the user's file. Raises Misconfigured."""
    profiles = load_profiles(None, environment).values()
    return [profile.name for profile in profiles if not (profile.is_shipped or profile.is_built_in)]


def load_profile(name: str, file: Path | None, environment: Mapping[str, str]) -> AgentLaunchProfile:
    """Load the profile called ``name``. Raises Misconfigured if there is none, or if a file has a mistake."""
    return build_profile_loader(name, file, environment)()


def build_profile_loader(name: str, file: Path | None, environment: Mapping[str, str]) -> ProfileLoader:
    """Read ``file`` now and only once, since it may be a pipe. Raises Misconfigured as ``load_profile`` does."""
    profiles = _read_profiles(file, environment)
    if name not in profiles:
        location = file or locate_user_profiles(environment) or "a file that you name with --profiles"
        raise Misconfigured(
            f"there is no profile {quote_for_error(name)}: "
            f"take one of {', '.join(sorted(profiles))}, or add it to {location}"
        )
    return lambda: _resolve_profiles(profiles, environment)[name]


class UnknownScript(Misconfigured):
    """Raised when a name that should be a script's is an agent's, or nobody's."""


def load_script(name: str, environment: Mapping[str, str]) -> AgentLaunchProfile:
    """Load the user's script ``name``. Raises UnknownScript, or Misconfigured if a file has a mistake."""
    scripts = {key: profile for key, profile in load_profiles(None, environment).items() if profile.script}
    if name not in scripts:
        names = sorted(scripts.keys() - {COPY_PROFILE, REVERT_PROFILE})
        choice = f"take one of {', '.join(names)}, or " if names else ""
        location = locate_user_profiles(environment) or "profiles.yml"
        raise UnknownScript(
            f"there is no script {quote_for_error(name)}: {choice}define it with `script: true` in {location}"
        )
    return scripts[name]
