"""Defines the reasons why a copy cannot be made."""

from dataclasses import asdict, dataclass
from enum import StrEnum

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Language
from bot.runner.git.program import sanitize_message
from bot.text.templates import Markdown, MessageTemplates

_TEXTS = MessageTemplates(__file__)


class RefusalReason(StrEnum):
    """What is wrong with the source of a copy, or is in its way."""

    UNSAFE_PATH = "unsafe-path"
    RENAMED = "renamed"
    EMPTY = "empty"
    COMMIT_GONE = "commit-gone"
    PATH_MISSING = "path-missing"
    PATH_RENAMED = "path-renamed"
    TOO_MANY_FILES = "files"
    TOO_MANY_BYTES = "bytes"
    SOURCE_LINK = "source-link"
    SOURCE_SUBMODULE = "source-submodule"
    UNSAFE_NAME = "unsafe-name"
    LFS = "lfs"
    # These are about the repository that is to get the copy.
    LINK = "link"
    SUBMODULE = "submodule"
    FILE = "file"
    FOLDER = "folder"
    SPELLING = "spelling"
    FILTER = "filter"
    IGNORED = "ignored"


@dataclass(frozen=True, slots=True)
class Obstacle:
    """Why a copy cannot be made, with the names and numbers that the sentence for ``reason`` needs."""

    reason: RefusalReason
    path: str
    repository: str = ""
    branch: str = ""
    commit: str = ""
    spelling: str = ""
    """How the repository spells ``path``."""
    new_path: str = ""
    """What the source has renamed ``path`` to."""
    amount: int = 0
    """How many files or bytes the source has."""
    most: int = 0

    def describe(self, language: Language) -> str:
        """Say in plain text what is wrong, and what to do."""
        values = {
            name: Markdown(f"{value:,}" if isinstance(value, int) else sanitize_message(str(value)))
            for name, value in asdict(self).items()
        }
        return str(_TEXTS[language].refusal(**values))


class CopyRefused(UserMistake):
    """A copy cannot be made, because of its source or of the repository that is to get it. Nothing was written."""

    def __init__(self, obstacle: Obstacle) -> None:
        super().__init__(obstacle.describe(Language.ENGLISH))
        self.obstacle = obstacle


class NewCopyRefused(CopyRefused):
    """A repository has nothing at the source's path, and cannot get it."""


class SourceMissing(CopyRefused):
    """The source's repository does not have the path or the commit."""


class SourceTooLarge(CopyRefused):
    """The source has too many bytes or files."""
