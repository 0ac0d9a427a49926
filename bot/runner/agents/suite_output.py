"""Collects the output of a test command, since counts and names may be anywhere in it."""

from collections import deque
from collections.abc import Sequence

from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.log import strip_control_characters

MAX_OUTPUT_CHARACTERS = 5_000_000
"""The number of characters that are kept from the end of the output."""


class SuiteOutput:
    """What one test command has written."""

    def __init__(self) -> None:
        self._lines = deque[str]()
        self._characters = 0
        self.is_complete = True

    def add_lines(self, lines: Sequence[str]) -> None:
        self._lines += lines
        self._characters += sum(map(len, lines)) + len(lines)
        while self._characters > MAX_OUTPUT_CHARACTERS:
            self._characters -= len(self._lines.popleft()) + 1
            self.is_complete = False

    def read_text(self, launch_spec: LaunchSpec) -> str:
        """Return the output without the secrets and the folder of ``launch_spec``."""
        return hide_secrets_and_folder(
            launch_spec, strip_control_characters("".join(f"{line}\n" for line in self._lines))
        )


def hide_secrets_and_folder(launch_spec: LaunchSpec, text: str) -> str:
    """Return ``text`` with the secrets of ``launch_spec`` masked, and with a dot for the path of its workspace."""
    spellings = set[str]()
    for folder in (launch_spec.workspace.absolute(), launch_spec.workspace.resolve()):
        # TAP and the ids of pytest's parameters escape a path.
        escaped = str(folder).replace("\\", "\\\\"), str(folder).encode("unicode_escape").decode()
        spellings |= {str(folder), folder.as_posix(), folder.as_uri(), *escaped}
    text = launch_spec.secrets.mask(text)
    for spelling in sorted(spellings, key=len, reverse=True):
        text = text.replace(spelling, ".")
    return text
