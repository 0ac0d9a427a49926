"""Brings a lab to the point where one job of a kind is due, and no runner is there."""

import json
from collections.abc import Awaitable, Callable
from contextlib import asynccontextmanager
from dataclasses import dataclass
from functools import partial

from bot.basics.vocabulary import RepoName
from bot.features.agents.runs.operations import DROP
from bot.features.oversight.preflight.operations import BASE_TESTS, CHECK, SEARCH
from bot.lab.runs.lab import PROFILE, USER, shop
from bot.lab.sandbox import acts
from bot.messaging.jsonrpc import Nothing
from bot.orchestrator.jobs.job import Readiness
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner_api.drops import DropIssue
from bot.runner_api.jobs import TakeJob
from bot.runner_api.operations import TAKE_JOB
from bot.runner_api.preflight.report import PreflightRequest, SearchRequest
from bot.state.feature_tables.merge_tests import list_finished_tests
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS, PlanReviewStage
from tests.runner import planning_harness
from tests.runner.joining_harness import OWN_FILE, get_pull, list_subjects, plan_together, plan_two_issues
from tests.runner.machine import RunnerMachine, open_machine
from tests.runner.pins.harness import PinnedPlan, VersionFileKit, open_pinned_plan

_REVIEWER = """answer=$(grep -o 'ecos-answer[-0-9a-f]*.json' | head -1)
criteria='"criteria": [{"number": 1, "status": "met", "place": "issue-1.txt:1"}],'
test ! -f ecos-input/plan.md || criteria=
echo "{$criteria \\"findings\\": []}" > "$answer"
"""


@dataclass
class Scene:
    machine: RunnerMachine
    """The operator's runner, whose profile can do the job."""
    count_outcomes: Callable[[], Awaitable[int]]
    """Returns how often the job has had its effect, once its result is reported."""
    ask_again: Callable[[], Awaitable[object]] | None = None
    """Repeats the person's request, for a job that only the leader's memory has."""


@asynccontextmanager
async def open_planning(folder, variant):
    async with planning_harness.open_planner(folder, variant=variant) as planner:
        lab = planner.lab
        planner.script(*[planning_harness.build_answer()] * 3)
        await planner.ask()
        await lab.until(lambda: planner.board.posted[0].job.readiness is Readiness.READY or lab.skip(6_000))

        async def count_proposals():
            await planner.read_reply()
            return sum(f"Written by the agent `{PROFILE}`" in text for text in lab.comments(planning_harness.PLAN))

        yield Scene(planner.machine, count_proposals)


@asynccontextmanager
async def open_plan_review(folder, variant):
    async with open_machine(folder, shop("api", "web"), variant) as machine:
        lab = machine.lab
        lab.person.merges = False
        issues = lab.open("api", "Add a table"), lab.open("api", "Add a chair")
        await plan_together(machine, *issues)
        machine.configure(reviewer="critic", reviewer_profile=AgentLaunchProfile("critic", ("sh", "-c", _REVIEWER)))
        for issue in issues:
            await machine.run_once(OWN_FILE, issue=issue)  # The runner of one issue reviews no plan.
        lab.skip(15 * 60_000)  # A runner that stays first waits for checks.

        async def count_reviews():
            return sum(row.stage is PlanReviewStage.DONE for row in PLAN_REVIEWS.of(lab.stage.run.bot.state).values())

        yield Scene(machine, count_reviews)


@asynccontextmanager
async def open_merge_test(folder, variant):
    async with open_machine(folder, shop("api", "web", policy={"merge": True}), variant) as machine:
        lab = machine.lab
        lab.person.merges = False
        issue = lab.open("api", "Add a table")
        await machine.run_once(OWN_FILE)
        pull = get_pull(lab, issue).at
        lab.act(acts.WriteFile(USER, RepoName("shop", "api"), "other.txt", "The base has moved."))
        await lab.stage.rest()
        await PinnedPlan(machine, None, folder).request_merge(f"shop/api#{pull.number}")
        while not (await machine.parts.bot.call(TAKE_JOB, TakeJob(runner="onlooker"))).waiting:
            lab.skip(20_000)
            await lab.stage.rest()

        async def count_tests():
            await lab.until(lambda: get_pull(lab, issue).merged_at or lab.skip(1_000), glance=0.05)
            return len(list_finished_tests(pull, lab.stage.run.bot.state))

        yield Scene(machine, count_tests)


@asynccontextmanager
async def open_pin(folder, variant):
    async with open_pinned_plan(folder, VersionFileKit, variant=variant) as plan:
        plan.machine.configure(link=VersionFileKit.link, pin=VersionFileKit.pin)
        await plan.run_once()
        await plan.merge_library_by_hand()
        await plan.release()
        tested_head = plan.get_branch().head

        async def count_commits():
            await plan.lab.until(lambda: plan.get_branch().head != tested_head)
            return len(plan.list_app_subjects()) - 1

        yield Scene(plan.machine, count_commits)


@asynccontextmanager
async def open_revert(folder, variant):
    async with open_machine(folder, shop("api", "web"), variant) as machine:
        lab = machine.lab
        lab.person.merges = False
        dropped, kept = await plan_two_issues(machine)
        await machine.run_once(OWN_FILE)
        await machine.parts.bot.call(DROP, DropIssue(dropped, confirm=True))
        await lab.stage.rest()

        async def count_commits():
            return len(list_subjects(lab, kept)) - 2

        yield Scene(machine, count_commits)


@asynccontextmanager
async def open_command_search(folder, variant):
    async with planning_harness.open_planner(folder, variant=variant) as planner:
        bot = planner.machine.parts.bot
        planner.script(*[json.dumps({"test": [{"run": ["make", "check"]}]})] * 3)
        await planner.lab.stage.rest()
        ask = partial(bot.call_with_retry, SEARCH, SearchRequest("start", PROFILE, "shop/api"))
        await ask()

        async def count_proposed_tests():
            searches = await bot.call(SEARCH, SearchRequest("read", PROFILE, "shop/api"))
            return sum(len(search.lines.test) for search in searches)

        yield Scene(planner.machine, count_proposed_tests, ask)


@asynccontextmanager
async def open_preflight(folder, variant):
    async with planning_harness.open_planner(folder, variant=variant) as planner:
        planner.lab.open("api", "Add a table", f"Part of {planning_harness.PLAN}")
        planner.script()
        planner.machine.configure(test=(("true",),))
        await planner.lab.stage.rest()
        ask = partial(planner.machine.parts.bot.call_with_retry, CHECK, PreflightRequest(planning_harness.PLAN))
        await ask()

        async def count_base_tests():
            return len(await planner.machine.parts.bot.call(BASE_TESTS, Nothing()))

        yield Scene(planner.machine, count_base_tests, ask)


SCENES = {
    "command_search": open_command_search,
    "preflight": open_preflight,
    "planning": open_planning,
    "plan_review": open_plan_review,
    "merge_test": open_merge_test,
    "pin": open_pin,
    "revert": open_revert,
}
