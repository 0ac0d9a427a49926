"""Starts the sandbox with real git, the bot and the scripted person, and runners as processes.

The bot and the sandbox follow real time, though their clock may be ahead.

async with run_lab(folder) as lab:
    first = lab.open("api", "Add a table")
    second = lab.open("web", "Show it", f"Depends-On: {first}")
    lab.scripts.set(first, Step(exit_code=1), Step())
    lab.person.reviews[second] = "Add a test."
    async with lab.runner("--slots", "2") as runner:
        await lab.until(lambda: lab.is_closed(second), runner)
    assert lab.faults() == []
"""

import asyncio
import json
import sys
import time
from asyncio.subprocess import DEVNULL, PIPE, STDOUT
from collections.abc import AsyncIterator, Callable, Mapping
from contextlib import asynccontextmanager
from copy import replace
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from bot.basics.errors import Outage
from bot.basics.vocabulary import Duration, Instant, Permission, RepoName, Visibility
from bot.config.document import parse_document
from bot.lab.audit.teamwork import issue_named, ref_named
from bot.lab.demo.polling import PACE
from bot.lab.demo.run import DemoRun, Variant, demo_run
from bot.lab.demo.timeouts import TIMEOUTS
from bot.lab.git_hosting.git_server import GitServer
from bot.lab.git_hosting.repositories import OLDEST_GIT, plain_environment
from bot.lab.runs.person import Person, closed_by
from bot.lab.runs.scripts import Scripts
from bot.lab.sandbox import acts
from bot.lab.sandbox.changes.change import Effect
from bot.lab.sandbox.model.commits import tip
from bot.lab.sandbox.model.records import MAIN, MERGE_METHODS, Issue
from bot.lab.sandbox.stories.ecosystem import Ecosystem, SeedOwner, SeedRepository, SeedUser
from bot.lab.sandbox.stories.story import Story
from bot.runner.git.program import check_git_version
from bot.system.child_process import ChildProcess
from bot.system.clock import wall_clock
from bot.system.tasks import cancel_and_wait

OWNER, USER, REVIEWER = "shop", "marie", "paul"
"""Runners have the token of the user. The scripted person is the reviewer."""
TOKEN = "ghp_" + "sandbox".ljust(36, "0")
_REVIEWER_TOKEN = "ghp_" + "reviewer".ljust(36, "0")
PROFILE, MACHINE = "scripted", "runner"
GLANCE_S = 0.02
STILL_S = 120.0
"""Seconds without a change on GitHub or an event of a runner, after which a wait fails."""
GRACE_S = 30.0
_ECOS = (sys.executable, "-P", "-m", "bot")
"""With ``-P``, a folder ``bot`` in the user's current folder is not taken for ecos."""
_MAX_LINE_BYTES = 2**24
_OFTEN, _RARELY = Duration(1_000), Duration(3_000)
_POLLING = replace(PACE, active=_OFTEN, quiet=_OFTEN, active_others=_RARELY, quiet_others=_RARELY)

Event = Mapping[str, Any]


def shop(
    *names: str,
    policy: Mapping[str, object] | None = None,
    default_branch: str = MAIN,
    merge_methods: tuple[str, ...] = MERGE_METHODS,
) -> Story:
    """Return a story with private repositories that trust each other, in which a runner needs no label.

    It has no issues. ``policy`` has more keys of ``ecosystem.yml``.
    """
    roles = {USER: Permission.ADMIN, REVIEWER: Permission.WRITE}
    ecosystem = Ecosystem(
        "ecos",
        (SeedOwner(OWNER, True, None, True),),
        tuple(SeedUser(login, False, None) for login in (*roles, "stranger")),
        tuple(
            SeedRepository(
                RepoName(OWNER, one),
                Visibility.PRIVATE,
                roles,
                (),
                True,
                default_branch=default_branch,
                merge_methods=merge_methods,
            )
            for one in names
        ),
    )
    trust = [[f"{OWNER}/{one}" for one in names]] if names[1:] else []
    usual_keys = {"owners": [OWNER], "adopted": [OWNER], "trust": trust, "agent_rules": {"label": False}}
    keys = json.dumps({**usual_keys, **(policy or {})})
    return Story(OWNER, Instant(0), ecosystem, (), (), parse_document(keys, "ecosystem.yml"))


@dataclass(slots=True)
class Runner:
    """A process of ``ecos run``. ``events``: the lines of its ``--json``. ``errors``: a file with the rest."""

    process: ChildProcess
    errors: Path
    events: list[Event] = field(default_factory=list)
    ended: bool = False

    async def read(self, seen: Callable[[Event], None]) -> None:
        async for line in self.process.stdout:
            self.events.append(json.loads(line))
            seen(self.events[-1])
        await self.process.wait()
        self.ended = True


@dataclass(slots=True)
class Lab:
    """``profiles``: the file that the next runner gets. ``seen`` is called with each event of each runner."""

    folder: Path
    stage: DemoRun
    git: GitServer
    person: Person
    scripts: Scripts
    profiles: dict[str, dict[str, Any]]
    seen: Callable[[Event], None] = lambda event: None
    timeout: float = STILL_S
    _runners: int = 0

    def act(self, act: acts.Act) -> Effect:
        """Raises Refusal."""
        effect = self.stage.world.act(act, self.stage.clock())
        self.stage.box.touched()
        return effect

    def skip(self, milliseconds: int) -> None:
        """Put the clock of GitHub and the bot forward."""
        stage = self.stage
        stage.clock.leap(Instant(stage.clock() + milliseconds))
        stage.run.bot.shell.run_due_timers()
        stage.run.bot.claims.backlog.waiting_calls.wake()

    def open(self, repository: str, title: str, body: str = "", by: str = USER) -> str:
        """Open an issue, and return its name, such as ``shop/api#1``."""
        repo = RepoName(OWNER, repository)
        return f"{repo}#{self.act(acts.OpenIssue(by, repo, title, body)).number}"

    def comment(self, item: str, body: str, by: str = USER) -> None:
        ref = ref_named(item)
        self.act(acts.Comment(by, ref.repo, ref.number, body))

    def issue(self, item: str) -> Issue:
        return issue_named(self.stage.world.store, item)

    def is_closed(self, *items: str) -> bool:
        return not any(self.issue(item).open for item in items)

    def comments(self, item: str) -> list[str]:
        return [one.body for one in self.stage.world.store.comments_on(self.issue(item).at)]

    def pulls(self) -> dict[str, list[Issue]]:
        """All pull requests, by the issue that they close."""
        store, found = self.stage.world.store, dict[str, list[Issue]]()
        for pull in sorted(store.issues.values(), key=lambda one: one.id):
            for item in closed_by(store, pull) if pull.branch else ():
                found.setdefault(item, []).append(pull)
        return found

    def files(self, repository: str) -> dict[str, str]:
        """Those of the default branch, as git has them."""
        store = self.stage.world.store
        repo = store.names[RepoName(OWNER, repository).casefold()]
        files = self.git.git.files(repo, tip(store, repo))
        return {path: content.decode(errors="replace") for path, content in files.items()}

    def build_person_url(self, repository: str) -> str:
        """Return an address at which git acts as the reviewer. No push to it is a fault, and it contains a token."""
        store = self.stage.world.store
        reviewer = store.logins[REVIEWER]
        tokens = store.user_tokens.set(_REVIEWER_TOKEN, reviewer)
        self.stage.world.store = replace(store, user_tokens=tokens)
        self.git.people.add(reviewer)
        origin = store.links.web.replace("://", f"://{REVIEWER}:{_REVIEWER_TOKEN}@")
        return f"{origin}/{OWNER}/{repository}.git"

    async def push_as_person(self, repository: str, checkout: Path, *refspecs: str) -> None:
        """Push from ``checkout`` as the reviewer. Raises Outage if git fails.

        ``+HEAD:main`` replaces the history with which the repository began, and ``v1.0`` pushes that tag.
        """
        process = await asyncio.create_subprocess_exec(
            *("git", "push", self.build_person_url(repository), *refspecs),
            cwd=checkout,
            env=self.environment() | {"GIT_TERMINAL_PROMPT": "0"},
            stdin=DEVNULL,
            stdout=PIPE,
            stderr=STDOUT,
        )
        output, _ = await process.communicate()
        if process.returncode:
            raise Outage(f"the push to {repository} failed: {output.decode(errors='replace')}")

    def faults(self) -> list[str]:
        """What no runner may ever do, and one did."""
        twice = (f"{item} has {len(its)} pull requests" for item, its in self.pulls().items() if its[1:])
        return [*self.git.forbidden, *twice]

    def environment(self) -> dict[str, str]:
        """With it, commands of ecos reach this bot as its operator, and this GitHub as the user."""
        plain = plain_environment().items()
        return {name: text for name, text in plain if not name.startswith("ECOS_")} | {
            "ECOS_BUBBLEWRAP": "no",  # The scripted agent keeps its records outside the workspace.
            "ECOS_DATA_DIR": str(self.folder),
            "ECOS_GITHUB_API_URL": self.stage.box.api_url,
            "ECOS_KEEP_AWAKE": "no",
            "GH_TOKEN": TOKEN,
            "PYTHONPATH": str(Path(__file__).parents[3]),
            **dict.fromkeys(("NO_PROXY", "no_proxy"), "127.0.0.1"),
        }

    @asynccontextmanager
    async def runner(
        self, *arguments: str, agent: str = PROFILE, machine: str = MACHINE, **variables: str
    ) -> AsyncIterator[Runner]:
        """``ecos run`` until the block ends. Those of one ``machine`` share a folder."""
        self._runners += 1
        profiles = self.folder / f"profiles-{self._runners}.yml"
        profiles.write_text(json.dumps(self.profiles, ensure_ascii=False), "utf-8")
        errors = self.folder / f"runner-{self._runners}.log"
        command = [*_ECOS, "run", *arguments, "--json", "--agent", agent]
        command += ["--profiles", str(profiles), "--folder", str(self.folder / machine)]
        with errors.open("wb") as file:
            process = ChildProcess(command, self.environment() | variables, errors=file, line_limit=_MAX_LINE_BYTES)
            runner = Runner(await process.start(), errors)
        reading = asyncio.create_task(runner.read(lambda event: self.seen(event)))  # noqa: PLW0108 it may change
        try:
            yield runner
        finally:
            await process.stop(GRACE_S)
            await cancel_and_wait(reading)

    @asynccontextmanager
    async def command(
        self, *arguments: str, tell: Callable[[str], None] = lambda line: None, variables: Mapping[str, str] = {}
    ) -> AsyncIterator[asyncio.Task[tuple[int, str]]]:
        """Run a command of ecos until the block ends. The task returns its exit code and its output.

        ``tell`` gets each line of the output as soon as it is printed.
        """
        command = (*_ECOS, *arguments)
        process = await asyncio.create_subprocess_exec(
            *command,
            env={**self.environment(), **variables},
            stdin=DEVNULL,
            stdout=PIPE,
            stderr=STDOUT,
            limit=_MAX_LINE_BYTES,
        )

        async def read_result() -> tuple[int, str]:
            assert process.stdout is not None
            lines = []
            async for line in process.stdout:
                lines.append(line.decode(errors="replace"))
                tell(lines[-1].rstrip())
            return await process.wait(), "".join(lines)

        reading = asyncio.create_task(read_result())
        try:
            yield reading
        finally:
            if process.returncode is None:
                process.kill()
            await reading

    async def until(self, condition: Callable[[], object], *runners: Runner, glance: float = GLANCE_S) -> None:
        """Let the person work until ``condition`` holds. Raises Outage if a runner ends first, or nothing happens."""
        seen, since = None, time.monotonic()
        while not condition():
            await self.stage.bot.mind()
            store = self.stage.world.store
            progress = store.issues, store.comments, [len(one.events) for one in runners]
            if progress != seen:
                seen, since = progress, time.monotonic()
            elif time.monotonic() > since + self.timeout:
                last = [one.events[-3:] for one in runners]
                raise Outage(f"nothing has happened for {self.timeout:.0f} s; the last events: {last}")
            self.person.act()
            for one in runners:
                if one.ended and not condition():
                    said = one.errors.read_text("utf-8", "replace")[-3_000:]
                    raise Outage(f"ecos run ended with {one.process.returncode}: {said}")
            await asyncio.sleep(glance)


def build_lab(stage: DemoRun, user: str) -> Lab:
    """Add the scripted agent and person to a demo run that serves git. Runners get the token of ``user``."""
    assert stage.git is not None
    store = stage.world.store
    tokens = store.user_tokens.set(TOKEN, store.logins[user])
    stage.world.store = replace(store, user_tokens=tokens)
    folder = stage.bot.settings.data_dir.absolute()
    scripts = Scripts(folder / "scripts")
    person = Person(stage.box, REVIEWER)
    profile = scripts.profile() | {"works_for": [person.login]}
    return Lab(folder, stage, stage.git, person, scripts, {PROFILE: profile})


@asynccontextmanager
async def run_lab(
    folder: Path, story: Story | None = None, variant: Variant = Variant(), port: int = 0
) -> AsyncIterator[Lab]:
    """The acts of ``story`` are played first; it needs the accounts of :func:`shop`. Raises Misconfigured."""
    check_git_version(OLDEST_GIT)
    folder = folder.absolute()  # noqa: ASYNC240
    story = replace(story or shop("api", "web"), starts=wall_clock())
    timeouts = variant.timeouts or replace(TIMEOUTS, polling=_POLLING)
    variant = replace(variant, timeouts=timeouts, git=True)
    async with demo_run(story, folder, port, variant) as stage:
        lab = build_lab(stage, USER)
        await stage.rest()
        for act in story.acts:
            stage.perform(act)
            await stage.rest()
        stage.clock.leap(wall_clock())
        stage.clock.run()
        stage.run.bot.shell.run_due_timers()
        yield lab
        for repo in stage.world.store.repositories:
            lab.git.write_branches(repo)
