"""Remembers which accepted commands were proposed, and have never worked on this machine.

Such a command guards nothing, so no work waits for it. Each has an empty file in a folder beside ``tests.yml``, so
that runners and terminals need no lock. A command without one counts as a person's own, which is the safe side.
"""

import hashlib
import json
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from bot.system.files import remove_file
from bot.toolchains.project_command import ProjectCommand


@dataclass(frozen=True, slots=True)
class UnprovenCommands:
    """The marks in ``folder``. Without a folder, no command has one."""

    folder: Path | None = None

    def has(self, repository: str, command: ProjectCommand) -> bool:
        return self.folder is not None and (self.folder / _name_mark(repository, command)).exists()

    def add(self, repository: str, commands: Iterable[ProjectCommand]) -> None:
        """Mark ``commands`` as proposals that have not worked yet. Raises OSError."""
        if self.folder is None:
            return
        for command in commands:
            self.folder.mkdir(parents=True, exist_ok=True)
            (self.folder / _name_mark(repository, command)).touch()

    def discard(self, repository: str, commands: Iterable[ProjectCommand]) -> None:
        """Remove the marks of ``commands``, since they have worked or are no longer accepted."""
        if self.folder is None:
            return
        for command in commands:
            # A runner in a container may only read its settings.
            with suppress(OSError):
                remove_file(self.folder / _name_mark(repository, command))


def _name_mark(repository: str, command: ProjectCommand) -> str:
    identity = json.dumps([repository.casefold(), command.folder, command.words])
    return hashlib.sha256(identity.encode()).hexdigest()[:32]
