"""A person accepts bases, merge methods and test commands one by one, and is not asked again."""

import asyncio
import json

import pytest

from bot.config.policy import read_policy
from bot.lab.sandbox import acts
from bot.runner.agents.profiles import load_accepted_tests
from tests.end_to_end.up.laptop import AGENT, TOKEN, USER
from tests.runner.git.origin import commit_files, run_git_command

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

QUESTION = "Should ecos do the same?"
OPTIONS = ("--no-browser", "--no-adopt", "--master", "none", "--model", "none")


def push_develop(laptop, name, files):
    address = laptop.box.url.replace("://", f"://{USER}:{TOKEN}@")
    run_git_command(laptop.folder, "clone", f"{address}/{USER}/{name}.git")
    commit_files(laptop.folder / name, files)
    run_git_command(laptop.folder / name, "push", "origin", "HEAD:refs/heads/develop")


def merge_pulls(laptop, name, *, base, squash):
    for title in ("one", "two", "three"):
        number = laptop.act(acts.OpenPull, name, title, "", None, {f"{title}.txt": title}, False, base).number
        laptop.act(acts.MergePull, name, number, squash)


def read_choices(laptop):
    policy = read_policy(next((laptop.folder / "home").rglob("ecosystem.yml")))
    bases = {base.repo.name: base.branch for base in policy.base_branches}
    return bases, {repo.name: method for repo, method in policy.merge_methods.named}


async def test_yes_sets_nothing_and_a_person_then_takes_some_proposals_once(laptop):
    manifest = json.dumps({"scripts": {"test": "node --test", "lint": "node --check index.js"}})
    await asyncio.to_thread(push_develop, laptop, "core", {"package.json": manifest})
    laptop.install("npm", "true")
    laptop.install("node", "true")
    merge_pulls(laptop, "core", base="develop", squash=True)
    merge_pulls(laptop, "app", base=None, squash=True)

    async with laptop.up("--yes", *OPTIONS) as up:
        await up.says("Dashboard: ")
    assert "noor/core  base develop  3 of its last 3 pull requests" in up.output
    assert read_choices(laptop) == ({}, {})

    # The rows are the method of app, and the base and the method of core. Only its base has the tests.
    async with laptop.up("--no-browser", "--agent", AGENT, answers=["9", "2-3", "1 2", "no", "n"]) as up:
        await up.says("Dashboard: ")
    assert read_choices(laptop) == ({"core": "develop"}, {"core": "squash"})
    assert "npm run lint" in up.output
    accepted = load_accepted_tests(laptop.environment)["noor/core"]
    assert [command.words for command in accepted.test] == [("npm", "test")]

    async with laptop.up("--no-browser", answers=["n"]) as up:
        await up.says("Dashboard: ")
    assert QUESTION not in up.output


async def test_repository_is_asked_about_once_it_has_merged_pull_requests(laptop):
    merge_pulls(laptop, "core", base=None, squash=False)
    async with laptop.up(*OPTIONS, "--agent", "none", answers=[]) as up:
        await up.says("Dashboard: ")
        merge_pulls(laptop, "app", base=None, squash=True)
        while "merged" not in (await laptop.run("why", "app#3"))[1]:
            assert up.process.returncode is None
    assert QUESTION not in up.output

    async with laptop.up("--no-browser", answers=[""]) as up:
        await up.says("Dashboard: ")
    assert read_choices(laptop) == ({}, {"app": "squash"})
