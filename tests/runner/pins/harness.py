"""A plan over two private repositories, in which the app ``shop/web`` pins the library ``shop/api``."""

import asyncio
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from copy import replace
from dataclasses import dataclass
from pathlib import Path
from tempfile import mkdtemp

from bot.basics.vocabulary import RepoName
from bot.features.agents.runs.operations import TOGETHER
from bot.features.pulls.merging.operations import LIST_OPERATION, REQUEST_OPERATION
from bot.features.pulls.merging.request.arguments import ListMerge, RequestMerge, ShownPull
from bot.lab.demo.run import Variant
from bot.lab.runs.lab import PROFILE, USER, shop
from bot.lab.runs.scripts import Step
from bot.lab.sandbox import acts
from bot.runner.slots import AgentRunner
from bot.runner_api import runs
from tests.end_to_end.process import ecos
from tests.runner.git.origin import commit_files, run_git_command
from tests.runner.machine import CODE_SHARING_POLICY, RunnerMachine, open_machine
from tests.runner_calls import EVERYBODY
from tests.toolchains.kits.kit import Kit, write_files

PLAN, LIBRARY_ISSUE, APP_ISSUE = "shop/api#1", "shop/api#2", "shop/web#1"
LIBRARY_PULL, APP_PULL = "shop/api#3", "shop/web#2"


@dataclass
class PinnedPlan:
    """A runner, a bot and a simulated GitHub with the kit's library and app. The plan adds ``half`` to both."""

    machine: RunnerMachine
    kit: Kit
    folder: Path

    @property
    def lab(self):
        return self.machine.lab

    def build_url(self, repository):
        return f"{self.lab.stage.world.store.links.web}/shop/{repository}.git"

    async def act_as_person(self, work, *arguments):
        """Call ``work`` in a thread, while the kit's programs have a person's access to the library."""
        kit_variables = self.kit.environment
        self.kit.environment = kit_variables | {
            "GIT_CONFIG_COUNT": "1",
            "GIT_CONFIG_KEY_0": f"url.{self.lab.build_person_url('api')}.insteadOf",
            "GIT_CONFIG_VALUE_0": self.build_url("api"),
        }
        try:
            return await asyncio.to_thread(work, *arguments)
        finally:
            self.kit.environment = kit_variables

    async def clone(self, repository, branch="main"):
        """Return a fresh clone with nothing beside it, as CI has."""
        parent = Path(mkdtemp(dir=self.folder))
        url = self.lab.build_person_url(repository)
        await asyncio.to_thread(run_git_command, parent, "clone", "-b", branch, url, "clone")
        return parent / "clone"

    async def push(self, repository, files, branch="main"):
        """Push a person's commit, and return it."""
        checkout = await self.clone(repository, branch)
        commit = commit_files(checkout, files)
        await self.lab.push_as_person(repository, checkout, f"HEAD:{branch}")
        await self.lab.stage.rest()
        return commit

    async def seed(self):
        library = await self.clone("api")
        self.kit.write_library(library)
        commit = commit_files(library, {})
        await self.lab.push_as_person("api", library, "HEAD:main")
        await self.release("v1.0.0")
        app = await self.clone("web")
        await self.act_as_person(self.kit.write_app, app, self.build_url("api"), commit)
        commit_files(app, {})
        await self.lab.push_as_person("web", app, "HEAD:main")

    async def release(self, tag="v1.1.0", *, to_registry=True):
        """Release the library's default branch. Without ``tag``, only the registry gets it."""
        library = await self.clone("api")
        if to_registry:
            await asyncio.to_thread(self.kit.release, library)
        if tag:
            run_git_command(library, "tag", tag)
            await self.lab.push_as_person("api", library, tag)

    async def file_plan(self, *, together=True):
        lab = self.lab
        lab.open("api", "Halves")
        lab.open("api", "Add half", f"Part-Of: {PLAN}")
        lab.open("web", "Show the half", f"Part-Of: {PLAN}\nDepends-On: {LIBRARY_ISSUE}")
        lab.scripts.set(LIBRARY_ISSUE, Step(write=self.kit.library_change))
        lab.scripts.set(APP_ISSUE, Step(write=self.kit.app_change))
        await lab.stage.rest()
        if together:
            await self.machine.parts.bot.call(TOGETHER, runs.Together(PLAN))

    def run_after_agent(self, script):
        """Let the app's agent also run the shell script ``script``."""
        command = self.lab.scripts.profile()["command"]
        wrapped = f'"$@" && if [ "$ECOS_ITEM" = "{APP_ISSUE}" ]; then {script}; fi'
        self.machine.configure(command=("sh", "-c", wrapped, "sh", *command))

    async def run_once(self, **limits):
        """Work as ``ecos run --once`` does, and return how each attempt ended."""
        await self.lab.stage.rest()
        events = self.machine.events = []
        request = runs.Next(PROFILE, "laptop", EVERYBODY, limits=runs.ProfileLimits(**limits))
        parts = replace(self.machine.parts, report=events.append)
        await AgentRunner(parts, request, once=True).run()
        await self.lab.stage.rest()
        return [event.ending for event in events if event.ending]

    async def merge_library_by_hand(self, *, squash=False):
        self.lab.act(acts.MarkReady(USER, RepoName("shop", "api"), 3))
        self.lab.act(acts.MergePull(USER, RepoName("shop", "api"), 3, squash=squash))
        await self.lab.stage.rest()

    async def request_merge(self, item=PLAN, **options):
        """Ask for the merge of all that is listed, and return the list."""
        bot = self.machine.parts.bot
        listed = await bot.call(LIST_OPERATION, ListMerge(item))
        shown = tuple(ShownPull(row.item, row.head, row.base) for row in listed.pulls)
        await bot.call(REQUEST_OPERATION, RequestMerge(item, shown, **options))
        return listed

    async def find_request_row(self, pull=APP_PULL, item=PLAN):
        listed = await self.machine.parts.bot.call(LIST_OPERATION, ListMerge(item, only_request=True))
        return next(row for row in listed.request if row.item == pull)

    async def skip_time_until(self, condition):
        """Skip the waits for checks until ``condition`` holds."""

        def is_met():
            self.lab.skip(1_000)
            return condition()

        await self.lab.until(is_met, glance=0.05)
        await self.lab.stage.rest()

    async def skip_minutes(self, minutes):
        for _ in range(minutes * 3):
            self.lab.skip(20_000)
            await self.lab.stage.rest()

    async def check_fresh_clone(self, repository, branch="main"):
        """Install a fresh clone from its lock file and run its tests, which must pass."""
        checkout = await self.clone(repository, branch)
        for command in (*self.kit.setup, *self.kit.test):
            await self.act_as_person(self.kit.run, checkout, *command)

    def get_branch(self, pull=APP_PULL):
        return self.lab.issue(pull).branch

    def is_merged(self, pull):
        return bool(self.lab.issue(pull).merged_at)

    def run_git(self, repository, *arguments):
        store = self.lab.stage.world.store
        repo = store.names[RepoName("shop", repository)]
        self.lab.git.write_branches(repo)
        return self.lab.git.git.run(repo, *arguments).decode().strip()

    def list_app_subjects(self):
        head = self.get_branch().head
        return self.run_git("web", "log", "--reverse", "--format=%s", head, "^main").splitlines()

    def read_prompts(self, issue=APP_ISSUE):
        return [start.prompt for start in self.lab.scripts.starts(issue)]

    async def run_command(self, *arguments):
        _, output, errors = await ecos(self.lab.environment(), *arguments)
        return output + errors


@asynccontextmanager
async def open_pinned_plan(
    tmp_path, kit_class, *, together=True, policy=CODE_SHARING_POLICY, variant=Variant(), **story_options
) -> AsyncIterator[PinnedPlan]:
    story = shop("api", "web", policy={**policy, "merge": True, "master_issues": [PLAN]}, **story_options)
    (tmp_path / "clones").mkdir()
    with kit_class(tmp_path / "kit") as kit:
        async with open_machine(tmp_path / "lab", story, variant) as machine:
            lab = machine.lab
            lab.person.merges = False
            plan = PinnedPlan(machine, kit, tmp_path / "clones")
            await plan.seed()
            await plan.file_plan(together=together)
            machine.configure(
                command=tuple(lab.scripts.profile()["command"]),
                output="claude",
                setup=kit.setup,
                test=kit.test,
                environment=kit.environment,
            )
            yield plan
            assert lab.faults() == []


class VersionFileKit(Kit):
    """A toolchain that ecos does not know, and that is quick: the app names a version, and its set-up copies that.

    ``link`` and ``pin`` are the commands that a profile needs for it.
    """

    test = ((sys.executable, "-B", "-S", "test.py"),)
    link = (("cp", "{sibling}/halves.py", "vendor"),)
    pin = (("sh", "-c", "echo {version} > version"),)

    def start(self):
        install = f'if [ -e version ]; then mkdir -p vendor; cp "{self.folder}/$(cat version)/halves.py" vendor; fi'
        self.setup = (("sh", "-c", install),)
        self.library_change = {"halves.py": "DOUBLE = 2\nHALF = 0.5\n"}
        self.app_change = {"test.py": "from vendor.halves import DOUBLE, HALF\n"}

    def write_library(self, folder):
        write_files(folder, {"halves.py": "DOUBLE = 2\n", "test.py": "import halves\n"})

    def write_app(self, folder, library_url, library_commit):
        files = {"version": "1.0.0\n", "test.py": "from vendor.halves import DOUBLE\n"}
        write_files(folder, files | {".gitignore": "vendor\n"})

    def release(self, folder):
        """Publish under the next minor version."""
        version = f"1.{len([*self.folder.iterdir()])}.0"
        write_files(self.folder / version, {"halves.py": (folder / "halves.py").read_text()})
