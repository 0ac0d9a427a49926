"""Whether a failed test command has steps after its tests."""

import json
import shlex

import pytest

from bot.toolchains.later_steps import has_later_steps
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.suites.change import CommitFiles

MAKEFILE = """
test: lint
\tuv run pytest
\trm -f .coverage
lint:
\truff check .
check: test types
types:
\tmypy .
both:
\tpytest
\tcd web && npm test
"""
FILES = {
    "Makefile": MAKEFILE,
    "package.json": json.dumps({"workspaces": ["web", "app"], "scripts": {"test": "jest", "posttest": "eslint ."}}),
    "web/package.json": json.dumps({"scripts": {"pretest": "tsc", "test": "vitest run"}}),
    "app/package.json": json.dumps({"scripts": {"test": "node --test"}}),
    "ci/one.sh": "set -e\npip install -e .\npython -m unittest\necho done\n",
    "ci/two.sh": "cd a && pytest\ncd ../b && pytest\n",
}


@pytest.mark.parametrize(
    ("command", "suite_count", "expected"),
    [
        ("uv run pytest", 1, False),
        ("make test", 1, False),
        ("make check", 1, True),
        ("make both", 1, True),
        ("make both", 2, False),
        ("npm test", 1, True),
        ("npm test --prefix web", 1, False),
        ("npm test --workspaces", 2, False),
        ("npm test --workspaces", 1, True),
        ("sh ci/one.sh", 1, False),
        ("sh ci/two.sh", 1, True),
        ("sh -c 'ruff check tests && python manage.py test'", 1, False),
        ("sh -c 'python -m unittest a && python -m unittest b'", 1, True),
    ],
)
def test_command_has_later_steps_if_a_check_follows_the_suites_that_reported(command, suite_count, expected):
    files = CommitFiles({*FILES}, {path: text.encode() for path, text in FILES.items()})
    assert has_later_steps(ProjectCommand(tuple(shlex.split(command))), suite_count, files) == expected
