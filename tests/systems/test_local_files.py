"""A workspace gets its local files, publishes none, and gives them up again, on every system."""

import asyncio
import shutil
from pathlib import Path

import pytest

from bot.runner.git.check import PublishRules
from bot.runner.git.local_files import FileContent, LocalFile, LocalFiles
from bot.system.event_loop import new_event_loop
from tests.runner.git.origin import FakeGitOrigin, publish_workspace

pytestmark = pytest.mark.slow
PATH = "réglages [dev]/app.ini"
CONTENT = "region=north\r\n".encode("utf-16")
FILES = LocalFiles((LocalFile(PATH, Path("source"), FileContent(CONTENT)),))


async def use_workspace(folder: Path) -> None:
    origin = FakeGitOrigin(folder)
    origin.configure("[core]\nautocrlf = true\n")
    workspace = await origin.open_prepared_workspace(rules=PublishRules(local_paths=(PATH,)))
    file = workspace.path / PATH

    assert await workspace.place_local_files(FILES) is None
    await publish_workspace(workspace, {"b.txt": "two\n"})
    assert (file.read_bytes(), origin.files(workspace.branch)) == (CONTENT, ["a.txt", "b.txt"])
    assert await workspace.list_unpublished() == ()

    await workspace.place_local_files(LocalFiles(withheld=(PATH,)))
    assert not file.exists()

    await workspace.place_local_files(FILES)
    (workspace.path / "unpublished.txt").write_text("kept")
    await workspace.remove_published_files()
    assert (file.exists(), (workspace.path / "unpublished.txt").exists()) == (False, True)


@pytest.mark.skipif(shutil.which("git") is None, reason="git is not installed")
def test_local_file_keeps_its_bytes_is_not_published_and_leaves_a_workspace_that_is_kept(tmp_path):
    with asyncio.Runner(loop_factory=new_event_loop) as loop:
        loop.run(use_workspace(tmp_path))


async def withhold_after_a_copy(folder: Path) -> None:
    workspace = await FakeGitOrigin(folder).open_prepared_workspace(rules=PublishRules(local_paths=(PATH,)))
    await workspace.place_local_files(FILES)
    await publish_workspace(workspace, {".gitignore": "*.bak\n"})
    (workspace.path / "app.bak").write_bytes(CONTENT)
    (workspace.path / "unpublished.txt").write_text("kept")

    await workspace.place_local_files(LocalFiles(withheld=(PATH,)))

    assert [(workspace.path / name).exists() for name in ("app.bak", "unpublished.txt")] == [False, True]


@pytest.mark.guard
@pytest.mark.skipif(shutil.which("git") is None, reason="git is not installed")
def test_ignored_copy_of_a_local_file_leaves_the_workspace_when_the_file_is_withheld(tmp_path):
    with asyncio.Runner(loop_factory=new_event_loop) as loop:
        loop.run(withhold_after_a_copy(tmp_path))
