"""Tells for each repository whether its test commands let a harmless change pass, and stop a planted break.

It runs the repositories' code, without a sandbox unless a wrapper is given.
"""

import argparse
import asyncio
import json
import os
import shlex
from base64 import b64encode
from collections.abc import Sequence
from copy import replace
from dataclasses import asdict, dataclass
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

from benchmarks.commit_test import REPOSITORY, build_tester
from benchmarks.push_check import REPO, run_git
from bot.basics.vocabulary import RepoName
from bot.config.document import read_document
from bot.github.port import Call, GitHubAnswer
from bot.runner.agents.launch import format_command
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profile_keys import parse_repositories
from bot.runner.agents.usable_programs import is_program_usable
from bot.runner.folder import Folder
from bot.runner.git.diff import SUBMODULE_MODE, read_blob_contents
from bot.runner.git.fresh_checkout import BaseCommit, CheckoutTarget
from bot.runner.git.program import Git
from bot.runner.git.tree_entries import read_entries
from bot.runner.github.remote import RemoteRepository
from bot.runner.libraries.surroundings import gather_surroundings
from bot.runner.profiles.command_proposals import fetch_proposal
from bot.runner.testing.commit_tests import CommitTester
from bot.runner.testing.judging import CommitJudge, Judgement
from bot.runner.testing.wording import explain_failed_run
from bot.toolchains.proposals.selection import CommandList

_BASE, _HARMLESS, _BREAK = "base", "harmless", "break"
"""The branches of the scratch copy. The last two are named after their patches."""


@dataclass(frozen=True, slots=True)
class Trial:
    """What a repository's commands did with the two changes."""

    repository: str
    setup: Sequence[str]
    test: Sequence[str]
    is_guarded: bool = False
    cause: str = ""
    """Why the repository is not guarded, or what has stopped the break."""
    old_failures: int = 0
    """The number of tests that fail on the base too."""
    unchecked_commands: Sequence[str] = ()


@dataclass(frozen=True, slots=True)
class _LocalGitHub:
    """Answers the requests of a proposal from a clone. The repository has no pull requests."""

    git: Git
    commit: str

    async def send(self, call: Call) -> GitHubAnswer:
        if "/git/trees/" in call.path:
            tree = [
                {"path": path, "mode": mode, "type": "commit" if mode == SUBMODULE_MODE else "blob", "sha": object_id}
                for path, (mode, object_id) in (await read_entries(self.git, self.commit)).items()
            ]
            return GitHubAnswer(200, body={"tree": tree, "truncated": False})
        if "/git/blobs/" in call.path:
            blob = call.path.rpartition("/")[2]
            content = (await read_blob_contents(self.git, {blob}))[blob]
            body = {"encoding": "base64", "content": b64encode(content).decode(), "size": len(content)}
            return GitHubAnswer(200, body=body)
        return GitHubAnswer(200, body=[])


def main(arguments: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="python -m benchmarks real-repositories", description=__doc__)
    parser.add_argument("clones", nargs="+", type=Path, metavar="CLONE")
    parser.add_argument(
        "--patches", required=True, type=Path, metavar="FOLDER", help="has NAME/harmless.patch and NAME/break.patch"
    )
    parser.add_argument("--tests", type=Path, metavar="FILE", help="a tests.yml, in place of the table's proposals")
    parser.add_argument("--wrapper", type=shlex.split, default=[], metavar="COMMAND", help="as in a profile")
    parser.add_argument("--timeout", type=float, default=300, metavar="SECONDS", help="for each command")
    parser.add_argument("--logs", type=Path, metavar="FOLDER", help="where the output of the commands is kept")
    options = parser.parse_args(arguments)
    profile = AgentLaunchProfile("bench", wrapper=tuple(options.wrapper), timeout=options.timeout)
    given = _read_commands(options.tests) if options.tests else None
    clones = [clone.resolve() for clone in options.clones]
    for clone in clones:
        for patch in (_locate_patch(options.patches, clone, branch) for branch in (_HARMLESS, _BREAK)):
            if not patch.is_file():
                parser.error(f"{patch} is missing")
    if options.logs:
        options.logs.mkdir(parents=True, exist_ok=True)
    for clone in clones:
        commands = None if given is None else given.get(clone.name.casefold(), CommandList())
        with TemporaryDirectory(prefix="bench-") as name:
            origin = _copy_with_changes(clone, options.patches, Path(name, "origin"))
            remote = RemoteRepository(id=REPO, clone_url=origin.as_uri(), default_branch=_BASE)
            tester = build_tester(Folder(Path(name, "runner")).create(), remote, profile)
            if options.logs:
                tester = replace(tester, log=options.logs.resolve() / f"{clone.name}.log")
            trial = asyncio.run(_try_repository(clone.name, tester, remote, commands))
        print(json.dumps(asdict(trial)), flush=True)
    return 0


def _read_commands(file: Path) -> dict[str, CommandList]:
    """Read a tests.yml, by the names of the repositories without their owners."""
    return {
        name.partition("/")[2]: CommandList(steps.setup or (), steps.test or ())
        for name, steps in parse_repositories(read_document(file)).items()
    }


def _locate_patch(patches: Path, clone: Path, branch: str) -> Path:
    return patches.resolve() / clone.name / f"{branch}.patch"


def _copy_with_changes(clone: Path, patches: Path, copy: Path) -> Path:
    """Copy the files of the newest commit of ``clone``, and make a branch for each patch."""
    run_git(copy.parent, "init", "--quiet", f"--initial-branch={_BASE}", copy.name)
    run_git(copy, "fetch", "--quiet", "--depth=1", clone.as_uri())
    # A commit without parents, since nobody can fetch from a shallow repository without becoming shallow.
    base = run_git(copy, "commit-tree", "-m", _BASE, "FETCH_HEAD^{tree}")
    run_git(copy, "branch", _BASE, base)
    for branch in (_HARMLESS, _BREAK):
        run_git(copy, "read-tree", base)
        run_git(copy, "apply", "--cached", "--whitespace=nowarn", str(_locate_patch(patches, clone, branch)))
        run_git(
            copy, "branch", branch, run_git(copy, "commit-tree", "-m", branch, "-p", base, run_git(copy, "write-tree"))
        )
    return copy


async def _try_repository(
    name: str, tester: CommitTester, remote: RemoteRepository, commands: CommandList | None
) -> Trial:
    """Judge both changes as the runner does before a push. Without ``commands``, take those of the table."""
    clone = tester.parts.workspaces.get_clone(remote)
    base = BaseCommit(REPOSITORY, remote, _BASE, await clone.fetch_tip(remote, _BASE))
    if commands is None:
        github = _LocalGitHub(clone.git, base.commit)
        has_program = partial(is_program_usable, environment=os.environ)
        commands = (await fetch_proposal(github, RepoName(*REPOSITORY.split("/")), has_program, CommandList())).commands
    trial = Trial(name, setup=[*map(format_command, commands.setup)], test=[*map(format_command, commands.test)])
    if not commands.test:
        return replace(trial, cause="no test command")
    profile = replace(tester.parts.profile, setup=commands.setup, test=commands.test)
    tester = replace(tester, parts=replace(tester.parts, profile=profile))
    harmless = await _judge_branch(tester, base, _HARMLESS)
    trial = replace(
        trial, old_failures=len(harmless.comparison.old_failures), unchecked_commands=harmless.unchecked_commands
    )
    if not harmless.is_acceptable:
        return replace(trial, cause=f"the harmless change is stopped: {_explain_stop(harmless)}")
    broken = await _judge_branch(tester, base, _BREAK)
    if broken.is_acceptable:
        return replace(trial, cause="the break is published")
    return replace(trial, is_guarded=True, cause=_explain_stop(broken))


async def _judge_branch(tester: CommitTester, base: BaseCommit, branch: str) -> Judgement:
    commit = await tester.parts.workspaces.get_clone(base.remote).fetch_tip(base.remote, branch)
    surroundings = await gather_surroundings(tester.parts, REPOSITORY, base.remote, commit, siblings=())
    return await CommitJudge(tester, CheckoutTarget("test", branch, commit, base), surroundings).judge()


def _explain_stop(judgement: Judgement) -> str:
    if failures := judgement.comparison.new_failures:
        return "newly failing: " + ", ".join(failure.run.label for failure in failures)
    return f"nothing can be compared, since {explain_failed_run(judgement.run)}"
