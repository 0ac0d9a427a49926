"""The rounds of an order, with a runner that really looks and pushes."""

import pytest

from bot.basics.vocabulary import DAY, RepoName
from bot.lab.runs.lab import OWNER, PROFILE, USER, shop
from bot.lab.sandbox import acts
from bot.runner.slots import AgentRunner
from bot.runner_api.runs import Next
from bot.state.feature_tables.orders import ORDERS, OmissionReason, RoundOutcome
from tests.runner.looks.harness import serve_looks
from tests.runner.machine import open_machine

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


async def run_script(machine):
    await AgentRunner(machine.parts, Next(PROFILE, "laptop", is_script=True, can_join=True), once=True).run()
    await machine.lab.stage.rest()


async def pass_a_day(machine):
    """Let the next round become due, and return its report."""
    lab = machine.lab

    def get_order():
        [order] = ORDERS.of(lab.stage.run.bot.calls.replica.state).values()
        return order

    due = get_order().due
    async with serve_looks(machine):
        lab.skip(DAY)
        await lab.stage.rest()
        lab.skip(120_000)
        await lab.until(lambda: get_order().due != due and get_order().new_round is None)
    await lab.stage.rest()
    return get_order().report


async def test_pushed_change_that_is_rejected_comes_again_only_when_the_script_differs(tmp_path):
    async with open_machine(tmp_path, shop("api")) as machine:
        lab = machine.lab
        plan = lab.open("api", "Add a policy")
        for command in (f"/ecos split --script {PROFILE} --every day", "/ecos approve"):
            lab.skip(2_000)
            lab.comment(plan, command)
            await lab.stage.rest()
        machine.configure(script=True, command=("sh", "-c", "echo be rude > policy.txt"))
        await run_script(machine)
        [[pull]] = lab.pulls().values()
        lab.act(acts.CloseIssue(USER, RepoName(OWNER, "api"), pull.at.number))
        await lab.stage.rest()

        report = await pass_a_day(machine)
        assert (report.outcome, len(report.list_omitted(OmissionReason.REJECTED))) == (RoundOutcome.QUIET, 1)
        machine.configure(command=("sh", "-c", "echo be kind > policy.txt"))
        assert (await pass_a_day(machine)).outcome is RoundOutcome.OPENED
        await run_script(machine)

        assert [pull.open for pulls in lab.pulls().values() for pull in pulls] == [False, True]
        assert "policy.txt" not in lab.files("api")
