"""What tox, nox, Hatch and pre-commit state decides how tests and linters are run."""

import pytest

from bot.cli.agents.run_tests import confirm_test_proposals
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.profiles.proposed_tests import ProposedTests, describe_selection, describe_unrun_tests
from bot.toolchains.project_command import place_in_root
from bot.toolchains.proposals.selection import CommandList
from tests.toolchains.proposals.harness import list_setup, list_tests, propose, select, write_package

TEST = "def test_nothing():\n    pass\n"
PROJECT = '[project]\nname = "shop"\nversion = "1"\n[dependency-groups]\nqa = ["pytest"]\n'
SHOP = {"pyproject.toml": PROJECT, "src/shop.py": "", "tests/test_shop.py": TEST, "needs.txt": ""}
PYTHON = "uv run --no-project python -m "
FACTORS = """\
[tox]
envlist = py{39,311}-{old,new}, lint
[base]
deps = six >= 1  # for the till
[testenv]
deps =
    {[base]deps}
    -r{toxinidir}/needs.txt
    py39: backport
    !py39: pytest<9
commands = coverage run -m pytest --basetemp {envtmpdir} --cov shop \\
    --doctest-modules {posargs:src tests}
"""
TOML = """\
[env_run_base]
dependency_groups = ["qa"]
commands = [["pytest", "--junitxml", "a.xml", {replace = "posargs", default = ["tests"], extend = true}]]
"""
NOX = """\
import nox
PLACES = ["src", "tests"]
@nox.session(python=["3.12"])
def tests(session):
    session.install("-e", ".[fast]", *nox.project.dependency_groups(PROJECT, "qa"))
    session.run("pytest", *(session.posargs or PLACES))
"""
HATCH = '[envs.default]\ndependencies = ["pytest", "six"]\nscripts.test = "pytest {args:tests}"'


def write_hooks(*hooks, source="https://example.org/hooks"):
    return {".pre-commit-config.yaml": f"repos: [{{repo: '{source}', rev: v1, hooks: [{', '.join(hooks)}]}}]"}


def write_session(name, call):
    return {"noxfile.py": f"import nox\n@nox.session\ndef {name}(session):\n    session.run({call})\n"}


@pytest.mark.parametrize(
    ("texts", "installed", "started"),
    [
        ({"tox.ini": FACTORS}, "-r needs.txt -e . six>=1 pytest<9 pytest-cov", "pytest -q --doctest-modules src tests"),
        (
            {"tox.ini": "[testenv:py{310-312}]\nextras = a,b\ncommands = py.test tests"},
            "-e .[a,b] pytest",
            "pytest -q tests",
        ),
        (
            {"tox.ini": "[testenv]\nchangedir = tests\ncommands = pytest []"},
            "-e . --group qa pytest",
            "pytest -q tests",
        ),
        ({"tox.ini": "[testenv]\ncommands = {envpython} -m unittest"}, "-e . --group qa", "unittest discover"),
        ({"tox.ini": "[testenv:py312-bench]\ncommands = pytest bench"}, "-e . --group qa pytest", "pytest -q"),
        ({"tox.toml": TOML}, "-e . --group qa pytest", "pytest -q tests"),
        (
            {"pyproject.toml": PROJECT + TOML.replace("[env", "[tool.tox.env")},
            "-e . --group qa pytest",
            "pytest -q tests",
        ),
        ({"noxfile.py": NOX}, "-e .[fast] --group qa pytest", "pytest -q src tests"),
        ({"hatch.toml": HATCH}, "-e . pytest six", "pytest -q tests"),
    ],
)
def test_tests_run_in_the_venv_with_the_stated_packages_and_arguments(texts, installed, started):
    commands = propose(SHOP | texts)

    assert " ".join(commands.setup[-1].words) == f"uv pip install {installed}"
    assert [" ".join(command.words) for command in commands.test] == [PYTHON + started]


def test_tests_get_the_stated_variables_apart_from_those_of_the_tool():
    tox = "[testenv]\ncommands = pytest\nsetenv =\n TZ = {env:TZ:UTC}\n A = {envtmpdir}\n PIP_USER = 1\n GH_TOKEN = a"

    (test,) = propose(SHOP | {"tox.ini": tox}).test

    assert test.variables == (("TZ", "UTC"), ("CI", "true"))


def test_locked_project_installs_the_stated_group_and_adds_only_packages_that_it_does_not_lock():
    lock = '[[package]]\nname = "shop"\nsource.editable = "."\ndev-dependencies = {qa = [{name = "pytest"}], db = []}\n'
    lock += '[[package]]\nname = "pytest"\nsource.registry = "a"'
    tox = "[testenv]\ndependency_groups = db\ndeps =\n pytest\n six\ncommands = pytest"
    texts = SHOP | {"uv.lock": lock, "tox.ini": tox, "pyproject.toml": f"{PROJECT}db = []"}

    assert list_setup(texts) == ["uv sync --group=qa --group=db"]
    assert list_tests(texts) == ["uv run --frozen --with six python -m pytest -q"]


def test_tests_of_a_submodule_are_ignored():
    assert list_tests(SHOP, submodules=["lib"]) == [f"{PYTHON}pytest -q --ignore=lib"]


@pytest.mark.parametrize(
    ("texts", "expected"),
    [
        ({"tox.ini": "[testenv:typing]\ncommands = mypy\n[testenv:fix]\ncommands = black ."}, "tox -e typing"),
        ({"tox.toml": 'env.lint.commands = [["ruff", "check"]]'}, "tox -e lint"),
        ({"tox.ini": "[testenv]\ncommands =\n lint: flake8\n fix: black .\n[tox]\nenvlist = lint,fix"}, "tox -e lint"),
        ({"tox.ini": "[testenv:lint]\ncommands = black ."}, ""),
        ({"tox.ini": "[testenv:lint]\ncommands = pre-commit run --hook-stage manual -a"}, ""),
        ({"tox.ini": "[testenv:lint]\ncommands = flake8\ncommands_post = git push"}, ""),
        (write_session("lint", "'black', '--check', '.'"), "nox -s lint"),
        (write_session("lint", "'prek', 'run', '--all-files'"), ""),
        (write_session("lint", "find_program()"), ""),
        (
            write_hooks("{id: ruff}", "{id: ruff-format}", "{id: black}", "{id: lint-a}"),
            "pre-commit run --all-files ruff",
        ),
        (write_hooks("{id: ruff, args: [--fix]}", "{id: mypy, stages: [manual]}"), ""),
        (write_hooks("{id: ruff}") | {"ruff.toml": "fix = true"}, ""),
        (write_hooks("{id: mypy, entry: mypy, language: system}", source="local"), ""),
    ],
)
def test_linter_is_started_by_its_own_runner_unless_it_may_rewrite_files(texts, expected):
    assert "; ".join(list_tests(texts, programs="tox nox pre-commit")) == expected


@pytest.mark.parametrize(
    ("texts", "programs", "expected"),
    [
        ({}, "uv uvx", "uvx tox -e typing"),
        ({}, "uv uvx tox", "tox -e typing"),
        ({"requirements-dev.txt": "tox==4.1"}, "uv uvx tox", "uv run --no-project tox -e typing"),
        ({"tox.toml": 'runner = "uv-venv-lock-runner"'}, "uv uvx tox", "uvx --with tox-uv tox -e typing"),
    ],
)
def test_runner_comes_from_the_project_or_the_path_or_uvx(texts, programs, expected):
    assert list_tests(texts | {"tox.ini": "[testenv:typing]\ncommands = mypy"}, programs=programs) == [expected]


def test_runner_that_cannot_be_had_is_named():
    assert select(write_hooks("{id: mypy}"), programs="python").missing_programs == ("pre-commit",)


def test_task_that_runs_the_tests_through_tox_does_not_replace_those_in_the_venv():
    tox = "[testenv]\ncommands = pytest\n[testenv:docs]\ncommands = sphinx-build docs out"

    assert list_tests(SHOP | {"tox.ini": tox, "Makefile": "test:\n\ttox\n"}) == [f"{PYTHON}pytest -q"]


@pytest.mark.parametrize("text", ["[", "[testenv]\ncommands = {[testenv]commands} {[testenv]commands} '", "env = 1"])
def test_malformed_settings_leave_the_plain_call_of_pytest(text):
    texts = SHOP | dict.fromkeys(("tox.ini", "tox.toml", "noxfile.py", "hatch.toml"), text)

    assert list_tests(texts) == [f"{PYTHON}pytest -q"]


@pytest.mark.parametrize(
    ("texts", "expected"),
    [
        ({"tools/test_a.py": TEST}, ()),
        ({"tools/test_a.py": TEST, "pytest.ini": "[pytest]\ntestpaths = tests"}, ("tools/test_a.py",)),
        ({"tools/test_a.py": TEST, "tox.ini": "[testenv]\ncommands = pytest tests"}, ("tools/test_a.py",)),
        ({"A.Tests.ps1": "", "a.bats": "", "node_modules/a/a.test.js": ""}, ("A.Tests.ps1", "a.bats")),
        ({"package.json": write_package({"build": "rollup"}), "a.test.js": ""}, ("a.test.js",)),
        ({"package.json": write_package({"test": "ava"}), "a.test.js": ""}, ()),
        ({"package.json": write_package({"test": "jest a"}), "a/a.test.js": "", "b.test.js": ""}, ("b.test.js",)),
    ],
)
def test_files_of_tests_that_no_command_runs_are_named(texts, expected):
    assert select(SHOP | texts, programs="uv npm").unrun_tests == expected


def test_files_that_an_accepted_command_runs_are_not_named():
    accepted = CommandList(test=place_in_root(("bats", "checks")))

    assert select({"checks/a.bats": "", "b.bats": ""}, accepted=accepted).unrun_tests == ("b.bats",)


def test_several_files_in_one_folder_are_named_by_that_folder():
    sentence = describe_unrun_tests("a/shop", ["a.bats", "old/test_a.py", "old/test_b.py"])

    assert sentence.startswith("a/shop has files of tests that no command runs: a.bats, 2 in old/.")


@pytest.mark.parametrize(
    "name", ["LD_PRELOAD", "BASH_ENV", "DOCKER_HOST", "GIT_CONFIG_PARAMETERS", "HOME", "https_proxy", "Path", "É"]
)
def test_repository_states_no_variable_that_steers_the_wrapper_or_git(name):
    tox = f"[testenv]\ncommands = pytest\nsetenv =\n {name} = ./own\n GIT_AUTHOR_NAME = Ann"

    (test,) = propose(SHOP | {"tox.ini": tox}).test

    assert test.variables == (("GIT_AUTHOR_NAME", "Ann"), ("CI", "true"))


def test_person_sees_the_variables_that_the_repository_states(tmp_path, capsys):
    tox = "[testenv]\ncommands = pytest\nsetenv =\n PYTEST_PLUGINS = own"
    steps = RepositorySteps(test=propose(SHOP | {"tox.ini": tox}).test)

    confirm_test_proposals(ProposedTests({"acme/shop": steps}), {"XDG_CONFIG_HOME": str(tmp_path)})

    assert "test  PYTEST_PLUGINS=own uv run " in capsys.readouterr().out


def test_person_is_told_what_else_accepting_the_commands_allows(tmp_path, capsys):
    steps = RepositorySteps(test=propose(SHOP | {"tox.ini": "[testenv]\ncommands = pytest"}).test)

    confirm_test_proposals(ProposedTests({"acme/shop": steps}), {"XDG_CONFIG_HOME": str(tmp_path)})

    assert "If you accept, you also let ecos run the same tools when one of your" in capsys.readouterr().out


@pytest.mark.parametrize(
    "texts",
    [
        write_session("lint", "'ruff', 'check', *(['--fix'] if LOCAL else [])"),
        {"noxfile.py": "@session\ndef lint(s):\n    a = ['ruff', 'check']\n    a += ['--fix']\n    s.run(*a)"},
        {"noxfile.py": "@session\ndef a(s): s.run('black')\n@session(requires=['a'])\ndef lint(s): s.run('mypy')"},
        {"tox.ini": "[a]\ncommands = black .\n[testenv]\ncommands = flake8\n[testenv:lint]\nbase = a"},
        write_hooks("{id: codespell}") | {"pyproject.toml": PROJECT + "[tool.codespell]\nwrite-changes = true"},
    ],
    ids=["condition", "added", "requires", "base", "settings"],
)
def test_linter_that_rewrites_files_by_a_detour_is_not_proposed(texts):
    assert list_tests(SHOP | texts) == [PYTHON + "pytest -q"]


def write_lint(commands):
    return {"tox.ini": f"[testenv:lint]\ncommands =\n {commands}"}


FIXES = {"ruff.toml": "fix = true"}
IF_LINUX = '{replace = "if", condition = "factor.linux", then = ["--fix"], else = [], extend = true}'


@pytest.mark.parametrize(
    ("texts", "is_proposed"),
    [
        (write_lint("ruff .") | FIXES, False),
        (write_lint("python -m ruff check src") | FIXES, False),
        (write_lint("uvx ruff@0.6.9 check") | FIXES, False),
        (write_lint("ruff check") | {"pyproject.toml": "[tool]\n  ruff = {fix=true}"}, False),
        (write_lint("ruff check --config qa/ruff.toml") | {"qa/ruff.toml": "fix = true"}, False),
        (write_lint("ruff check --config fix=true"), False),
        (write_lint("ruff check") | {"ruff.toml": 'extend = "a.toml"', "a.toml": "fix = true"}, False),
        ({"api/tox.ini": write_lint("ruff check")["tox.ini"], "api/setup.py": ""} | FIXES, False),
        (write_lint("ruff check --no-fix") | {"ruff.toml": "fix-only = true"}, False),
        (write_lint("ruff check --add-noqa"), False),
        (write_lint("ruff check --no-fix") | FIXES, True),
        (write_lint("ruff format --check") | FIXES, True),
        (write_lint("ruff check") | {"ruff.toml": "# fix = true\nshow-fixes = true\nfix = false"}, True),
        (write_hooks("{id: stylelint}") | {".stylelintrc.json": '{"fix": true}'}, False),
        (write_hooks("{id: markdownlint-cli2}") | {".markdownlint-cli2.yaml": "fix: true"}, False),
        (write_lint("flake8\n linux: black ."), False),
        (write_lint("flake8\n lint-win32: black ."), False),
        (write_lint("flake8\n darwin-arm64: black ."), False),
        (write_lint("flake8\n linux: black --check ."), True),
        ({"tox.toml": f'env.lint.commands = [["ruff", "check", {IF_LINUX}]]'}, False),
    ],
)
def test_linter_is_not_proposed_if_its_settings_or_some_platform_let_it_rewrite_files(texts, is_proposed):
    assert bool(list_tests(texts, programs="tox pre-commit")) == is_proposed


def test_tests_get_nothing_that_tox_states_for_one_platform():
    tox = "[testenv]\ndeps = win32: pywin32\ncommands =\n win32: pytest -k windows\n !win32: pytest tests"

    assert list_tests(SHOP | {"tox.ini": tox}) == [f"{PYTHON}pytest -q tests"]
    assert "pywin32" not in list_setup(SHOP | {"tox.ini": tox})[-1]


@pytest.mark.parametrize(
    ("programs", "sentence"),
    [
        ("uvx", "In a/shop, pre-commit installs what .pre-commit-config.yaml states: now ruff v1."),
        ("pre-commit", "In a/shop, pre-commit installs what .pre-commit-config.yaml states: now ruff v1."),
        ("python", "a/shop has checks that need pre-commit, which is not on the PATH."),
    ],
)
def test_proposal_says_where_the_version_of_a_hook_comes_from(programs, sentence):
    selection = select(write_hooks("{id: ruff}", "{id: mypy, stages: [manual]}"), programs=programs)

    assert [*describe_selection("a/shop", selection, ())] == [sentence]


@pytest.mark.parametrize(
    ("texts", "is_proposed"),
    [
        (write_lint("flake8\n mypy"), False),
        (write_lint("flake8") | {".flake8": "[flake8]\nextend-exclude = old"}, False),
        (write_lint("pycodestyle --exclude .nox,build --select E,W ."), False),
        (write_lint("flake8 src tests"), True),
        (write_lint("flake8 --exclude=.venv ."), True),
        (write_lint("flake8") | {".flake8": "[flake8]\nexclude =\n  .*,build"}, True),
        (write_hooks("{id: flake8}"), True),
    ],
)
def test_linter_is_not_proposed_if_it_would_read_the_venv_of_the_tests(texts, is_proposed):
    assert len(list_tests(SHOP | texts)) == 1 + is_proposed


def test_flake8_keeps_its_plugins_of_tox_and_leaves_out_the_venv():
    tests = list_tests(SHOP | write_lint("flake8 --select E,W ."), programs="uv tox")

    assert tests[1:] == ["tox exec -e lint -- flake8 --select E,W . --extend-exclude=.venv"]


HATCH_PLUGINS = "pytest pytest-mock pytest-randomly pytest-rerunfailures pytest-xdist"
HATCH_TEMPLATES = """\
[envs.default]
dependencies = ["unused"]
extra-dependencies = ["unused"]
[envs.base]
detached = true
features = ["fast"]
dependencies = ["pytest"]
scripts.inner = "- pytest {args:{root}{/}tests}"
"""


@pytest.mark.parametrize(
    ("settings", "installed", "arguments"),
    [
        ('[envs.hatch-test]\nextra-dependencies = ["six"]', f". {HATCH_PLUGINS} six", "-p no:randomly tests"),
        ('[envs.types]\ndependencies = ["mypy"]', f". {HATCH_PLUGINS}", "-p no:randomly tests"),
        (
            '[envs.hatch-test]\ndependencies = ["pytest"]\nextra-args = ["-m", "not a"]\ndefault-args = ["src"]',
            ". pytest",
            "-m not a -p no:randomly src",
        ),
        (
            "[envs.hatch-test]\nrandomize = true\nparallel = true\nretries = 2\ndefault-args = []",
            f". {HATCH_PLUGINS}",
            "-n logical --reruns 2",
        ),
        (
            '[envs.hatch-test]\nextra-args = ["-x"]\nscripts.run = "pytest -s {args:src}"',
            f". {HATCH_PLUGINS}",
            "-s tests",
        ),
        (f"{HATCH_TEMPLATES}[envs.hatch-test]", f". {HATCH_PLUGINS}", "-p no:randomly tests"),
        (f'{HATCH_TEMPLATES}[envs.hatch-test]\ntemplate = "base"', f".[fast] {HATCH_PLUGINS}", "-p no:randomly tests"),
        (
            f'{HATCH_TEMPLATES}[envs.test]\ntemplate = "base"\nscripts.test = "inner -x && echo done"',
            ".[fast] pytest",
            "./tests -x",
        ),
        ('[envs.test]\ndependencies = ["pytest", "six"]', ". pytest six", ""),
        ('[envs.test]\ntemplate = "test"\nscripts.test = ["test", "test"]', ". pytest", ""),
    ],
)
@pytest.mark.parametrize("path", ["hatch.toml", "pyproject.toml"])
def test_tests_get_the_packages_and_arguments_that_hatch_gives_them(path, settings, installed, arguments):
    project = PROJECT.partition("[dependency-groups]")[0]
    text = settings if path == "hatch.toml" else project + settings.replace("[envs.", "[tool.hatch.envs.")

    commands = propose(SHOP | {"pyproject.toml": project} | {path: text})

    assert " ".join(commands.setup[-1].words) == f"uv pip install -e {installed}"
    assert [" ".join(command.words) for command in commands.test] == [f"{PYTHON}pytest -q {arguments}".strip()]


def test_project_that_declares_pytest_and_uses_hatch_for_other_work_gets_no_plugins():
    texts = SHOP | {"hatch.toml": '[envs.types]\ndependencies = ["mypy"]'}

    assert list_setup(texts)[-1] == "uv pip install -e . --group qa pytest"


def write_condition(condition):
    return f'{{replace = "if", condition = "{condition}", then = ["yes"], else = ["no"], extend = true}}'


@pytest.mark.parametrize(
    ("settings", "installed"),
    [
        ('factors = ["3.12", "3.13"]\ndeps = ["six"]', "six"),
        ('factors = ["3.12", "3.13"]\ndeps = ["six"]\n[env."web-3.13"]\ndeps = ["own"]', "own"),
        ('factors = ["3.13"]', "usual"),
        ('factors = ["3.13"]\n[env."web-3.13"]\nbase = ["a", "env_run_base"]\n[env.a]\ndeps = ["six"]', "six"),
        ('factors = [{prefix = "py3", start = 9, stop = 13}, ["a"]]\ndeps = ["{factor:1}-{factor:0}"]', "a-py313"),
        ('factors = [{prefix = "py3", start = 12}, {v = ["4.2", "5"]}]\ndeps = ["a=={factor:v}"]', "a==4.2"),
        ('factors = [{py = {values = ["3.13"]}}]\ndeps = ["a-{factor:py}", "{factor:none:b}"]', "a-3.13 b"),
        ('factors = [["py313"], ["a"]]\ndeps = [' + write_condition("factor.a and not factor['b']") + "]", "yes"),
        ('factors = ["py313"]\ndeps = [' + write_condition("factor.a or env_name != 'web-py313'") + "]", "no"),
        ('factors = ["py313"]\ndeps = ["six", ' + write_condition("not factor.win32") + "]", "six"),
        ('factors = [{prefix = "py3", start = 0, stop = 9999999999}, 1, {a = 1}]\ndeps = ["six"]', "usual"),
    ],
)
@pytest.mark.parametrize("path", ["tox.toml", "pyproject.toml"])
def test_tests_get_the_packages_of_an_environment_that_tox_generates(path, settings, installed):
    text = f'[env_run_base]\ndeps = ["usual"]\ncommands = [["pytest"]]\n[env_base.web]\n{settings}'
    text = text if path == "tox.toml" else PROJECT + text.replace("[env", "[tool.tox.env")

    assert (
        " ".join(propose(SHOP | {path: text}).setup[-1].words) == f"uv pip install -e . --group qa {installed} pytest"
    )


def test_tox_list_may_be_a_product_of_factors():
    listed = 'env_list = [{product = [["py312", "py313"], {v = ["1"]}], exclude = ["py313-1"]}]\n'
    text = listed + '[env_run_base]\ndeps = ["a-{factor:0}=={factor:v}"]\ncommands = [["pytest"]]'

    assert "a-py312==1" in propose(SHOP | {"tox.toml": text}).setup[-1].words


@pytest.mark.parametrize(("option", "expected"), [("--quiet", ["tox -e lint-a"]), ("--fix", [])])
def test_linter_that_tox_generates_is_proposed_unless_it_rewrites_files(option, expected):
    text = f'[env_base.lint]\nfactors = ["a"]\ncommands = [["ruff", "check", "{option}"]]'

    assert list_tests({"tox.toml": text}, programs="tox") == expected


@pytest.mark.parametrize(
    ("default_stages", "stages", "is_proposed"),
    [
        ("[pre-push]", None, False),
        ("[push, manual]", "[]", False),
        ("[]", None, False),
        ("[pre-commit]", "[push]", False),
        ("[commit, push]", None, True),
        ("[pre-push]", "[commit]", True),
        ("[manual]", "[pre-commit]", True),
        (None, "[]", True),
    ],
)
def test_hook_is_proposed_only_if_it_runs_before_a_commit(default_stages, stages, is_proposed):
    ((path, text),) = write_hooks(f"{{id: mypy, stages: {stages}}}" if stages else "{id: mypy}").items()
    text += f"\ndefault_stages: {default_stages}" if default_stages else ""

    assert list_tests({path: text}) == (["pre-commit run --all-files mypy"] if is_proposed else [])


@pytest.mark.parametrize(("stage", "expected"), [("push", []), ("manual", ["make lint"])])
def test_task_that_names_a_stage_is_judged_by_the_hooks_of_that_stage(stage, expected):
    hooks = write_hooks("{id: ruff, args: [--fix], stages: [pre-push]}", "{id: ruff, stages: [manual]}")

    assert list_tests(hooks | {"Makefile": f"lint:\n\tpre-commit run --hook-stage={stage} -a ruff\n"}) == expected
