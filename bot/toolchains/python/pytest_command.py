"""Says whether a Python project has tests, and how pytest finds the project's code."""

import re
from pathlib import PurePosixPath

from bot.toolchains.project_command import Command
from bot.toolchains.toolchain import ProjectFiles

_TEST_FILE = re.compile(r"test_.*\.py|.*_test\.py")
_SKIPPED_FOLDER = re.compile(r"\..*|build|dist|node_modules|venv|site-packages")
PYTEST_SETTINGS_FILES = ("pytest.toml", "pytest.ini", "pyproject.toml", "tox.ini", "setup.cfg")
"""The files with settings, in the order in which pytest tries them."""


def has_python_tests(files: ProjectFiles) -> bool:
    """Return whether pytest would find a file of tests."""
    paths = [
        path
        for path in map(PurePosixPath, files.paths)
        if path.suffix == ".py" and not any(map(_SKIPPED_FOLDER.fullmatch, path.parent.parts))
    ]
    if _has_setting(files, "python_files"):
        return any("test" in str(path) for path in paths)
    return any(_TEST_FILE.fullmatch(path.name) for path in paths)


def build_pytest_arguments(files: ProjectFiles, *, is_installed: bool) -> Command:
    """Return the arguments with which Python runs the tests of a project that the set-up installs, or does not."""
    # Unlike the program `pytest`, this also finds the modules in the root.
    arguments = ("-m", "pytest", "-q")
    has_source_folder = "src/__init__.py" not in files.paths and any(
        path.startswith("src/") and path.endswith(".py") for path in files.paths
    )
    if has_source_folder and not is_installed and not _has_setting(files, "pythonpath"):
        return (*arguments, "-o", "pythonpath=src")
    return arguments


def _has_setting(files: ProjectFiles, key: str) -> bool:
    texts = (files.texts.get(name, "") for name in PYTEST_SETTINGS_FILES)
    return any(re.search(rf"^{key}\s*=", text, re.MULTILINE) for text in texts)
