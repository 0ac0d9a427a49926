"""A real runner writes the verdict into its pull request, and renews it after each repair."""

import re
import shlex
import sys

import pytest

from bot.lab.runs.lab import USER, shop
from bot.lab.sandbox import acts
from bot.vocabulary import RepoName
from tests.runner.joining_harness import get_pull, plan_together
from tests.runner.machine import open_machine

pytestmark = pytest.mark.anyio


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

        assert verdicts == ["nothing found", "worth a look", "nothing found"]
