"""Defines a row of the table of toolchains, and the data that a row takes and returns."""

from abc import ABC, abstractmethod
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import PurePath

from bot.toolchains.checks import Proposal
from bot.toolchains.project_command import Command
from bot.toolchains.suites.conventions import SuiteConventions
from bot.vocabulary import PinKind

LINKS_FOLDER = ".git/ecos-links"
"""The folder of a working tree in which links keep their files. Git ignores it, and each wrapper mounts it."""


@dataclass(frozen=True, slots=True)
class ProjectFiles:
    """The files of one commit that toolchains read. Anybody may have written them, so they may be malformed."""

    names: Collection[str] = ()
    """The names of the files and folders in the root."""
    texts: Mapping[str, str] = field(default_factory=dict)
    """The text of each manifest and lock file, by its path. Line ends are as in the repository."""
    submodules: Mapping[str, str] = field(default_factory=dict)
    """The commit of each submodule, by its path."""
    paths: Collection[str] = ()
    """The path of each file, at any depth."""


@dataclass(frozen=True, slots=True)
class Library:
    """Another repository, which a project may pin."""

    repository: str
    """Its name, in the form ``owner/name``."""
    files: ProjectFiles


@dataclass(frozen=True, slots=True)
class Pin:
    """The version or commit of a library that a project's manifest or lock file names."""

    toolchain: str
    package: str
    """The name of the package, or the path of the submodule. It is safe to use as an argument of a command."""
    kind: PinKind
    current: str = ""
    """The version without a leading ``v``, or the commit. It is empty if the files name only a range or a branch."""


@dataclass(frozen=True, slots=True)
class StandIn:
    """A sibling that takes the place of a pinned package."""

    pin: Pin
    library: Library
    folder: PurePath
    """The folder with the library's files, beside the working tree. Only a person's clone has a ``.git``."""
    commit: str


@dataclass(frozen=True, slots=True)
class LinkRequest:
    """A working tree in which siblings are to stand in for pinned packages."""

    tree: PurePath
    files: ProjectFiles
    setup: Sequence[Command]
    """The set-up commands that the user has accepted."""
    stand_ins: Sequence[StandIn]


@dataclass(frozen=True, slots=True)
class Link:
    """What lets siblings stand in for packages, without a change to any tracked file."""

    files: Mapping[str, str] = field(default_factory=dict)
    """The files to write before the set-up, by their path from the working tree.

    Each is in ``LINKS_FOLDER``, or in the folder above the working tree.
    """
    commands: tuple[Command, ...] = ()
    variables: Mapping[str, str] = field(default_factory=dict)
    """The environment variables for the set-up, these commands, the agent and the tests."""
    replaced_setup: Mapping[Command, Command] = field(default_factory=dict)
    """The commands that run in place of some set-up commands. They leave the project's own build to the link."""


@dataclass(frozen=True, slots=True)
class PinMove:
    """What moves one pin in a fresh checkout in which no set-up has run."""

    edits: Mapping[str, str] = field(default_factory=dict)
    """The new text of each manifest or lock file that changes, by its path. It is written before the commands run."""
    commands: tuple[Command, ...] = ()
    """The commands that update the lock file, with install scripts off."""
    refusal: str = ""
    """Why the pin cannot move, and what a person must do. If it is set, there are no edits and no commands."""


class BasicToolchain(ABC):
    """A tool that sets projects up and tests them. No method raises for a malformed file: it finds nothing there."""

    name: str
    manifests: tuple[str, ...]
    """The names of its manifests and lock files, as patterns for ``fnmatch``."""
    probes: Mapping[str, tuple[str, ...]] = {}
    """For a program that may be on the PATH and yet be useless, the arguments with which it must succeed."""
    suite = SuiteConventions()
    """How its language keeps, configures, starts and reports tests."""

    @abstractmethod
    def is_used(self, files: ProjectFiles) -> bool:
        """Return whether the project with ``files`` uses this toolchain."""

    @abstractmethod
    def propose_commands(self, files: ProjectFiles, has_program: Callable[[str], bool]) -> Proposal | None:
        """Return the project's set-up and checks, or ``None`` if the installed programs cannot set it up.

        ``files`` are those of the project's folder. A set-up that fails stops all work in the repository, so it
        must also work with an outdated lock file.
        """

    @abstractmethod
    def is_install_command(self, command: Command) -> bool:
        """Return whether the set-up command ``command`` installs pinned packages, so that a link must follow it."""


class Toolchain(BasicToolchain):
    """A package manager with which ecos also links siblings, and moves pins."""

    lock_files: tuple[str, ...] = ()
    """Those of ``manifests`` that only a program writes. A review folds their diffs."""
    installed_folders: tuple[str, ...] = ()
    """The folders into which it installs packages, at any depth. New files there are never published."""

    @abstractmethod
    def find_pin(self, files: ProjectFiles, library: Library) -> Pin | None:
        """Return how the project pins ``library``. A dependency on a folder is no pin."""

    @abstractmethod
    def plan_link(self, request: LinkRequest) -> Link:
        """Return what links the stand-ins of ``request``, whose pins are all of this toolchain."""

    @abstractmethod
    def plan_move(self, files: ProjectFiles, pin: Pin, target: str) -> PinMove:
        """Return what moves ``pin`` and its lower bound to ``target``, which is a version or a whole commit id."""

    @abstractmethod
    def moves_only_pins(self, before: ProjectFiles, after: ProjectFiles, packages: Collection[str]) -> bool:
        """Return whether a commit changes nothing but the pins of ``packages``, and the lock entries that they need.

        Each package must come from the same source as before. ``before`` and ``after`` have only this
        toolchain's files that differ, and ``.gitmodules``.
        """

    def add_setup_options(self, command: Command, setup: Sequence[Command]) -> Command:
        """Return a command of its move, with the options of the accepted ``setup`` that it needs too."""
        return command

    def list_registries(self, files: ProjectFiles) -> set[str]:
        """Return the registries in its lock file, if a move may write the user's own registry there."""
        return set()

    def build_git_variables(self, private_addresses: Sequence[str]) -> Mapping[str, str]:
        """Return the variables with which it lets the program ``git`` fetch these ``host/owner/name``."""
        return {}
