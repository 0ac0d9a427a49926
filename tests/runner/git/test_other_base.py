"""A workspace starts from the base that the policy names, keeps the one on which it began, and pushes to neither."""

import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueRef
from bot.runner.github.pulls import PullRequest
from tests.runner.git.origin import REPO, FakeGitOrigin, publish_workspace, run_git_command, write_files

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


@pytest.fixture
def origin(tmp_path):
    """A repository whose branches ``main`` and ``develop`` each have a file of their own."""
    origin = FakeGitOrigin(tmp_path)
    run_git_command(origin.bare, "branch", "develop", "main")
    for branch in ("main", "develop"):
        origin.push(branch, {f"{branch}.txt": ""})
    return origin


async def test_work_is_built_on_the_configured_base(origin):
    origin.configured_base = "develop"
    workspace = await origin.open_prepared_workspace()
    await publish_workspace(workspace, {"new.txt": ""})

    assert workspace.base == "develop"
    assert origin.files(workspace.branch) == ["a.txt", "develop.txt", "new.txt"]
    assert run_git_command(workspace.path, "rev-parse", "origin/HEAD") == origin.history("develop")[0]


@pytest.mark.parametrize(("first", "later"), [("", "develop"), ("develop", "")])
@pytest.mark.parametrize("stage", ["written", "pushed", "proposed"])
async def test_work_that_has_begun_keeps_its_base(origin, first, later, stage):
    origin.configured_base = first
    workspace = await origin.open_prepared_workspace()
    write_files(workspace.path, {"new.txt": ""})
    if stage != "written":
        await publish_workspace(workspace)
    if stage == "proposed":
        origin.pulls[workspace.branch] = PullRequest(2, "open", base=workspace.base)

    origin.configured_base = later
    workspace = await origin.open_prepared_workspace()
    await publish_workspace(workspace, {"next.txt": ""})

    assert workspace.base == (first or "main")
    assert origin.files(workspace.branch) == ["a.txt", f"{workspace.base}.txt", "new.txt", "next.txt"]


async def test_workspace_of_an_agent_that_only_asked_moves_to_the_new_base(origin):
    await origin.open_prepared_workspace()
    origin.configured_base = "develop"
    workspace = await origin.open_prepared_workspace()
    await publish_workspace(workspace, {"new.txt": ""})
    assert origin.files(workspace.branch) == ["a.txt", "develop.txt", "new.txt"]


async def test_unpublished_work_moves_on_once_its_base_is_deleted(origin):
    origin.configured_base = "develop"
    write_files((await origin.open_prepared_workspace()).path, {"new.txt": ""})
    origin.configured_base = ""
    run_git_command(origin.bare, "branch", "-D", "develop")

    workspace = await origin.open_prepared_workspace()
    await publish_workspace(workspace)

    assert origin.files(workspace.branch) == ["a.txt", "main.txt", "new.txt"]


@pytest.mark.guard
@pytest.mark.parametrize("branch", ["develop", "main"])
async def test_neither_base_nor_default_branch_gets_a_workspace(origin, branch):
    origin.configured_base = "develop"
    with pytest.raises(Outage, match="never pushed"):
        await origin.runner().open_for_issue(IssueRef(REPO, 1), "Release", branch)


@pytest.mark.guard
async def test_missing_base_is_refused_and_never_replaced_by_the_default_branch(origin):
    origin.configured_base = "dev"
    remote = await origin.fetch_repository(REPO)
    with pytest.raises(Outage, match="no branch dev: push it, or correct `base_branches`"):
        await origin.open_prepared_workspace()
    with pytest.raises(Outage, match="no branch dev"):
        await origin.runner().get_clone(remote).fetch_tip(remote, "")
