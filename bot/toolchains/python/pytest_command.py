"""Says whether a Python project has tests, and how pytest finds the project's code."""

import posixpath
import re
from collections.abc import Collection

from bot.toolchains.project_command import Command
from bot.toolchains.project_folders import is_inside, list_project_folders
from bot.toolchains.toolchain import ProjectFiles

_TEST_FILE = re.compile(r"test_.*\.py|.*_test\.py")
_TEST_DEFINITION = re.compile(r"\bdef test|\bclass Test|TestCase\b")
_SKIPPED_FOLDER = re.compile(
    r"(?:^|/)(?:\.[^/]*|build|dist|node_modules|venv|site-packages|vendor|third_party|examples?|templates?|fixtures)/"
)
_PROJECT_MARKER = re.compile(r"pyproject\.toml|setup\.(?:py|cfg)|pytest\.(?:ini|toml)|tox\.ini|.*requirements.*\.txt")
_COMPILED_SUFFIXES = (".c", ".cc", ".cpp", ".h", ".hpp", ".cs", ".java", ".kt", ".swift", ".rs", ".go")
_TEST_PATHS = re.compile(r"^testpaths\s*=\s*(\[[^\]]*|.*(?:\n[ \t]+.+)*)", re.MULTILINE)
PYTEST_SETTINGS_FILES = ("pytest.toml", "pytest.ini", "pyproject.toml", "tox.ini", "setup.cfg")
"""The files with settings, in the order in which pytest tries them."""


def has_python_tests(files: ProjectFiles, members: Collection[str] = ()) -> bool:
    """Return whether pytest would find tests of the project, or of the subfolders ``members``."""
    modules = _list_modules(files)
    compiled = [path for path in files.paths if path.endswith(_COMPILED_SUFFIXES)]
    if len(compiled) > len(modules) and not any(map(_PROJECT_MARKER.fullmatch, files.names)):
        return False
    others = list_separate_projects(files, members)
    return any(
        # A script such as `test_connection.py` may have no test, and does its work when pytest imports it.
        not files.texts.get(path) or _TEST_DEFINITION.search(files.texts[path])
        for path in list_test_files(files)
        if not any(is_inside(path, folder) for folder in others)
    )


def list_test_files(files: ProjectFiles) -> list[str]:
    """Return the paths of the files that are named like tests, or that ``testpaths`` names."""
    if _has_setting(files, "python_files"):
        return [path for path in _list_modules(files) if "test" in path]
    test_paths = _list_test_paths(files)
    return [
        path for path in _list_modules(files) if path in test_paths or _TEST_FILE.fullmatch(posixpath.basename(path))
    ]


def list_subprojects(files: ProjectFiles) -> list[str]:
    """Return the subfolders that have a manifest for Python."""
    folders = list_project_folders(files, _PROJECT_MARKER.fullmatch)
    return [folder for folder in folders if folder not in ("", "requirements")]


def list_separate_projects(files: ProjectFiles, members: Collection[str] = ()) -> list[str]:
    """Return the subprojects with tests that are neither among ``members`` nor in this project's ``testpaths``."""
    tests = list_test_files(files)
    test_paths = _list_test_paths(files)
    return [
        folder
        for folder in list_subprojects(files)
        if folder not in members
        and any(is_inside(path, folder) for path in tests)
        and not any(is_inside(path, folder) for path in test_paths)
    ]


def build_pytest_arguments(
    files: ProjectFiles, stated: Command, *, is_installed: bool, members: Collection[str] = ()
) -> Command:
    """Return the arguments with which Python runs the tests, with those that the project has ``stated`` last."""
    # Unlike the program `pytest`, this also finds the modules in the root.
    arguments: Command = ("-m", "pytest", "-q")
    has_source_folder = "src/__init__.py" not in files.paths and any(
        path.startswith("src/") and path.endswith(".py") for path in files.paths
    )
    if has_source_folder and not is_installed and not _has_setting(files, "pythonpath"):
        arguments += ("-o", "pythonpath=src")
    named = [posixpath.normpath(word) for word in stated if word]
    if _list_test_paths(files) or any(is_inside(path, word) for word in named for path in files.paths):
        return (*arguments, *stated)
    submodules = (path for path in sorted(files.submodules) if re.fullmatch(r"[\w ./@+-]+", path))
    others = (*list_separate_projects(files, members), *submodules)
    return (*arguments, *(f"--ignore={folder}" for folder in others), *stated)


def _list_modules(files: ProjectFiles) -> list[str]:
    return [path for path in files.paths if path.endswith(".py") and not _SKIPPED_FOLDER.search(path)]


def _list_test_paths(files: ProjectFiles) -> list[str]:
    settings = "\n".join(files.texts.get(name, "") for name in PYTEST_SETTINGS_FILES)
    return [posixpath.normpath(path) for path in re.findall(r"[\w./-]+", " ".join(_TEST_PATHS.findall(settings)))]


def _has_setting(files: ProjectFiles, key: str) -> bool:
    texts = (files.texts.get(name, "") for name in PYTEST_SETTINGS_FILES)
    return any(re.search(rf"^{key}\s*=", text, re.MULTILINE) for text in texts)
