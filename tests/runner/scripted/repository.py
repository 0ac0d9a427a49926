"""A runner's parts around a repository whose commits are names, and whose test results are given. No program starts."""

from collections import defaultdict
from contextlib import nullcontext
from copy import replace
from types import SimpleNamespace

import pytest

from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.attempt import work_tests
from bot.runner.folder import Folder
from bot.runner.git import workflows
from bot.runner.git.clone import ORIGIN_REF_PREFIX
from bot.runner.git.fresh_checkout import BaseCommit, CheckoutTarget
from bot.runner.git.program import Git
from bot.runner.github.remote import RemoteRepository
from bot.runner.jobs.kinds import merge_test, pin, revert
from bot.runner.libraries.siblings import Sibling, SiblingFetcher
from bot.runner.parts import RunnerParts
from bot.runner.testing import baselines, env_examples
from bot.runner.testing.commit_tests import CommitTester
from bot.runner.testing.earlier_tests import check, work_check
from bot.runner.testing.earlier_tests.starts import StartFinder
from bot.runner.testing.results import SuiteRun
from bot.toolchains.project_command import place_in_root
from bot.toolchains.toolchain import ProjectFiles
from tests.runner.testing.harness import CHANGED_TEST, FAILED_SET_UP, build_command_run

TOKEN = "madeup4471902356q"
REMOTE = RemoteRepository(id=1, clone_url="https://git.example/acme/api", default_branch="main")
LIBRARY = RemoteRepository(id=2, clone_url="https://git.example/acme/core", default_branch="main")
HEAD = CheckoutTarget("test", "ecos/1", "head", BaseCommit("acme/api", REMOTE, "main", "base"))


def returning(value):
    """Return a coroutine function that takes any arguments, and returns ``value``."""

    async def answer(*_, **__):
        return value

    return answer


def read_run(words):
    """Return the run of ``words``. With `slow` its time was up, and each `~` is a skipped test."""
    if words == "no set-up":
        return FAILED_SET_UP
    if words == "no build":
        return SuiteRun(set_up_failure=replace(FAILED_SET_UP.set_up_failure, command=place_in_root(("build",))[0]))
    run = build_command_run(words)
    counts = run.report.counts and replace(run.report.counts, skipped=words.count("~"))
    return SuiteRun((replace(run, report=replace(run.report, counts=counts), is_timed_out="slow" in words),))


class ScriptedRepository:
    """Answers for git and the test commands.

    ``runs`` has the result of each commit, or a list with one for each try. The others pass. A key may also be
    `A beside B` for a sibling's commit, `A linked` with stand-ins, `A in workspace`, `A without caches`, and `A on B`
    for the tests of A on the code of B, which has then changed them. A commit `built A` has the files of A.
    """

    def __init__(self, folder, monkeypatch):
        for name in ("issues", "logs"):
            (folder / name).mkdir()
        self.runs = {}
        self.starts = defaultdict(lambda: ["base"])
        self.siblings = []
        self.clone = SimpleNamespace(git=self.git, unbound_git=Git({}, {}), folder=folder, path=folder / "git")
        self.clone.is_ancestor = returning(value=True)
        self.parts = RunnerParts(
            profile=AgentLaunchProfile("coder", test=place_in_root(("test",))),
            bot=None,
            folder=Folder(folder),
            pulls=SimpleNamespace(token=lambda: TOKEN, fetch_repository=returning(REMOTE)),
            workspaces=SimpleNamespace(git=self.clone.unbound_git, get_clone=lambda _: self.clone),
            environment={},
            report=lambda _: None,
        )

        async def run_in_checkout(tester, *arguments, **options):
            return await self.run_in_checkout(tester, *arguments, **options)

        for module in (baselines, work_tests, merge_test, pin, revert):
            monkeypatch.setattr(module, "gather_surroundings", self.gather_surroundings)
        monkeypatch.setattr(SiblingFetcher, "fetch", self.fetch_siblings)
        monkeypatch.setattr(CommitTester, "_run", run_in_checkout)
        monkeypatch.setattr(CommitTester, "run_in_workspace", self.run_in_workspace)
        monkeypatch.setattr(StartFinder, "find_starts", self.find_starts)
        monkeypatch.setattr(check, "read_earlier_suite", self.read_earlier_suite)
        monkeypatch.setattr(check, "build_earlier_commit", self.build_earlier_commit)
        monkeypatch.setattr(work_check, "read_diff", returning({"a.py": None}))
        monkeypatch.setattr(workflows, "read_entries", returning({}))
        monkeypatch.setattr(env_examples, "list_ignored_env_files", returning([]))
        monkeypatch.setattr(Git, "take_lock", lambda *_: nullcontext())

    def configure(self, **profile):
        self.parts = replace(self.parts, profile=replace(self.parts.profile, **profile))

    def add_library(self):
        self.siblings.append(
            Sibling("core", self.clone, "merged", "acme/core", LIBRARY, is_unmerged=False, pull_numbers=())
        )

    async def git(self, *arguments):
        """Resolve the last argument, which is a revision."""
        return arguments[-1].removeprefix("built ").replace("^{tree}", "").replace(f"{ORIGIN_REF_PREFIX}main", "base")

    async def fetch_siblings(self, issues, *, only_merged=False):
        return [row if only_merged else replace(row, commit="unmerged") for row in self.siblings]

    async def gather_surroundings(self, parts, repository, remote, commit, siblings, *, with_unmerged_libraries=True):
        unmerged_libraries = [SimpleNamespace(sibling=row) for row in siblings if with_unmerged_libraries]
        rows = tuple(
            SimpleNamespace(id=2, commit=row.commit, stands_in_for=with_unmerged_libraries) for row in siblings
        )
        return SimpleNamespace(
            files=ProjectFiles(),
            siblings=siblings,
            unmerged_libraries=unmerged_libraries,
            served_copies=(),
            local_builds=(),
            commands_digest="commands",
            has_wrapper=False,
            list_sibling_commits=lambda: rows,
            list_test_conditions=lambda: rows,
            list_copies=list,
            find_unreadable_dependency=lambda _: "",
            describe_for_agent=list,
            add_to_launch_spec=lambda job: job,
        )

    async def run_in_checkout(self, tester, target, surroundings, commands, settled, *, is_alone):
        name = target.commit.removeprefix("built ")
        variants = [] if tester.with_caches else [f"{name} without caches"]
        variants += [f"{name} beside {row.commit}" for row in surroundings.siblings]
        variants += [f"{name} linked"] if surroundings.unmerged_libraries else []
        words = self.runs.get(next((key for key in variants if key in self.runs), name), "+a +b")
        if isinstance(words, Exception):
            raise words
        run = read_run(words if isinstance(words, str) else words[is_alone])
        return run if commands else replace(run, commands=())

    async def run_in_workspace(self, target, job):
        name = target.commit.removeprefix("built ")
        return read_run(self.runs.get(f"{name} in workspace") or self.runs[name])

    async def find_starts(self, commit):
        if isinstance(starts := self.starts[commit], Exception):
            raise starts
        return starts

    async def read_earlier_suite(self, git, before, commit, commands):
        if await self.build_earlier_commit(git, before, commit, None) in self.runs:
            return CHANGED_TEST
        return replace(CHANGED_TEST, changed_files=(), removed=("test_new.py",))

    async def build_earlier_commit(self, git, before, commit, suite):
        name = commit.removeprefix("built ")
        return f"{name} without new tests" if suite and suite.removed else f"{before} on {name}"


@pytest.fixture
def repository(tmp_path, monkeypatch):
    return ScriptedRepository(tmp_path, monkeypatch)
