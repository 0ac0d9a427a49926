"""A fixture that runs ``ecos demo`` and gives the test a second terminal of the same user.

The terminal starts in an empty folder and has none of ecos's environment variables.
"""

import os
import shlex
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from time import sleep

import pytest

from tests.end_to_end.process import ROOT, get_fork_client_command, get_inherited_environment


@dataclass(frozen=True, slots=True)
class Beside:
    """A shell in which a test types commands while ``ecos demo`` runs."""

    folder: Path
    environment: Mapping[str, str]

    def run(self, lines: str) -> subprocess.CompletedProcess[str]:
        """Run ``lines`` in a shell that stops at the first failing command, and return the captured result."""
        return subprocess.run(
            ["/bin/sh", "-ec", lines],
            cwd=self.folder,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )

    @contextmanager
    def run_in_background(self, line: str, output: Path) -> Iterator[subprocess.Popen[bytes]]:
        """Run the command ``line`` during the ``with`` block, and terminate it at the end.

        Both its standard output and its standard error go to the file ``output``.
        """
        with (
            output.open("wb") as file,
            subprocess.Popen(
                ["/bin/sh", "-c", f"exec {line}"],
                cwd=self.folder,
                env=self.environment,
                stdin=subprocess.DEVNULL,
                stdout=file,
                stderr=file,
            ) as process,
        ):
            try:
                yield process
            finally:
                process.terminate()


def wait_for_output(words: str, output: Path, process: subprocess.Popen[bytes]) -> str:
    """Wait until the file ``output`` contains ``words``, and return its whole text. Fail if ``process`` exits first."""
    while words not in (text := output.read_text()):
        assert process.poll() is None, output.read_text()
        sleep(0.02)
    return text


@pytest.fixture(scope="module")
def beside(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Beside]:
    """Start ``ecos demo``, and yield a second terminal of the same user.

    At the end, the demo must still be running, and must leave no JSON file in the state folder once it is
    stopped.
    """
    home = tmp_path_factory.mktemp("beside")
    (here := home / "here").mkdir()
    (program := home / "ecos").write_text(f'#!/bin/sh\nexec {shlex.join(get_fork_client_command())} "$@"\n')
    program.chmod(0o700)
    own = {
        "PATH": f"{home}{os.pathsep}{os.environ['PATH']}",
        "PYTHONPATH": str(ROOT),
        "XDG_STATE_HOME": str(home / "state"),
    }
    terminal = Beside(here, get_inherited_environment() | own)
    with terminal.run_in_background("ecos demo --port 0", home / "demo.txt") as demo:
        wait_for_output("Ready.", home / "demo.txt", demo)
        yield terminal
        assert demo.poll() is None, (home / "demo.txt").read_text()
    assert not [*(home / "state").rglob("*.json")]
