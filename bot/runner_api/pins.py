"""Defines what runners and the bot tell each other about test results, private dependencies and pins."""

from typing import Annotated, Literal

from msgspec import Meta, Struct

from bot.api.arguments import Arguments, Item
from bot.basics.vocabulary import PinKind, PinStage
from bot.record.pins import KeptPin
from bot.record.proof import MAX_COMMAND_CHARS
from bot.runner_api.pull_job import PullJob

MAX_NAMED_DEPENDENCIES = 1_000
MAX_SIBLINGS_PER_RESULT = 200
MAX_PULLS_PER_SIBLING = 50
MAX_UNCHECKED_COMMANDS = 50
MAX_PACKAGE_CHANGES = 1_000
MAX_STALE_FILES = 50
MAX_LOCK_PATCH_CHARS = 1_000_000

ProfileName = Annotated[str, Meta(max_length=40)]
RepositoryName = Annotated[str, Meta(max_length=200)]
CommitId = Annotated[str, Meta(pattern=r"\A[0-9a-f]{40,64}\Z")]
CommandText = Annotated[str, Meta(max_length=MAX_COMMAND_CHARS)]
UncheckedCommands = Annotated[tuple[CommandText, ...], Meta(max_length=MAX_UNCHECKED_COMMANDS)]
"""The test commands that fail with and without the work, and have checked nothing. They have no secrets."""
PackageName = Annotated[str, Meta(max_length=300)]
Number = Annotated[int, Meta(ge=1, le=2**31)]


class PinnedPackage(Struct, frozen=True):
    """The package through which a project uses a library."""

    toolchain: Annotated[str, Meta(max_length=40)]
    """The name of the toolchain. It is empty if only the profile's own commands know the package."""
    package: PackageName
    kind: PinKind
    is_indirect: bool = False


class SiblingCommit(Struct, frozen=True):
    """A sibling that lay beside the tested checkout."""

    id: Annotated[int, Meta(ge=0, le=2**62)]
    commit: CommitId
    stands_in_for: PinnedPackage | None = None
    pull_requests: Annotated[tuple[Number, ...], Meta(max_length=MAX_PULLS_PER_SIBLING)] = ()
    """The sibling's pull requests that the work needs."""


class PassedTests(Struct, frozen=True, kw_only=True):
    """Says that the tests passed on ``commit``, with ``base`` merged in and these ``siblings`` beside it."""

    commit: CommitId
    base: CommitId
    siblings: Annotated[tuple[SiblingCommit, ...], Meta(max_length=MAX_SIBLINGS_PER_RESULT)] = ()
    only_in_workspace: bool = False
    has_old_failures: bool = False
    """Whether something failed, and was excused since it failed on the base too."""
    unchecked_commands: UncheckedCommands = ()
    commands_digest: Annotated[str, Meta(max_length=64)] = ""
    """The digest of the set-up and test commands, as in the runner's request for jobs."""
    has_wrapper: bool | None = None


class FailedCommand(Struct, frozen=True):
    """The fetch, the set-up command, or the test command without its program, that holds up a repository."""

    command: CommandText
    unreadable: RepositoryName = ""
    """The git dependency that the command had no access to, if that is the cause."""
    is_link: bool = False
    """Whether the command links the unmerged libraries, so that the repository's own set-up has worked."""
    missing_program: CommandText = ""
    """The program that the command lacks, if that is the cause."""
    local_file: CommandText = ""
    """The path in the checkout of the local file that cannot be supplied, if that is the cause."""
    missing_base: CommandText = ""
    """The branch that the policy names as the base, if the cause is that GitHub lacks it."""
    sibling: RepositoryName = ""
    """The sibling that lacks ``missing_base``, if it is not the repository itself."""
    hidden_program: CommandText = ""
    """The program that the machine has and bubblewrap hides, if that is the cause."""
    lacks_bubblewrap: bool = False
    """Whether the cause is that bubblewrap does not start."""
    unlisted_env_file: CommandText = ""
    """If no cause is known: a file such as ``.env`` that the base ignores and has an example of, and no run gets."""


class ListPrivateDependencies(Arguments, frozen=True):
    """List those of the repositories ``named`` that are not public, and whose code ``repository`` may use."""

    profile: ProfileName
    repository: RepositoryName
    named: Annotated[tuple[RepositoryName, ...], Meta(max_length=MAX_NAMED_DEPENDENCIES)] = ()


class PrivateDependency(Struct, frozen=True):
    named: str
    """The name that the runner asked for, which may be a former one."""
    repository: str
    id: int


class LockPatches(Struct, frozen=True):
    """The changes that a test install has made to lock files, as git prints them."""

    all_moved: Annotated[str, Meta(max_length=MAX_LOCK_PATCH_CHARS)] = ""
    some_kept: Annotated[str, Meta(max_length=MAX_LOCK_PATCH_CHARS)] = ""
    """Those without the pins that lack a release."""


class PinJobLibrary(Struct, frozen=True, kw_only=True):
    """A library that stood in, and whose pull requests are no longer open."""

    repository: str
    id: int
    pull_requests: tuple[int, ...]
    release: str = ""
    """The version that a person has named, if any."""
    tested_commit: str = ""
    """The commit that stood in."""


class PinJob(PullJob, frozen=True, kw_only=True):
    """A pull request whose pins a runner is to move, and that it is to test without unmerged libraries."""

    language: str
    head: str
    """The newest commit, as far as the bot has read."""
    stage: PinStage
    issues: tuple[int, ...]
    libraries: tuple[PinJobLibrary, ...]
    tested_commit: str
    """The commit that last passed with unmerged libraries."""
    only_in_workspace: bool
    """Whether that commit passed only in its agent's workspace."""
    finished_commits: tuple[str, ...]
    """The commits that have passed without unmerged libraries."""
    is_awaited: bool
    """Whether a request to merge waits for the pull request."""
    accepts_old_pins: bool = False
    """Whether that request lets the pins stay that need a person, if the tests pass so."""
    have_old_pins_failed: bool = False
    """Whether a test install has failed without these pins."""
    tried_locks: LockPatches = LockPatches()


class PinTarget(Struct, frozen=True):
    package: PackageName
    target: Annotated[str, Meta(pattern=r"\A[0-9A-Za-z][0-9A-Za-z.+_-]{0,63}\Z")]
    """A version or a commit."""


class ReportPins(Arguments, frozen=True, omit_defaults=True):
    """Report the outcome of a pin job for the commit ``head``: either ``passed``, or an ``obstacle``.

    A report with neither says that the awaited releases exist, and that the job goes on.
    A commit that moves pins is reported before it is pushed. The answer says whether the bot took the report.
    """

    profile: ProfileName
    pull_request: Item
    head: CommitId
    passed: PassedTests | None = None
    """The result without unmerged libraries, for ``head`` or for the new commit that has the ``moved`` pins."""
    moved: Annotated[tuple[PinTarget, ...], Meta(max_length=MAX_SIBLINGS_PER_RESULT)] = ()
    obstacle: Literal["release", "fault", "fails"] | None = None
    unreleased: Annotated[tuple[int, ...], Meta(max_length=MAX_SIBLINGS_PER_RESULT)] = ()
    """The ids of the libraries that lack a release, or whose pins ecos cannot move."""
    command: CommandText = ""
    """The command that failed."""
    do_old_pins_pass: bool = False
    """Whether the tests pass without the pins of these libraries."""
    kept: Annotated[tuple[KeptPin, ...], Meta(max_length=MAX_SIBLINGS_PER_RESULT)] = ()
    stale_files: Annotated[tuple[str, ...], Meta(max_length=MAX_STALE_FILES)] = ()
