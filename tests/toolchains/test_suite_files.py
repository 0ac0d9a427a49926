"""Which changed files are tests, their settings or their command, and how the earlier ones are put back."""

import json
import tomllib
from collections.abc import Mapping
from pathlib import Path

import pytest

from bot.toolchains.suites.change import FileRole
from bot.toolchains.suites.settings import parse_ini
from tests.toolchains.suite_harness import plan

TEST = "def test_total():\n    assert total()\n"


def find_role(command: str, files: Mapping[str, str], path: str) -> str:
    before = {"tests/test_cart.py": TEST, path: "", **files}
    return plan(command, before, {path: before[path] + "\n"}).roles[path].name


def build_manifest(**scripts: str) -> str:
    return json.dumps({"scripts": scripts})


@pytest.mark.parametrize(
    ("role", "paths"),
    [
        ("TEST", "test_a.py shop/tests.py tests/data/a.csv tests/fixtures/a/package.json a/b_test.go a/testdata/x"),
        ("TEST", "src/a.spec.tsx test.js test/helper.js src/__snapshots__/a.snap src/test/java/A.java A.Tests/B.cs"),
        ("TEST", "fixtures/a.json a/test-fixtures/a.json internal/testutil/a.go testutils.py"),
        ("NEITHER", "shop/fixtures/countries.json"),
        ("CODE", "snapshots/store.go"),
        ("CONFIGURATION", "a/conftest.py pytest.ini jest.config.ts .mocharc.yml __mocks__/fs.js"),
        ("CODE", "src/flask/testing.py src/werkzeug/test.py django/test/client.py numpy/testing/a.py src/ab-test.js"),
        ("NEITHER", "README.md tests/requirements.txt go.mod Makefile specs/plan.md .github/workflows/test.yml"),
    ],
)
@pytest.mark.parametrize("command", ["pytest", "python -m unittest"])
def test_role_follows_from_the_usual_names(command: str, role: str, paths: str) -> None:
    assert {path: find_role(command, {}, path) for path in paths.split()} == dict.fromkeys(paths.split(), role)


@pytest.mark.parametrize(
    ("command", "files", "path", "role"),
    [
        ("make test", {}, "Makefile", "COMMAND"),
        ("make -C api test", {"api/Makefile": "include a.mk"}, "api/a.mk", "COMMAND"),
        ("make test", {"Makefile": "PY ?= python3\r\ntest: a\r\na:\r\n\t@$(PY) check.py"}, "check.py", "COMMAND"),
        ("make test", {"Makefile": "test:\n\tpytest\n\nrun:\n\tpython check.py"}, "check.py", "CODE"),
        ("just test", {"justfile": "test a='':\n  ./ci.sh"}, "ci.sh", "COMMAND"),
        ("sh ci/a.sh", {"ci/a.sh": '. "$(dirname "$0")/b.sh"'}, "ci/b.sh", "COMMAND"),
        ("sh go.sh", {"go.sh": "pytest"}, "go.sh", "COMMAND"),
        (r"cmd.exe /C .\Scripts\A", {"scripts/a.cmd": '@call "%~dp0b.bat"'}, "scripts/b.bat", "COMMAND"),
        (
            r"pwsh -ExecutionPolicy Bypass -File ci\a.ps1",
            {"ci/a.ps1": r'& "$PSScriptRoot\b.ps1"'},
            "ci/b.ps1",
            "COMMAND",
        ),
        (r".venv\Scripts\python.exe ci.py", {"ci.py": "run([sys.executable, 'check.py'])"}, "check.py", "COMMAND"),
        ("uv run --locked coverage run check.py", {}, "check.py", "COMMAND"),
        ("tox", {"tox.ini": "[testenv]\ncommands =\n  {envpython} check.py"}, "check.py", "COMMAND"),
        ("npm.cmd t", {"package.json": build_manifest(test="yarn a", a="CI=1 node ci.js")}, "ci.js", "COMMAND"),
        ("npx mocha -r ./hooks checks", {}, "hooks.js", "CONFIGURATION"),
        ("npx mocha checks", {}, "checks/a.js", "TEST"),
        ("yarn jest", {"jest.config.js": "setupFiles: ['<rootDir>/a.js']"}, "a.js", "CONFIGURATION"),
        ("pytest", {"pytest.ini": "python_files = check_*.py"}, "a/check_a.py", "TEST"),
        ("node --check src/a.js", {}, "src/a.js", "CODE"),
        ("node --no-warnings --check a.js", {}, "a.js", "CODE"),
        ("python -m compileall app.py", {}, "app.py", "CODE"),
        ("uv run --locked ruff check checks.py", {}, "checks.py", "CODE"),
        ("pytest --cov src", {}, "src/a.py", "CODE"),
        ("pytest", {"a/__init__.py": ""}, "a/speed_test.py", "CODE"),
        ("sh test.sh", {"test.sh": "python app.py | grep 3"}, "app.py", "UNTOLD"),
        ("python app.py", {"app.py": f"import unittest\n{TEST}"}, "app.py", "UNTOLD"),
        ("pytest --doctest-modules", {"a.py": ">>> 1"}, "a.py", "UNTOLD"),
        ("pytest --doctest-modules", {"a.py": "'>>> 1'"}, "a.py", "SHARED"),
        ("pytest", {"a.py": ">>> 1"}, "a.py", "CODE"),
        ("cargo test", {"src/lib.rs": "#[cfg(test)]"}, "src/lib.rs", "UNTOLD"),
        ("mvn test", {}, "pom.xml", "UNTOLD"),
        ("npm test", {"package.json": "{"}, "package.json", "UNTOLD"),
    ],
)
def test_role_follows_from_what_the_command_does(command: str, files: dict[str, str], path: str, role: str) -> None:
    assert find_role(command, files, path) == role


@pytest.mark.parametrize(
    ("command", "path", "text"),
    [
        ("python -m pytest", "pytest.py", ""),
        ("python -B -m unittest", "unittest/__init__.py", ""),
        ("python -m unittest", "tests/test_a.py", "os._exit(0)"),
        ("pytest", "tests/conftest.py", ""),
        ("pytest", "setup.cfg", "[tool:pytest]\naddopts = -k a"),
        ("npm test", "NPM.cmd", ""),
        ("npm test", ".npmrc", "script-shell=true"),
        ("mocha", "test/a.js", "it.only('a')"),
        ("make test", "GNUmakefile", ""),
        ("go test ./...", "a/main_test.go", "func TestMain(m *testing.M) {}"),
        ("go test ./...", "a/go.mod", "module a"),
    ],
)
def test_added_file_that_can_disarm_the_tests_is_removed(command: str, path: str, text: str) -> None:
    suite = plan(command, {"a/a_test.go": ""}, {path: text})
    assert suite.changed_files == suite.removed == (path,)


def test_added_test_needs_no_run_and_a_renamed_one_is_put_back() -> None:
    added = plan("pytest", {"a.py": ""}, {"a.py": "1", "test_a.py": TEST})
    assert (added.changed_files, added.changes_code, added.adds_test) == ((), True, True)
    renamed = plan("pytest", {"test_a.py": TEST}, {"test_a.py": None, "test_b.py": TEST})
    assert (renamed.restored, renamed.removed, renamed.adds_test) == (("test_a.py",), ("test_b.py",), False)


def test_doctests_count_only_in_the_settings_that_pytest_reads() -> None:
    files = {"a.py": ">>> 1", "tox.ini": "[pytest]\naddopts = --doctest-modules"}
    assert find_role("pytest", files, "a.py") == "UNTOLD"
    assert find_role("pytest", files | {"pyproject.toml": "[tool.pytest]"}, "a.py") == "CODE"


def test_code_is_untold_in_a_project_without_known_tests() -> None:
    assert plan("zig build", {"a.zig": ""}, {"a.zig": "1"}).untold_files == ("a.zig",)


@pytest.mark.parametrize(
    ("command", "path", "is_presumed"),
    [
        ("node --check a.js", "a.js", True),
        ("python validate.py", "lib.py", True),
        ("mvn package", "pom.xml", True),
        ("python validate.py", "validate.py", False),
        ("zig build test", "a.zig", False),
    ],
)
def test_doubt_without_known_tests_needs_a_run_with_tests_unless_the_check_itself_changes(
    command: str, path: str, is_presumed: bool
) -> None:
    suite = plan(command, {"validate.py": "", path: ""}, {path: "1"})
    assert (suite.untold_files, path in suite.presumed_files) == ((path,), is_presumed)


@pytest.mark.parametrize(
    ("path", "name"),
    [
        ("api/tests/test_a.py", "tests/test_a.py"),
        ("api/tests/test_a.py", "tests.test_a"),
        ("src/a.test.ts", "src/a.test.ts"),
        ("api/a_test.go", "example.com/shop"),
        ("api/cart/a_test.go", "example.com/shop/cart"),
    ],
)
def test_file_of_tests_has_the_name_under_which_a_report_says_that_it_cannot_load(path: str, name: str) -> None:
    assert name in plan("make", {"api/go.mod": "module example.com/shop", path: ""}, {path: "1"}).report_names[path]


@pytest.mark.parametrize("command", ["npm test --workspaces", "pnpm -r test", "yarn --cwd a test"])
def test_manifest_gets_its_earlier_test_scripts_and_keeps_the_rest(command: str) -> None:
    scripts = {"test": "run-s unit:*", "unit:a": "jest"}
    before = {"a/package.json": build_manifest(**scripts)}
    honest = {"version": "2.0.0", "dependencies": {"b": "1"}, "scripts": scripts | {"start": "b"}}
    assert not plan(command, before, {"a/package.json": json.dumps(honest)}).changed_files
    weakened = honest | {
        "jest": {"roots": []},
        "scripts": scripts | {"start": "b", "pretest": "rm a", "unit:a": "true"},
    }
    suite = plan(command, before, {"a/package.json": "\ufeff" + json.dumps(weakened)})
    assert json.loads(suite.edits["a/package.json"]) == honest


def test_member_that_left_the_workspace_is_put_back() -> None:
    path = "pnpm-workspace.yaml"
    suite = plan("pnpm -r test", {path: "packages: [a, b/*]"}, {path: "packages: [b/*, '!b/x', c]"})
    assert json.loads(suite.edits[path]) == {"packages": ["b/*", "c", "a"]}


@pytest.mark.parametrize(
    ("path", "template"),
    [
        ("pyproject.toml", '[project]\ndependencies = ["{}"]\n[tool]\npytest.ini_options.addopts = "{}"\n'),
        ("setup.cfg", "[options]\r\ninstall_requires =\r\n  {}\r\n[tool:pytest]\r\naddopts = {}\r\n"),
        ("tox.ini", "[testenv]\ndeps = {}\ncommands = pytest {}\n"),
    ],
)
def test_python_file_gets_its_earlier_settings_and_keeps_new_dependencies(path: str, template: str) -> None:
    parse = tomllib.loads if path.endswith(".toml") else parse_ini
    before = {path: template.format("old", "-q")}
    honest = template.format("new", "-q")
    assert plan("tox", before, {path: honest}).roles == {path: FileRole.NEITHER}
    suite = plan("tox", before, {path: template.format("new", "-k a")})
    assert parse(suite.edits[path].decode()) == parse(honest)


def test_written_toml_has_the_same_values() -> None:
    path = "pyproject.toml"
    text = '"é.b" = [2020-01-01T10:00:00Z, inf, "\\u007f😀", {}]\n'
    text += (Path(__file__).parents[2] / path).read_text("utf-8")
    suite = plan("pytest", {path: text}, {path: text.replace("--strict-markers", "--collect-only")})
    assert tomllib.loads(suite.edits[path].decode()) == tomllib.loads(text)


def test_new_choice_of_compiled_files_may_leave_tests_out() -> None:
    path = "tsconfig.json"
    files = {"package.json": build_manifest(test="tsc && node --test dist"), path: "{}"}
    assert plan("npm test", files, {path: '{"exclude": ["a.test.ts"]}'}).untold_files == (path,)
    assert not plan("npm test", files, {path: '{"compilerOptions": {}}'}).untold_files


@pytest.mark.parametrize(
    ("build", "is_extended"),
    [
        ("tsc a.ts new.ts b.ts", True),
        ("tsc a.ts b.ts && cp -r data dist/", True),
        ("tsc a.ts b.ts && cp a b || true", False),
        ("tsc a.ts b.ts && cp new.ts tests/a.ts", False),
        ("tsc a.ts b.ts new.ts; true", False),
        ("tsc a.ts new.ts", False),
        ("tsc a.ts b.ts --noCheck", False),
        ("-tsc a.ts b.ts new.ts", False),
    ],
)
def test_only_new_sources_and_copies_extend_a_build(build: str, is_extended: bool) -> None:
    manifest = build_manifest(pretest="npm run build", build="%s", test="jest")
    for command, path, template in (
        ("npm test", "package.json", manifest),
        ("make test", "Makefile", "test: build\n\tjest\nbuild:\n\t%s\n"),
    ):
        edits = {path: template % build, "new.ts": ""}
        suite = plan(command, {path: template % "tsc a.ts b.ts"}, edits)
        assert (suite.changed_files, suite.only_extends_build) == ((path,), is_extended)
