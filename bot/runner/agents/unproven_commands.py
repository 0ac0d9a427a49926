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
        """Remove the marks of ``commands``, since they have worked or are no longer accepted. Raises OSError."""
        if self.folder is None:
            return
        for command in commands:
            remove_file(self.folder / _name_mark(repository, command))

    def remember_offered(self, repository: str, commands: Iterable[ProjectCommand]) -> None:
        """Remember what ecos has proposed or an agent has found, since a person may accept it by typing it."""
        if self.folder is not None:
            with suppress(OSError):
                for command in commands:
                    self.folder.mkdir(parents=True, exist_ok=True)
                    (self.folder / _name_offer(repository, command)).touch()

    def was_offered(self, repository: str, command: ProjectCommand) -> bool:
        return self.folder is not None and (self.folder / _name_offer(repository, command)).exists()


def _name_offer(repository: str, command: ProjectCommand) -> str:
    return f"offered-{_hash([repository.casefold(), command.folder, command.words, sorted(command.variables)])}"


def _name_mark(repository: str, command: ProjectCommand) -> str:
    return _hash([repository.casefold(), command.folder, command.words])


def _hash(identity: object) -> str:
    return hashlib.sha256(json.dumps(identity).encode()).hexdigest()[:32]
