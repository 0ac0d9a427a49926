"""A folder that a bot left behind, and the terminal in this process."""

import asyncio
import re
import shutil
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import pytest

from bot.cli.main import main
from tests.cli.living import Life, converse
from tests.cli.played import DRAFTED, Played, play

Ecos = Callable[..., "Output"]


@dataclass(frozen=True, slots=True)
class Output:
    """What one command printed, and its exit code."""

    code: int
    out: str
    err: str


@pytest.fixture(scope="session")
def life(tmp_path_factory: pytest.TempPathFactory) -> Life:
    """A conversation that is over; its bot is gone, its ledger stays."""
    return asyncio.run(converse(tmp_path_factory.mktemp("living"), None))


@pytest.fixture(scope="session")
def small(tmp_path_factory: pytest.TempPathFactory) -> Played:
    """The small story, played once: whoever spoils it spoils a copy."""
    return play(tmp_path_factory.mktemp("small"))


@pytest.fixture(scope="session")
def drafted(tmp_path_factory: pytest.TempPathFactory) -> Played:
    """The same of the story with drafts."""
    return play(tmp_path_factory.mktemp("drafted"), DRAFTED)


@pytest.fixture
def folder(life: Life, tmp_path: Path) -> Path:
    """A copy of what the bot left behind, for one test to spoil."""
    copy = tmp_path / "data"
    shutil.copytree(life.environment["ECOS_DATA_DIR"], copy)
    return copy


@pytest.fixture
def ecos(folder: Path, capfd: pytest.CaptureFixture[str]) -> Ecos:
    """``ecos(*arguments, **variables)`` on that folder."""

    def run(*arguments: str, **variables: str) -> Output:
        capfd.readouterr()
        code = main(arguments, {"ECOS_DATA_DIR": str(folder)} | variables)
        out, err = capfd.readouterr()
        return Output(code, out, err)

    return run


def unstyled(text: str) -> str:
    """Without colours, and without the links to items that rich makes."""
    link = r"\x1b\]8;(?:id=[\w-]+)?;(?:https?://[\w.:/-]+)?\x1b\\"
    return re.sub(rf"{link}|\x1b\[[0-9;]*m|\r", "", text)
