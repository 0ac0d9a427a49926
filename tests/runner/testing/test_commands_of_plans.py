"""Proposals that work only with unmerged files make no other issue wait. Git and the programs are real."""

from copy import replace

import pytest

from bot.runner.agents.accepted_tests import add_accepted_commands
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.agents.profiles import load_accepted_tests, locate_unproven_commands
from bot.toolchains.project_command import place_in_root
from tests.runner.earlier_tests.harness import push_to_base, script_agent

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
NEEDS_PROJECT = place_in_root(("sh", "-c", "test -e package.json && test ! -e outage"))
PROJECT = {"package.json": "{}\n"}


def accept(machine, folder, steps):
    settings = dict.fromkeys(("XDG_CONFIG_HOME", "APPDATA"), str(folder))
    add_accepted_commands("shop/api", steps, settings)
    machine.parts = replace(machine.parts, settings=settings)
    machine.configure(accepted=load_accepted_tests(settings), unproven=locate_unproven_commands(settings))


@pytest.mark.parametrize(
    "steps",
    [RepositorySteps(NEEDS_PROJECT, place_in_root(("true",))), RepositorySteps(test=NEEDS_PROJECT)],
    ids=["set-up", "test"],
)
async def test_proposal_that_has_worked_only_with_an_unmerged_project_makes_no_issue_wait(machine, tmp_path, steps):
    accept(machine, tmp_path, steps)
    assert await machine.run_once(script_agent(PROJECT), []) == ["pull-request"]

    machine.lab.open("api", "Set a price")

    assert await machine.run_once(script_agent({"shop.py": "price = 1\n"}), []) == ["pull-request"]


async def test_set_up_that_has_worked_with_the_merged_project_makes_issues_wait(machine, tmp_path):
    push_to_base(machine, PROJECT)
    accept(machine, tmp_path, RepositorySteps(NEEDS_PROJECT, place_in_root(("true",))))
    assert await machine.run_once(script_agent({"shop.py": "price = 1\n"}), []) == ["pull-request"]

    push_to_base(machine, {"outage": "\n"})
    machine.lab.open("api", "Set a tax")

    assert await machine.run_once(script_agent({"tax.py": "tax = 1\n"}), []) == ["setup-failed"]
