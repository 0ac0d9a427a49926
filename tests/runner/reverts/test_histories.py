"""A person's pull request is taken back whole and alone, however and wherever it has reached its base."""

import pytest

from bot.basics.errors import UserMistake
from bot.features.agents.reverts.operations import LIST_REVERT
from bot.features.agents.reverts.tools.arguments import ListRevert
from bot.lab.runs.lab import USER
from bot.lab.sandbox import acts
from bot.runner.agents.profile_keys import RepositorySteps
from tests.runner.git.origin import commit_files, run_git_command
from tests.runner.reverts.repository_harness import API, open_repository

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


@pytest.mark.parametrize("method", ["merge", "squash", "rebase"])
async def test_all_commits_go_and_a_neighbour_with_the_same_message_stays(tmp_path, method):
    async with open_repository(tmp_path, merge_methods=(method,)) as repository:
        neighbour = await repository.open_pull("neighbour", {"neighbour.txt": "1\n"})
        number = await repository.open_pull("work", {"a.txt": "1\n"}, {"b.txt": "1\n"}, {"old.txt": "new\n"})
        await repository.merge(neighbour)
        await repository.merge(number)

        assert await repository.revert(f"shop/api#{number}") == ("main", ["D", "a.txt", "D", "b.txt", "M", "old.txt"])
        assert 'Revert "work"' in repository.plan.run_git("api", "log", "--all", "--format=%s").splitlines()


async def test_plan_with_a_stacked_pull_request_and_two_rounds_goes_in_one_pull_request(tmp_path):
    async with open_repository(tmp_path) as repository:
        lower = await repository.open_pull("lower", {"a.txt": "1\n"})
        upper = await repository.open_pull("upper", {"b.txt": "1\n"}, start="lower", base="lower")
        await repository.merge(upper)
        with pytest.raises(UserMistake, match="merged into a side branch"):
            await repository.request_revert(f"shop/api#{upper}")
        await repository.merge(lower)
        later = await repository.open_pull("later", {"a.txt": "2\n"})
        await repository.merge(later)
        plan = repository.lab.open("api", "A plan", f"## Sub-issues\n\n- #{lower}\n- #{upper}\n- #{later}")
        await repository.lab.stage.rest()

        assert await repository.revert(plan) == ("main", ["D", "a.txt", "D", "b.txt"])


@pytest.mark.parametrize("base", ["develop", "main"])
async def test_revert_goes_into_the_branch_that_got_the_work(tmp_path, base):
    async with open_repository(tmp_path, policy={"base_branches": {"shop/api": "develop"}}) as repository:
        await repository.lab.push_as_person("api", await repository.plan.clone("api"), "HEAD:refs/heads/develop")
        number = await repository.open_pull("work", {"a.txt": "1\n"}, start=base, base=base)
        await repository.merge(number)

        assert await repository.revert(f"shop/api#{number}") == (base, ["D", "a.txt"])


async def test_line_ends_modes_and_files_of_agents_come_back_exactly(tmp_path):
    async with open_repository(tmp_path) as repository:
        checkout = await repository.plan.clone("api")
        (checkout / "run.sh").write_text("echo\n")
        (checkout / "run.sh").chmod(0o755)
        before = commit_files(checkout, {"old.txt": "old\r\n", ".kilocode/mcp.json": "{}\n", "notes.orig": "x\n"})
        await repository.lab.push_as_person("api", checkout, "HEAD:main")
        run_git_command(checkout, "rm", "-r", ".kilocode", "notes.orig")
        (checkout / "run.sh").chmod(0o644)
        commit_files(checkout, {"old.txt": "old\n"})
        await repository.lab.push_as_person("api", checkout, "HEAD:refs/heads/tidy")
        number = repository.lab.act(acts.OpenPull(USER, API, "Tidy", head="tidy")).number
        await repository.merge(number)

        await repository.revert(f"shop/api#{number}")

        head = repository.plan.get_branch("shop/api#4").head
        assert repository.plan.run_git("api", "diff", "--summary", "--stat", before, head) == ""


async def test_list_names_the_default_branch_that_has_the_work_too_and_only_the_releases_with_it(tmp_path):
    async with open_repository(tmp_path, policy={"base_branches": {"shop/api": "develop"}}) as repository:
        lab = repository.lab
        await lab.push_as_person("api", await repository.plan.clone("api"), "HEAD:refs/heads/develop")

        async def tag_main(name):
            await lab.push_as_person("api", await repository.plan.clone("api"), f"HEAD:refs/tags/{name}")

        async def read_list():
            return " ".join((await repository.reverter.parts.bot.call(LIST_REVERT, ListRevert(item))).sentences)

        await repository.plan.push("api", {"hotfix.txt": "1\n"})
        await tag_main("v1")
        number = await repository.open_pull("work", {"a.txt": "1\n"}, start="develop", base="develop")
        item = f"shop/api#{number}"
        await repository.merge(number)
        assert "`main`" not in await read_list()

        await repository.merge(lab.act(acts.OpenPull(USER, API, "Release", head="develop")).number)
        await tag_main("v2")

        listed = await read_list()
        assert "has released the work as `v2`." in listed
        assert "`main` has the work too" in listed


async def test_example_comes_back_although_the_local_file_is_a_copy_of_it(tmp_path):
    async with open_repository(tmp_path) as repository:
        example = "REGION=north\n"
        (tmp_path / "shop.env").write_text(example)
        steps = RepositorySteps(local_files={".env": str(tmp_path / "shop.env")})
        repository.reverter.configure(repositories={"shop/api": steps})
        await repository.plan.push("api", {".env.example": example})
        number = await repository.open_pull("work", {".env.example": f"{example}CURRENCY=euro\n"})
        await repository.merge(number)

        assert await repository.revert(f"shop/api#{number}") == ("main", ["M", ".env.example"])


async def test_stack_with_one_merge_commit_goes_only_as_a_whole(tmp_path):
    async with open_repository(tmp_path) as repository:
        lower = await repository.open_pull("lower", {"a.txt": "1\n"})
        upper = await repository.open_pull("upper", {"b.txt": "1\n"}, start="lower", base="lower")
        repository.lab.act(acts.StackPull(USER, API, upper))
        await repository.merge(upper)

        for number in (lower, upper):
            with pytest.raises(UserMistake, match="Cannot be reverted alone"):
                await repository.request_revert(f"shop/api#{number}")

        plan = repository.lab.open("api", "A plan", f"## Sub-issues\n\n- #{lower}\n- #{upper}")
        await repository.lab.stage.rest()
        preview = await repository.reverter.parts.bot.call(LIST_REVERT, ListRevert(plan))
        assert sorted(preview.pull_requests) == [f"shop/api#{lower}", f"shop/api#{upper}"]
        assert "Cannot be reverted" not in " ".join(preview.sentences)
        assert await repository.revert(plan) == ("main", ["D", "a.txt", "D", "b.txt"])
