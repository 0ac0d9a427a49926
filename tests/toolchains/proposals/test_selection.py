"""Which of a repository's checks are proposed, in which folder and order, and with which set-up."""

import json

import pytest

from bot.toolchains.project_command import place_in_root
from bot.toolchains.proposals.selection import CommandList
from tests.toolchains.proposals.harness import list_setup, list_tests, propose, select, write_package

JEST = write_package({"test": "jest"})
PYTHON_TEST = "def test_nothing():\n    pass\n"
PYTHON = "uv run --no-project python"


@pytest.mark.parametrize(
    ("scripts", "expected"),
    [
        (
            {
                "lint": "eslint .",
                "format:check": "prettier -c .",
                "typecheck": "tsc",
                "test": "jest",
                "build": "rollup",
            },
            "build test typecheck lint format:check",
        ),
        ({"test:unit": "jest unit", "test:api": "jest api", "test:live": "jest live"}, "test:unit test:api"),
        ({"test:unit": "vitest run src", "test:coverage": "vitest run --coverage", "test": "vitest"}, "test"),
        (
            {
                "test": "mocha --reporter spec --bail test/",
                "test-cov": "istanbul cover node_modules/mocha/bin/_mocha --report lcovonly -- --reporter dot test/",
                "test-ci": "istanbul cover --print=none node_modules/mocha/bin/_mocha -- test/ && istanbul report lcov",
            },
            "test",
        ),
        ({"test": "jest tests/unit", "test:all": "jest"}, "test:all"),
        ({"test": "jest", "test:db": "jest --config db.json"}, "test test:db"),
        ({"test": "jest", "lint": "eslint .", "check": "npm run lint && npm test && knip"}, "test lint"),
        ({"test": "npm run test:a && npm run test:b", "test:a": "jest a", "test:b": "jest b"}, "test:a test:b"),
        ({"api-tests": "node api.js", "load-test": "node load.js", "latest": "node a.js"}, "api-tests"),
        ({"format": "swiftformat .", "fmt": "prettier --check ."}, "fmt"),
        ({"test": "jest", "check": "svelte-check"}, "test check"),
        ({"test": "node a.js", "build": "node a.js"}, "test"),
        ({"test": 'echo "Error: no test specified" && exit 1', "start": "node .", "lint": " "}, ""),
    ],
)
def test_each_check_among_the_scripts_is_proposed_once_and_after_the_build(scripts, expected):
    commands = propose({"package.json": write_package(scripts)})

    assert [command.words[-1] for command in commands.test] == expected.split()
    assert all(command.variables == (("CI", "true"),) for command in (*commands.setup, *commands.test))


def test_test_program_is_called_directly_if_its_script_watches_but_no_linter_is():
    tools = dict.fromkeys(("jest", "eslint", "typescript"), "*")
    package = write_package({"test": "jest --watch", "lint": "eslint --fix"}, devDependencies=tools)

    tests = list_tests({"package.json": package, "a.test.ts": "", "tsconfig.json": "", "eslint.config.js": ""})

    assert tests == ["npm exec --no -- jest"]


def test_projects_in_subfolders_get_commands_unless_they_are_examples_or_copies():
    others = ("examples/a", "tests/fixtures/b", "vendor/c", "node_modules/d", "app-template", ".opencode")
    texts = {f"{folder}/package.json": JEST for folder in ("mon appli", *others)}
    texts |= {"api/requirements.txt": "flask", "api/tests/test_a.py": PYTHON_TEST, "idle/package.json": "{}"}

    assert list_tests(texts) == ["npm test (in mon appli)", f"{PYTHON} -m pytest -q (in api)"]
    assert {command.folder for command in propose(texts).setup} == {"api", "mon appli"}


def test_subfolder_that_a_script_of_the_root_tests_gets_only_its_setup():
    root = write_package({"test": "cd web && npm test", "build": "npm --prefix web run build"})
    texts = {"package.json": root, "web/package.json": write_package({"test": "jest", "build": "tsc"})}

    assert list_tests(texts) == ["npm run build", "npm test"]
    assert [command.folder for command in propose(texts).setup] == ["", "web"]


def test_script_that_enters_a_subfolder_does_not_stand_for_the_roots_own():
    root = write_package({"test:web": "cd web && jest", "test:api": "jest"})

    assert list_tests({"package.json": root, "web/package.json": "{}"}) == ["npm run test:web", "npm run test:api"]


def test_workspace_is_installed_once_and_each_check_of_a_member_runs_once():
    root = write_package({"test": "npm test --workspaces", "lint": "npm run lint -w app"}, workspaces=["p/*"])
    scripts = {"test": "jest", "lint": "eslint .", "build": "tsc"}
    texts = {
        "package.json": root,
        "p/app/package.json": write_package(scripts, name="app", dependencies={"lib": "*"}),
        "p/lib/package.json": write_package(scripts, name="lib"),
    }

    assert list_setup(texts) == ["npm install --no-package-lock"]
    assert list_tests(texts) == [
        *("npm run build (in p/lib)", "npm run build (in p/app)"),
        *("npm test (in p/lib)", "npm test (in p/app)"),
        *("npm run lint", "npm run lint (in p/lib)"),
    ]


@pytest.mark.parametrize(
    ("texts", "expected"),
    [
        ({"Makefile": "lint:\r\n\t./style\r\ntest:\r\n\t./run\r\nclean:\r\n\trm a\r\n"}, "make test; make lint"),
        ({"Makefile": "\ufefftest:\n\t./run\n"}, "make test"),
        ({"Makefile": "coverage:\n\t./run\n", "docs/Makefile": "coverage:\n\tsphinx-build\n"}, "make coverage"),
        ({"justfile": "test *words:\n    ./run\nlint file:\n    ./style\n"}, "just test"),
        ({"Taskfile.yml": "tasks: {build: [cc a.c], lint: {internal: true, cmds: [./style]}}"}, "task build"),
        (
            {".pre-commit-config.yaml": "repos: [{repo: local, hooks: [{id: check-links, entry: ./links}]}]"},
            "pre-commit run --all-files check-links",
        ),
        ({"Makefile": "test:\n\tgo test -v ./...\n", "go.mod": "module a"}, "go test ./..."),
        (
            {"Cargo.toml": '[workspace]\nmembers = ["a"]\n[package]', "a/Cargo.toml": "", "rustfmt.toml": ""},
            "cargo test --workspace",
        ),
        ({"a.py": "", "pyproject.toml": "[tool.mypy]\n[tool.ruff.format]", "requirements-dev.txt": "black"}, ""),
        (
            {"test_a.py": PYTHON_TEST, "Makefile": "test:\n\tpytest -x\nlint:\n\truff check a\nformat:\n\tblack .\n"},
            f"{PYTHON} -m pytest -q",
        ),
        (
            {"test_a.py": PYTHON_TEST, "tool/pyproject.toml": '[project]\ndependencies = ["six"]'},
            f"{PYTHON} -m pytest -q",
        ),
        ({"test_a.py": PYTHON_TEST, "Makefile": "test:\n\tpython -m unittest\n"}, f"{PYTHON} -m pytest -q"),
        ({"test_a.py": PYTHON_TEST, "package.json": write_package({"test": "pytest"})}, f"{PYTHON} -m pytest -q"),
        ({"manage.py": "", "requirements.txt": "Django"}, f"{PYTHON} manage.py test --noinput"),
        (
            {"test_a.py": PYTHON_TEST, "api/requirements.txt": "flask", "api/test_b.py": PYTHON_TEST},
            f"{PYTHON} -m pytest -q --ignore=api; {PYTHON} -m pytest -q (in api)",
        ),
        ({"a.cpp": "", "a.h": "", "b.cpp": "", "test_a.py": PYTHON_TEST, "test_b.py": PYTHON_TEST}, ""),
        ({"test.py": PYTHON_TEST, "pytest.ini": "[pytest]\ntestpaths = test.py\n"}, f"{PYTHON} -m pytest -q"),
        ({"requirements.txt": "openai", "test_connection.py": "print(ask())\n"}, ""),
        ({"package.json": "{}", "bun.lock": "", "a.test.ts": ""}, "bun test"),
        ({"package.json": JEST, "bun.lockb": ""}, "bun run test"),
    ],
)
def test_checks_are_found_in_task_files_and_settings(texts, expected):
    assert "; ".join(list_tests(texts)) == expected


def test_member_of_a_bun_workspace_gets_bun_test_if_it_has_tests_but_no_script():
    texts = {"package.json": write_package({}, workspaces=["api", "cli", "rpc"]), "bun.lock": ""}
    texts |= {"rpc/package.json": write_package({"test": "bun test"}), "rpc/a.test.ts": ""}
    texts |= {"api/package.json": "{}", "api/tests/a.test.ts": "", "cli/package.json": "{}"}

    assert list_tests(texts) == ["bun run test (in rpc)", "bun test (in api)"]


def test_pester_runs_once_for_all_folders():
    texts = {"a/Makefile": "", "a/A.Tests.ps1": "", "tests/B.Tests.ps1": ""}

    (test,) = propose(texts, programs="powershell").test

    assert (test.words[0], test.words[-1].split()[0], test.folder) == ("powershell", "Invoke-Pester", "")


@pytest.mark.parametrize(("program", "needs_provider"), [("powershell", True), ("pwsh", False)])
def test_windows_powershell_gets_the_provider_for_which_it_would_ask_a_person(program, needs_provider):
    (setup,) = list_setup({"A.Tests.ps1": ""}, programs=program)

    assert ("Install-PackageProvider NuGet" in setup) == needs_provider


def write_npm_lock(root, **packages):
    return json.dumps({"packages": {"": root} | {f"node_modules/{name}": entry for name, entry in packages.items()}})


NEEDS_A = {"dependencies": {"a": "^1.0.0"}}
PNPM_LOCK = "lockfileVersion: '9.0'\nimporters: {.: {dependencies: {a: {specifier: ^1.0.0}}}}"
TOLERANT_NPM = "npm install --no-save --force"


@pytest.mark.parametrize(
    ("name", "lock", "expected"),
    [
        ("package-lock.json", write_npm_lock(NEEDS_A, a={}), "npm ci"),
        ("package-lock.json", write_npm_lock({}), TOLERANT_NPM),
        ("package-lock.json", write_npm_lock(NEEDS_A, a={"peerDependencies": {"b": "*"}}), TOLERANT_NPM),
        (
            "package-lock.json",
            write_npm_lock(NEEDS_A, a={"peerDependencies": {"b": "^17 || ^18"}}, b={"version": "19.0.0"}),
            TOLERANT_NPM,
        ),
        ("pnpm-lock.yaml", PNPM_LOCK, "pnpm install --frozen-lockfile"),
        ("pnpm-lock.yaml", PNPM_LOCK.replace("^1", "^0"), "pnpm install --no-lockfile"),
        ("yarn.lock", "# yarn lockfile v1", "yarn install --pure-lockfile --ignore-engines"),
        ("yarn.lock", '__metadata:\n"a@npm:^1.0.0":', "yarn install --immutable"),
        ("yarn.lock", "__metadata:", "yarn install --no-immutable"),
        ("bun.lock", "", "bun install --no-save"),
    ],
)
def test_node_project_is_installed_by_its_own_tool_even_with_an_outdated_lock_file(name, lock, expected):
    assert list_setup({"package.json": write_package({"test": "jest"}, **NEEDS_A), name: lock}) == [expected]


PROJECT = '[project]\nname = "shop"\nversion = "1"\n'
UV_LOCK = '[[package]]\nname = "shop"\nversion = "1"\nsource = {virtual = "."}\n'
POETRY = '[tool.poetry]\nname = "shop"\n[tool.poetry.group.dev.dependencies]\npytest = "*"\n'
VENV = "uv venv --allow-existing"


@pytest.mark.parametrize(
    ("texts", "expected"),
    [
        ({"pyproject.toml": PROJECT, "uv.lock": UV_LOCK}, "uv sync --locked"),
        ({"pyproject.toml": f'{PROJECT}dependencies = ["six"]', "uv.lock": UV_LOCK}, "uv sync"),
        ({"pyproject.toml": POETRY, "shop/__init__.py": ""}, "poetry install"),
        (
            {"pyproject.toml": f"{POETRY}[tool.ruff]", "poetry.lock": '[metadata]\ncontent-hash = "old"'},
            "poetry lock; poetry install --no-root",
        ),
        ({"pytest.ini": "addopts = --cov"}, f"{VENV}; uv pip install pytest pytest-cov"),
        ({"api/requirements.txt": "flask"}, f"{VENV}; uv pip install -r api/requirements.txt pytest"),
        ({"setup.py": "import django\ndjango.setup()"}, f"{VENV}; uv pip install pytest"),
        (
            {"pyproject.toml": f'{PROJECT}[build-system]\nbuild-backend = "hatchling.build"', "app/a.py": ""},
            f"{VENV}; uv pip install -r pyproject.toml pytest",
        ),
    ],
)
def test_python_setup_copes_with_outdated_locks_undeclared_tools_and_broken_packaging(texts, expected):
    assert "; ".join(list_setup(texts | {"tests/test_a.py": PYTHON_TEST})) == expected


def test_command_that_an_agent_runs_too_does_not_renew_an_outdated_lock_file():
    texts = {"pyproject.toml": f'{PROJECT}dependencies = ["six"]', "uv.lock": UV_LOCK}

    tests = list_tests(texts | {"test_a.py": PYTHON_TEST})

    assert [test.split()[:3] for test in tests] == [["uv", "run", "--frozen"]]


def test_only_what_the_accepted_commands_do_not_run_is_offered():
    scripts = {"test": "jest", "lint": "eslint .", "build": "tsc", "verify": "npm run lint && npm run test"}
    texts = {"package.json": write_package(scripts), "web/package.json": JEST}
    accepted = CommandList(place_in_root(("npm", "ci")), place_in_root(("npm", "run", "verify")))

    assert list_tests(texts, accepted=accepted) == ["npm run build", "npm test (in web)"]
    assert list_setup(texts, accepted=accepted) == ["npm install --no-package-lock (in web)"]
    assert propose(texts, accepted=propose(texts)) == CommandList()


def test_accepted_script_is_read_to_learn_what_it_runs():
    accepted = CommandList(test=place_in_root(("./ci.sh",)))

    assert propose({"package.json": JEST, "ci.sh": "npm test\n"}, accepted=accepted) == CommandList()


def test_task_is_not_proposed_without_the_python_packages_that_it_needs():
    texts = {"pyproject.toml": f'{POETRY}responses = "*"', "Makefile": "test:\n\tpytest\n", "test_a.py": PYTHON_TEST}

    selection = select(texts, programs="make uv")

    assert (selection.commands, selection.missing_programs) == (CommandList(), ("poetry",))


LINT_GROUP = f'{PROJECT}[dependency-groups]\nlint = ["ruff"]'
LOCKED_RUFF = f'{UV_LOCK}dev-dependencies.lint = [{{name = "ruff"}}]\n[[package]]\nname = "ruff"\nsource.registry = "a"'


@pytest.mark.parametrize(
    ("texts", "last_setup", "start"),
    [
        ({"requirements-dev.txt": "ruff==0.6"}, "uv pip install -r requirements-dev.txt pytest", "uv run --no-project"),
        ({"requirements-lint.txt": "ruff==0.6"}, "uv pip install -r requirements-lint.txt", "uv run --no-project"),
        ({"pyproject.toml": LINT_GROUP}, "uv pip install --group lint", "uv run --no-project"),
        ({"pyproject.toml": LINT_GROUP, "uv.lock": LOCKED_RUFF}, "uv sync", "uv run --frozen --group=lint"),
        ({"pyproject.toml": f'{POETRY}ruff = "0.6"'}, "poetry install --no-root", "poetry run"),
    ],
)
def test_linter_of_a_task_comes_from_the_list_that_the_project_has_it_in(texts, last_setup, start):
    texts = texts | {"Makefile": "lint:\n\truff check a\n"}

    assert (list_setup(texts)[-1], list_tests(texts)) == (last_setup, [f"{start} make lint"])


def test_branch_of_a_plan_adds_commands_but_keeps_the_setup_of_the_default_branch():
    plan = {"package.json": JEST, "package-lock.json": "{}", "api/go.mod": "module a"}

    assert list_tests({"README.md": ""}, plan) == ["npm test", "go test ./... (in api)"]
    assert list_setup({"package.json": "{}"}, plan) == ["npm install --no-package-lock", "go mod download (in api)"]


def test_program_that_a_project_needs_is_named_if_it_is_not_installed():
    selection = select({"package.json": JEST, "web/package.json": JEST, "web/yarn.lock": ""}, programs="npm")

    assert (len(selection.commands.test), selection.missing_programs) == (1, ("yarn",))


@pytest.mark.parametrize("text", ["", "[", "[1]", "{}", '{"scripts": [1], "tasks": {"test": 1}, "repos": [1]}', ": :"])
def test_malformed_files_raise_nothing(text):
    names = "package.json package-lock.json pyproject.toml poetry.lock Cargo.toml Cargo.lock Makefile justfile"

    propose(dict.fromkeys((*names.split(), "Taskfile.yml", ".pre-commit-config.yaml", "test_a.py"), text))
