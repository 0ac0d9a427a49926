"""A library and an app with shell scripts as code and tests, whose pull requests a person asks to merge."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from bot.basics.vocabulary import RepoName
from bot.features.pulls.merging.operations import LIST_OPERATION
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.runs.lab import PROFILE, USER
from bot.lab.sandbox import acts
from bot.runner_api.operations import TAKE_JOB
from tests.runner.pins.harness import PLAN, PinnedPlan, open_pinned_plan
from tests.runner_calls import build_merge_test_offer
from tests.toolchains.kits.kit import Kit, write_files

RENAMED = {"a.sh": "level() { :; }\n"}
"""The change of the library after which each call of ``height`` fails, although git sees no conflict."""


class ShellKit(Kit):
    """Code without packages. The test runs all scripts in order, and the app reads the library at ``../api``."""

    setup = ()

    def start(self):
        self.folder.mkdir(exist_ok=True)
        script = f'echo >> "{self.folder}/runs"; for file in ./*.sh; do . "$file"; done'
        self.test = (("sh", "-ec", script),)
        self.library_change = {"half.sh": "half() { height; }\n"}
        self.app_change = {"show.sh": ". ../api/a.sh; . ../api/half.sh; half; draw\n"}

    def write_library(self, folder):
        write_files(folder, {"a.sh": "height() { :; }\n"})

    def write_app(self, folder, library_url, library_commit):
        write_files(folder, {"a.sh": "draw() { :; }\n"})

    def release(self, folder):
        """Do nothing, since there is no registry."""

    def count_test_runs(self):
        return len((self.folder / "runs").read_text()) if (self.folder / "runs").exists() else 0


class Morning(PinnedPlan):
    """A plan whose runner offers to test merges."""

    async def offer_tests(self):
        patterns = self.machine.parts.profile.list_test_patterns()
        await self.machine.parts.bot.call(TAKE_JOB, build_merge_test_offer(PROFILE, patterns, runner="up"))

    async def open_by_hand(self, files, body="", repository="api", **options):
        repo = RepoName("shop", repository)
        opened = self.lab.act(acts.OpenPull(USER, repo, "By hand", body, files=files, **options))
        await self.lab.stage.rest()
        return f"{repo}#{opened.number}"

    async def do_jobs(self):
        """Let some seconds pass, and try each job once."""
        self.lab.skip(8_000)
        await self.lab.stage.rest()
        await self.machine.do_jobs()

    async def finish_merge(self, item=PLAN):
        """Do jobs until nothing waits, and return the stage of each pull request."""
        for _ in range(60):
            await self.do_jobs()
            listed = await self.machine.parts.bot.call(LIST_OPERATION, ListMerge(item, only_request=True))
            if not listed.is_running:
                await self.lab.stage.rest()
                return [row.stage for row in listed.request]
        raise AssertionError(listed.request)

    async def merge(self, item=PLAN, **options):
        await self.request_merge(item, **options)
        return await self.finish_merge(item)


@asynccontextmanager
async def open_morning(tmp_path, kit_class=ShellKit, **options) -> AsyncIterator[Morning]:
    async with open_pinned_plan(tmp_path, kit_class, **options) as plan:
        morning = Morning(plan.machine, plan.kit, plan.folder)
        await morning.offer_tests()
        yield morning
