"""Builds the exact command and environment of a program that runs for an issue. Nothing here starts a program."""

import hashlib
import os
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from copy import replace
from dataclasses import dataclass, field
from pathlib import Path

from bot.basics.errors import Misconfigured
from bot.config.values import quote_for_error
from bot.runner.agents import environment
from bot.runner.agents.cannot_start import BubblewrapFailed, CannotStart, ProgramHidden, ProgramNotInWorkspace
from bot.runner.agents.fence import bubblewrap
from bot.runner.agents.fence.disk import LocalDisk
from bot.runner.agents.fence.mounts import Fence, FenceRequest, build_fence, find_clone, find_paths_to_list
from bot.runner.agents.known_secrets import gather_secrets
from bot.runner.agents.left_out_denials import refuse_left_out_denials
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profile_keys import PLACEHOLDER_PATTERN, SharedPaths, is_relative_program
from bot.runner.agents.set_up_failure import SetUpFailure
from bot.runner.agents.settings_secrets import refuse_unreadable_settings
from bot.runner.agents.source_variables import has_password, is_source_variable
from bot.runner.agents.unattended import build_unattended_variables
from bot.runner.agents.variables.gathering import gather_command_variables, gather_user_variables
from bot.runner.agents.variables.installer_settings import iter_source_files
from bot.runner.agents.variables.rule import Grant, Recipient, UserVariables, grant_variables
from bot.runner.agents.variables.source_paths import list_source_paths
from bot.system.places import (
    append_current_folder,
    find_command,
    find_unsafe_batch_argument,
    is_batch_file,
    is_powershell_script,
)
from bot.system.powershell import POWERSHELL_PROGRAMS, build_script_arguments
from bot.system.terminal import shell_join, shell_quote
from bot.text.secrets import SecretScanner, extract_secrets_from_variables
from bot.toolchains.project_command import Command, ProjectCommand
from bot.toolchains.table import add_link_to_setup
from bot.toolchains.toolchain import Link

AGENT_FILES_FOLDER = "files"
FAILED_OUTPUT_NAME = "failed-tests.txt"
"""The name under which the agent gets the output of the last attempt's tests, beside its prompt."""
KILO_ADVICE = "Kilo's extension for the editor is not enough: `npm install --global @kilocode/cli` installs its program"
_LIST_VARIABLES = {"PYTHONPATH": os.pathsep, "GOPRIVATE": ",", "PIP_CONSTRAINT": " ", "UV_CONSTRAINT": " "}
"""The variables of links that hold lists, each with its separator."""


def format_command(command: ProjectCommand) -> str:
    """Return ``command`` as one line for people, such as ``npm test (in frontend)``."""
    return shell_join(command.words) + (f" (in {command.folder})" if command.folder else "")


def format_proposed_command(command: ProjectCommand) -> str:
    """Return ``command`` with its variables, since a repository may have stated them."""
    variables = "".join(f"{name}={shell_quote(value)} " for name, value in command.as_proposed().variables)
    return variables + format_command(command)


@dataclass(frozen=True)
class LaunchSpec:
    """Everything that is needed to start the programs of one attempt at an issue: agent, set-up and tests."""

    profile: AgentLaunchProfile
    repository: str
    workspace: Path
    clone: Path
    """The folder with the git objects that the workspace borrows."""
    folder: Path
    """A private folder for this issue, outside the workspace."""
    log: Path
    environment: Mapping[str, str] = field(repr=False)
    """The runner's own environment variables."""
    variables: Mapping[str, str] = field(default_factory=dict, repr=False)
    """The environment variables that only the agent gets."""
    dollars: float | None = None
    """The money that the agent may spend, or ``None`` for no limit."""
    minutes: float | None = None
    """The time that the agent may use, or ``None`` for no limit."""
    tokens: tuple[str, ...] = field(default=(), repr=False)
    """The runner's access tokens, which no log may show."""
    siblings: tuple[Path, ...] = ()
    """The copies of other repositories that lie beside the workspace."""
    link: Link = field(default_factory=Link)
    """What lets siblings stand in for pinned packages."""
    git_settings: tuple[tuple[str, str], ...] = ()
    """The settings with which git finds the dependencies of the workspace."""
    sources: tuple[int, ...] = ()
    """The ids of the other repositories whose code the commands can read."""
    borrowed: tuple[Path, ...] = ()
    """The other paths outside the workspace that programs must be able to read."""
    failed_output: Path | None = None
    """The file with the output of the last attempt's tests, of which the agent gets a copy."""
    subfolder: str = ""
    """The folder of the workspace in which programs start. See :meth:`prepare_for`."""
    command_variables: tuple[tuple[str, str], ...] = ()
    """The environment variables of a single command."""
    added_options: tuple[tuple[str, str], ...] = ()
    """Variables that hold options, such as ``PYTEST_ADDOPTS``, each with the options that follow its own value."""
    withheld_files: tuple[str, ...] = ()
    """The local files that the profile lists for the repository, and that the workspace must do without."""
    withheld_variables: tuple[str, ...] = ()
    """The secret variables that the programs must do without, since the run has another person's commits."""
    public_words: frozenset[str] = field(default=frozenset(), repr=False)
    """The plain words of local files and settings that the repository's base has, and that are no secrets here."""
    local_files_failure: SetUpFailure | None = None
    """Why the workspace lacks the local files that it should have. The set-up ends with that."""

    def is_unproven(self, command: ProjectCommand) -> bool:
        """Return whether ``command`` is not known to work here, so that no work waits if it fails on the base too."""
        return bool(self.withheld_files or self.withheld_variables) or self.profile.is_unproven(
            self.repository, command
        )

    @property
    def working_folder(self) -> Path:
        """The folder in which a program, or its wrapper, is started."""
        return self.workspace if self.profile.wrapper else self.workspace / self.subfolder

    def prepare_for(self, command: ProjectCommand) -> LaunchSpec:
        """Return the launch spec with the folder and the variables of ``command``."""
        return replace(self, subfolder=command.folder, command_variables=command.variables)

    @property
    def setup_commands(self) -> tuple[ProjectCommand, ...]:
        """The profile's set-up commands, together with those of ``link``."""
        return add_link_to_setup(self.profile.setup_commands_for(self.repository), self.link)

    def format_for_people(self, command: ProjectCommand) -> str:
        """Return ``command`` as one line without secrets, and without the folders that lead to the workspace."""
        shortened = (
            self.secrets.mask(word).replace(str(self.workspace), ".").replace(str(self.workspace.parent), "..")
            for word in command.words
        )
        return format_command(replace(command, words=tuple(shortened)))

    @property
    def secrets(self) -> SecretScanner:
        """The secret values that must be masked in the output of this launch."""
        tokens = (*self.tokens, *extract_secrets_from_variables(self.variables))
        return gather_secrets(self.profile, self.environment, tokens, self.public_words)

    @property
    def agent_files_folder(self) -> Path:
        """The subfolder of ``folder`` in which the agent may write, even when it runs in a wrapper."""
        return self.folder / AGENT_FILES_FOLDER

    @property
    def prompt_file(self) -> Path:
        return self.agent_files_folder / "prompt.md"

    @property
    def id(self) -> str:
        """The name that identifies this launch's processes and container. It stays the same after a restart."""
        return f"ecos-{hashlib.sha256(os.fsencode(self.folder)).hexdigest()[:16]}"

    @property
    def reads_prompt_from_stdin(self) -> bool:
        """Whether the agent gets its prompt on standard input, because its profile does not use ``{prompt_file}``."""
        profile = self.profile
        words = (*profile.command, *profile.arguments, *profile.environment.values())
        return not any("{prompt_file}" in word for word in words)

    def build_agent_command(self) -> Command:
        """Build the command that starts the agent inside its wrapper, if it has one. The program need not exist."""
        if self.profile.is_built_in:
            return ()
        return self.wrap_command((*self.profile.command, *self.profile.arguments), agent=True)

    def wrap_command(self, command: Command, *, agent: bool = False) -> Command:
        """Put the profile's wrapper or bubblewrap before ``command``, and expand the placeholders in both.

        bubblewrap gets its many options only from :meth:`resolve_program`, so that no log shows them.
        """
        wrapper = (bubblewrap.PROGRAM,) if self.profile.bubblewrap else self._mount_borrowed_paths(agent=agent)
        if self.subfolder and self.profile.wrapper:
            # A wrapper starts in the workspace's root, which a container may have under another path.
            command = (
                "sh",
                "-c",
                'cd "./$0" && exec "$@"',
                self.subfolder,
                *self._restore_sources(agent=agent),
                *command,
            )
        return self.expand_command((*wrapper, *command), agent=agent)

    def _restore_sources(self, *, agent: bool) -> Command:
        """Return the words that set again what ``sh`` drops, such as ``npm_config_@acme:registry``.

        A password is left out, since every user of the machine can read a command line.
        """
        assignments = [
            f"{name}={value}"
            for name, value in self.grant_variables(agent=agent).variables.items()
            if is_source_variable(name) and not name.isidentifier() and not has_password(name, value)
        ]
        return ("env", *assignments) if assignments else ()

    def resolve_agent_command(self) -> Command:
        """Return the whole command that starts the agent, or none for a built-in script. Raises CannotStart."""
        command = self.build_agent_command()
        return command and self.resolve_program(command, agent=True)

    def describe_agent_program(self) -> str:
        """Name the agent's program, and what it runs inside. Raises CannotStart."""
        started_program = self.resolve_agent_command()[0]
        name = self.expand_command(self.profile.command, agent=True)[0]
        if self.profile.wrapper and not self.profile.bubblewrap:  # A container has programs of its own.
            return f"{name}, isolated by {started_program}"
        path = self._locate_program(name, self._list_program_folders(agent=True))
        return f"{path}, inside bubblewrap" if self.profile.bubblewrap else path

    def describe_test_commands(self) -> list[str]:
        """Return each test command as a line for people, with its placeholders filled in."""
        commands = self.profile.test_commands_for(self.repository)
        return [self.format_for_people(replace(test, words=self.expand_command(test.words))) for test in commands]

    def _mount_borrowed_paths(self, *, agent: bool) -> Command:
        """Return the wrapper with the option that mounts ``{clone}`` repeated for each other path to be read."""
        wrapper = self.profile.wrapper
        mounts = [position for position, word in enumerate(wrapper) if "{clone}" in word]
        if not mounts:
            return wrapper
        start = end = mounts[0]
        while end + 1 in mounts:  # as in `--ro-bind {clone} {clone}`
            end += 1
        if start and wrapper[start - 1].startswith("-") and not wrapper[start].startswith("-"):
            start -= 1
        mount = wrapper[start : end + 1]
        paths = (*self.borrowed, *self.list_granted_source_paths(agent=agent))
        more = (word.replace("{clone}", str(path)) for path in paths for word in mount)
        return (*wrapper[: end + 1], *more, *wrapper[end + 1 :])

    def expand_command(self, command: Command, *, agent: bool = False) -> Command:
        """Return ``command`` with its placeholders replaced by their values.

        An argument with ``{variable}`` or ``{sibling}`` is repeated, together with the option before it, for
        each variable or sibling. An argument with ``{dollars}`` is dropped, together with its option, if
        there is no limit on money.
        """
        words: list[str] = []
        for word in command:
            repeated_values = [*self._build_portable_variables(agent=agent)] if "{variable}" in word else [""]
            if "{sibling}" in word:
                repeated_values = [str(path) for path in self.siblings]
            if "{dollars}" in word and self.dollars is None:
                repeated_values = []
            has_option = words and words[-1].startswith("-") and not word.startswith("-")
            option = [words.pop()] if has_option else []
            for repeated_value in repeated_values:
                words += (*option, self._expand_placeholders(word, repeated_value))
        return tuple(words)

    def resolve_program(self, command: Command, *, agent: bool = False) -> Command:
        """Return ``command`` with the name of its program replaced by the program's path. Raises CannotStart."""
        name = "".join(command[:1])
        folders = self._list_program_folders(agent=agent)
        if self.profile.bubblewrap and name == bubblewrap.PROGRAM:
            return self._resolve_in_bubblewrap(command[1:], folders, agent=agent)
        program = self._locate_program(name, folders)
        arguments = command[1:]
        if is_powershell_script(program):
            arguments = build_script_arguments((program, *arguments))
            shell = next((shell for shell in POWERSHELL_PROGRAMS if find_command(shell, folders)), "pwsh")
            program = self._locate_program(shell, folders)
        if unsafe_word := find_unsafe_batch_argument((program, *arguments)):
            raise CannotStart(
                f"{program} is a batch file, and cmd.exe would interpret {quote_for_error(unsafe_word)}: "
                "remove & | < > ^ % ! "
                "and quotes from it, or name the program that the batch file starts"
            )
        return program, *arguments

    def _list_program_folders(self, *, agent: bool) -> list[str]:
        # A script is not looked for on the PATH that its agent has for the tests.
        launch_spec = replace(self, profile=replace(self.profile, predecessor=None)) if agent else self
        return os.get_exec_path(launch_spec.build_environment(agent=False))

    def _locate_program(self, name: str, folders: Sequence[str]) -> str:
        """Return the path of the program ``name``, in one of ``folders`` or in the repository. Raises CannotStart."""
        if not is_relative_program(name):
            if program := find_command(name, folders):
                return program
            if not self._may_be_repository_script(name):
                advice = f". {KILO_ADVICE}" if Path(name).stem in ("kilo", "kilocode") else ""
                raise CannotStart(
                    f"the profile {self.profile.name} needs the program {name}, which was not found or is not "
                    f"executable: install it, or write its whole path in the profile{advice}",
                    name,
                )
        if program := find_command(name, [str(self.working_folder)]):
            return program
        if os.path.lexists(self.working_folder / name):
            raise ProgramNotInWorkspace(
                f"{quote_for_error(name)} is not executable here: make it so, or put its interpreter before it"
            )
        raise ProgramNotInWorkspace(f"the repository has no program {quote_for_error(name)}")

    def _may_be_repository_script(self, name: str) -> bool:
        """Return whether ``name`` is a set-up or test command such as ``test.cmd``, which needs no ``./``."""
        profile = self.profile
        own_programs = (*profile.command[:1], *profile.wrapper[:1], *profile.cleanup[:1])
        is_script = is_batch_file(name) or is_powershell_script(name)
        return is_script and name == Path(name).name and name not in own_programs

    def build_environment(self, *, agent: bool) -> dict[str, str]:
        """Build the whole environment of a program, which is the agent if ``agent`` is true. Raises CannotStart."""
        # With this folder, gh finds no sign-in.
        machine_variables = environment.select_base_variables(self.environment) | {
            "GH_CONFIG_DIR": str(self.agent_files_folder)
        }
        if not agent:
            machine_variables |= environment.select_locale_variables(self.environment)
        if not (agent or self.profile.has_wrapper):
            machine_variables["PATH"] = append_current_folder(machine_variables["PATH"])
        if self.siblings:  # They have no `.git`, and a folder above them may be a repository.
            machine_variables["GIT_CEILING_DIRECTORIES"] = str(self.workspace.parent.parent)
        variables = machine_variables | self._build_portable_variables(agent=agent)
        if self.profile.bubblewrap:
            return {name: value for name, value in variables.items() if not bubblewrap.is_loader_variable(name)}
        return variables

    def gather_variables(self, *, agent: bool) -> UserVariables:
        """Return the user's variables for the agent, or else for the commands, with their placeholders filled in."""
        gather = gather_user_variables if agent else gather_command_variables
        user = gather(self.profile, self.environment, self.repository)
        return replace(user, written={name: self._expand_placeholders(text) for name, text in user.written.items()})

    def grant_variables(self, *, agent: bool) -> Grant:
        """Return which of the user's variables the agent gets, or else the launch's command."""
        recipient = Recipient(
            is_agent=agent, own_variables=dict(self.command_variables), runs_foreign_code=bool(self.withheld_variables)
        )
        return grant_variables(self.gather_variables(agent=agent), recipient)

    def list_granted_source_paths(self, *, agent: bool) -> list[Path]:
        """List the files and folders that are named by the package sources which a program gets from the shell."""
        granted = self.grant_variables(agent=agent).variables
        names = (name for name in filter(is_source_variable, granted) if granted[name] == self.environment.get(name))
        return [*dict.fromkeys(path for name in names for path in list_source_paths(name, self.environment))]

    def _build_portable_variables(self, *, agent: bool) -> dict[str, str]:
        """Build the environment variables that do not depend on this machine, and so make sense in a container too."""
        granted = self.grant_variables(agent=agent).variables
        from_shell = {name: value for name, value in granted.items() if value in self.environment.values()}
        try:
            environment.refuse_credentials(from_shell, self.environment)
        except Misconfigured as error:
            raise CannotStart(str(error)) from None
        variables = (
            self._select_output_variables(agent=agent)
            | environment.FIXED_VARIABLES
            # By the folder's name, Docker Compose would share containers and volumes with the user's own clone.
            | {"COMPOSE_PROJECT_NAME": self.id}
            | environment.build_git_variables(self.git_settings)
            | dict(granted)
            | self._add_to_profile_variables(granted)
            | dict(self.variables if agent else {})
        )
        if agent:
            try:
                refuse_unreadable_settings(self.profile, self.environment)
                refuse_left_out_denials(self.profile, self.environment, variables)
                if self.profile.acp:
                    variables |= build_unattended_variables(variables)
            except Misconfigured as error:
                raise CannotStart(str(error)) from None
        return variables | {
            name: f"{variables.get(name, '')} {options}".lstrip() for name, options in self.added_options
        }

    def _select_output_variables(self, *, agent: bool) -> dict[str, str]:
        """Return the settings for colours and encodings."""
        encodings = environment.select_encoding_variables(self.environment)
        if not agent:
            return environment.select_colour_variables(self.environment) | encodings
        # The tests that an agent runs inherit this, so only one that may be written in Python gets it.
        if not self.profile.acp and self.profile.output in ("text", "mini"):
            encodings["PYTHONIOENCODING"] = "utf-8"
        return environment.AGENT_COLOUR_VARIABLES | encodings

    def _add_to_profile_variables(self, variables: Mapping[str, str]) -> dict[str, str]:
        """Return the variables of ``link``. A list among them continues with the user's own value."""
        added = dict(self.link.variables)
        for name, separator in _LIST_VARIABLES.items():
            if name in added and name in variables:
                added[name] += separator + variables[name]
        return added

    def _expand_placeholders(self, word: str, repeated_value: str = "") -> str:
        """Replace the placeholders and a leading ``~`` in one word.

        ``repeated_value`` is the value for ``{variable}`` and ``{sibling}``.
        """
        values = {
            "prompt_file": self.prompt_file,
            "workspace": self.workspace,
            "clone": self.clone,
            "files": self.agent_files_folder,
            "profiles": self.profile.profiles_folder,
            "id": self.id,
            "variable": repeated_value,
            "sibling": repeated_value,
            # For some agents 0 means no limit.
            "dollars": "" if self.dollars is None else f"{max(self.dollars, 0.01):.2f}",
        }
        home = self.environment.get("USERPROFILE") or self.environment.get("HOME", "~")
        prefix, rest = (home, word[1:]) if word.startswith(("~/", "~\\")) else ("", word)
        return prefix + PLACEHOLDER_PATTERN.sub(lambda match: str(values.get(match[1], match[0])), rest)

    def build_fence_request(self, *, agent: bool) -> FenceRequest:
        """Return what a program needs inside bubblewrap. No variable that a repository has stated counts."""
        profile = self.profile
        listed = profile.bubblewrap or SharedPaths()
        variables = {**self.environment, **self.gather_variables(agent=agent).written}
        words = [*profile.list_written_words(self.repository), *(profile.command + profile.arguments if agent else ())]
        certificates = (variables.get(name, "") for name in environment.CERTIFICATE_VARIABLES)
        # The folder of the profiles is private as a whole, but a script that lies there is meant to run.
        beside_profiles = self._list_named_files(word for word in words if word.startswith("{profiles}/"))
        base_request = bubblewrap.build_base_request(self.environment)
        source_paths = self.list_granted_source_paths(agent=agent)
        # An installer's settings are private as a rule. A folder is shown only if it has nothing private.
        source_files = [str(path) for path in source_paths if path.is_file()]
        source_files += (file.path for file in iter_source_files(base_request) if not file.has_credential)
        source_folders = [str(path) for path in source_paths if path.is_dir()]
        request = replace(
            base_request,
            search_path=tuple(os.get_exec_path(environment.select_base_variables(variables))),
            read=(
                *self.expand_command(listed.read),
                *beside_profiles,
                *source_files,
                *map(str, (self.clone, *self.borrowed)),
            ),
            write=(
                *self.expand_command(listed.write),
                *map(str, (self.workspace, self.agent_files_folder, *self.siblings)),
            ),
            named_files=(
                *self._list_named_files(words),
                *(path for path in certificates if path.startswith("/")),
                *source_folders,
            ),
        )
        if not agent:
            return request
        of_agent = replace(request, variables=variables)
        return replace(
            request,
            agent_read=tuple(self._locate_agent_paths(profile.agent_paths.read, of_agent)),
            agent_write=tuple(self._locate_agent_paths(profile.agent_paths.write, of_agent)),
        )

    def _list_named_files(self, words: Iterable[str]) -> list[str]:
        """List the existing files that ``words`` name with a whole path."""
        paths = map(self._expand_placeholders, words)
        return [path for path in paths if path.startswith("/") and os.path.isfile(path)]  # noqa: PTH113

    def _locate_agent_paths(self, paths: Iterable[str], request: FenceRequest) -> Iterator[str]:
        for path in paths:
            if path.startswith("~/"):
                yield request.locate(path.removeprefix("~/"))
            elif not path.startswith("$"):
                yield self._expand_placeholders(path)
            elif (value := request.variables.get(path.removeprefix("$"), "")).startswith("/"):
                yield value

    def refuse_hidden_program(self, name: str, *, agent: bool = False) -> None:
        """Raise ProgramHidden if this machine has the program ``name``, but bubblewrap does not show it."""
        if self.profile.bubblewrap and name and not is_relative_program(name):
            request = self.build_fence_request(agent=agent)
            self._refuse_hidden_program(name, build_fence(request, LocalDisk()), request)

    def _refuse_hidden_program(self, name: str, fence: Fence, request: FenceRequest) -> None:
        found = filter(None, (find_command(name, [folder]) for folder in request.search_path))
        programs = [name] if name in request.named_files else found
        paths_of_programs = [find_paths_to_list(program, fence, request, LocalDisk()) for program in programs]
        if not (paths_of_programs and all(paths_of_programs)):
            return
        paths = paths_of_programs[0]
        home_pattern = re.compile(f"^{re.escape(request.home)}/")
        listed = ", ".join(home_pattern.sub("~/", path) for path in paths)
        message = (
            f"bubblewrap hides the program {name}, which this machine has. To show it, give the profile "
            f"{self.profile.name} `bubblewrap: {{read: [{listed}]}}`"
        )
        if clone := find_clone(paths[0], request, LocalDisk()):
            message += (
                f". If it needs more of its clone, list {home_pattern.sub('~/', clone)}, "
                "which lets agents and tests read all of that"
            )
        raise ProgramHidden(message, name)

    def _resolve_in_bubblewrap(self, command: Command, folders: Sequence[str], *, agent: bool) -> Command:
        """Return the whole command that starts ``command`` inside bubblewrap. Raises CannotStart."""
        request = self.build_fence_request(agent=agent)
        program = bubblewrap.find_program(self.environment, request.write)
        if program is None:
            raise BubblewrapFailed(self.profile.name, bubblewrap.NOT_INSTALLED)
        name = command[0]
        self._locate_program(name, folders)
        fence = build_fence(request, LocalDisk())
        if not is_relative_program(name):
            self._refuse_hidden_program(name, fence, request)
        # An interpreter cannot start without its script. A program may do without the files of later arguments.
        script = next((word for word in command[1:] if not word.startswith("-")), "")
        if script in request.named_files:
            self._refuse_hidden_program(script, fence, request)
        options: list[str] = []
        for variable, value in self._build_portable_variables(agent=agent).items():
            if bubblewrap.is_loader_variable(variable):
                options += ("--setenv", variable, value)
        arguments = bubblewrap.iter_arguments(fence, request.home, str(self.working_folder))
        return program, *options, *arguments, *self._restore_sources(agent=agent), *command
