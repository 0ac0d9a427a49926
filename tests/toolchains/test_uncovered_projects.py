"""Which of the projects that a commit changes no test command covers."""

import json
import shlex

import pytest

from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.suites.change import CommitFiles
from bot.toolchains.uncovered_projects import list_uncovered_folders


def package(test="vitest run", **more):
    return json.dumps({"scripts": {"test": test}, **more})


SHOP = {
    "package.json": package("node --test server.test.js"),
    "server.js": "",
    "server.test.js": "",
    "frontend/package.json": package(name="@shop/ui"),
    "frontend/src/app.js": "",
    "frontend/src/app.test.js": "",
    "backend/pyproject.toml": "",
    "backend/api.py": "",
    "backend/tests/test_api.py": "",
}
CODE = ("server.js", "frontend/src/app.js", "backend/api.py")


def list_uncovered(files, commands, changed):
    """List the uncovered folders. A command is a line such as ``npm test in web``."""
    lines = (command.partition(" in ") for command in commands)
    accepted = [ProjectCommand(tuple(shlex.split(line)), folder) for line, _, folder in lines]
    after = CommitFiles({*files}, {path: text.encode() for path, text in files.items()})
    return " ".join(list_uncovered_folders(accepted, after, changed))


@pytest.mark.parametrize(
    ("command", "files", "uncovered"),
    [
        ("npm test", {}, "backend frontend"),
        ("npm test in frontend", {}, ". backend"),
        ("npm --prefix frontend test", {}, ". backend"),
        ("npm --prefix frontend test", {"frontend/package.json": package("echo later")}, "backend frontend"),
        ("npm test", {"package.json": package("cd frontend && npm test")}, ". backend"),
        ("npm test", {"package.json": package("npm ci --prefix frontend && node server.js")}, "backend frontend"),
        ("npm test", {"package.json": package("echo frontend && jest server")}, "backend frontend"),
        ("npm test --workspaces", {"package.json": package(workspaces=["frontend"])}, ". backend"),
        ("npm test --workspaces", {"package.json": package(workspaces=["packages/*"])}, "backend frontend"),
        ("npm test -w other", {"package.json": package(workspaces=["*"])}, "backend frontend"),
        ("pnpm --filter @shop/ui test", {"pnpm-workspace.yaml": "packages:\n  - 'frontend'"}, ". backend"),
        ("node --test", {}, "backend"),
        ("node --test frontend/src/*.test.js", {}, ". backend"),
        ("npx jest", {}, "backend"),
        ("npx jest", {"jest.config.js": "module.exports = {roots: ['lib']}"}, "backend frontend"),
        ("npx prettier --check .", {}, "backend frontend"),
        ("python -m pytest", {}, ". frontend"),
        ("uv run pytest -q backend/tests/test_api.py::test_one", {}, ". frontend"),
        ("pytest --ignore=backend", {}, ". backend frontend"),
        ("pytest", {"pytest.ini": "[pytest]\ntestpaths = tests"}, ". backend frontend"),
        ("pytest tests", {"tests/test_all.py": "import os\nfrom backend import api"}, ". frontend"),
        ("python -m unittest discover -s backend", {}, ". frontend"),
        ("make test", {"Makefile": "test:\n\t$(MAKE) -C backend", "backend/Makefile": "all:\n\tpytest"}, ". frontend"),
        ("sh ci/test.sh", {"ci/test.sh": "cd $ROOT/frontend\nnpm test\ncd $ROOT/backend\npytest"}, "."),
        ("pwsh test.ps1", {"test.ps1": "Push-Location frontend; npm test; Pop-Location; npm test"}, "backend"),
        ("own-tool --all", {}, "backend frontend"),
        ("npm test", {"package.json": "{", "frontend/package.json": "[]"}, "backend frontend"),
    ],
)
def test_command_covers_only_the_projects_that_it_reaches(command, files, uncovered):
    assert list_uncovered(SHOP | files, [command], CODE) == uncovered


@pytest.mark.parametrize(
    ("changed", "uncovered"),
    [
        ("frontend/src/app.css", "frontend"),
        ("backend/requirements.txt", "backend"),
        ("admin/package.json", "admin"),
        ("frontend/README.md", ""),
        ("frontend/docs/shot.png", ""),
        ("frontend/.gitignore", ""),
        ("docs/requirements.txt", ""),
        ("tests/apps/small/package.json", ""),
        ("src/fixtures/package.json", ""),
    ],
)
def test_only_a_change_of_a_real_project_needs_cover(changed, uncovered):
    assert list_uncovered(SHOP | {changed: "{}"}, ["npm test"], [changed]) == uncovered


@pytest.mark.parametrize(("changed", "uncovered"), [("app.py", ""), ("data.csv", ""), ("app.ts", ".")])
def test_each_language_of_one_folder_needs_its_own_command(changed, uncovered):
    files = {"pyproject.toml": "", "package.json": package(), changed: ""}
    assert list_uncovered(files, ["pytest"], [changed]) == uncovered


@pytest.mark.parametrize(("changed", "uncovered"), [("compose.yml", ""), ("server.py", ".")])
def test_root_without_a_manifest_needs_cover_only_for_its_code(changed, uncovered):
    files = {"web/package.json": package(), changed: ""}
    assert list_uncovered(files, ["npm test in web"], [changed]) == uncovered
    assert list_uncovered(files, ["true"], [changed]) == ""


@pytest.mark.parametrize(
    ("command", "root", "part", "uncovered"),
    [
        ("cargo test", {"Cargo.toml": "[workspace]\nmembers = ['*']"}, "Cargo.toml", ""),
        ("cargo test", {"Cargo.toml": "[package]\n[workspace]\nmembers = ['*']"}, "Cargo.toml", "part"),
        ("cargo test --workspace", {"Cargo.toml": "[package]\n[workspace]\nmembers = ['*']"}, "Cargo.toml", ""),
        ("go test ./...", {"go.mod": ""}, "go.mod", "part"),
        ("go test ./... ./part/...", {"go.mod": ""}, "go.mod", ""),
        ("mvn verify", {"pom.xml": ""}, "pom.xml", ""),
        ("mvn verify", {"pom.xml": ""}, "package.json", "part"),
    ],
)
def test_build_covers_the_modules_that_it_takes_along(command, root, part, uncovered):
    assert list_uncovered(root | {f"part/{part}": ""}, [command], [f"part/{part}"]) == uncovered
