"""Simulates the laptop of a new user, who has an empty home folder and a personal token.

``ecos`` runs as a real process, and GitHub is simulated inside the test.
"""

import asyncio
import os
import re
import shutil
import signal
import sys
from contextlib import asynccontextmanager
from copy import replace
from dataclasses import dataclass, field
from pathlib import Path

import httpx2
import pytest

from bot.basics.persistent_map import Map
from bot.basics.vocabulary import RepoName, Visibility
from bot.lab.git_hosting.git_server import GitServer, serve_git
from bot.lab.runs import agent
from bot.lab.runs.scripts import Scripts
from bot.lab.sandbox import acts, shell
from bot.lab.sandbox.stories.ecosystem import Ecosystem, SeedOwner, SeedRepository
from bot.lab.sandbox.stories.seed import Identity, seed
from bot.lab.sandbox.stories.story import Story
from bot.lab.sandbox.world import World
from bot.system.clock import wall_clock
from bot.system.files import write_script
from tests.end_to_end.process import ecos, spawn_ecos
from tests.pauses import HASTE

USER = "noor"
TOKEN = "ghp_" + "laptop".ljust(36, "0")
AGENT = "claude"
"""The name of an agent profile that ships with ecos. The only program of that name on the laptop's PATH is
the scripted agent.
"""


@dataclass
class UpProcess:
    """A running ``ecos up`` process, with everything that it has printed so far."""

    process: asyncio.subprocess.Process
    output: str = ""

    async def read(self, stream):
        """Append everything from ``stream`` to ``output``, until the stream ends."""
        while chunk := await stream.read(4096):
            self.output += chunk.decode(errors="replace")

    async def until(self, condition):
        """Wait until ``condition`` returns a true value, and return that value. Fail if the process exits first."""
        while not (result := condition()):
            assert self.process.returncode is None, self.output
            await asyncio.sleep(0.02)
        return result

    async def says(self, words):
        """Wait until the process has printed ``words``, and return the rest of that line."""
        await self.until(lambda: words in self.output)
        return self.output.partition(words)[2].partition("\n")[0].strip()


@dataclass
class Laptop:
    """The user's machine, on which tests run ``ecos`` commands, together with the simulated GitHub."""

    folder: Path
    box: shell.Sandbox
    git: GitServer
    environment: dict[str, str] = field(default_factory=dict)
    command: tuple[str, ...] | None = None
    """The command that starts ``ecos up``. With None, the process is forked instead."""

    @property
    def scripts(self):
        return Scripts(self.folder / "scripts")

    @property
    def store(self):
        return self.box.world.store

    def install(self, program, script):
        """Put a shell script with the name ``program`` on the laptop's PATH."""
        write_script(self.folder / "bin" / program, f"#!/bin/sh\n{script}\n".encode())

    def act(self, act, repository, *fields):
        """Perform an act of the type ``act`` on GitHub, as the user and in one of the user's repositories."""
        return self.perform(act(USER, RepoName(USER, repository), *fields))

    def perform(self, act):
        """Perform an act on the simulated GitHub, and return its effect."""
        effect = self.box.world.act(act, wall_clock())
        self.box.touched()
        return effect

    def open_labelled(self, repository, title):
        """Open an issue that has the label ``agent-ready``."""
        number = self.act(acts.OpenIssue, repository, title, "").number
        self.act(acts.AddLabel, repository, number, "agent-ready")

    def list_pulls(self, repository):
        repo = self.store.names[RepoName(USER, repository).casefold()]
        return [item for item in self.store.issues.values() if item.branch and item.at.repo == repo]

    def has_comment(self, words):
        return any(words in comment.body for comment in self.store.comments.values())

    async def run(self, *arguments, **variables):
        """Run an ``ecos`` command with additional environment variables, and return its exit code and its output."""
        code, out, err = await ecos(self.environment | variables, *arguments)
        return code, out + err

    @asynccontextmanager
    async def up(self, *arguments, answers=None, start=("up",), **variables):
        """Run ``ecos up``, or the command ``start``, for the length of the block, and then end it with Ctrl-C.

        With ``answers``, the process has a terminal on which these lines have been typed.
        """
        keyboard, terminal = os.openpty()
        os.write(keyboard, "".join(f"{answer}\n" for answer in answers or ()).encode())
        stdin = asyncio.subprocess.DEVNULL if answers is None else terminal
        environment = self.environment | variables
        up = UpProcess(await spawn_ecos(environment, *start, *arguments, stdin=stdin, command=self.command))
        reading = asyncio.gather(up.read(up.process.stdout), up.read(up.process.stderr))
        try:
            yield up
            up.process.send_signal(signal.SIGINT)
            await reading
            assert await up.process.wait() == 0, up.output
        finally:
            if up.process.returncode is None:
                up.process.kill()
            await reading
            await up.process.wait()
            os.close(keyboard)
            os.close(terminal)
            print(up.output)


async def read_page(up, path):
    address = (await up.says("Dashboard: ")).replace("/?", f"{path}?")
    async with httpx2.AsyncClient(follow_redirects=True, trust_env=False, timeout=None) as browser:
        return (await browser.get(address)).raise_for_status().text


@asynccontextmanager
async def open_dashboard(up):
    """Yield a client that is signed in, and a function that submits a form."""
    address = await up.says("Dashboard: ")
    async with httpx2.AsyncClient(
        base_url=address.partition("/?")[0], follow_redirects=True, trust_env=False, timeout=None
    ) as browser:
        csrf = re.findall('name="csrf" value="(.*?)"', (await browser.get(address)).text)[0]

        async def submit(route, **form):
            return (await browser.post(route, data={"csrf": csrf, **form})).text

        yield browser, submit


def make_world(names):
    """Build a simulated GitHub on which the user has a token and empty private repositories with these names."""
    repositories = tuple(SeedRepository(RepoName(USER, name), Visibility.PRIVATE, {}, (), False) for name in names)
    ecosystem = Ecosystem("ecos", (SeedOwner(USER, False, None, False),), (), repositories)
    store = seed(Story(USER, wall_clock(), ecosystem, (), (), None), Identity(1, "", "unused"))
    return World(replace(store, user_tokens=Map({TOKEN: store.logins[USER]}), installations=Map()))


def set_up_laptop(folder, box, git, monkeypatch):
    """Return a laptop in ``folder`` that has git and the scripted agent.

    Its browser writes each URL into the file ``opened``.
    """
    for name in ("home", "bin", "here"):
        (folder / name).mkdir(exist_ok=True)
    (folder / "bin/git").symlink_to(shutil.which("git"))
    monkeypatch.chdir(folder / "here")
    machine = Laptop(folder, box, git)
    machine.install(AGENT, f"exec '{sys.executable}' -I -S '{agent.__file__}' '{machine.scripts.folder}'")
    machine.install("browser", f"echo \"$1\" >> '{folder}/opened'")
    machine.environment = {
        "HOME": str(folder / "home"),
        "XDG_STATE_HOME": "",
        "PATH": str(folder / "bin"),
        "BROWSER": "browser",
        "GH_TOKEN": TOKEN,
        "ECOS_GITHUB_API_URL": box.api_url,
        "ECOS_BUBBLEWRAP": "no",  # Or the questions and the results would depend on this machine.
        HASTE: "yes",
    }
    return machine


@pytest.fixture
async def laptop(tmp_path, monkeypatch):
    """A laptop whose user has the private repositories ``core`` and ``app``."""
    async with shell.running(make_world(["core", "app"]), None, None, wall_clock) as box:
        yield set_up_laptop(tmp_path, box, serve_git(box, tmp_path / "github"), monkeypatch)
