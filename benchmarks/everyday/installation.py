"""An installation of ecos as an App, beside a simulated GitHub that has the tracker. Both can be saved and copied."""

import asyncio
import json
import pickle
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from copy import replace
from dataclasses import dataclass
from pathlib import Path

from benchmarks.harness.process import free_port
from benchmarks.inputs import everyday_agent
from benchmarks.inputs.busy_tracker import OWNER, Place, generate_tracker
from benchmarks.inputs.sandbox import APP_ID, SECRET, Town
from bot.basics.persistent_map import Map
from bot.github.app_permissions import MERGE_PERMISSIONS, PERMISSIONS
from bot.lab.git_hosting.git_server import GitServer, serve_git
from bot.lab.git_hosting.repositories import Repositories
from bot.lab.runs.lab import TOKEN
from bot.lab.sandbox import shell
from bot.lab.sandbox.limits import Limits
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.stories.seed import Identity, new_key, public_half
from bot.lab.sandbox.world import World
from bot.system.clock import wall_clock

PROFILE = "instant"
SAVED_FILE = "github.pickle"
_NO_LIMITS = Limits(per_hour=10**9, content_per_minute=None, content_per_hour=None)


@dataclass(frozen=True, slots=True)
class Subjects:
    """The items that the reads are about."""

    plan: Place
    issue: Place
    """An open sub-issue of ``plan``."""
    delivered_plan: Place
    """A plan whose pull requests an agent has opened. Until there is one, it is ``plan``."""


@dataclass(slots=True)
class Installation:
    folder: Path
    github: shell.Sandbox
    key: str
    subjects: Subjects
    port: int
    dashboard_port: int

    @property
    def store(self) -> Store:
        return self.github.world.store

    def build_user_environment(self) -> dict[str, str]:
        """Return variables with which ecos finds only this GitHub, and none of the real user's settings."""
        return {
            "LANG": "C.UTF-8",
            "HOME": str(self.folder / "home"),
            "PYTHONPATH": str(Path(__file__).parents[2]),
            "GH_TOKEN": TOKEN,
            "ECOS_GITHUB_API_URL": self.github.api_url,
            "ECOS_DATA_DIR": str(self.folder / "data"),
            "ECOS_KEEP_AWAKE": "no",
            "ECOS_BUBBLEWRAP": "no",
        }

    def build_app_environment(self) -> dict[str, str]:
        app = Town(self.github.world, self.key).environment(self.github.api_url, self.folder / "data", self.port)
        return app | {
            "ECOS_ECOSYSTEM": str(self.folder / "ecosystem.yml"),
            "ECOS_DASHBOARD_PORT": str(self.dashboard_port),
        }

    def save(self) -> None:
        """Write GitHub's records into the folder, which ``open_installation`` can then serve."""
        commits = {sha: replace(commit, source=commit.tree) for sha, commit in self.store.commits.items()}
        store = replace(self.store, git=None, commits=Map(commits), deliveries=Map())
        (self.folder / SAVED_FILE).write_bytes(pickle.dumps((store, self.key, self.subjects)))


@asynccontextmanager
async def create_installation(folder: Path, item_count: int) -> AsyncIterator[Installation]:
    """Serve a new tracker, which no bot has read yet."""
    tracker = generate_tracker(item_count, wall_clock())
    key = new_key()
    store = tracker.build_store(Identity(APP_ID, public_half(key), SECRET, {**PERMISSIONS, **MERGE_PERMISSIONS}))
    store = replace(store, user_tokens=Map({TOKEN: store.logins[OWNER]}))
    policy = {"owners": [OWNER], "adopted": [OWNER], "merge": True, "master_issues": [*map(str, tracker.plans)]}
    (folder / "ecosystem.yml").write_text(json.dumps(policy), "utf-8")
    plan, parts = [*tracker.plans.items()][-1]
    async with _serve(folder, store, key, Subjects(plan, parts[-1], plan)) as installation:
        _add_git(installation.github, folder / "github")
        yield installation


@asynccontextmanager
async def open_installation(folder: Path) -> AsyncIterator[Installation]:
    """Serve a saved installation. Its folder changes by that, so give it a copy."""
    store, key, subjects = await asyncio.to_thread(pickle.loads, (folder / SAVED_FILE).read_bytes())
    git = Repositories(folder / "github")
    async with _serve(folder, replace(store, git=git), key, subjects) as installation:
        installation.github.git = GitServer(installation.github, git).respond
        yield installation


@asynccontextmanager
async def _serve(folder: Path, store: Store, key: str, subjects: Subjects) -> AsyncIterator[Installation]:
    _write_home(folder / "home")
    port = free_port()
    world = World(store, allowance=_NO_LIMITS)
    # The bot would ignore a webhook that repeats the GUID of one before the last save.
    world._outbound.seed = str(store.next_id)  # noqa: SLF001
    async with shell.running(world, f"http://127.0.0.1:{port}/webhooks", None, wall_clock) as github:
        yield Installation(folder, github, key, subjects, port, free_port())


def _write_home(home: Path) -> None:
    python = [sys.executable, "-I", "-S"]
    profile = {"command": [*python, everyday_agent.__file__], "test": [*python, "-c", "pass"]}
    (home / ".config/ecos").mkdir(parents=True, exist_ok=True)
    (home / ".config/ecos/profiles.yml").write_text(json.dumps({PROFILE: profile}), "utf-8")
    (home / ".gitconfig").write_text("[user]\nname = Noor\nemail = noor@example.org\n", "utf-8")


def _add_git(github: shell.Sandbox, folder: Path) -> None:
    """Give real commits only to open pull requests. Thousands would take minutes, and closed ones have no branch."""
    whole = github.world.store
    open_items = {at: item for at, item in whole.issues.items() if item.open}
    branches = {item.branch.ref for item in open_items.values() if item.branch}
    github.world.store = replace(
        whole,
        issues=Map(open_items),
        commits=Map({sha: commit for sha, commit in whole.commits.items() if commit.pull in open_items}),
        tips=Map({ref: sha for ref, sha in whole.tips.items() if ref in branches}),
    )
    serve_git(github, folder)
    real = github.world.store
    old_commits = {sha: commit for sha, commit in whole.commits.items() if commit.pull not in open_items}
    github.world.store = replace(
        real, issues=Map({**whole.issues, **real.issues}), commits=Map({**old_commits, **real.commits})
    )
