"""A laptop whose user has the library ``core``, the program ``app`` that pins it, and a choice of settings."""

import asyncio
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import time
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import NamedTuple

import yaml

from bot.basics.vocabulary import RepoName
from bot.lab.audit.teamwork import issue_named
from bot.lab.runs import agent
from bot.lab.runs.person import name_of
from bot.lab.runs.scripts import Step
from tests.end_to_end.text_browser import PATIENCE_SECONDS
from tests.end_to_end.up.laptop import TOKEN, USER, Laptop
from tests.runner.git.origin import commit_files, run_git_command, write_files
from tests.runner.planning_harness import build_answer, build_issue
from tests.toolchains.kits.kit import Kit
from tests.toolchains.kits.npm import NpmGitKit
from tests.toolchains.kits.uv import UvGitKit

REPOSITORIES = ("core", "app")
PROFILE = "mine"
SENTENCE = "Halve numbers in core and app"
PLAN, LIBRARY_ISSUE, APP_ISSUE = "noor/core#1", "noor/core#2", "noor/app#1"
LIBRARY_PULL, APP_PULL = "noor/core#3", "noor/app#2"
FILE_SECRET, VARIABLE_SECRET = "plum-orchard-lantern", "quince-meadow-anchor"
SEEN_LIBRARY = "seen-library.txt"
"""The file in which the app's agent leaves the library's code as it imports it. The app's tests compare theirs."""


class Toolchain(NamedTuple):
    kit_class: type[Kit]
    library_file: str
    pin_files: tuple[str, ...]
    print_library: str
    """A shell command that prints ``library_file`` as the app imports it."""


TOOLCHAINS = {
    "uv": Toolchain(
        UvGitKit,
        "acme_numbers/__init__.py",
        ("pyproject.toml", "uv.lock"),
        """uv run python -c 'import acme_numbers; print(open(acme_numbers.__file__).read(), end="")'""",
    ),
    "npm": Toolchain(
        NpmGitKit,
        "index.js",
        ("package.json", "package-lock.json"),
        """node -e 'process.stdout.write(fs.readFileSync(require.resolve("lib")))'""",
    ),
}


class Settings(NamedTuple):
    base: str
    method: str
    tool: str
    local_file: bool
    variable: bool
    bubblewrap: bool
    adopted: bool
    together: bool

    def __str__(self):
        flags = (name for name, value in self._asdict().items() if value is True)
        return "-".join((self.base, self.method, self.tool, *flags))


@dataclass
class Workshop:
    """What the user does by hand, with git and with the commands of ecos."""

    laptop: Laptop
    kit: Kit
    settings: Settings
    other_work: dict[str, str] = field(default_factory=dict)
    """The files that the user has pushed to both bases while ecos worked."""

    @property
    def toolchain(self):
        return TOOLCHAINS[self.settings.tool]

    @property
    def home(self):
        return self.laptop.folder / "home"

    @property
    def misplaced_runs(self):
        """The file that lists the runs of uv or npm in a checkout whose surroundings were not as set."""
        return self.laptop.scripts.folder / "misplaced-runs.txt"

    def push_first_code(self):
        """Push the library and the app. Only the base has ``surroundings.sh``, without which no command works."""
        library, app = (self._clone(name) for name in REPOSITORIES)
        self.kit.write_library(library)
        commit = self._push_first_commits(library)
        url = self._build_url("core")
        self.kit.environment |= {
            "GIT_CONFIG_COUNT": "1",
            "GIT_CONFIG_KEY_0": f"url.{self._build_url('core', f'{USER}:{TOKEN}@')}.insteadOf",
            "GIT_CONFIG_VALUE_0": url,
        }
        self.kit.write_app(app, url, commit)
        self._push_first_commits(app)

    def _push_first_commits(self, checkout):
        commit_files(checkout, {})
        self._push(checkout, "main")
        commit = commit_files(checkout, {"surroundings.sh": self._build_check_of_surroundings()})
        self._push(checkout, self.settings.base)
        return commit

    def _build_check_of_surroundings(self):
        """Return a script that fails unless it has just the file, the variables and the isolation that are set."""
        settings = self.settings
        conditions = (
            "grep -q ^API_KEY= .env" if settings.local_file else "test ! -e .env",
            f"test '{'practice' if settings.variable else ''}' = \"$SHOP_MODE\"",
            f'test {"-n" if settings.variable else "-z"} "$SHOP_PASSWORD"',
            f"test {'!' if settings.bubblewrap else ''} -e '{self.home}/diary.txt'",
        )
        return "\n".join(("set -ex", *conditions, ""))

    def _clone(self, repository):
        clones = self.laptop.folder / "clones"
        clones.mkdir(exist_ok=True)
        run_git_command(clones, "clone", self._build_url(repository, f"{USER}:{TOKEN}@"))
        return clones / repository

    def _build_url(self, repository, credentials=""):
        return f"{self.laptop.store.links.web}/{USER}/{repository}.git".replace("://", f"://{credentials}")

    def _push(self, checkout, branch):
        with self._allow_any_push():
            run_git_command(checkout, "push", "origin", f"HEAD:refs/heads/{branch}")

    @contextmanager
    def _allow_any_push(self):
        """The user and the runner have one token, so the server must be told who pushes."""
        self.laptop.git.people.add(self.laptop.store.logins[USER])
        yield
        self.laptop.git.people.clear()

    def push_other_work(self):
        """Add one more file to each base."""
        self.other_work[f"note-{len(self.other_work)}.txt"] = "Unrelated\n"
        for name in REPOSITORIES:
            checkout = self.laptop.folder / "clones" / name
            run_git_command(checkout, "pull", "--ff-only", "origin", self.settings.base)
            commit_files(checkout, self.other_work)
            self._push(checkout, self.settings.base)

    def install_tools(self):
        """Give the user's shell the kit's programs, its empty registry, and a password."""
        laptop = self.laptop
        variables = self.kit.environment
        laptop.environment |= {
            name: variables[name] for name in ("UV_DEFAULT_INDEX", "npm_config_registry") if name in variables
        }
        path = variables.get("PATH", os.environ["PATH"])
        laptop.environment["PATH"] += os.pathsep + path
        laptop.environment["SHOP_PASSWORD"] = VARIABLE_SECRET
        # Pins, links and builds run the tool without the profile's commands, so it checks its surroundings itself.
        write_files(laptop.scripts.folder, {self.misplaced_runs.name: ""})
        tool = self.settings.tool
        check = f"said=$(sh -c {shlex.quote(self._build_check_of_surroundings())} 2>&1)"
        record = f"echo \"{tool} $* in $PWD: $said\" >> '{self.misplaced_runs}'"
        laptop.install(tool, f"test ! -e .git || {check} || {record}\nexec '{shutil.which(tool, path=path)}' \"$@\"")

    def install_agent(self):
        """Install an agent that plans two issues, does them, and notes the library that the app imports."""
        laptop = self.laptop
        answer = build_answer(
            build_issue("N1", "Add half", repository="core", quote=SENTENCE, lines=[], passages=[]),
            build_issue("N2", "Show the half", repository="app", quote=SENTENCE, lines=[], passages=[], needs=["N1"]),
        )
        lines = (
            "set -e",
            f'if [ -z "$ECOS_ITEM" ]; then printf %s {shlex.quote(answer)} > ecos-answer.json; exit; fi',
            shlex.join((sys.executable, "-I", "-S", agent.__file__, str(laptop.scripts.folder))),
            "sh surroundings.sh",
            f"if [ \"$ECOS_ITEM\" = '{APP_ISSUE}' ]; then {self.toolchain.print_library} > {SEEN_LIBRARY}; fi",
        )
        laptop.install("my-agent", "\n".join(lines))
        laptop.scripts.set(LIBRARY_ISSUE, Step(write=self.kit.library_change))
        laptop.scripts.set(APP_ISSUE, Step(write=self.kit.app_change))

    def write_profile(self):
        """Write the only profile. It has no key that the settings do not need."""
        settings = self.settings
        check = ("sh", "surroundings.sh")
        comparison = f"test ! -e {SEEN_LIBRARY} || {self.toolchain.print_library} | cmp - {SEEN_LIBRARY}"
        profile = {
            "command": ["my-agent"],
            "setup": [check, *self.kit.setup],
            "test": [check, *self.kit.test, ("sh", "-c", comparison)],
        }
        if settings.local_file:
            profile["repositories"] = {f"{USER}/*": {"local_files": {".env": "~/shop.env"}}}
        if settings.variable:
            profile |= {"environment": {"SHOP_MODE": "practice"}, "variables": ["SHOP_PASSWORD"]}
        if settings.bubblewrap:
            profile["bubblewrap"] = {"write": [str(self.laptop.scripts.folder)]}
        files = {".config/ecos/profiles.yml": json.dumps({PROFILE: profile}), "shop.env": f"API_KEY={FILE_SECRET}\n"}
        write_files(self.home, files | {"diary.txt": ""})

    async def set_up_ecos(self):
        """Let a first start write the policy, and add the base and the method to it."""
        async with self.laptop.up("--yes", *(["--adopt"] if self.settings.adopted else [])) as up:
            await up.says("Ctrl-C")
        file = self.home / ".local/state/ecos/data/ecosystem.yml"
        policy = yaml.safe_load(file.read_text()) | {"merge": True, "merge_method": self.settings.method}
        if self.settings.base != "main":
            policy["base_branches"] = {f"{USER}/{name}": self.settings.base for name in REPOSITORIES}
        file.write_text(yaml.safe_dump(policy))

    async def run(self, *arguments):
        """Run a command of ecos, which must succeed, and return its output."""
        code, output = await self.laptop.run(*arguments)
        if "--json" not in arguments:
            print(f"$ ecos {shlex.join(arguments)}\n{output}")
        assert code == 0, output
        return output

    async def read_status(self, item):
        return json.loads(await self.run("status", item, "--json"))

    async def _poll_status(self, item, is_wanted):
        """Wait until the status of ``item`` is as wanted. ecos may not know the item yet."""
        deadline = time.monotonic() + PATIENCE_SECONDS
        while True:
            code, output = await self.laptop.run("status", item, "--json")
            if code == 0 and is_wanted(json.loads(output)):
                return
            assert time.monotonic() < deadline, await self.run("status", item)
            await asyncio.sleep(2)

    async def wait_until_merge_is_next(self, item):
        await self._poll_status(item, lambda status: status["next_step"]["kind"] == "merge")

    async def wait_for_status(self, wanted, *items):
        for item in items:
            await self._poll_status(item, lambda status: status["status"] == wanted)

    async def read_states(self):
        """Map each issue to its state on GitHub, and its status in ecos."""
        issues = {name: self.get_item(name) for name in self.list_issues()}
        return {name: (its.open, its.reason, (await self.read_status(name))["status"]) for name, its in issues.items()}

    def list_issues(self, besides=()):
        store = self.laptop.store
        names = (name_of(store, item.at) for item in store.issues.values() if not item.branch)
        return [name for name in names if name not in besides]

    def list_open_pulls(self):
        """Map each repository that has an open pull request to that."""
        return {name: pull for name in REPOSITORIES for pull in self.laptop.list_pulls(name) if pull.open}

    def get_item(self, name):
        return issue_named(self.laptop.store, name)

    async def revert(self, plan):
        """Ask for the revert of ``plan``, and return the revert's plan."""
        return re.search(r"Opened the plan (\S+#\d+)", await self.run("revert", plan, "--yes"))[1]

    def git(self, repository, *arguments):
        """Run git in GitHub's own copy of ``repository``."""
        repo = self.laptop.store.names[RepoName(USER, repository)]
        self.laptop.git.write_branches(repo)
        return run_git_command(self.laptop.git.git.path(repo), *arguments)

    def get_tips(self, branch):
        return {name: self.git(name, "rev-parse", branch) for name in REPOSITORIES}

    def read_bases(self):
        """Map each repository to the texts of its base, by path."""
        commits = self.laptop.store.commits
        trees = {name: commits[tip].tree for name, tip in self.get_tips(self.settings.base).items()}
        return {name: {path: entry.content.decode() for path, entry in tree.items()} for name, tree in trees.items()}

    def read_all_of_github(self):
        """Return each text of the simulated GitHub, and each object that was ever pushed."""
        store = self.laptop.store
        command = ("git", "cat-file", "--batch-all-objects", "--batch")
        objects = (subprocess.check_output(command, cwd=self.laptop.git.git.path(repo)) for repo in store.repositories)
        return repr((*store.issues.values(), *store.comments.values(), *objects))
