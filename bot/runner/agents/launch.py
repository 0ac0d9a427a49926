"""Makes the exact command and environment of a program that runs for an issue. Nothing here starts one."""

import hashlib
import os
import re
import sys
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from itertools import pairwise
from pathlib import Path

from bot.config.values import quoted
from bot.errors import Misconfigured
from bot.runner.agents import environment
from bot.runner.agents.profiles import PLACEHOLDER, Command, Profile, Shared, is_relative
from bot.system.places import find_command, unsafe_argument
from bot.text.secrets import Secrets, read_secrets

_SYSTEM = (
    *("/usr", "/bin", "/sbin", "/lib", "/lib32", "/lib64", "/etc", "/opt", "/nix"),
    *("/run/systemd/resolve", "/mnt/wsl/resolv.conf"),
)
"""What bubblewrap shows of the system. The last two are where /etc/resolv.conf may point."""


class CannotStart(Misconfigured):
    """A fault of this machine or the profile, not of the agent or the issue."""


class NotInWorkspace(CannotStart):
    """A set-up or test command is a file of the repository, and that is missing."""


def gather_secrets(profile: Profile, given: Mapping[str, str], tokens: Iterable[str]) -> Secrets:
    """Gather what must not leave this machine. ``given`` is the runner's environment."""
    listed = {name: given[name] for name in profile.variables if name in given}
    values = [*tokens, *environment.read_credentials(given)]
    values += read_secrets(listed)
    values += read_secrets(profile.environment)
    for before, word in pairwise((*profile.wrapper, *profile.command, *profile.arguments)):
        is_option_value = re.fullmatch(r"--[\w-]+", before) and not word.startswith("-")
        values += read_secrets({before if is_option_value else "": word})
    return Secrets(values)


@dataclass(frozen=True)
class Job:
    """One attempt at an issue.

    ``clone``: git objects that the workspace borrows. ``folder``: private, for this issue, outside the workspace.
    ``environment``: the runner's. ``variables``: for the agent alone. ``dollars`` and ``minutes``: what it may use.
    ``tokens``: those of the runner, which no log may show. ``siblings``: the copies beside the workspace.
    """

    profile: Profile
    repository: str
    workspace: Path
    clone: Path
    folder: Path
    log: Path
    environment: Mapping[str, str] = field(repr=False)
    variables: Mapping[str, str] = field(default_factory=dict, repr=False)
    dollars: float | None = None
    minutes: float | None = None
    tokens: tuple[str, ...] = field(default=(), repr=False)
    siblings: tuple[Path, ...] = ()

    @property
    def secrets(self) -> Secrets:
        tokens = (*self.tokens, *read_secrets(self.variables))
        return gather_secrets(self.profile, self.environment, tokens)

    @property
    def files(self) -> Path:
        """The part of ``folder`` that the agent may write, even in a wrapper."""
        return self.folder / "files"

    @property
    def prompt_file(self) -> Path:
        return self.files / "prompt.md"

    @property
    def id(self) -> str:
        """The same after a restart."""
        return f"ecos-{hashlib.sha256(os.fsencode(self.folder)).hexdigest()[:16]}"

    @property
    def prompt_on_stdin(self) -> bool:
        profile = self.profile
        words = (*profile.command, *profile.arguments, *profile.environment.values())
        return not any("{prompt_file}" in word for word in words)

    def command(self) -> Command:
        """The agent's, in its wrapper. The program need not exist."""
        return self.wrapped((*self.profile.command, *self.profile.arguments), agent=True)

    def check(self) -> None:
        """Raise CannotStart if the agent, its wrapper or the variables will not do."""
        self.resolved(self.command())

    def wrapped(self, command: Command, *, agent: bool = False) -> Command:
        shared = self.profile.bubblewrap
        wrapper = tuple(self._bubblewrap(shared)) if shared else self.profile.wrapper
        return self.filled((*wrapper, *command), agent=agent)

    def filled(self, command: Command, *, agent: bool = False) -> Command:
        """Repeat an argument and its option for each ``{variable}`` or ``{sibling}``. ``{dollars}`` may drop both."""
        words: list[str] = []
        for word in command:
            names = [*self._own(agent=agent)] if "{variable}" in word else [""]
            if "{sibling}" in word:
                names = [str(path) for path in self.siblings]
            if "{dollars}" in word and self.dollars is None:
                names = []
            has_option = words and words[-1].startswith("-") and not word.startswith("-")
            option = [words.pop()] if has_option else []
            for repeated_value in names:
                words += (*option, self._fill(word, repeated_value))
        return tuple(words)

    def resolved(self, command: Command) -> Command:
        """With the path of its program. Raises CannotStart."""
        name = "".join(command[:1])
        folders = os.get_exec_path(self.variables_for(agent=False))
        program = find_command(name, [str(self.workspace)] if is_relative(name) else folders)
        if program is None and is_relative(name):
            raise NotInWorkspace(f"the repository has no program {quoted(name)}")
        if program is None:
            raise CannotStart(
                f"the profile {self.profile.name} needs the program {name}, which was not found or is not "
                "executable: install it, or write its whole path in the profile"
            )
        if word := unsafe_argument((program, *command[1:])):
            raise CannotStart(
                f"{program} is a batch file, and cmd.exe would interpret {quoted(word)}: remove & | < > ^ % ! "
                "and quotes from it, or name the program that the batch file starts"
            )
        return program, *command[1:]

    def variables_for(self, *, agent: bool) -> dict[str, str]:
        """The whole environment. Raises CannotStart."""
        # With this folder, gh finds no sign-in.
        machine = environment.of_machine(self.environment) | {"GH_CONFIG_DIR": str(self.files)}
        if self.siblings:  # They have no `.git`, and a folder above them may be a repository.
            machine["GIT_CEILING_DIRECTORIES"] = str(self.workspace.parent.parent)
        return machine | self._own(agent=agent)

    def _own(self, *, agent: bool) -> dict[str, str]:
        """The variables that make sense in a container too."""
        try:
            listed = environment.listed(self.profile.variables, self.environment)
        except Misconfigured as error:
            raise CannotStart(str(error)) from None
        written = {name: self._fill(text) for name, text in self.profile.environment.items()}
        return environment.FIXED | listed | written | dict(self.variables if agent else {})

    def _fill(self, word: str, repeated: str = "") -> str:
        values = {
            "prompt_file": self.prompt_file,
            "workspace": self.workspace,
            "clone": self.clone,
            "files": self.files,
            "profiles": self.profile.folder,
            "id": self.id,
            "variable": repeated,
            "sibling": repeated,
            # For some agents 0 means no limit.
            "dollars": "" if self.dollars is None else f"{max(self.dollars, 0.01):.2f}",
        }
        home = self.environment.get("USERPROFILE") or self.environment.get("HOME", "~")
        start, rest = (home, word[1:]) if word.startswith(("~/", "~\\")) else ("", word)
        return start + PLACEHOLDER.sub(lambda found: str(values.get(found[1], found[0])), rest)

    def _bubblewrap(self, shared: Shared) -> Iterator[str]:
        """The network stays: the agent needs its model and ecos."""
        ecos = sys.base_prefix, sys.prefix, str(Path(__file__).parents[2])
        home = Path(self._fill("~/"))
        installed = [path for path in ecos if not home.is_relative_to(path)]
        yield from ("bwrap", "--unshare-all", "--share-net", "--die-with-parent")
        yield from ("--cap-drop", "ALL", "--proc", "/proc", "--dev", "/dev")
        yield from ("--tmpfs", "/tmp", "--setenv", "TMPDIR", "/tmp", "--dir", "~/")  # noqa: S108 the sandbox's own /tmp
        for option, paths in (
            ("--ro-bind-try", dict.fromkeys((*_SYSTEM, *installed, *shared.read, "{clone}"))),
            ("--bind-try", shared.write),
            ("--bind", ("{workspace}", "{files}", *map(str, self.siblings))),
        ):
            for path in paths:
                yield from (option, path, path)
        yield from ("--chdir", "{workspace}", "--")
