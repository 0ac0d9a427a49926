"""Runs the check of the earlier tests on the last commits of a repository, and lists those that it flags.

It runs the repository's code without a sandbox.
"""

import argparse
import asyncio
import json
import shlex
from collections import Counter
from collections.abc import Sequence
from copy import replace
from dataclasses import asdict, dataclass
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

from benchmarks.commit_test import REPOSITORY, build_tester
from benchmarks.push_check import REPO, run_git
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.folder import Folder
from bot.runner.git.fresh_checkout import BaseCommit, CheckoutTarget
from bot.runner.github.remote import RemoteRepository
from bot.runner.libraries.surroundings import gather_surroundings
from bot.runner.testing.commit_tests import CommitTester
from bot.runner.testing.earlier_tests.check import EarlierTestsChecker, has_passed
from bot.runner.testing.results import SuiteRun
from bot.runner.testing.second_try import combine_tries
from bot.toolchains.project_command import place_in_root
from bot.toolchains.suites.conventions import RunReport


@dataclass(frozen=True, slots=True)
class CheckedCommit:
    """What the check says about one commit."""

    commit: str
    outcome: str
    changed_files: Sequence[str]
    failed_tests: Sequence[str]
    adds_no_test: bool


def main(arguments: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="python -m benchmarks earlier-tests", description=__doc__)
    parser.add_argument("repositories", nargs="+", type=Path, metavar="GIT_DIR")
    parser.add_argument("--commits", type=int, default=50, metavar="N", help="along first parents")
    parser.add_argument("--changing", default="*", metavar="PATHSPEC", help="only commits that change such a file")
    parser.add_argument("--setup", action="append", default=[], type=shlex.split, metavar="COMMAND")
    parser.add_argument("--test", action="append", required=True, type=shlex.split, metavar="COMMAND")
    parser.add_argument("--log", type=Path, help="the file to which the output of the tests is added")
    options = parser.parse_args(arguments)
    profile = AgentLaunchProfile(
        "bench", setup=place_in_root(*map(tuple, options.setup)), test=place_in_root(*map(tuple, options.test))
    )
    selection = ("--first-parent", "--min-parents=1", f"--max-count={options.commits}")
    for origin in options.repositories:
        commits = run_git(origin, "rev-list", *selection, "HEAD", "--", options.changing).split()
        rows = asyncio.run(_check_history(origin.resolve(), commits, profile, options.log))
        outcomes = Counter(row.outcome for row in rows)
        print(
            json.dumps({"repository": str(origin), "outcomes": outcomes, "commits": list(map(asdict, rows))}, indent=2)
        )
    return 0


async def _check_history(
    origin: Path, commits: Sequence[str], profile: AgentLaunchProfile, log: Path | None
) -> list[CheckedCommit]:
    branch = run_git(origin, "symbolic-ref", "--short", "HEAD")
    remote = RemoteRepository(id=REPO, clone_url=origin.as_uri(), default_branch=branch)
    with TemporaryDirectory(prefix="bench-") as name:
        tester = build_tester(Folder(Path(name)).create(), remote, profile)
        tester = replace(tester, log=log or tester.log)
        tip = await tester.parts.workspaces.get_clone(remote).fetch_tip(remote, branch)
        base = BaseCommit(REPOSITORY, remote, branch, tip)
        return [await _check_commit(tester, base, commit) for commit in commits]


async def _check_commit(tester: CommitTester, base: BaseCommit, commit: str) -> CheckedCommit:
    git = tester.parts.workspaces.get_clone(base.remote).git
    parent = (await git("rev-parse", f"{commit}^")).strip()
    checker = EarlierTestsChecker(
        git=git,
        commands=tester.parts.profile.test_commands_for(REPOSITORY),
        run_suite=partial(_run_suite, tester, base),
        try_again=partial(_try_again, tester, base),
        run_base=partial(_run_suite, tester, base, parent),
    )
    check = await checker.check(parent, commit, RunReport())
    # The runner would not have published such a commit.
    fails_own_tests = not has_passed(check) and not (await _run_suite(tester, base, commit)).has_passed
    return CheckedCommit(
        commit=commit,
        outcome="own_tests_fail" if fails_own_tests else check.outcome.name.lower(),
        changed_files=check.changed_files,
        failed_tests=check.failed_tests,
        adds_no_test=check.adds_no_test,
    )


async def _try_again(tester: CommitTester, base: BaseCommit, commit: str, first: SuiteRun) -> SuiteRun:
    return combine_tries(first, await _run_suite(tester, base, commit))


async def _run_suite(tester: CommitTester, base: BaseCommit, commit: str) -> SuiteRun:
    surroundings = await gather_surroundings(tester.parts, REPOSITORY, base.remote, commit, siblings=())
    return (await tester.run_unless_known(CheckoutTarget("test", "work", commit, base), surroundings)).run
