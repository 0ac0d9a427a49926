"""With real git: a forced push to the base stops a merge, and the commands in the message clear the way."""

import asyncio
import re
import shlex

import pytest

from tests.runner.git.origin import commit_files, run_git_command
from tests.runner.merge_tests_harness import open_morning
from tests.runner.pins.harness import APP_PULL, LIBRARY_PULL

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
DUMP = "customers.csv"


async def remove_dump(morning, repository):
    """Replace the newest commit of ``main`` with one that has another file."""
    checkout = await morning.clone(repository)
    run_git_command(checkout, "reset", "--hard", "HEAD~")
    commit_files(checkout, {"later.txt": ""})
    await morning.lab.push_as_person(repository, checkout, "+HEAD:refs/heads/main")
    await morning.lab.stage.rest()


async def follow_advice(morning, checkout, note):
    for command in re.findall("`git (.*?)`", note):
        words = ["commit", "-m", "Work"] if command == "commit" else shlex.split(command)
        await asyncio.to_thread(run_git_command, checkout, *words)
    await morning.lab.stage.rest()


@pytest.mark.parametrize("method", ["merge", "squash", pytest.param("rebase", marks=pytest.mark.long)])
async def test_plan_merges_without_the_removed_commit_once_the_advice_is_followed(tmp_path, method):
    async with open_morning(tmp_path, merge_methods=(method,)) as morning:
        await morning.push("web", {DUMP: "name,card\n"})
        await morning.run_once()
        await remove_dump(morning, "web")

        assert await morning.merge(despite_checks=True) == ["dependency", "refused"]
        assert not morning.is_merged(LIBRARY_PULL)

        checkout = await morning.clone("web", morning.get_branch().ref.name)
        await follow_advice(morning, checkout, (await morning.find_request_row()).note)
        await morning.merge()

        assert morning.is_merged(APP_PULL)
        assert not morning.run_git("web", "log", "main", "--", DUMP)


async def test_advice_keeps_what_was_changed_in_a_merge_of_the_base(tmp_path):
    async with open_morning(tmp_path) as morning:
        await morning.push("api", {DUMP: "name,card\n"})
        pull = await morning.open_by_hand({"work.txt": ""})
        await remove_dump(morning, "api")
        checkout = await morning.clone("api", morning.get_branch(pull).ref.name)
        run_git_command(checkout, "merge", "--no-commit", "origin/main")
        commit_files(checkout, {"repair.txt": ""})
        await morning.lab.push_as_person("api", checkout, f"HEAD:{morning.get_branch(pull).ref.name}")
        await morning.lab.stage.rest()

        assert await morning.merge(pull) == ["refused"]
        await follow_advice(morning, checkout, (await morning.find_request_row(pull, pull)).note)

        assert await morning.merge(pull) == ["merged"]
        assert {"work.txt", "repair.txt", "later.txt"} <= {*morning.run_git("api", "ls-tree", "main").split()}
        assert not morning.run_git("api", "log", "main", "--", DUMP)
