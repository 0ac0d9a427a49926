"""Work that began before a forced push to its base is published without what that push has removed."""

import pytest

from tests.runner.git.origin import FakeGitOrigin, publish_workspace, run_git_command, write_files

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


@pytest.mark.guard
@pytest.mark.parametrize("stage", ["running", "waiting", "removed", "record lost"])
async def test_unpublished_work_leaves_the_removed_commit_behind(tmp_path, stage):
    origin = FakeGitOrigin(tmp_path)
    dump = origin.push("main", {"customers.csv": "name,card\n"})
    workspace = await origin.open_prepared_workspace()
    write_files(workspace.path, {"work.txt": "work\n"})
    if stage == "removed":
        await workspace.remove()
    if stage == "record lost":
        (tmp_path / "runner/7/1.json").unlink()
    run_git_command(origin.bare, "branch", "--force", "main", "main~")
    origin.push("main", {"later.txt": ""})

    if stage != "running":
        workspace = await origin.open_prepared_workspace()
    await publish_workspace(workspace)

    assert origin.files(workspace.branch) == ["a.txt", "later.txt", "work.txt"]
    assert dump not in origin.history(workspace.branch)
