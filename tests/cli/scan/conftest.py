"""``ecos`` in an empty folder, with no ``gh`` and no settings of git, and a GitHub to scan."""

import json
import os
import shutil
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest
import respx

from bot.cli.main import main
from bot.cli.scan import github
from tests.cli.conftest import Output
from tests.cli.scan.hub import ANNA, Hub, Json, populate, story
from tests.lab.sandbox.client import world_from


@dataclass
class Shell:
    """Runs commands in this process. ``variables``: the environment of each."""

    capture: pytest.CaptureFixture[str]
    variables: dict[str, str]
    fresh_folders: int = 0

    def __call__(self, *arguments: str, **variables: str) -> Output:
        self.capture.readouterr()
        code = main(arguments, self.variables | variables)
        return Output(code, *self.capture.readouterr())

    def json(self, *arguments: str, **variables: str) -> Json:
        told = self(*arguments, "--json", **variables)
        assert told.code == 0, told.err
        found: Json = json.loads(told.out)
        return found

    def scan(self, *targets: str, **variables: str) -> Json:
        return self.json("scan", *targets, **variables)

    def fresh(self, *targets: str, **variables: str) -> Json:
        """A scan into a new folder."""
        self.fresh_folders += 1
        return self.scan(*targets, ECOS_DATA_DIR=f"fresh-{self.fresh_folders}", **variables)


def git(*arguments: str) -> str:
    return subprocess.run(("git", *arguments), capture_output=True, text=True, check=True).stdout


def complaint(told: Output, code: int = 1) -> str:
    """The one line that a failed command printed."""
    assert (told.code, told.out, told.err.count("\n")) == (code, "", 1), told
    return told.err


@pytest.fixture(autouse=True)
def programs(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The only folder on PATH. It has git."""
    folder, here = tmp_path / "bin", tmp_path / "here"
    folder.mkdir()
    here.mkdir()
    (folder / "git").symlink_to(shutil.which("git") or pytest.fail("these tests need git"))
    for name in [name for name in os.environ if name.startswith("GIT_")]:
        monkeypatch.delenv(name)
    for name in ("FORCE_COLOR", "TTY_COMPATIBLE"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setenv("PATH", str(folder))
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", os.devnull)
    monkeypatch.setenv("GIT_CONFIG_NOSYSTEM", "1")
    monkeypatch.setenv("GIT_CEILING_DIRECTORIES", str(tmp_path))
    monkeypatch.setattr(github, "RETRY_DELAYS_SECONDS", (0, 0))
    monkeypatch.chdir(here)
    return folder


@pytest.fixture
def run(capfd: pytest.CaptureFixture[str]) -> Shell:
    return Shell(capfd, {"GH_TOKEN": ANNA})


@pytest.fixture
def hub() -> Iterator[Hub]:
    """It gets the requests for every host but this machine, so none leaves."""
    world = world_from(story(), None)
    made = Hub(world, populate(world))
    with respx.mock(assert_all_called=False) as router:
        router.route(host="127.0.0.1").pass_through()
        router.route().mock(side_effect=made.answer)
        yield made
