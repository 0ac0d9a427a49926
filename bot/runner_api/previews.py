"""Defines the input and the results of a preview. Each repository has its own report, whose size is limited."""

from enum import StrEnum

from msgspec import Struct

from bot.basics.vocabulary import RepoId
from bot.record.previews import CopySource, PreviewQuestion, Sighting


class PreviewFailure(StrEnum):
    """Why a whole look cannot be made."""

    NO_RUNNER = "no-runner"
    """No runner is there that may see all its repositories, and has its script."""
    UNKNOWN_SCRIPT = "unknown-script"
    """No script has that name, or its profile cannot be read."""
    SCRIPT_PAUSED = "script-paused"
    """A person has paused the script, or it has reached a daily limit."""
    SOURCE_MISSING = "source-missing"
    SOURCE_TOO_LARGE = "source-too-large"
    SOURCE_UNFIT = "source-unfit"
    """The source has something that is never copied, such as a symbolic link."""
    RUNNER_FAILED = "runner-failed"


class PreviewTarget(Struct, frozen=True):
    repo: RepoId
    name: str


class PreviewInput(Struct, frozen=True, kw_only=True):
    question: PreviewQuestion
    targets: tuple[PreviewTarget, ...]
    """The repositories that are left. Another runner may have reported the others."""
    source_name: str = ""
    """The repository that a copy is from."""
    slots: int | None = None
    """The slots that ``ecos run set`` has given the script."""


class PreviewReport(Struct, frozen=True, kw_only=True):
    """One part of a preview's result."""

    sighting: Sighting | None = None
    """It lacks its diff if an earlier report had an equal one."""
    source: CopySource | None = None
    failure: PreviewFailure | None = None
    detail: str = ""
    """The failure in words for the operator."""
