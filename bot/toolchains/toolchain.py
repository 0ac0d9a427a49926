"""Defines a row of the table of toolchains, and the data that a row takes and returns."""

from abc import ABC, abstractmethod
from collections.abc import Callable, Collection, Mapping, Sequence
from pathlib import PurePath
from urllib.parse import quote

from msgspec import field

from bot.basics.record import Record
from bot.basics.vocabulary import PinKind
from bot.toolchains.checks import Proposal
from bot.toolchains.project_command import Command
from bot.toolchains.suites.conventions import SuiteConventions

LINKS_FOLDER = ".git/ecos-links"
"""The folder of a working tree in which links keep their files. Git ignores it, and each wrapper mounts it."""
BUILDS_FOLDER = f"{LINKS_FOLDER}/builds"
MOVE_FOLDER = f"{LINKS_FOLDER}/move"
"""The folder for the files of a move. The tests of a test install get what the move left there, at the same path."""
EMPTY_CACHE_FOLDER = f"{LINKS_FOLDER}/cache"
"""The cache of an installer that is to download everything again. It goes away with its working tree."""
REFUSAL_EXIT_CODE = 78
"""The code with which a command of a move says that only a person can move the pins."""


class ProjectFiles(Record):
    """The files of one commit that toolchains read. Anybody may have written them, so they may be malformed."""

    names: Collection[str] = ()
    """The names of the files and folders in the root."""
    texts: Mapping[str, str] = field(default_factory=dict)
    """The text of each manifest and lock file, by its path. Line ends are as in the repository."""
    submodules: Mapping[str, str] = field(default_factory=dict)
    """The commit of each submodule, by its path."""
    paths: Collection[str] = ()
    """The path of each file, at any depth."""


class Library(Record):
    """Another repository, which a project may pin."""

    repository: str
    """Its name, in the form ``owner/name``."""
    files: ProjectFiles
    settings: Mapping[str, str] = field(default_factory=dict)
    """For a link, the texts in which it may name a source: those of ``select_source_files``, and its set-up."""


class Pin(Record):
    """The version or commit of a library that a project's manifest or lock file names."""

    toolchain: str
    package: str
    """The name of the package, or the path of the submodule. It is safe to use as an argument of a command."""
    kind: PinKind
    current: str = ""
    """The locked commit, or the locked or else lowest allowed version without a leading ``v``. It may be unknown."""
    ref: str = ""
    """The branch, tag or commit that a git requirement asks for, or ``HEAD`` for the default branch."""
    folder: str = ""
    """The package's folder in the library's repository, unless that is the root."""
    is_indirect: bool = False
    """Whether only another unmerged library requires the package, so the project's files have nothing to move."""


class UnmergedLibrary(Record):
    """A sibling that takes the place of a pinned package."""

    pin: Pin
    library: Library
    folder: PurePath
    """The folder with the library's files, beside the working tree. Only a person's clone has a ``.git``."""
    commit: str

    @property
    def package_files(self) -> ProjectFiles:
        """The manifests and lock files in the package's folder, by their path from there."""
        prefix = f"{self.pin.folder}/".lstrip("/")
        texts = self.library.files.texts
        return ProjectFiles(texts={path.removeprefix(prefix): texts[path] for path in texts if path.startswith(prefix)})


class LinkRequest(Record):
    """A working tree in which siblings are to stand in for pinned packages."""

    tree: PurePath
    files: ProjectFiles
    setup: Sequence[Command]
    """The set-up commands that the user has accepted."""
    unmerged_libraries: Sequence[UnmergedLibrary]
    is_like_pins: bool = False
    """Whether the installer gets only those sources of the libraries that it will have once the pins have moved.

    Such a link is only a check of the sources, and need not install anything.
    """


class Build(Record):
    """What leaves the archive of one unmerged library at ``locate_build``, in a checkout without packages.

    It names no path of the working tree, since equal builds of one commit share their archive.
    """

    files: Mapping[str, str]
    """The files in ``LINKS_FOLDER`` that the command needs."""
    command: Command
    needs: tuple[str, ...] = ()
    """The other unmerged libraries that it is built against. Their archives are at ``locate_build``."""


class Link(Record):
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
    builds: Mapping[str, Build] = field(default_factory=dict)
    """The build of each package that has an archive. ``commands`` build one that is not at ``locate_build``."""
    may_lose_sources: bool = False
    """Whether a library names a source that the project may lack, so that the commands may refuse the link."""


class MoveTarget(Record):
    """Where one pin is to go."""

    pin: Pin
    library: Library
    """The library as it is at the target."""
    target: str
    """A version or a whole commit id. It is empty for a local build, which takes the place of a future release."""
    follows_branch: bool = False
    """Whether the requirement stays as it is. While the commands run, git finds ``target`` at the tip of its branch."""
    is_published: bool = True
    """False for a commit of a test install that GitHub lacks, and that only the program git can fetch."""
    sibling_name: str = ""
    """For a local build, the name of the folder beside the working tree that has the library's files."""


class MoveRequest(Record):
    """A fresh checkout, in which no set-up has run, and all its pins of one toolchain that are to move."""

    tree: PurePath
    files: ProjectFiles
    setup: Sequence[Command]
    """The set-up commands that the user has accepted."""
    targets: Sequence[MoveTarget]
    tried_locks: Mapping[str, str] = field(default_factory=dict)
    """The text that a test install has given each lock file, by its path. All but the targets keep these versions."""
    commits_builds: bool = False
    """Whether the local builds go among the project's files, since its dependents set it up in a clone of their own."""


class PinMove(Record):
    """What moves the pins of a request together."""

    edits: Mapping[str, str] = field(default_factory=dict)
    """The new text of each manifest or lock file that changes, by its path. It is written before the commands run.

    No manifest here names a local build, since a test install gives these texts to the project's own users.
    """
    commands: tuple[Command, ...] = ()
    """The commands that update the lock file and what is exported from it, with install scripts off."""
    files: Mapping[str, str] = field(default_factory=dict)
    """The files in ``MOVE_FOLDER`` that the commands need."""
    variables: Mapping[str, str] = field(default_factory=dict)
    """The environment variables for the commands, and in a test install for the set-up and the tests too."""
    refusals: Mapping[str, str] = field(default_factory=dict)
    """For each package that ecos cannot move, why, and what a person must do. The other pins move all the same."""
    conflict: str = ""
    """Which bound of the project excludes a target, and how to raise it. If it is set, nothing moves."""


class ResolvedPackage(Record, order=True):
    """One version of a package that a lock file, an exported file or a git requirement names."""

    name: str
    version: str
    """The version, or for a package from git the commit, or else the ref."""
    source: str
    """The registry, repository or folder, without credentials. It is the same for all versions."""
    digest: str = ""
    """A short digest of what else fixes its code, such as its hash."""


def locate_build(package: str) -> str:
    """Return the folder of a working tree whose only file is the archive that was built from a sibling."""
    return f"{BUILDS_FOLDER}/{quote(package, safe='').replace('%', '_')}"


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
    default_source = ""
    """The source of a package for which a file names none. It is no news for a new package."""

    @abstractmethod
    def find_pins(self, files: ProjectFiles, library: Library) -> list[Pin]:
        """Return the project's pin of each package of ``library``. A dependency on a folder is no pin."""

    def find_required_pins(self, files: ProjectFiles, folder: str, library: Library) -> list[Pin]:
        """Return the pins of ``library`` that the package in ``folder`` of ``files`` passes on to its dependents.

        Its lock file and its development dependencies do not count. A row that always has a lock file needs none.
        """
        return []

    @abstractmethod
    def prepare_link(self, request: LinkRequest) -> Link:
        """Return what links the unmerged libraries of ``request``, whose pins are all of this toolchain."""

    @abstractmethod
    def prepare_moves(self, request: MoveRequest) -> PinMove:
        """Return what moves each pin and its lower bound to its target: it edits every manifest, and locks once.

        Each pin must reach exactly its target, even if a newer release exists, with install scripts off. In a
        test install, a target may be a local build. The next set-up must find a new release, although the tool may have
        cached the registry's list. For a pin that cannot move in this way, return a refusal.
        """

    def is_set_up_by_users(self, files: ProjectFiles) -> bool:
        """Return whether an installer that takes this project from git first installs its dependencies in a clone."""
        return False

    def list_packages(self, path: str, text: str) -> set[ResolvedPackage]:
        """List all packages of a lock file or an exported file, or the git requirements of a manifest."""
        return set()

    @abstractmethod
    def moves_only_pins(self, before: ProjectFiles, after: ProjectFiles, packages: Collection[str]) -> bool:
        """Return whether a commit changes only the requirements of ``packages``, and what ``list_packages`` shows.

        ``before`` and ``after`` have only this toolchain's files and submodules that differ.
        """

    def list_registries(self, files: ProjectFiles) -> set[str]:
        """Return the registries in its lock file, if a move may write the user's own registry there."""
        return set()

    def build_cacheless_variables(self, empty_folder: PurePath) -> Mapping[str, str]:
        """Return the variables with which it downloads each package again, and leaves the user's cache alone."""
        return {}

    def build_git_variables(self, private_addresses: Sequence[str]) -> Mapping[str, str]:
        """Return the variables with which it lets the program ``git`` fetch these ``host/owner/name``."""
        return {}
