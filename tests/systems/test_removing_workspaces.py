"""A workspace with read-only and open files is removed, and the disk is measured, on every system."""

import asyncio
import os
import stat
from contextlib import suppress
from pathlib import Path
from types import SimpleNamespace

from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueRef, RepoName
from bot.runner.git.record import WorkspaceRecord, write_record
from bot.runner.git.workspaces import WorkspaceStore
from bot.runner.github.remote import RemoteRepository
from bot.system.disk import measure_disk_space


def test_removal_that_an_open_file_has_cut_short_is_finished_later(tmp_path: Path) -> None:
    files = [tmp_path / "7/1.old/node_modules/計画.js", tmp_path / "7/w1/sibling/README.md"]
    for file in files:
        file.parent.mkdir(parents=True)
        file.touch()
        file.chmod(stat.S_IREAD)
    remote = RemoteRepository(id=7, clone_url="unused", default_branch="main")
    record = WorkspaceRecord(IssueRef(RepoName("acme", "api"), 1), remote, "ecos/1")
    write_record(tmp_path / "7/1.json", record)
    store = WorkspaceStore(tmp_path, SimpleNamespace(token=str), os.environ)

    def remove_workspaces() -> None:
        for workspace in store.list_with_files():
            asyncio.run(workspace.remove_published_files())

    with files[0].open("rb"), suppress(Outage):  # Only Windows refuses.
        remove_workspaces()
    remove_workspaces()

    assert [path for path in (tmp_path / "7").iterdir() if path.is_dir()] == []


def test_disk_of_a_folder_that_does_not_exist_yet_is_measured(tmp_path: Path) -> None:
    assert measure_disk_space(tmp_path / "Zoé's 計画/run").free_bytes > 0
