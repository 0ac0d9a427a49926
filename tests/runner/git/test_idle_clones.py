"""Which clones the runner removes, with real git."""

from pathlib import Path

import pytest

from bot.runner.disk.idle_clones import remove_clone_if_idle
from bot.runner.git.clone_leases import release_clones_afterwards
from bot.runner.git.workspace import Workspace
from bot.system.files import remove_tree
from tests.runner.git.origin import FakeGitOrigin, publish_workspace, write_files

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


async def publish_work(origin: FakeGitOrigin) -> Workspace:
    with release_clones_afterwards():
        work = await origin.open_prepared_workspace()
        await publish_workspace(work, {"b.txt": "two\n"})
    return work


async def try_to_remove_clone(origin: FakeGitOrigin) -> bool:
    (clone,) = origin.runner().list_clones()
    await remove_clone_if_idle(clone)
    return not clone.path.exists()


async def test_clone_goes_once_nothing_uses_it_and_a_repair_brings_it_back(tmp_path: Path) -> None:
    origin = FakeGitOrigin(tmp_path)
    work = await publish_work(origin)
    assert not await try_to_remove_clone(origin), "the working tree borrows its objects"
    await work.remove_published_files()
    with release_clones_afterwards():
        origin.runner().get_clone(work.remote)
        assert not await try_to_remove_clone(origin), "a job of another runner uses it"
    assert await try_to_remove_clone(origin)

    with release_clones_afterwards():
        repair = await origin.open_prepared_workspace()
        await publish_workspace(repair, {"c.txt": "three\n"})
    assert origin.files(work.branch) == ["a.txt", "b.txt", "c.txt"]
    await repair.remove_published_files()
    assert await try_to_remove_clone(origin)
    await repair.remove()
    assert origin.runner().list_stored() == []


@pytest.mark.guard
async def test_clone_with_unpublished_work_stays(tmp_path: Path) -> None:
    origin = FakeGitOrigin(tmp_path)
    work = await publish_work(origin)
    write_files(work.path, {"c.txt": "three\n"})
    await work.collect_changes()
    remove_tree(work.path.parent)
    assert not await try_to_remove_clone(origin)
    await work.remove()
    assert not await try_to_remove_clone(origin), "the work of the closed issue is set aside there"
