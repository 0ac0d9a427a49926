"""Fixtures for scan tests: an empty working folder, no ``gh``, no git configuration, and a simulated GitHub."""

import json
import os
import re
import shutil
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest
import respx
from respx.mocks import HTTPCoreMocker

from bot.cli.main import main
from bot.cli.scan import github
from tests.cli.conftest import Output
from tests.cli.scan.hub import ANNA, Json, MockedGitHub, add_tokens_and_history, load_scan_story
from tests.lab.sandbox.client import world_from


@dataclass
class InProcessCli:
    """Runs ecos commands in this process and captures their output."""

    capture: pytest.CaptureFixture[str]
    variables: dict[str, str]
    """The environment variables that every command gets."""
    fresh_folders: int = 0
    """The number of data folders that ``scan_into_new_folder`` has used."""

    def __call__(self, *arguments: str, **variables: str) -> Output:
        self.capture.readouterr()
        code = main(arguments, self.variables | variables)
        return Output(code, *self.capture.readouterr())

    def json(self, *arguments: str, **variables: str) -> Json:
        """Run a command with ``--json``, assert that it succeeds, and return its parsed output."""
        output = self(*arguments, "--json", **variables)
        assert output.code == 0, output.err
        document: Json = json.loads(output.out)
        return document

    def scan(self, *targets: str, **variables: str) -> Json:
        """Run ``ecos scan`` on ``targets``, assert that it succeeds, and return its parsed JSON output."""
        return self.json("scan", *targets, **variables)

    def scan_into_new_folder(self, *targets: str, **variables: str) -> Json:
        """Scan ``targets`` into a new, empty data folder, and return the parsed JSON output."""
        self.fresh_folders += 1
        return self.scan(*targets, ECOS_DATA_DIR=f"fresh-{self.fresh_folders}", **variables)


def git(*arguments: str) -> str:
    """Run git in the working folder, and return its stdout."""
    return subprocess.run(("git", *arguments), capture_output=True, text=True, check=True).stdout


def expect_error_line(output: Output, code: int = 1) -> str:
    """Assert that a command exited with ``code`` and printed nothing but one line on stderr, with any commands."""
    assert (output.code, output.out) == (code, ""), output
    assert re.fullmatch(r".+\n(  .*: `ecos .*`\n)*", output.err), output
    return output.err


@pytest.fixture(autouse=True)
def programs(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Create the only folder on PATH, which holds only git, and return it. Also change to an empty working folder."""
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
def run(capfd: pytest.CaptureFixture[str]) -> InProcessCli:
    return InProcessCli(capfd, {"GH_TOKEN": ANNA})


class HTTPCore2Mocker(HTTPCoreMocker):
    """Lets respx answer the requests of httpx2. Its routes still take and give the types of httpx."""

    name = "httpcore2"
    targets = [target.replace("httpcore.", "httpcore2.") for target in HTTPCoreMocker.targets]  # noqa: RUF012 as in respx


@pytest.fixture
def hub() -> Iterator[MockedGitHub]:
    """Yield a simulated GitHub that intercepts the requests to every host but 127.0.0.1, so none leaves this
    machine.
    """
    world = world_from(load_scan_story(), None)
    fake_github = MockedGitHub(world, add_tokens_and_history(world))
    with respx.mock(using=HTTPCore2Mocker.name, assert_all_called=False) as router:
        router.route(host="127.0.0.1").pass_through()
        router.route().mock(side_effect=fake_github.answer)
        yield fake_github
