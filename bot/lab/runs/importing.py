"""Small Python modules that import those of their issue's blockers, across repositories, and a way to test them."""

import subprocess
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path
from tempfile import TemporaryDirectory

from bot.basics.vocabulary import RepoId
from bot.lab.audit.teamwork import ref_named
from bot.lab.runs.lab import Lab
from bot.lab.runs.plan import blockers_of
from bot.lab.runs.submodules import read_fresh_clone, read_pins
from bot.lab.sandbox.model.commits import tip

_RUN_TESTS = "import glob, runpy; [runpy.run_path(file) for file in glob.glob('test_*.py')]"
TEST_COMMAND = (sys.executable, "-B", "-E", "-S", "-c", _RUN_TESTS)


def name_module(lab: Lab, issue: str) -> str:
    return lab.issue(issue).title.lower().replace(" ", "_")


def write_code(lab: Lab, issue: str) -> dict[str, str]:
    """Return the module of an issue and its test, by path.

    The module finds another repository in the submodule of that name if there is one, and else in ``../NAME``.
    """
    blockers = blockers_of(lab, issue)
    module = name_module(lab, issue)
    imports = [name_module(lab, blocker) for blocker in blockers]
    repo = lab.issue(issue).at.repo
    pins = read_pins(lab, repo, tip(lab.stage.world.store, repo))
    libraries = _list_needed_repositories(lab, issue) - {ref_named(issue).repo.name}
    folders = [name if name in pins else f"../{name}" for name in sorted(libraries)]
    lines = ["import sys", ""] if folders else []
    lines += (f'sys.path.append("{folder}")' for folder in folders)
    lines += (f"import {name}" for name in imports)
    lines.append(f'FEATURES = {{"{module}"}}')
    lines += (f"FEATURES |= {name}.FEATURES" for name in imports)
    test = f"import {module}\n\nassert {module}.FEATURES.issuperset({[module, *imports]})\n"
    return {f"{module}.py": "\n".join(lines) + "\n", f"test_{module}.py": test}


def _list_needed_repositories(lab: Lab, issue: str) -> set[str]:
    """List the names of the repositories of ``issue``, of its blockers, and of theirs in turn."""
    names = {ref_named(issue).repo.name}
    for blocker in blockers_of(lab, issue):
        names |= _list_needed_repositories(lab, blocker)
    return names


def run_tests(
    lab: Lab, repo: RepoId, commits: Mapping[RepoId, str], command: Sequence[str] = TEST_COMMAND
) -> list[str]:
    """Check out ``commits`` side by side, and run the tests of ``repo``. Return the error, if there is one.

    A repository with submodules is checked out alone, so that it has only the commits that it pins.
    """
    repositories = lab.stage.world.store.repositories
    if read_pins(lab, repo, commits[repo]):
        commits = {repo: commits[repo]}
    with TemporaryDirectory(dir=lab.folder) as folder:
        for sibling, commit in commits.items():
            for name, content in read_fresh_clone(lab, sibling, commit).items():
                file = Path(folder, repositories[sibling].name, name)
                file.parent.mkdir(parents=True, exist_ok=True)
                file.write_bytes(content)
        checkout = Path(folder, repositories[repo].name)
        ended = subprocess.run(  # noqa: S603
            command, cwd=checkout, capture_output=True, encoding="utf-8", errors="replace", check=False
        )
    if ended.returncode == 0:
        return []
    return ended.stderr.splitlines()[-1:] or [f"exit code {ended.returncode}"]
