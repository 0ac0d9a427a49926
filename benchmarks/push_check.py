"""``push-check``: the time of the runner's check before a push, by the size of the repository and of the diff."""

import asyncio
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, cast

from benchmarks.harness.report import Measures, Rows
from benchmarks.harness.size import Size
from bot.basics.vocabulary import Instant, IssueRef, RepoId, RepoName
from bot.lab.git_hosting.repositories import Repositories, plain_environment
from bot.lab.sandbox.model.git import Signature
from bot.lab.sandbox.model.tree import Entry
from bot.runner.git.check import PathProblem, PublishRules, check_changes
from bot.runner.git.diff import read_diff
from bot.runner.git.program import Git
from bot.runner.git.workspace import Workspace
from bot.runner.git.workspaces import WorkspaceStore
from bot.runner.github.pulls import PullRequestClient
from bot.runner.github.remote import RemoteRepository
from bot.text.secrets import SecretScanner

SECRET = "q7Zk2-key-of-the-model-9Xw4"
RULES = PublishRules(SecretScanner([SECRET]))
REPO = RepoId(1)
LINES = 60
MEASURES = ("check_ms", "collect_ms")


@dataclass(frozen=True, slots=True)
class LocalPulls:
    """Stands in for GitHub's API: the repository is a folder, and has no pull requests."""

    origin: RemoteRepository

    async def fetch_repository(self, _repo: RepoName) -> RemoteRepository:
        return self.origin

    async def find_branch_pull(self, _repo: RepoName, _branch: str) -> None:
        return None

    def token(self) -> str:
        return "unused"


@dataclass(frozen=True, slots=True)
class Case:
    name: str
    changed: range
    """The numbers of the files that get a new line."""
    base: str
    workspace: Workspace
    clone: Git
    checkout: Path
    """An ordinary clone, in which plain git gets the same changes."""


def run(size: Size) -> dict[str, Any]:
    rows = Rows()
    with TemporaryDirectory(prefix="bench-", dir=size.folder) as folder:
        names = asyncio.run(_measure_cases(Path(folder), size, rows))
    pairs = [(name, f"git, {name}") for name in names]
    pairs += [(names[1], names[0]), (names[2], names[1])]
    return {
        "name": "push-check",
        "ecos": rows.table(names),
        "floor": rows.table(f"git, {name}" for name in names),
        "peers": {},
        "ratios": {
            f"{measure.removesuffix('_ms')}: {row} to {other}": rows.ratio(row, other, measure)
            for measure in MEASURES
            for row, other in pairs
        },
    }


async def _measure_cases(folder: Path, size: Size, rows: Rows) -> list[str]:
    cases = [await _prepare_case(folder / f"{changed}-{files}", changed, files) for changed, files in size.diffs]
    for repetition in range(size.repetitions):
        for case in cases:
            rows.add(case.name, await _measure_ecos(case, repetition))
            rows.add(f"git, {case.name}", _measure_git(case, repetition))
    return [case.name for case in cases]


async def _prepare_case(folder: Path, changed: int, files: int) -> Case:
    origin = Repositories(folder)
    origin.create(REPO, "main")
    contents = {_name_file(number): Entry(_invent_source(number)) for number in range(files)}
    base = origin.commit(REPO, None, contents, Signature("ann", Instant(0), "Begin"))
    origin.set_branches(REPO, {"main": base})
    remote = RemoteRepository(id=REPO, clone_url=origin.path(REPO).as_uri(), default_branch="main")
    workspaces = WorkspaceStore(folder / "runner", cast("PullRequestClient", LocalPulls(remote)), plain_environment())
    workspace = await workspaces.open_for_issue(IssueRef(RepoName("acme", "api"), 1), "Edit", rules=RULES)
    await workspace.prepare()
    run_git(folder, "clone", "--quiet", str(origin.path(REPO)), "checkout")
    return Case(
        name=f"{changed} of {files} files",
        changed=range(0, files, files // changed),
        base=base,
        workspace=workspace,
        clone=workspaces.get_clone(remote).git,
        checkout=folder / "checkout",
    )


async def _measure_ecos(case: Case, repetition: int) -> Measures:
    measures: Measures = {}
    _edit_files(case.workspace.path, case.changed, repetition)
    with _record_time(measures, "collect_ms"):
        changes = await case.workspace.collect_changes()
    with _record_time(measures, "check_ms"):
        diff = await read_diff(case.clone, case.base, changes.commit)
        findings = await check_changes(case.clone, {case.base: diff}, {}, RULES)
    expected = {_name_file(case.changed[-1]): PathProblem.SECRET}
    if not (findings == changes.problems == expected and len(diff) == len(case.changed)):
        raise SystemExit(f"the check found {findings} in {len(diff)} files")
    return measures


def _measure_git(case: Case, repetition: int) -> Measures:
    measures: Measures = {}
    _edit_files(case.checkout, case.changed, repetition)
    with _record_time(measures, "collect_ms"):
        run_git(case.checkout, "add", "--all")
        run_git(case.checkout, "commit", "--quiet", "--message=Edit")
    with _record_time(measures, "check_ms"):
        run_git(case.checkout, "diff", case.base, "HEAD")
    return measures


@contextmanager
def _record_time(measures: Measures, name: str) -> Iterator[None]:
    began = time.perf_counter()
    yield
    measures[name] = 1000 * (time.perf_counter() - began)


def _name_file(number: int) -> str:
    return f"package{number // 1000}/part{number // 50}/module{number}.py"


def _invent_source(number: int) -> bytes:
    return "".join(f"value_{line} = compute({number}, {line})\n" for line in range(LINES)).encode()


def _edit_files(folder: Path, numbers: range, repetition: int) -> None:
    """Add a line to each file. The last one gets a secret, which the check must find."""
    for number in numbers:
        line = f"# {repetition} {SECRET if number == numbers[-1] else 'edited'}\n"
        (folder / _name_file(number)).write_bytes(_invent_source(number) + line.encode())


def run_git(folder: Path, *arguments: str) -> str:
    settings = ("-c", "user.name=Ann", "-c", "user.email=ann@example.org", "-c", "gc.auto=0")
    command = ["git", *settings, *arguments]
    return subprocess.check_output(command, cwd=folder, env=plain_environment(), text=True).strip()
