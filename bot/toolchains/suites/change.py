"""Defines a commit's change, and the roles that its files can have."""

import codecs
from collections.abc import Collection, Sequence
from enum import Enum, auto

from msgspec import field

from bot.basics.record import Record
from bot.toolchains.project_command import ProjectCommand


class FileRole(Enum):
    """What a file, or the changed part of a manifest, is to the tests."""

    TEST = auto()
    """A test, or its data or helper."""
    CONFIGURATION = auto()
    COMMAND = auto()
    """What the test command runs, such as a Makefile."""
    CODE = auto()
    NEITHER = auto()
    SHARED = auto()
    """Code or a document with tests in it, which can be told from the rest."""
    UNTOLD = auto()
    """It may hold both code and tests."""


class CommitFiles(Record):
    """The files of one commit. Anybody may have written them, so they may be malformed."""

    paths: Collection[str]
    contents: dict[str, bytes] = field(default_factory=dict)
    """The files that the caller has read so far, by their path."""
    requested: set[str] = field(default_factory=set)
    """The paths whose content was asked for."""

    def read_text(self, path: str) -> str:
        """Return a file's text with Unix line ends. It is empty if the file is absent, or not read yet."""
        if path not in self.paths:
            return ""
        self.requested.add(path)
        content = self.contents.get(path, b"")
        # Windows PowerShell writes UTF-16.
        if content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
            text = content.decode("utf-16", "replace")
        else:
            text = content.decode("utf-8-sig", "surrogateescape")
        return text.replace("\r\n", "\n").replace("\r", "\n")


class Change(Record):
    """A commit and its parent."""

    before: CommitFiles
    after: CommitFiles
    changed: Sequence[str]
    """The paths that were added, edited or removed. A renamed file has two."""
    commands: Sequence[ProjectCommand]
    """The test commands that the user has accepted."""
