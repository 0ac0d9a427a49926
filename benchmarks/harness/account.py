"""A personal account on the simulated GitHub, with real git, and the home folder of its owner."""

import os
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from copy import replace
from dataclasses import dataclass
from pathlib import Path

from benchmarks.harness.skipping_clock import SkippingClock
from bot.basics.persistent_map import Map
from bot.basics.vocabulary import Instant, RepoName, Visibility
from bot.lab.git_hosting.git_server import GitServer, serve_git
from bot.lab.runs.lab import TOKEN
from bot.lab.sandbox import shell
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.limits import Limits
from bot.lab.sandbox.model.records import Issue
from bot.lab.sandbox.stories.ecosystem import Ecosystem, SeedOwner, SeedRepository
from bot.lab.sandbox.stories.seed import Identity, new_key, public_half, seed
from bot.lab.sandbox.stories.story import Story
from bot.lab.sandbox.wire import Answer, Request
from bot.lab.sandbox.world import World

OWNER = "noor"
_NO_LIMITS = Limits(per_hour=sys.maxsize // 10**6, content_per_minute=None, content_per_hour=None)


class _TimedWorld(World):
    """A GitHub whose answers take their real time, also while it waits for git."""

    clock: SkippingClock

    def handle(self, request: Request, now: Instant) -> Answer:
        with self.clock.hold():
            return super().handle(request, now)


@dataclass(frozen=True, slots=True)
class Account:
    home: Path
    github: shell.Sandbox
    git: GitServer
    clock: SkippingClock
    repository_count: int
    has_limits: bool

    def list_items(self) -> list[Issue]:
        return sorted(self.github.world.store.issues.values(), key=lambda item: item.id)

    def list_pulls(self) -> list[Issue]:
        return [item for item in self.list_items() if item.branch]

    def list_requests(self, since: int = 0) -> list[Requested]:
        return [entry for entry in self.github.world.journal if isinstance(entry, Requested) and entry.at >= since]

    def build_environment(self) -> dict[str, str]:
        """Return variables with which a program finds only this account, and none of the user's own settings."""
        return {
            "PATH": os.environ["PATH"],
            "LANG": "C.UTF-8",
            "HOME": str(self.home),
            "TMPDIR": str(self.home),
            "PYTHONPATH": str(Path(__file__).parents[2]),
            "GH_TOKEN": TOKEN,
            "ECOS_GITHUB_API_URL": self.github.api_url,
            "ECOS_KEEP_AWAKE": "no",
            "ECOS_BUBBLEWRAP": "no",
        }


@asynccontextmanager
async def serve_account(folder: Path, repository_count: int, *, has_limits: bool) -> AsyncIterator[Account]:
    """Serve private repositories that have only a README, with GitHub's real rate limits or with none."""
    clock = SkippingClock(folder / "clock")
    owner = SeedOwner(OWNER, organization=False, enterprise=None, installed=False)
    repositories = tuple(
        SeedRepository(RepoName(OWNER, f"shop-{number:03}"), Visibility.PRIVATE, roles={}, items=(), installed=False)
        for number in range(repository_count)
    )
    story = Story(OWNER, clock(), Ecosystem("ecos", (owner,), (), repositories), (), (), None)
    store = seed(story, Identity(1, public_half(new_key()), "unused"))
    store = replace(store, user_tokens=Map({TOKEN: store.logins[OWNER]}))
    world = _TimedWorld(store, allowance=Limits() if has_limits else _NO_LIMITS)
    world.clock = clock
    home = folder / "home"
    home.mkdir()
    (home / ".gitconfig").write_text("[user]\nname = Noor\nemail = noor@example.org\n", "utf-8")
    async with shell.running(world, None, None, clock) as github:
        yield Account(home, github, serve_git(github, folder / "github"), clock, repository_count, has_limits)
