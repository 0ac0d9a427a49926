"""A merged plan in which ``shop/web`` has moved its pin of ``shop/api``, with the runner that takes it back."""

from contextlib import asynccontextmanager
from copy import replace
from dataclasses import dataclass, field

from bot.features.agents.reverts.operations import FOLLOW_REVERT, LIST_REVERT, REQUEST_REVERT
from bot.features.agents.reverts.tools.arguments import FollowRevert, ListRevert, RequestRevert
from bot.record.reverts import REVERT_PROFILE
from bot.runner.agents.profiles import load_script
from bot.runner.slots import AgentRunner
from bot.runner_api.operations import ENROLL
from bot.runner_api.runs import Enroll, Next
from bot.work.endings import is_dropped
from tests.runner.machine import RunnerMachine
from tests.runner.pins.harness import APP_ISSUE, APP_PULL, LIBRARY_ISSUE, PLAN, PinnedPlan, open_pinned_plan
from tests.runner_calls import EVERYBODY
from tests.toolchains.kits.submodules import SubmoduleKit

REVERT_PLAN, LIBRARY_REVERT, APP_REVERT = "shop/api#4", "shop/api#5", "shop/web#3"
LIBRARY_REVERT_PULL, APP_REVERT_PULL = "shop/api#6", "shop/web#4"
REPOSITORIES = ("api", "web")
REQUEST = Next(REVERT_PROFILE, "laptop", EVERYBODY, is_script=True)


@dataclass
class MergedPlan:
    """``plan.machine`` has the agent, and ``reverter`` the built-in script with the same tests."""

    plan: PinnedPlan
    reverter: RunnerMachine
    commits_before: dict[str, str]
    events: list = field(default_factory=list)

    @property
    def lab(self):
        return self.plan.lab

    async def say(self, item, text):
        """Comment, and return ecos's newest comment there."""
        self.lab.skip(2_000)
        self.lab.comment(item, text)
        await self.lab.stage.rest()
        return self.lab.comments(item)[-1].replace("\\", "")

    async def request_revert(self, item=PLAN):
        bot = self.reverter.parts.bot
        preview = await bot.call(LIST_REVERT, ListRevert(item))
        await bot.call(REQUEST_REVERT, RequestRevert(item, preview.version))
        await self.lab.stage.rest()
        assert (await bot.call(FOLLOW_REVERT, FollowRevert(item))).stage == "filed"
        return preview

    async def run_reverts(self):
        """Work as ``ecos run --agent ecos-revert --once`` does, and return how each attempt ended."""
        await self.lab.stage.rest()
        self.events = []
        await AgentRunner(replace(self.reverter.parts, report=self.events.append), REQUEST, once=True).run()
        await self.lab.stage.rest()
        return [event.ending for event in self.events if event.ending]

    async def finish_merge(self, last_pull=LIBRARY_REVERT_PULL):
        await finish_merge(self.plan, last_pull, self.reverter, self.plan.machine)

    def list_changes(self, repository):
        """List the paths that differ from the time before the plan."""
        return self.plan.run_git(repository, "diff", "--name-only", self.commits_before[repository], "main").split()

    def list_dropped_issues(self):
        state = self.lab.stage.run.bot.state
        return [issue for issue in (PLAN, LIBRARY_ISSUE, APP_ISSUE) if is_dropped(self.lab.issue(issue).at, state)]

    def count_agent_starts(self):
        return sum(
            len(self.lab.scripts.starts(issue)) for issue in (LIBRARY_ISSUE, APP_ISSUE, LIBRARY_REVERT, APP_REVERT)
        )


async def finish_merge(plan, last_pull, *machines):
    """Do the jobs that a requested merge waits for, until ``last_pull`` is merged."""
    for _ in range(40):
        for machine in machines:
            await machine.do_jobs()
        plan.lab.skip(10_000)
        await plan.lab.stage.rest()
        if plan.is_merged(last_pull):
            return
    raise AssertionError(f"{last_pull} is not merged: {plan.lab.comments(last_pull)}")


@asynccontextmanager
async def open_merged_plan(tmp_path, kit_class=SubmoduleKit, **options):
    async with open_pinned_plan(tmp_path, kit_class, **options) as plan:
        before = {name: plan.run_git(name, "rev-parse", "main") for name in REPOSITORIES}
        assert await plan.run_once() == ["pull-request", "pull-request"]
        await plan.request_merge()
        await finish_merge(plan, APP_PULL, plan.machine)
        parts = plan.machine.parts
        script = load_script(REVERT_PROFILE, {"XDG_CONFIG_HOME": str(tmp_path)})
        profile = replace(
            script, setup=parts.profile.setup, test=parts.profile.test, environment=parts.profile.environment
        )
        await parts.bot.call(ENROLL, Enroll(REVERT_PROFILE))
        yield MergedPlan(plan, replace(plan.machine, parts=replace(parts, profile=profile)), before)
