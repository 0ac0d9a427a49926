"""Runs `ecos split` against a bot and a simulated shop."""

import asyncio
from contextlib import asynccontextmanager
from dataclasses import dataclass

from bot.basics.vocabulary import RepoName
from bot.cli.main import main
from bot.lab.demo.run import demo_run
from bot.lab.runs.lab import OWNER, USER, shop

API = RepoName(OWNER, "api")


@dataclass
class Shop:
    stage: object
    environment: dict
    capfd: object

    async def act(self, act, *fields, by=USER, repo=API):
        effect = self.stage.world.act(act(by, repo, *fields), self.stage.clock())
        self.stage.box.touched()
        await self.stage.rest()
        return effect

    async def split(self, *arguments):
        return await self.run("split", *arguments)

    async def run(self, *arguments):
        """Return the exit code and the output."""
        self.stage.clock.run()
        code = await asyncio.to_thread(main, [*arguments], self.environment)
        await self.stage.rest()
        return code, "".join(self.capfd.readouterr())

    @property
    def store(self):
        return self.stage.world.store

    def list_own_issues(self):
        own = (issue for issue in self.store.issues.values() if issue.author == self.store.app.user)
        return sorted(own, key=lambda issue: issue.id)


@asynccontextmanager
async def open_shop(folder, capfd, story=None):
    async with demo_run(story or shop("api", "web"), folder / "data", 0) as stage:
        await stage.rest()
        environment = {"ECOS_DATA_DIR": str(folder / "data"), "ECOS_GITHUB_API_URL": stage.box.api_url}
        yield Shop(stage, environment, capfd)
