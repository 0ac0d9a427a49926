"""The files of a new App: both are written or none is changed, and a write that failed can be tried again."""

import os
from errno import ENOSPC
from pathlib import Path

import pytest

from bot.cli.new_app import files
from bot.cli.new_app.exchange import RegisteredApp
from bot.config.settings_file import read_settings_file

OLD = RegisteredApp(7, "ecos-geri", "geri", "https://github.com/apps/ecos-geri", "a key\n", "a secret")
NEW = RegisteredApp(8, "b", "b", "https://github.com/apps/b", "another key\n", "another secret")


def contents(folder: Path) -> dict[str, str]:
    return {file.name: file.read_text() for file in folder.iterdir()}


@pytest.mark.parametrize("replaced", [False, True])
@pytest.mark.parametrize("room", [0, 1])
def test_saving_app_files_on_full_disk_changes_nothing_and_retry_succeeds(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, replaced: bool, room: int
) -> None:
    """``room``: how many files fit."""
    if replaced:
        files.write_app_files(tmp_path, OLD, {}, replace=False)
    before, synced = contents(tmp_path), []

    def full(descriptor: int) -> None:
        synced.append(descriptor)
        if len(synced) > room:
            raise OSError(ENOSPC, os.strerror(ENOSPC))

    with monkeypatch.context() as disk:
        disk.setattr(os, "fsync", full)
        with pytest.raises(OSError, match="No space left"):
            files.write_app_files(tmp_path, NEW, {}, replace=replaced)
    assert contents(tmp_path) == before

    files.write_app_files(tmp_path, NEW, {}, replace=replaced)
    assert (tmp_path / "app.pem").read_text() == NEW.key
    assert read_settings_file(tmp_path)["ECOS_APP_ID"] == "8"
    assert {file.stat().st_mode & 0o777 for file in tmp_path.iterdir()} == {0o600}


def test_saving_app_files_accepts_existing_key_file_only_if_identical(tmp_path: Path) -> None:
    """The first try ended between the two files."""
    (tmp_path / "app.pem").write_text(NEW.key)
    files.write_app_files(tmp_path, NEW, {}, replace=False)
    assert read_settings_file(tmp_path)["ECOS_APP_ID"] == "8"

    with pytest.raises(FileExistsError, match=r"app\.pem'"):
        files.write_app_files(tmp_path, OLD, {}, replace=False)
    assert (tmp_path / "app.pem").read_text() == NEW.key


def test_saving_app_files_works_without_hard_link_support(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(*_: object, **__: object) -> None:
        raise PermissionError("this file system has none")

    monkeypatch.setattr(os, "link", refuse)
    files.write_app_files(tmp_path, NEW, {}, replace=False)

    assert len(contents(tmp_path)) == 2


def test_replacing_app_rewrites_only_app_settings_in_env_file(tmp_path: Path) -> None:
    """The old key may be in the file itself: with two keys ecos would not start."""
    file = tmp_path / "ecos.env"
    file.write_text("# ours\nECOS_PRIVATE_KEY='old'\nexport ECOS_APP_ID=7\n\n# why\nECOS_PORT=9000 # free\n")
    file.chmod(0o600)
    files.write_app_files(tmp_path, NEW, {"ECOS_GITHUB_API_URL": "https://a.example"}, replace=True)

    assert file.read_text() == (
        "# ours\n\n# why\nECOS_PORT=9000 # free\nECOS_APP_ID=8\nECOS_PRIVATE_KEY_PATH=app.pem\n"
        "ECOS_WEBHOOK_SECRET='another secret'\nECOS_GITHUB_API_URL=https://a.example\n"
    )
