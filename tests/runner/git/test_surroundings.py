"""Tests of git workspaces with deleted branches, submodules, Git LFS and the user's own git configuration."""

from hashlib import sha256
from pathlib import Path

import pytest

from bot.runner.git.check import PathProblem
from tests.runner.git.origin import FakeGitOrigin, commit_files, publish_workspace, run_git_command, write_files

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


@pytest.fixture
def origin(tmp_path: Path) -> FakeGitOrigin:
    return FakeGitOrigin(tmp_path)


@pytest.mark.long
async def test_workspace_has_no_new_edits_after_its_remote_branch_is_deleted(origin: FakeGitOrigin) -> None:
    work = await origin.open_prepared_workspace()
    commit_files(work.path, {"b.txt": ""})
    await publish_workspace(work)
    run_git_command(origin.bare, "branch", "-D", work.branch)
    await work.prepare()
    assert not (await work.collect_changes()).edited


async def test_workspace_removal_ignores_gitdir_file_pointing_to_another_repository(origin: FakeGitOrigin) -> None:
    work = await origin.open_prepared_workspace()
    write_files(work.path, {".git/.git": f"gitdir: {origin.person / '.git'}\n"})
    await work.remove()
    assert run_git_command(work.shared_objects_folder.parent, "for-each-ref", "refs/kept") == ""


@pytest.mark.guard
async def test_clone_and_push_ignore_insteadof_url_rewrites_in_user_git_config(origin: FakeGitOrigin) -> None:
    settings, site = origin.folder / "settings", origin.folder.as_uri()
    for key in ("insteadOf", "pushInsteadOf"):
        run_git_command(origin.folder, "config", "-f", str(settings), f"url.{site}/none/.{key}", f"{site}/")
    origin.environment["GIT_CONFIG_GLOBAL"] = str(settings)
    work = await origin.open_prepared_workspace()
    commit_files(work.path, {"b.txt": ""})
    await publish_workspace(work)
    assert work.branch in origin.branches()


async def test_stale_submodule_checkout_does_not_revert_upgrade_on_base_branch(origin: FakeGitOrigin) -> None:
    run_git_command(origin.person, "init", "lib")

    def upgrade() -> None:
        commit_files(origin.person / "lib", {})
        commit_files(origin.person, {})
        run_git_command(origin.person, "push", str(origin.bare), "main")

    upgrade()
    work = await origin.open_prepared_workspace()
    run_git_command(work.path, "clone", str(origin.person / "lib"), "lib")
    write_files(work.path, {"b.txt": ""})
    upgrade()
    await work.prepare()
    assert (await work.collect_changes()).files == ("b.txt",)


@pytest.mark.long
async def test_submodule_is_deleted_by_git_rm_but_not_by_removing_its_empty_folder(origin: FakeGitOrigin) -> None:
    run_git_command(origin.person, "init", "lib")
    commit_files(origin.person / "lib", {})
    origin.push("main", {".gitmodules": '[submodule "lib"]\npath = lib\nurl = ../lib\n'})
    work = await origin.open_prepared_workspace()
    (work.path / "lib").rmdir()
    (work.path / "a.txt").unlink()
    assert (await work.collect_changes()).files == ("a.txt",)
    run_git_command(work.path, "rm", "lib")
    assert "lib" in (await work.collect_changes()).files


@pytest.mark.guard
async def test_file_content_is_never_committed_in_place_of_lfs_pointer(origin: FakeGitOrigin) -> None:
    oid = sha256(b"old").hexdigest()
    pointer = f"version https://git-lfs.github.com/spec/v1\noid sha256:{oid}\nsize 3\n"
    pointers = {f"art/{name}.bin": pointer for name in ("fetched", "edited", "moved")}
    origin.push("main", {"art/.gitattributes": "*.bin filter=lfs -text\n", **pointers})
    work = await origin.open_prepared_workspace()
    write_files(work.path, {"art/fetched.bin": "old", "art/edited.bin": "new", "art/new.bin": "new"})
    (work.path / "art/moved.bin").rename(work.path / "art/there.bin")

    changes = await work.collect_changes()

    assert changes.files == ("art/moved.bin", "art/there.bin")
    assert changes.problems == {"art/edited.bin": PathProblem.LFS, "art/new.bin": PathProblem.LFS}
    assert (work.path / "art/edited.bin").read_bytes() == b"new"
