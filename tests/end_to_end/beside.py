"""A running ``ecos demo``, and a second terminal of its user: an empty folder, and no variable of ecos."""

import os
import shlex
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from time import sleep

import pytest

from tests.end_to_end.process import ROOT, forked, inherited


@dataclass(frozen=True, slots=True)
class Beside:
    folder: Path
    environment: Mapping[str, str]

    def run(self, lines: str) -> subprocess.CompletedProcess[str]:
        """Type ``lines`` into a shell, which stops at the first that fails."""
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
    def started(self, line: str, output: Path) -> Iterator["subprocess.Popen[bytes]"]:
        """A command that runs until it is stopped, as it is at the end. Both of its streams go to ``output``."""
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


def printed(words: str, output: Path, process: "subprocess.Popen[bytes]") -> str:
    """All that ``process`` has written, once ``words`` are in it."""
    while words not in (text := output.read_text()):
        assert process.poll() is None, output.read_text()
        sleep(0.02)
    return text


@pytest.fixture(scope="module")
def beside(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Beside]:
    home = tmp_path_factory.mktemp("beside")
    (here := home / "here").mkdir()
    (program := home / "ecos").write_text(f'#!/bin/sh\nexec {shlex.join(forked())} "$@"\n')
    program.chmod(0o700)
    own = {
        "PATH": f"{home}{os.pathsep}{os.environ['PATH']}",
        "PYTHONPATH": str(ROOT),
        "XDG_STATE_HOME": str(home / "state"),
    }
    terminal = Beside(here, inherited() | own)
    with terminal.started("ecos demo --port 0", home / "demo.txt") as demo:
        printed("Ready.", home / "demo.txt", demo)
        yield terminal
        assert demo.poll() is None, (home / "demo.txt").read_text()
    assert not [*(home / "state").rglob("*.json")]
