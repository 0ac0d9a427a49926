"""A revert takes back all of the work, or names the files that stay."""

import os

import pytest

from bot.lab.runs.lab import USER
from bot.lab.runs.scripts import Step
from bot.lab.sandbox import acts
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.git import check
from bot.runner.git.workspace import Workspace
from tests.runner.git.origin import commit_files, run_git_command
from tests.runner.reverts.repository_harness import API, open_repository

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

WORK, REVERT_PLAN, REVERT, REVERT_PULL = (f"shop/api#{number}" for number in (1, 2, 3, 4))
CONFLICT_EXAMPLE = "<<<<<<< HEAD\nmine\n=======\ntheirs\n>>>>>>> topic\n"


async def merge_removal(repository, *paths, files=None):
    """Merge a pull request that removes ``paths``, and writes ``files``."""
    checkout = await repository.plan.clone("api")
    run_git_command(checkout, "rm", "-r", *paths)
    commit_files(checkout, files or {})
    await repository.lab.push_as_person("api", checkout, "HEAD:refs/heads/work")
    await repository.merge(repository.lab.act(acts.OpenPull(USER, API, "Tidy", head="work")).number)


async def read_refusal(repository):
    assert await repository.run_reverts() == ["refused"]
    return "\n".join(repository.lab.comments(REVERT)).replace("\\", "")


def read_reverted_file(repository, path):
    return repository.plan.run_git("api", "show", f"{repository.plan.get_branch(REVERT_PULL).head}:{path}")


@pytest.mark.parametrize(
    ("attribute", "later"),
    [
        ("merge=union", "spelt and oat\nrye\n1\n2\n"),
        ("binary", "spelt\nrye\n1\n2\noat\n"),
        pytest.param("merge=binary", "spelt\nrye\n1\n2\noat\n", marks=pytest.mark.long),
        pytest.param("merge=ours", "oat\nspelt\nrye\n1\n2\n", marks=pytest.mark.long),
        pytest.param("merge=changelog", "oat\nspelt\nrye\n1\n2\n", marks=pytest.mark.long),
    ],
)
async def test_merge_driver_hides_no_conflict(tmp_path, attribute, later):
    async with open_repository(tmp_path) as repository:
        await repository.plan.push("api", {".gitattributes": f"*.md {attribute}\n", "the log.md": "rye\n1\n2\n"})
        await repository.merge(await repository.open_pull("work", {"the log.md": "spelt\nrye\n1\n2\n"}))
        await repository.plan.push("api", {"the log.md": later})
        await repository.request_revert(WORK)

        assert "conflicts with later changes in the log.md" in await read_refusal(repository)


async def test_entry_of_a_union_file_goes_and_the_next_one_stays(tmp_path):
    async with open_repository(tmp_path) as repository:
        await repository.plan.push("api", {".gitattributes": "log.md merge=union\n", "log.md": "rye\n"})
        await repository.merge(await repository.open_pull("work", {"log.md": "spelt\nrye\n"}))
        await repository.plan.push("api", {"log.md": "oat\nspelt\nrye\n"})

        await repository.revert(WORK)

        assert read_reverted_file(repository, "log.md").split() == ["oat", "rye"]


async def test_merge_of_the_base_brings_no_reverted_line_back_into_a_union_file(tmp_path):
    async with open_repository(tmp_path) as repository:
        await repository.plan.push("api", {".gitattributes": "log.md merge=union\n", "log.md": "rye\n"})
        await repository.merge(await repository.open_pull("work", {"log.md": "spelt\nrye\n", "spelt.md": "1\n"}))
        await repository.revert(WORK)
        await repository.plan.push("api", {"log.md": "oat\nspelt\nrye\n"})
        await repository.plan.skip_minutes(3)

        assert await repository.run_reverts() == ["pull-request"]
        assert read_reverted_file(repository, "log.md").split() == ["oat", "rye"]


async def test_agent_gets_the_conflict_of_a_union_file_with_the_base(tmp_path):
    async with open_repository(tmp_path) as repository:
        await repository.plan.push("api", {".gitattributes": "log.md merge=union\n", "log.md": "rye\n"})
        await repository.merge(await repository.open_pull("work", {"log.md": "spelt\nrye\n", "spelt.md": "1\n"}))
        await repository.revert(WORK)
        await repository.plan.push("api", {"log.md": "spelt and oat\nrye\n"})
        await repository.plan.skip_minutes(3)
        await read_refusal(repository)

        repository.lab.scripts.set(REVERT, Step(write={"log.md": "oat\nrye\n"}))
        await repository.say(REVERT_PULL, "/ecos repair")
        assert await repository.plan.run_once() == ["pull-request"]

        assert "A merge left conflicts" in repository.lab.scripts.starts(REVERT)[0].prompt
        assert read_reverted_file(repository, "log.md").split() == ["oat", "rye"]


async def test_conflict_markers_large_and_ignored_files_links_and_submodules_come_back(tmp_path, monkeypatch):
    monkeypatch.setattr(check, "MAX_FILE_BYTES", 500)
    async with open_repository(tmp_path) as repository:
        checkout = await repository.plan.clone("api")
        (checkout / "link").symlink_to("old.txt")
        (checkout / "lib").mkdir()
        run_git_command(checkout, "update-index", "--add", "--cacheinfo", f"160000,{'1' * 40},lib")
        files = {"gone.md": CONFLICT_EXAMPLE, "kept.md": f"1\n2\n3\n{CONFLICT_EXAMPLE}", "large.csv": "x" * 600}
        modules = '[submodule "lib"]\n\tpath = lib\n\turl = ../lib\n'
        before = commit_files(checkout, {**files, "build/out.txt": "1\n", ".gitmodules": modules})
        await repository.lab.push_as_person("api", checkout, "HEAD:main")
        removed = ("gone.md", "large.csv", "build", "link", "lib")
        await merge_removal(repository, *removed, files={"kept.md": "1\n2\n3\n"})
        await repository.plan.push("api", {"kept.md": "0\n1\n2\n3\n", ".gitignore": "build/\n"})

        await repository.revert(WORK)

        head = repository.plan.get_branch(REVERT_PULL).head
        assert repository.plan.run_git("api", "diff", "--name-only", before, head).split() == [".gitignore", "kept.md"]
        assert CONFLICT_EXAMPLE.strip() in read_reverted_file(repository, "kept.md")


async def test_path_of_a_local_file_is_named_and_comes_back_once_the_profile_frees_it(tmp_path):
    async with open_repository(tmp_path) as repository:
        (tmp_path / "mine.ini").write_text("debug = true\n")
        steps = RepositorySteps(local_files={"local.ini": str(tmp_path / "mine.ini")})
        repository.reverter.configure(repositories={"shop/api": steps})
        await repository.plan.push("api", {"local.ini": "debug = false\n"})
        await merge_removal(repository, "local.ini")
        await repository.request_revert(WORK)

        assert "would bring back local.ini" in await read_refusal(repository)

        repository.reverter.configure(repositories={})
        await repository.say(REVERT, "The path is free.")
        assert await repository.run_reverts() == ["pull-request"]
        assert read_reverted_file(repository, "local.ini").strip() == "debug = false"


async def test_file_for_credentials_stays_out_and_the_review_of_the_repair_names_it(tmp_path):
    async with open_repository(tmp_path) as repository:
        await repository.plan.push("api", {"local.ini": "debug = false\n", ".env": "DEBUG=false\n"})
        await merge_removal(repository, ".env", files={"a.txt": "1\n"})
        await repository.request_revert(WORK)
        assert "would bring back .env" in await read_refusal(repository)

        (tmp_path / "mine.env").write_text("DEBUG=true\n")
        steps = RepositorySteps(local_files={".env": str(tmp_path / "mine.env")})
        repository.plan.machine.configure(repositories={"shop/api": steps})
        await repository.say(REVERT, "/ecos repair")
        assert await repository.plan.run_once() == ["pull-request"]

        review = " ".join((await repository.plan.run_command("plan", REVERT_PLAN)).split())
        assert "Not reverted: `.env`" in review
        assert ("The revert is incomplete." in review, "The agent made changes" in review) == (True, False)


async def test_file_that_git_would_convert_is_named_and_not_called_reverted(tmp_path, monkeypatch):
    # Git converts the file only if it cannot tell by the time that it is unchanged.
    revert_merges = Workspace.revert_merges

    async def revert_and_touch(workspace, task):
        conflicts = await revert_merges(workspace, task)
        os.utime(workspace.path / "old.txt", (0, 0))
        return conflicts

    monkeypatch.setattr(Workspace, "revert_merges", revert_and_touch)
    async with open_repository(tmp_path) as repository:
        await repository.plan.push("api", {"old.txt": "old\r\n"})
        await repository.merge(await repository.open_pull("work", {"old.txt": "old\n"}))
        await repository.plan.push("api", {".gitattributes": "*.txt text\n"})
        await repository.request_revert(WORK)

        assert "cannot publish old.txt exactly" in await read_refusal(repository)


async def test_work_that_a_person_has_taken_out_needs_no_change(tmp_path):
    async with open_repository(tmp_path) as repository:
        await repository.merge(await repository.open_pull("work", {"old.txt": "new\n"}))
        await repository.plan.push("api", {"old.txt": "old\n"})
        await repository.request_revert(WORK)

        assert await repository.run_reverts() == ["asked"]
        assert not repository.lab.issue(REVERT).open
