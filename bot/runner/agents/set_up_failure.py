"""Defines the failure of a set-up, of a link, or of a sibling's build."""

import re
from dataclasses import dataclass

from bot.toolchains.missing_programs import explain_missing_program
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.refusals import explain_refusal
from bot.toolchains.sources import NAMESAKE_WARNING

_LONG_PATH_PATTERN = re.compile(r"WinError 206|os error 206|Filename too long|Windows Long Path")
"""Matches what Python, uv, git and pip say at the 260 characters that Windows allows by default."""


@dataclass(frozen=True, slots=True)
class SetUpFailure:
    """A set-up command that has failed."""

    command: ProjectCommand
    label: str
    """The command as people see it, without secrets."""
    detail: str
    """A sentence that says how it ended. It may be shown on GitHub."""
    output: str = ""
    """The end of the log. It must not be shown on GitHub."""
    is_link: bool = False
    """Whether the command was to link an unmerged library."""
    has_unmerged_libraries: bool = False
    """Whether the set-up had commands that link unmerged libraries."""
    unreadable: str = ""
    """The git dependency that the set-up had no access to, if that is the cause."""
    printed: str = ""
    """The ``output`` without the runner's own lines."""
    missing_program: str = ""
    """The program that the command has not found, if that is the cause."""
    local_file: str = ""
    """The path in the checkout of the local file that cannot be supplied, if that is the cause."""

    @property
    def is_for_namesake(self) -> bool:
        """Whether a link has refused a package that may be a stranger's."""
        return self.is_link and NAMESAKE_WARNING in self.output

    @property
    def cause(self) -> str:
        """The clause that follows ``detail`` to say why the command has failed. It is empty if that is unknown."""
        if self.unreadable:
            return f", since it has no access to {self.unreadable}"
        if self.is_for_namesake:
            return ", since a library cannot be linked: it needs a new package from a source that this project lacks"
        if refusal := explain_refusal(self.output):
            return f", since {refusal}"
        if _LONG_PATH_PATTERN.search(self.output):
            return ", since a path is too long: turn on LongPathsEnabled in Windows"
        return explain_missing_program(self.missing_program)
