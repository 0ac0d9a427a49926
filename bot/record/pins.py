"""Defines what a test install of pins has found, as it is sent and as it is stored.

A *test install* moves the pins of a pull request in a scratch checkout, before its libraries are merged or released.
"""

from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import RepoId


class PinFate(StrEnum):
    """What becomes of a pin once its library is merged."""

    MOVES = "moves"
    FOLLOWS = "follows"
    """It follows the library's default branch, and has no lock entry, so no file changes."""
    RELEASE = "release"
    """It can move only after a person has released the library."""
    UNMOVABLE = "unmovable"
    """ecos cannot move it, or the profile keeps it for the person. The runner's log says why."""


class TriedPin(Record):
    repo: RepoId
    package: str
    fate: PinFate

    @property
    def needs_person(self) -> bool:
        return self.fate in (PinFate.RELEASE, PinFate.UNMOVABLE)


class PackageChange(Record):
    """One version of a package that a move of pins adds or removes. An upgrade is one of each."""

    package: str
    version: str
    """The version or commit. It is empty for a library, whose commit is known only after its merge."""
    source: str
    digest: str = ""
    is_removed: bool = False
    has_new_source: bool = False
    """Whether the package came from elsewhere before, or is new and the first from its source."""


class PinTestInstall(Record, kw_only=True):
    """The result of a test install."""

    has_failed: bool = False
    """Whether the moves could not be resolved, or something newly fails with them. All else is empty then."""
    pins: tuple[TriedPin, ...] = ()
    changes: tuple[PackageChange, ...] = ()
    """What changes besides the versions of the libraries."""
    do_old_pins_pass: bool | None = None
    """Whether the tests pass if each pin that needs a person stays, here and in the libraries. None if none does."""
    stale_files: tuple[str, ...] = ()
    """The files that still name an old pin after its move."""
    needs_review: bool = False
    """Whether the move changes more than ecos can check, so that its commit needs a new request to merge."""


class KeptPin(Record):
    """A pin that stays at a version which lacks the merged work of the library ``repo``."""

    repo: RepoId
    package: str
    current: str = ""
    """The old version, commit or ref, if the project's own files name one."""
