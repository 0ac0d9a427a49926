"""Puts a graph into a simulated GitHub with a bot and a runner, and plays the person's part."""

import asyncio
import json
import re
import sys
from contextlib import ExitStack, asynccontextmanager
from copy import replace
from pathlib import Path
from pprint import pformat
from unittest.mock import patch

from bot.features.agents.runs.operations import TOGETHER
from bot.features.pulls.merging.operations import LIST_OPERATION, REQUEST_OPERATION
from bot.features.pulls.merging.request.arguments import ListMerge, RequestMerge, ShownPull
from bot.lab.runs.lab import shop
from bot.lab.runs.scripts import Step
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner_api import runs
from bot.toolchains.project_command import ProjectCommand
from tests.runner.git.origin import commit_files, run_git_command
from tests.runner.machine import open_machine
from tests.runner.pins.graphs.graph import ADDED, NAMES, RAISED
from tests.runner.pins.graphs.projects import NodeProjects, Project, PythonProjects, Requirement
from tests.runner.pins.graphs.registry import Registry
from tests.runner.pins.harness import PinnedPlan
from tests.toolchains.kits.kit import write_files
from tests.toolchains.kits.uv import find_uv

PLAN = f"shop/{NAMES[0]}#1"
MAX_ROUNDS_WITHOUT_NEWS = 12
ROUND_MS = 30_000
BASE_PYTHON = Path(sys.executable).resolve()


class GraphPlan(PinnedPlan):
    """A plan with one issue for each package, whose agent writes the edition "new"."""

    def __init__(self, machine, kit, folder, *, graph, projects, registry):
        super().__init__(machine, kit, folder)
        self.graph = graph
        self.projects = projects
        self.registry = registry
        self.issues = {}
        self.first_commits = {}
        self.awaited_releases = set()
        """Each package that has waited for a release, with that library."""
        self.transcript = []

    async def seed(self):
        for name, version in ((RAISED, "1.0.0"), (RAISED, "2.0.0"), (ADDED, "1.0.0")):
            self.publish_stranger(name, version)
        self.lab.open(NAMES[0], "New editions")
        for package in self.graph.packages:
            await self._seed_package(package)
        await self.lab.stage.rest()
        await self.machine.parts.bot.call(TOGETHER, runs.Together(PLAN))

    async def _seed_package(self, package):
        name = package.name
        checkout = await self.clone(name)
        files = await self._write_project(package, checkout, "old")
        self.first_commits[name] = commit_files(checkout, {})
        await self.lab.push_as_person(name, checkout, "HEAD:main", "HEAD:refs/tags/v1.0.0")
        steps = [Step(write=await self._write_project(package, checkout, "new"))]
        if package is self.graph.app:
            if self.graph.app_bound == "repaired":
                steps.append(Step(write=await self._write_project(package, checkout, "repaired")))
        elif package.is_in_registry:
            self.registry.publish(files)
        else:
            for version in ("1.0.0", "1.1.0", "9.0.0"):
                self.publish_stranger(name, version)
        links = [f"Part-Of: {PLAN}", *(f"Depends-On: {self.issues[library]}" for library in package.libraries)]
        self.issues[name] = self.lab.open(name, f"Renew {name}", "\n".join(links))
        self.lab.scripts.set(self.issues[name], *steps)

    async def _write_project(self, package, checkout, moment):
        """Write and return the files of ``package`` when it is "old", "new" or "repaired". No pin differs."""
        project = Project(package.name, "1.0.0", "old", tuple(self._list_requirements(package, moment)))
        if moment != "old":
            project = replace(
                project,
                version="1.1.0" if package.bumps_version else "1.0.0",
                edition="new",
                tested_libraries=package.libraries if package.tests_new_use else (),
            )
        files = self.projects.build_files(project)
        write_files(checkout, files)
        if package.has_lock:
            await self._run_as_person(checkout, self.projects.lock_command, cache="evening")
            files[self.projects.lock_file] = (checkout / self.projects.lock_file).read_text("utf-8")
        return files

    def _list_requirements(self, package, moment):
        graph = self.graph
        for name in package.libraries:
            kind = graph.get_package(name).pinned_by
            value = {"commit": self.first_commits[name], "tag": "v1.0.0", "branch": "main"}.get(kind, "1.0.0")
            yield Requirement(name, kind, value, self.build_url(name))
        if package.name == graph.adder and moment != "old":
            yield Requirement(ADDED, "range", "1.0.0")
        if package.name == graph.raiser and graph.app_bound == "none":
            yield Requirement(RAISED, "major", "1.0.0" if moment == "old" else "2.0.0")
        elif package.name == graph.raiser:
            yield Requirement(RAISED, "shared", "1.0.0" if moment == "old" else "2.0.0")
        elif package is graph.app and graph.app_bound != "none":
            yield Requirement(RAISED, "major", "2.0.0" if moment == "repaired" else "1.0.0")

    async def _run_as_person(self, checkout, command, cache):
        """Run ``command`` with access to all repositories, and without the runner's caches."""
        variables = {
            "GIT_CONFIG_COUNT": "1",
            "GIT_CONFIG_KEY_0": f"url.{self.lab.build_person_url('').removesuffix('.git')}.insteadOf",
            "GIT_CONFIG_VALUE_0": self.build_url("").removesuffix(".git"),
            **{name: str(self.folder / cache / name) for name in self.projects.cache_variables},
        }
        with patch.dict(self.kit.environment, variables):
            return await asyncio.to_thread(self.kit.run, checkout, *command)

    def publish_stranger(self, name, version):
        """Publish somebody else's package, whose edition is its version."""
        self.registry.publish(self.projects.build_files(Project(name, version, edition=version)))

    async def release_library(self, name):
        checkout = await self.clone(name)
        paths = run_git_command(checkout, "ls-files").split()
        files = {path: (checkout / path).read_text("utf-8") for path in paths if path != self.projects.lock_file}
        manifest = self.projects.manifest
        files[manifest] = re.sub(r"(version\W+)1\.0\.0", r"\g<1>1.1.0", files[manifest], count=1)
        self.registry.publish(files)
        await self.lab.push_as_person(name, checkout, "HEAD:refs/tags/v1.1.0")
        self.transcript.append(f"The person releases {name}.")

    async def run_night(self):
        """Run ``ecos run --once``, and return the list that the person sees afterwards."""
        self.transcript.append(f"The attempts end with {await self.run_once()}")
        listed = await self.machine.parts.bot.call(
            LIST_OPERATION, ListMerge(PLAN, wait_for_pins=self.graph.waits_for_pins)
        )
        rows = (*listed.pulls, *listed.left_out, *listed.warnings)
        self.transcript += (f"Listed: {row.item} {row.note} {row.pins} {row.pin_findings}" for row in rows)
        return listed

    async def merge(self, listed):
        """Ask once for the merge, and make each release that ecos asks for, until the request has ended."""
        bot = self.machine.parts.bot
        shown = tuple(ShownPull(row.item, row.head, row.base, trial=row.trial) for row in listed.pulls)
        await bot.call(REQUEST_OPERATION, RequestMerge(PLAN, shown, wait_for_pins=self.graph.waits_for_pins))
        jobs = self.machine.build_job_loop()
        quiet_rounds = 0
        while quiet_rounds < MAX_ROUNDS_WITHOUT_NEWS:
            self.lab.skip(ROUND_MS)
            await self.lab.stage.rest()
            await jobs.run_until_idle()
            await self.lab.stage.rest()
            progress = await bot.call(LIST_OPERATION, ListMerge(PLAN, only_request=True))
            lines = (f"{row.item} at {row.head[:7]} [{row.stage}] {row.note}" for row in progress.request)
            news = [line for line in lines if line not in self.transcript]
            self.transcript += news
            quiet_rounds = 0 if news else quiet_rounds + 1
            if not progress.is_running:
                return
            for row in progress.request:
                await self._make_awaited_releases(row)
        raise AssertionError("the merge stands still")

    async def _make_awaited_releases(self, row):
        wanted = row.note.partition("waits for you: release ")[2].partition(".")[0]
        for name in re.findall("|".join(NAMES), wanted):
            if name not in {library for _, library in self.awaited_releases}:
                await self.release_library(name)
            self.awaited_releases.add((get_package_name(row.item), name))

    def list_merged(self):
        pulls = self.lab.pulls()
        return [name for name, issue in self.issues.items() if any(pull.merged_at for pull in pulls.get(issue, ()))]

    async def read_fresh_report(self, package):
        """Install and test a fresh clone, which must pass, and return the report of its module."""
        checkout = await self.clone(package.name)
        for command in self.projects.list_setup(package):
            await self._run_as_person(checkout, command, cache="morning")
        return json.loads(await self._run_as_person(checkout, self.projects.get_test(package), cache="morning"))


def get_package_name(item):
    return item.removeprefix("shop/").partition("#")[0]


@asynccontextmanager
async def open_graph_plan(tmp_path, graph):
    """Yield the filed plan. Print its story at the end, which pytest shows after a failure."""
    names = [package.name for package in graph.packages]
    policy = {"share_code": [[f"shop/{name}" for name in names]], "merge": True, "master_issues": [PLAN]}
    story = shop(*names, policy=policy, merge_methods=(graph.merge_method,))
    projects = PythonProjects(graph) if graph.language == "python" else NodeProjects()
    steps = {
        f"shop/{package.name}": RepositorySteps(
            setup=tuple(map(ProjectCommand, projects.list_setup(package))),
            test=(ProjectCommand(projects.get_test(package)),),
        )
        for package in graph.packages
    }
    (tmp_path / "clones").mkdir()
    with ExitStack() as stack:
        registry = stack.enter_context(Registry())
        kit, *others = (stack.enter_context(kind(tmp_path / kind.__name__)) for kind in projects.kit_classes)
        for other in others:
            kit.environment = other.environment | kit.environment
        if graph.language == "python":
            # Without this, each call of uv may go through the slow scripts of a version manager.
            kit.add_to_path(BASE_PYTHON)
            kit.add_to_path(find_uv())
        kit.environment |= dict.fromkeys(projects.registry_variables, f"{registry.url}/")
        async with open_machine(tmp_path / "lab", story) as machine:
            machine.lab.person.merges = False
            command = tuple(machine.lab.scripts.profile()["command"])
            machine.configure(command=command, output="claude", repositories=steps, environment={**kit.environment})
            plan = GraphPlan(machine, kit, tmp_path / "clones", graph=graph, projects=projects, registry=registry)
            try:
                await plan.seed()
                yield plan
            finally:
                for log in sorted((tmp_path / "lab/runner").rglob("*.log")):
                    print(f"--- {log.name}", log.read_text("utf-8", "replace")[-6_000:], sep="\n")
                print(pformat(graph, width=160), *plan.transcript, *machine.notices, sep="\n")
