"""Defines an agent profile: how an agent is started, and the commands that set up and test each repository."""

import glob
import json
from collections.abc import Mapping
from copy import replace
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from pathlib import Path

from msgspec.structs import astuple

from bot.github.writes.marker import hash_text
from bot.record.merge_tests import RepositoryPattern
from bot.record.previews import COPY_PROFILE
from bot.record.reverts import REVERT_PROFILE
from bot.runner.agents.profile_keys import (
    RepositorySteps,
    SharedPaths,
)
from bot.runner.agents.unproven_commands import UnprovenCommands
from bot.toolchains.project_command import Command, ProjectCommand

SHIPPED_PROFILES_FILE = Path(__file__).absolute().with_name("shipped.yml")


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
    file: Path = SHIPPED_PROFILES_FILE
    """The file that defines this profile."""

    @property
    def is_shipped(self) -> bool:
        """Whether the profile comes with ecos, and no file of the user defines or changes it."""
        return self.file == SHIPPED_PROFILES_FILE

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
