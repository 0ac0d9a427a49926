"""The base of the kits, each of which gives a test an invented library and an app that pins it, with a real tool."""

import os
import shutil
import subprocess
from abc import ABC, abstractmethod
from collections.abc import Mapping
from contextlib import ExitStack
from pathlib import Path
from typing import Self

import pytest

from bot.basics.vocabulary import PinKind
from bot.toolchains.project_command import Command


class Kit(ABC):
    """A library, an app and a registry for one toolchain. It works inside ``with``, and downloads nothing."""

    pin_kind: PinKind
    environment: dict[str, str]
    """The variables that point the tool to the registry and to the kit's own caches."""
    setup: tuple[Command, ...]
    """The commands that install the library or the app, strictly from its lock file."""
    test: tuple[Command, ...]
    library_change: dict[str, str]
    """The files that add ``half`` to the library, and raise its version to 1.1.0."""
    app_change: dict[str, str]
    """The files with which the app uses and tests ``half``. They leave the pin alone."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        """A temporary folder for the registry and the caches."""
        self.environment = {}
        self.exit_stack = ExitStack()
        """What ends with the kit, such as its registry."""

    def __enter__(self) -> Self:
        self.folder.mkdir(parents=True, exist_ok=True)
        try:
            self.start()
        except BaseException:
            self.exit_stack.close()
            raise
        return self

    def __exit__(self, *exception: object) -> None:
        self.exit_stack.close()

    @abstractmethod
    def start(self) -> None:
        """Start the registry and fill ``environment``, or skip the test if a program is missing."""

    @abstractmethod
    def write_library(self, folder: Path) -> None:
        """Write version 1.0.0 of the library, which has ``double`` and a test of it."""

    @abstractmethod
    def write_app(self, folder: Path, library_url: str, library_commit: str) -> None:
        """Write an app that pins the library and tests ``double``, with its lock file, into a git checkout.

        A git pin names ``library_url`` and ``library_commit``. Any other pin needs a release first.
        """

    @abstractmethod
    def release(self, folder: Path) -> None:
        """Publish the library that is checked out in ``folder`` to the registry."""

    def run(self, folder: Path, *command: str) -> str:
        """Run ``command`` in ``folder`` with the kit's variables, and return its output. It must succeed."""
        environment = os.environ | self.environment
        program = shutil.which(command[0], path=environment.get("PATH")) or command[0]
        result = subprocess.run(
            [program, *command[1:]], cwd=folder, env=environment, capture_output=True, text=True, check=False
        )
        assert result.returncode == 0, f"{command} failed:\n{result.stdout}{result.stderr}"
        return result.stdout


def require_program(name: str) -> str:
    """Return the path of the program ``name``, or skip the test if it is not on the PATH."""
    return shutil.which(name) or pytest.skip(f"{name} is not installed")


def require_client(path: str) -> str:
    """Return a PATH with the program that ``make clients`` installs at ``path`` in ``.clients``, or skip the test.

    The program may also be on the PATH already.
    """
    installed = Path(__file__).parents[3] / ".clients" / path
    folders = f"{installed.parent}{os.pathsep}{os.environ['PATH']}"
    if not shutil.which(installed.name, path=folders):
        pytest.skip(f"{installed.name} is not installed (make clients)")
    return folders


def write_files(folder: Path, files: Mapping[str, str]) -> None:
    """Write each text of ``files`` to its path in ``folder``, with its line ends as they are."""
    for path, text in files.items():
        file = folder / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text, "utf-8", newline="")
