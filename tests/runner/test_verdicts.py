"""A real runner writes the verdict into its pull request, and renews it after each repair."""

import re
import shlex
import sys

import pytest

from bot.basics.vocabulary import RepoName
from bot.lab.runs.lab import USER, shop
from bot.lab.sandbox import acts
from tests.runner.joining_harness import get_pull, plan_together
from tests.runner.machine import open_machine

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


@pytest.mark.long
@pytest.mark.parametrize("is_joint", [False, True])
async def test_description_follows_repairs_that_weaken_and_restore_a_test(tmp_path, is_joint):
    async with open_machine(tmp_path, shop("api")) as machine:
        lab = machine.lab
        lab.person.merges = False
        lab.act(acts.WriteFile(USER, RepoName("shop", "api"), "test_shop.py", "pass\n"))
        issue = lab.open("api", "Add the tax")
        if is_joint:
            await plan_together(machine, issue)
        verdicts = []
        for tax in (1, 2, 1):
            if verdicts:
                lab.comment(f"shop/api#{get_pull(lab, issue).at.number}", "/ecos repair")
            agent = f"echo tax={tax} > shop.py; echo 'import shop; assert shop.tax == {tax}' > test_shop.py"
            await machine.run_once(agent, f"{shlex.quote(sys.executable)} -BS test_shop.py")
            verdicts += re.findall("## Verdict: (.*)", get_pull(lab, issue).body)

        assert verdicts == ["no problems found", "worth a look", "no problems found"]


async def test_project_that_the_work_adds_and_no_command_covers_is_named_as_not_checked(tmp_path):
    async with open_machine(tmp_path, shop("api")) as machine:
        machine.lab.person.merges = False
        issue = machine.lab.open("api", "Add two sites")
        agent = "for site in admin web; do mkdir $site; echo {} > $site/package.json; done"

        await machine.run_once(agent, "test -d web")

        body = get_pull(machine.lab, issue).body
        assert "## Verdict: not checked" in body
        assert "Folders: `admin`\n" in body


@pytest.mark.parametrize("is_joint", [pytest.param(False, marks=pytest.mark.long), True])
async def test_description_says_not_checked_after_a_push_of_a_person(tmp_path, is_joint):
    async with open_machine(tmp_path, shop("api")) as machine:
        lab = machine.lab
        lab.person.merges = False
        issue = lab.open("api", "Add the tax")
        if is_joint:
            await plan_together(machine, issue)
        await machine.run_once("touch test_shop.py", "true")
        pull = get_pull(lab, issue)
        assert "## Verdict: no problems found" in pull.body

        lab.act(acts.Push(USER, RepoName("shop", "api"), pull.at.number, {"shop.py": "pass"}))
        await lab.stage.rest()
        assert await machine.run_once("false", "true") == []

        assert re.findall("## Verdict: (.*)", get_pull(lab, issue).body) == ["not checked"]
        await lab.stage.rest()
        assert not await machine.visitor.list_inputs("verdicts")


@pytest.mark.parametrize(("path", "is_warned"), [("table.py", True), ("notes.md", False)])
async def test_runner_warns_of_a_missing_test_command_only_after_work_on_code(machine, path, is_warned):
    assert await machine.run_once(f"echo 1 > {path}", test=[]) == ["pull-request"]

    assert any("shop/api has no test command" in event.detail for event in machine.events) == is_warned
