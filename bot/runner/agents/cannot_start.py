"""Defines the errors for a program that cannot start on this machine."""

from bot.basics.errors import Misconfigured


class CannotStart(Misconfigured):
    """A program cannot start because of this machine or the profile, and not because of the agent or the issue."""

    def __init__(self, message: str, program: str = "") -> None:
        super().__init__(message)
        self.program = program
        """The name of the program, if it is missing or broken."""


class ProgramNotInWorkspace(CannotStart):
    """A set-up or test command names a program file of the repository, and the workspace lacks that file."""


class ProgramHidden(CannotStart):
    """This machine has the program, but bubblewrap does not show it."""


class BubblewrapFailed(CannotStart):
    """bubblewrap itself does not start."""

    def __init__(self, profile_name: str, problem: str) -> None:
        super().__init__(f"the profile {profile_name} runs nothing without bubblewrap, which does not start: {problem}")
