"""Workspaces beside a set-up command, submodules, and the user's own git."""

from hashlib import sha256
from pathlib import Path

import pytest

from bot.runner.git.check import PathProblem
from tests.runner.git.origin import Origin, commit, git, publish, write

pytestmark = [pytest.mark.anyio, pytest.mark.long]


@pytest.fixture
def origin(tmp_path: Path) -> Origin:
    return Origin(tmp_path)


async def test_a_branch_that_a_person_deleted_is_no_new_work(origin: Origin) -> None:
    work = await origin.prepared()
    commit(work.path, {"b.txt": ""})
    await publish(work)
    git(origin.bare, "branch", "-D", work.branch)
    await work.prepare()
    assert not (await work.collect_changes()).edited


async def test_a_workspace_cannot_pass_for_another_repository(origin: Origin) -> None:
    work = await origin.prepared()
    write(work.path, {".git/.git": f"gitdir: {origin.person / '.git'}\n"})
    await work.remove()
    assert git(work.shared_objects_folder.parent, "for-each-ref", "refs/kept") == ""


async def test_an_address_is_not_rewritten_as_for_ssh(origin: Origin) -> None:
    settings, site = origin.folder / "settings", origin.folder.as_uri()
    for key in ("insteadOf", "pushInsteadOf"):
        git(origin.folder, "config", "-f", str(settings), f"url.{site}/none/.{key}", f"{site}/")
    origin.environment["GIT_CONFIG_GLOBAL"] = str(settings)
    work = await origin.prepared()
    commit(work.path, {"b.txt": ""})
    await publish(work)
    assert work.branch in origin.branches()


async def test_a_submodule_that_was_not_updated_undoes_no_upgrade(origin: Origin) -> None:
    git(origin.person, "init", "lib")

    def upgrade() -> None:
        commit(origin.person / "lib", {})
        commit(origin.person, {})
        git(origin.person, "push", str(origin.bare), "main")

    upgrade()
    work = await origin.prepared()
    git(work.path, "clone", str(origin.person / "lib"), "lib")
    write(work.path, {"b.txt": ""})
    upgrade()
    await work.prepare()
    assert (await work.collect_changes()).files == ("b.txt",)


async def test_a_submodule_whose_empty_folder_is_gone_stays(origin: Origin) -> None:
    git(origin.person, "init", "lib")
    commit(origin.person / "lib", {})
    origin.push("main", {".gitmodules": '[submodule "lib"]\npath = lib\nurl = ../lib\n'})
    work = await origin.prepared()
    (work.path / "lib").rmdir()
    (work.path / "a.txt").unlink()
    assert (await work.collect_changes()).files == ("a.txt",)
    git(work.path, "rm", "lib")
    assert "lib" in (await work.collect_changes()).files


async def test_no_content_is_committed_in_place_of_an_lfs_pointer(origin: Origin) -> None:
    oid = sha256(b"old").hexdigest()
    pointer = f"version https://git-lfs.github.com/spec/v1\noid sha256:{oid}\nsize 3\n"
    pointers = {f"art/{name}.bin": pointer for name in ("fetched", "edited", "moved")}
    origin.push("main", {"art/.gitattributes": "*.bin filter=lfs -text\n", **pointers})
    work = await origin.prepared()
    write(work.path, {"art/fetched.bin": "old", "art/edited.bin": "new", "art/new.bin": "new"})
    (work.path / "art/moved.bin").rename(work.path / "art/there.bin")

    changes = await work.collect_changes()

    assert changes.files == ("art/moved.bin", "art/there.bin")
    assert changes.findings == {"art/edited.bin": PathProblem.LFS, "art/new.bin": PathProblem.LFS}
    assert (work.path / "art/edited.bin").read_bytes() == b"new"
