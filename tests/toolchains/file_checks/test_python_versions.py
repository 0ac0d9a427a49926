"""For which version of Python a file is written."""

import pytest

from bot.toolchains.file_checks.python_versions import find_stated_minor_version


@pytest.mark.parametrize(
    "text",
    [
        '[project]\nversion = "3.20.1"\nrequires-python = ">=3.14,<3.16"\n',
        '[tool.poetry.dependencies]\npython = "^3.14"\n',
        "[options]\npython_requires = >= 3.14\n",
        'setup(\n    python_requires="~=3.14.0",\n)\n',
        'setup(name="a", python_requires=">=3.14")\n',
        '[tool.ruff]\ntarget-version = "py314"\n',
        "dependencies:\n  - python>=3.14\n",
        "dependencies:\n  - python=3.14\n",
        "3.14.2\n",
        "cpython-3.14t\n",
        "ruby 3.20.1\npython 3.14.0\n",
    ],
)
def test_project_states_its_version_in_any_of_the_usual_files(text):
    assert find_stated_minor_version("", [[text]]) == 14


@pytest.mark.parametrize(
    "header", ["#!/usr/bin/env python3.15\n", '# /// script\n# requires-python = ">=3.15"\n# ///\n']
)
def test_script_states_its_own_version(header):
    assert find_stated_minor_version(f"{header}x = 1\n", [["3.11\n"]]) == 15


def test_nearest_folder_that_states_a_version_decides():
    folders = [['[project]\nname = "a"\n'], ['requires-python = ">=3.9"', "3.12\n"], ["3.14\n"]]

    assert find_stated_minor_version("", folders) == 12


def test_syntax_of_a_later_version_counts_only_if_nothing_is_stated():
    source = "def first[T](items: list[T]) -> T: ...\n"

    assert find_stated_minor_version(source, []) == 12
    assert find_stated_minor_version(source, [["3.10\n"]]) == 10
    assert find_stated_minor_version("python = '3.14'\n", []) == 0
