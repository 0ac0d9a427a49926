"""Loads agent profiles: those that ship with ecos, and those in the user's file.

A repository's checkout is never searched for a profile.
"""

import glob
import json
import re
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from copy import replace
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from pathlib import Path

from msgspec.structs import astuple

from bot.basics.errors import Misconfigured
from bot.config.document import ConfigMistake, ConfigMistakes, Entry, read_document
from bot.config.values import quote_for_error
from bot.config.variables import AGENT_VARIABLE, DEMO_CONFIG_VARIABLE, NO_AGENT, REVIEWER_VARIABLE
from bot.github.writes.marker import hash_text
from bot.record.looks import COPY_PROFILE
from bot.record.merge_tests import RepositoryPattern
from bot.record.policy import AGENT_NAME_PATTERN
from bot.record.reverts import REVERT_PROFILE
from bot.runner.agents.fence.choices import BubblewrapChoices, read_choices
from bot.runner.agents.profile_keys import (
    PARSERS_BY_KEY,
    RepositorySteps,
    SharedPaths,
    parse_repositories,
    validate_key,
)
from bot.runner.agents.source_variables import is_source_variable
from bot.runner.agents.unproven_commands import UnprovenCommands
from bot.runner_api.runs import MAX_FALLBACKS
from bot.system.files import is_missing
from bot.system.places import get_config_folder
from bot.toolchains.project_command import Command, ProjectCommand

_SHIPPED_PROFILES_FILE = Path(__file__).absolute().with_name("shipped.yml")


@dataclass(frozen=True)
class AgentLaunchProfile:
    """The settings with which a runner starts one kind of agent. docs/reference/profiles.md explains the fields."""

    name: str
    command: Command = ()
    arguments: Command = ()
    script: bool = False
    acp: bool = False
    output: str = "text"
    success_codes: tuple[int, ...] = ()
    allow: tuple[str, ...] = ()
    setup: tuple[ProjectCommand, ...] = ()
    test: tuple[ProjectCommand, ...] = ()
    link: tuple[Command, ...] | None = None
    pin: tuple[Command, ...] | None = None
    tests_first: bool = False
    earlier_tests: bool = True
    siblings: tuple[str, ...] = ()
    repositories: Mapping[str, RepositorySteps] = field(default_factory=dict)
    accepted: Mapping[str, RepositorySteps] = field(default_factory=dict)
    """The proposed commands that the user has accepted, by repository."""
    unproven: UnprovenCommands = field(default_factory=UnprovenCommands)
    """Those of them that have never worked."""
    skills: tuple[tuple[str, int], ...] = ()
    limits: Mapping[str, float] = field(default_factory=dict)
    silence: float = 600
    """The seconds without output after which the agent is stopped."""
    timeout: float = 1800
    """The seconds that each set-up or test command may take."""
    variables: tuple[str, ...] = ()
    agent_variables: tuple[str, ...] = ()
    """The ``variables`` of the shipped profile, which are meant for the agent and not for the commands."""
    environment: Mapping[str, str] = field(default_factory=dict)
    bubblewrap: SharedPaths | None = None
    declines_bubblewrap: bool = False
    """Whether the profile says ``bubblewrap: false``, and so is exempt from the set-up's choice."""
    has_default_bubblewrap: bool = False
    """Whether ``bubblewrap`` comes only from the set-up's choice, and so yields to a wrapper that is handed down."""
    bubblewrap_obstacle: str = ""
    """Why its last start could not turn bubblewrap on, if nobody has said no."""
    agent_paths: SharedPaths = field(default_factory=SharedPaths)
    """The agent's own settings and sign-in, which no other program gets inside bubblewrap."""
    wrapper: Command = ()
    cleanup: Command = ()
    reviewer: str | None = None
    """The name of the profile that reviews this one's work. It is empty for none, and None without the key."""
    reviewer_profile: AgentLaunchProfile | None = None
    """The settings with which that reviewer starts. It has no reviewer itself."""
    fallback: str = ""
    """The name of the profile that continues the work which this one cannot finish."""
    fallback_profiles: tuple[AgentLaunchProfile, ...] = ()
    """The settings with which that fallback starts, then those of its fallback, and so on."""
    works_for: tuple[str, ...] = ()
    """The logins for whom it works besides its user, and ``WRITE_ACCESS`` for all who may write."""
    predecessor: AgentLaunchProfile | None = None
    """The profile whose test commands apply too: the one before a fallback, or for a script the set-up's agent."""
    file: Path = _SHIPPED_PROFILES_FILE
    """The file that defines this profile."""

    @property
    def is_shipped(self) -> bool:
        """Whether the profile comes with ecos, and no file of the user defines or changes it."""
        return self.file == _SHIPPED_PROFILES_FILE

    @property
    def profiles_folder(self) -> Path:
        """The folder for which ``{profiles}`` stands. A shipped profile has that word only from its predecessor."""
        return self.predecessor.profiles_folder if self.is_shipped and self.predecessor else self.file.parent

    @property
    def is_built_in(self) -> bool:
        """Whether this is a script that comes with ecos. It has no command: the runner makes the change itself."""
        return self.name in (COPY_PROFILE, REVERT_PROFILE)

    @property
    def makes_copies(self) -> bool:
        return self.name == COPY_PROFILE

    @property
    def has_wrapper(self) -> bool:
        """Whether programs run inside a wrapper command or inside bubblewrap."""
        return bool(self.wrapper or self.bubblewrap)

    @property
    def hides_siblings(self) -> bool:
        """Whether the profile's wrapper seems to mount the workspace, but not the sibling repositories."""
        words = " ".join(self.wrapper)
        return "{workspace}" in words and "{sibling}" not in words

    def without_steps(self) -> AgentLaunchProfile:
        """Return the profile without set-up and test commands, for a launch of only the agent."""
        return replace(self, setup=(), test=(), repositories={}, accepted={}, predecessor=None)

    def with_accepted(self, accepted: Mapping[str, RepositorySteps]) -> AgentLaunchProfile:
        """Return the profile with other accepted commands, which its predecessor and its fallbacks get too."""
        return replace(
            self,
            accepted=accepted,
            predecessor=self.predecessor and self.predecessor.with_accepted(accepted),
            fallback_profiles=tuple(fallback.with_accepted(accepted) for fallback in self.fallback_profiles),
        )

    def get_siblings(self, repository: str) -> tuple[str, ...]:
        """Return the names of the repositories that are copied beside each workspace of ``repository``."""
        candidates = (steps.siblings for steps in self._list_steps(repository))
        return next((siblings for siblings in candidates if siblings is not None), self.siblings)

    def setup_commands_for(self, repository: str) -> tuple[ProjectCommand, ...]:
        """Return the set-up commands that apply to ``repository``."""
        candidates = (steps.setup for steps in self._list_steps(repository))
        return next((setup for setup in candidates if setup is not None), ())

    def test_commands_for(self, repository: str) -> tuple[ProjectCommand, ...]:
        """Return the test commands that apply to ``repository``."""
        candidates = (steps.test for steps in self._list_steps(repository))
        return next((test for test in candidates if test is not None), ())

    def link_commands_for(self, repository: str) -> tuple[Command, ...] | None:
        """Return the user's commands that link a sibling in ``repository``, or ``None`` for its toolchain's."""
        candidates = (steps.link for steps in self._list_steps(repository))
        return next((link for link in candidates if link is not None), None)

    def pin_commands_for(self, repository: str) -> tuple[Command, ...] | None:
        """Return the user's commands that move a pin in ``repository``, or ``None`` for its toolchain's."""
        candidates = (steps.pin for steps in self._list_steps(repository))
        return next((pin for pin in candidates if pin is not None), None)

    def list_written_words(self, repository: str) -> list[str]:
        """List the words of the user's own commands for ``repository``, without those that were only accepted."""
        own = self.with_accepted({})
        steps = (*own.setup_commands_for(repository), *own.test_commands_for(repository))
        others = (*(own.link_commands_for(repository) or ()), *(own.pin_commands_for(repository) or ()))
        return [word for command in (*(step.words for step in steps), *others) for word in command]

    def local_files_for(self, repository: str) -> Mapping[str, str]:
        """Return the source of each local file of ``repository``, by its path in a checkout."""
        inherited = self.predecessor.local_files_for(repository) if self.predecessor else {}
        candidates = (steps.local_files for steps in self._list_steps(repository))
        return next((files for files in candidates if files is not None), inherited)

    def find_agent_of_commands(self, repository: str) -> AgentLaunchProfile | None:
        """Return the agent with whose variables this script runs the set-up and the tests of ``repository``."""
        lacks_own_tests = replace(self, predecessor=None).takes_accepted_tests(repository)
        return self.predecessor if self.is_built_in or (self.script and lacks_own_tests) else None

    def lacks_tests(self, repository: str) -> bool:
        """Return whether the user has neither given ``repository`` a test command nor said that it has none."""
        return all(steps.test is None for steps in self._list_steps(repository))

    def digest_commands_for(self, repository: str) -> str:
        """Return a digest that changes with the set-up and test commands of ``repository``."""
        steps = (self.setup_commands_for(repository), self.test_commands_for(repository))
        return hash_text(json.dumps([[astuple(command) for command in commands] for commands in steps]))

    def takes_accepted_tests(self, repository: str) -> bool:
        """Return whether accepted commands apply to ``repository``, because the profile has no ``test`` for it."""
        return self.with_accepted({}).lacks_tests(repository)

    def is_unproven(self, repository: str, command: ProjectCommand) -> bool:
        """Return whether ``command`` applies to ``repository`` only as a proposal, and has never worked there."""
        accepted = self.accepted.get(repository.casefold())
        written = (steps for steps in self._list_steps(repository) if steps is not accepted)
        is_written = any(command in (*(steps.setup or ()), *(steps.test or ())) for steps in written)
        return not is_written and self.unproven.has(repository, command)

    def list_test_patterns(self) -> tuple[RepositoryPattern, ...]:
        """Describe which repositories have a test command, for a bot that must not learn the commands."""
        entries = self._list_repository_entries()
        names = [key for key in (*dict(entries), *self.accepted) if glob.escape(key) == key]
        exact = ((name, self.test_commands_for(name)) for name in names)
        wildcards = (
            (key, self.test_commands_for(key))
            for key, steps in reversed(entries)
            if key not in names and (steps.test is not None or steps.setup is not None)
        )
        return tuple(
            RepositoryPattern(pattern, bool(commands), self.digest_commands_for(pattern))
            for pattern, commands in (*exact, *wildcards, ("*", self.test_commands_for("*")))
        )

    def _list_repository_entries(self) -> list[tuple[str, RepositorySteps]]:
        inherited = AgentLaunchProfile._list_repository_entries(self.predecessor) if self.predecessor else []
        return [*inherited, *self.repositories.items()]

    def _list_steps(self, repository: str) -> list[RepositorySteps]:
        """List the settings that apply to ``repository``, in order of precedence.

        The entry with its exact name comes first, then matching patterns (later ones before earlier ones),
        then the profile's own commands. Without a test so far, those of a fallback's predecessor follow, or else the
        proposed commands that the user has accepted.
        """
        name = repository.casefold()
        matching_keys = [key for key in reversed([*self.repositories]) if fnmatchcase(name, key)]
        matching_keys.sort(key=lambda key: key != name)
        applicable_steps = [self.repositories[key] for key in matching_keys]
        applicable_steps.append(RepositorySteps(self.setup or None, self.test or None, link=self.link, pin=self.pin))
        lacks_test = all(steps.test is None for steps in applicable_steps)
        if lacks_test and self.predecessor:
            applicable_steps += AgentLaunchProfile._list_steps(self.predecessor, repository)
        elif lacks_test and name in self.accepted:
            applicable_steps.append(self.accepted[name])
        return applicable_steps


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
        for name, shipped in _read_profiles_file(_SHIPPED_PROFILES_FILE, {}).items()
    }
    if file is None and (default_file := locate_user_profiles(environment)) and not is_missing(default_file):
        file = default_file
    if file is not None:
        profiles = _read_profiles_file(file, profiles)
    if (demo_folder := environment.get(DEMO_CONFIG_VARIABLE)) and Path(demo_folder, "profiles.yml").exists():
        profiles |= _read_profiles_file(Path(demo_folder, "profiles.yml"), {})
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


def _read_profiles_file(file: Path, shipped: Mapping[str, AgentLaunchProfile]) -> dict[str, AgentLaunchProfile]:
    """Return the ``shipped`` profiles together with those of ``file``. All mistakes in the file are raised at once."""
    profiles = dict(shipped)
    mistakes = list[ConfigMistake]()
    entries = dict(read_document(file).iter_mapping("claude: {test: [pytest, -q]}"))
    for name, entry in entries.items():
        with _collect_mistake(mistakes):
            profile = _parse_profile(name, entry, profiles, mistakes)
            profiles[name] = replace(profile, file=file.absolute())
            _check_reviewer_exists(profile, entry, {*shipped, *entries})
    for name, entry in entries.items():
        if name in profiles and profiles[name].fallback:
            with _collect_mistake(mistakes):
                _check_fallback(name, dict(entry.iter_mapping(""))["fallback"], profiles, {*shipped, *entries})
        if name in profiles:
            with _collect_mistake(mistakes):
                _refuse_script_as_helper(profiles[name], entry, profiles)
    if mistakes:
        raise ConfigMistakes(mistakes)
    return profiles


def _refuse_script_as_helper(
    profile: AgentLaunchProfile, entry: Entry, profiles: Mapping[str, AgentLaunchProfile]
) -> None:
    for helper in filter(None, (profile.reviewer, profile.fallback)):
        if helper in profiles and profiles[helper].script:
            raise entry.build_key_mistake(f"{helper} is a script, and can be no reviewer or fallback: name an agent")


def _check_reviewer_exists(profile: AgentLaunchProfile, entry: Entry, names: set[str]) -> None:
    setting = dict(entry.iter_mapping("")).get("reviewer")
    if setting and profile.reviewer and profile.reviewer not in names:
        raise setting.build_mistake(
            f"there is no profile {quote_for_error(profile.reviewer)}: "
            f"take one of {', '.join(sorted(names))}, or false for no review"
        )


def _check_fallback(name: str, setting: Entry, profiles: Mapping[str, AgentLaunchProfile], names: set[str]) -> None:
    """Raise a mistake unless the fallback of the profile ``name`` exists, and the fallbacks after it come to an end."""
    chain = [name, profiles[name].fallback]
    if chain[1] not in names:
        raise setting.build_mistake(
            f"there is no profile {quote_for_error(chain[1])}: "
            f"take one of {', '.join(sorted(names - {name}))}, or remove the line"
        )
    if chain[1] == name:
        raise setting.build_mistake("a profile cannot be its own fallback: name another, or raise its attempts")
    while chain[-1] not in chain[:-1] and chain[-1] in profiles and profiles[chain[-1]].fallback:
        chain.append(profiles[chain[-1]].fallback)
    if chain[-1] == name:
        raise setting.build_mistake(f"the fallbacks go in a circle ({', '.join(chain)}): remove one of them")
    if len(chain) > 1 + MAX_FALLBACKS:
        raise setting.build_mistake(f"at most {MAX_FALLBACKS} fallbacks can follow each other: remove one of them")


@contextmanager
def _collect_mistake(mistakes: list[ConfigMistake]) -> Iterator[None]:
    """Catch a Mistake that the block raises, and append it to ``mistakes``."""
    try:
        yield
    except ConfigMistake as mistake:
        mistakes.append(mistake)


def _parse_profile(
    name: str, entry: Entry, earlier_profiles: Mapping[str, AgentLaunchProfile], mistakes: list[ConfigMistake]
) -> AgentLaunchProfile:
    """Parse one profile, on top of the earlier profile that it extends or whose name it has.

    A mistake in a single key is appended to ``mistakes``. A mistake in the profile as a whole is raised.
    """
    if name in PARSERS_BY_KEY and not isinstance(entry.value, dict):
        raise entry.build_key_mistake("put this below a profile's name, such as claude:, and indent it")
    if not AGENT_NAME_PATTERN.fullmatch(name):
        raise entry.build_key_mistake(
            "a profile's name has at most 39 lower-case letters, digits and '-', begins with a letter, "
            "and is neither terminal nor stop: choose another"
        )
    settings = dict(entry.iter_mapping("{command: [my-agent, --yes]}"))
    earlier_mistake_count = len(mistakes)
    parent_name = settings.pop("extends").parse_choice(earlier_profiles) if "extends" in settings else name
    # A fallback often extends the profile that names it, and would inherit its own name.
    profile = replace(earlier_profiles.get(parent_name, AgentLaunchProfile(name)), name=name, fallback="")
    for key, value in settings.items():
        with _collect_mistake(mistakes):
            if key == "local_files":
                raise value.build_key_mistake("say for which repository: repositories: {acme/shop: {local_files: …}}")
            parsed_value = PARSERS_BY_KEY[validate_key(key, value, (*PARSERS_BY_KEY, "extends"))](value)
            if key == "variables":
                parsed_value = (*profile.variables, *parsed_value)
            elif key == "agent_paths":
                parsed_value = profile.agent_paths + parsed_value
            elif key == "bubblewrap":
                profile = replace(profile, declines_bubblewrap=parsed_value is None)
            elif isinstance(parsed_value, dict):
                parsed_value = {**getattr(profile, key), **parsed_value}
            profile = replace(profile, **{key: parsed_value})
    if profile.is_built_in and (profile.command or not profile.script):
        raise entry.build_key_mistake(f"{name} comes with ecos, and starts no command: choose another name")
    if not (profile.command or profile.is_built_in) and len(mistakes) == earlier_mistake_count:
        raise entry.build_key_mistake("say what to start, such as command: [my-agent, --yes], or extends: claude")
    if profile.script and (profile.reviewer or profile.fallback or profile.acp):
        raise entry.build_key_mistake("a script has no reviewer, fallback or acp: remove that key, or script: true")
    if profile.wrapper and profile.bubblewrap:
        raise entry.build_key_mistake("a profile has either wrapper or bubblewrap: remove one")
    return _add_defaults_of_program(profile, earlier_profiles)


def _add_defaults_of_program(
    profile: AgentLaunchProfile, profiles: Mapping[str, AgentLaunchProfile]
) -> AgentLaunchProfile:
    """Add what the first of ``profiles`` that starts the same program knows of the agent's files and keys."""
    names = tuple(re.sub(r"(?i)\.(?:exe|cmd|ps1)$", "", Path(program).name) for program in profile.command[:1])
    other = next((other for other in profiles.values() if other.command[:1] == names), profile)
    # A profile that extends none passes no key that it does not name.
    named = tuple(name for name in other.agent_variables if name in (*profile.variables, *profile.environment))
    return replace(
        profile,
        agent_paths=other.agent_paths if profile.agent_paths == SharedPaths() else profile.agent_paths,
        agent_variables=profile.agent_variables or named,
    )
