"""Which commands count as a linter, a formatter or a type checker."""

import json

import pytest

from bot.toolchains.lint_commands import checks_imports_elsewhere, is_lint_command
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.suites.change import CommitFiles

SCRIPTS = {"build": "tsc", "lint": "some-linter src", "check": "eslint . && tsc", "test:lint": "eslint . && jest"}
TEXTS = {
    "package.json": json.dumps({"scripts": SCRIPTS}),
    "Makefile": "style:\n\tflake8\nverify:\n\tpython validate.py\n",
    "tox.ini": "[testenv]\ncommands = pytest\n[testenv:typing]\ncommands = mypy\n[testenv:style]\ncommands = flake8\n",
}
FILES = CommitFiles({*TEXTS}, {path: text.encode() for path, text in TEXTS.items()})


@pytest.mark.parametrize(
    ("line", "is_lint"),
    [
        ("uv run ruff check tests", True),
        (".venv/bin/python -m mypy src", True),
        ("npm run lint", True),
        ("npm run check", True),
        ("make style", True),
        ("pre-commit run --all-files trailing-whitespace", True),
        ("tox -e typing", True),
        ("tox", False),
        ("npm run build", False),
        ("npm run test:lint", False),
        ("make verify", False),
        ("python -m pytest lint", False),
        ("cargo build", False),
    ],
)
def test_command_is_lint_by_its_tools_or_its_name(line, is_lint):
    assert is_lint_command(ProjectCommand(tuple(line.split())), FILES) is is_lint


@pytest.mark.parametrize(
    ("line", "expected"), [("uvx tox -e typing", True), ("tox -e style", False), (".venv/bin/python -m mypy", False)]
)
def test_only_a_type_checker_under_tox_or_nox_misses_stand_ins(line, expected):
    assert checks_imports_elsewhere(ProjectCommand(tuple(line.split())), FILES) is expected
