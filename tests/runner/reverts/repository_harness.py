"""One repository with a person's pull requests, and the runner that takes them back."""

from contextlib import asynccontextmanager
from copy import replace

from bot.basics.vocabulary import RepoName
from bot.lab.runs.lab import USER, shop
from bot.lab.sandbox import acts
from bot.record.reverts import REVERT_PROFILE
from bot.runner.agents.profiles import load_script
from bot.runner_api.operations import ENROLL
from bot.runner_api.runs import Enroll
from tests.runner.git.origin import commit_files
from tests.runner.machine import open_machine
from tests.runner.pins.harness import PinnedPlan
from tests.runner.reverts.harness import MergedPlan

API = RepoName("shop", "api")


class Repository(MergedPlan):
    """``shop/api`` without tests, in which a person opens the pull requests."""

    async def open_pull(self, branch, *versions, start="main", base="main"):
        """Push a commit for each of ``versions``, and return the number of their pull request."""
        checkout = await self.plan.clone("api", start)
        for files in versions:
            commit_files(checkout, files)
        await self.lab.push_as_person("api", checkout, f"HEAD:refs/heads/{branch}")
        return self.lab.act(acts.OpenPull(USER, API, branch, head=branch, base=base)).number

    async def merge(self, number):
        self.lab.skip(2_000)
        self.lab.act(acts.MergePull(USER, API, number))
        await self.lab.stage.rest()

    async def revert(self, item):
        """Return the branch of the revert's pull request, and what that changes."""
        await self.request_revert(item)
        assert await self.run_reverts() == ["pull-request"]
        branch = max(self.lab.stage.world.store.issues.values(), key=lambda issue: issue.id).branch
        return branch.into, self.plan.run_git("api", "diff", "--name-status", branch.into, branch.head).split()


@asynccontextmanager
async def open_repository(tmp_path, **options):
    async with open_machine(tmp_path / "lab", shop("api", **options)) as machine:
        machine.lab.person.merges = False
        await machine.parts.bot.call(ENROLL, Enroll(REVERT_PROFILE))
        machine.configure(command=tuple(machine.lab.scripts.profile()["command"]), output="claude")
        script = load_script(REVERT_PROFILE, {"XDG_CONFIG_HOME": str(tmp_path)})
        reverter = replace(machine, parts=replace(machine.parts, profile=script))
        repository = Repository(PinnedPlan(machine, None, tmp_path), reverter, {})
        await repository.plan.push("api", {"old.txt": "old\n"})
        yield repository
