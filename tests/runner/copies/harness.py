"""Repositories that share a file, with the runner that copies it."""

import asyncio
from contextlib import asynccontextmanager
from copy import replace
from dataclasses import dataclass, field
from pathlib import Path
from tempfile import mkdtemp

from bot.basics.vocabulary import RepoName
from bot.lab.runs.lab import USER, shop
from bot.lab.sandbox import acts
from bot.record.previews import COPY_PROFILE, PREVIEW_KIND
from bot.runner.agents.profiles import load_script
from bot.runner.slots import AgentRunner
from bot.runner_api.operations import ENROLL
from bot.runner_api.runs import Enroll, Next
from tests.runner.git.origin import commit_files, run_git_command
from tests.runner.machine import CODE_SHARING_POLICY, RunnerMachine, open_machine
from tests.runner_calls import EVERYBODY

PLAN, ISSUE = "shop/api#1", "shop/web#1"
REQUEST = Next(COPY_PROFILE, "laptop", EVERYBODY, is_script=True)


@dataclass
class SharedFiles:
    """``shop/api`` has the source and the plan, and ``shop/web`` gets the copy."""

    machine: RunnerMachine
    folder: Path
    events: list = field(default_factory=list)

    @property
    def lab(self):
        return self.machine.lab

    async def clone(self, repository, branch="main"):
        folder = Path(mkdtemp(dir=self.folder))
        url = self.lab.build_person_url(repository)
        await asyncio.to_thread(run_git_command, folder, "clone", "--branch", branch, url, ".")
        return folder

    async def push(self, repository, *versions):
        """Push a commit for each of ``versions``, which map paths to texts. Return the last commit."""
        checkout = await self.clone(repository)
        commits = [commit_files(checkout, files) for files in versions]
        await self.lab.push_as_person(repository, checkout, "HEAD:main")
        await self.lab.stage.rest()
        return commits[-1]

    async def use_git_of_windows(self):
        """Give the runner's clone of ``shop/web`` the settings that it has on Windows."""
        parts = self.machine.parts
        remote = await parts.pulls.fetch_repository(RepoName("shop", "web"))
        clone = parts.workspaces.get_clone(remote)
        await clone.fetch_tip(remote, "")
        await clone.git("config", "core.filemode", "false")
        await clone.git("config", "core.autocrlf", "true")

    async def say(self, item, text):
        self.lab.skip(2_000)
        self.lab.comment(item, text)
        await self.lab.stage.rest()

    async def read_output(self, *words):
        async with self.lab.command(*words) as running:
            return " ".join((await running)[1].split())

    async def approve_copy(self, path, *, options="", ticks_all=False):
        plan = self.lab.open("api", "Share a file")
        self.lab.comment(plan, f"/ecos split --copy api:{path} --repository web {options}")
        while not self.lab.comments(plan)[1:]:
            await asyncio.sleep(0.1)
            await self.machine.do_jobs(PREVIEW_KIND)
        if ticks_all:
            await self.lab.stage.rest()
            *_, proposal = self.lab.stage.world.store.comments_on(self.lab.issue(plan).at)
            self.lab.act(acts.EditComment(USER, proposal.id, proposal.body.replace("- [ ] N", "- [x] N")))
        await self.say(plan, "/ecos approve")

    async def run_copies(self):
        """Work as ``ecos run --agent ecos-copy --once`` does, and return how each attempt ended."""
        self.events = []
        await AgentRunner(replace(self.machine.parts, report=self.events.append), REQUEST, once=True).run()
        await self.lab.stage.rest()
        return [event.ending for event in self.events if event.ending]

    async def clone_pull(self):
        (pull,) = self.lab.pulls()[ISSUE]
        return await self.clone("web", pull.branch.ref.name)


@asynccontextmanager
async def open_shared_files(folder, **policy):
    async with open_machine(folder, shop("api", "web", policy=CODE_SHARING_POLICY | policy)) as machine:
        machine.lab.person.merges = False
        profile = load_script(COPY_PROFILE, {"XDG_CONFIG_HOME": str(folder)})
        await machine.parts.bot.call(ENROLL, Enroll(COPY_PROFILE))
        machine.parts = replace(machine.parts, profile=replace(profile, works_for=machine.parts.profile.works_for))
        yield SharedFiles(machine, folder)
