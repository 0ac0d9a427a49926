"""Fixtures for CLI tests: the data folder of a bot that has stopped, and a way to run commands in this process."""

import asyncio
import re
import shutil
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import pytest

from bot.cli.main import main
from tests.cli.living import LiveSandbox, play_sample_conversation
from tests.cli.played import DRAFTED, PlayedStory, play_story_file

Ecos = Callable[..., "Output"]


@dataclass(frozen=True, slots=True)
class Output:
    """The exit code, stdout and stderr of one command."""

    code: int
    out: str
    err: str


@pytest.fixture(scope="session")
def life(tmp_path_factory: pytest.TempPathFactory) -> LiveSandbox:
    """Return the sandbox after the sample conversation. The bot has stopped, and its ledger remains."""
    return asyncio.run(play_sample_conversation(tmp_path_factory.mktemp("living"), None))


@pytest.fixture(scope="session")
def small(tmp_path_factory: pytest.TempPathFactory) -> PlayedStory:
    """Return the story ``small.yml``, played once for all tests. A test that changes its files must work on a copy."""
    return play_story_file(tmp_path_factory.mktemp("small"))


@pytest.fixture(scope="session")
def drafted(tmp_path_factory: pytest.TempPathFactory) -> PlayedStory:
    """Return the story with drafts, played once for all tests. A test that changes its files must work on a copy."""
    return play_story_file(tmp_path_factory.mktemp("drafted"), DRAFTED)


@pytest.fixture
def folder(life: LiveSandbox, tmp_path: Path) -> Path:
    """Return a copy of the stopped bot's data folder, which the test may modify."""
    copy = tmp_path / "data"
    shutil.copytree(life.environment["ECOS_DATA_DIR"], copy)
    return copy


@pytest.fixture
def ecos(folder: Path, capfd: pytest.CaptureFixture[str]) -> Ecos:
    """Return a function ``ecos(*arguments, **variables)`` that runs a command in this process on the copied
    data folder.
    """

    def run(*arguments: str, **variables: str) -> Output:
        capfd.readouterr()
        code = main(arguments, {"ECOS_DATA_DIR": str(folder)} | variables)
        out, err = capfd.readouterr()
        return Output(code, out, err)

    return run


def strip_terminal_styles(text: str) -> str:
    """Return ``text`` without colour codes, carriage returns, and the hyperlink escapes that rich puts around items."""
    link = r"\x1b\]8;(?:id=[\w-]+)?;(?:https?://[\w.:/-]+)?\x1b\\"
    return re.sub(rf"{link}|\x1b\[[0-9;]*m|\r", "", text)
