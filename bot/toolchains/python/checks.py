"""Lists the checks of a Python project, whichever package manager installs it."""

import re
from collections.abc import Collection, Iterator

from bot.toolchains.checks import Check, CheckKind
from bot.toolchains.project_command import Command
from bot.toolchains.python.pytest_command import PYTEST_SETTINGS_FILES, build_pytest_arguments, has_python_tests
from bot.toolchains.python.requirements import list_requirements, normalize_name
from bot.toolchains.suites.task_files import TASK_FILE_NAMES
from bot.toolchains.toolchain import ProjectFiles
from bot.toolchains.unchecked import Table, as_table, parse_toml

_SETTINGS_FILES_BY_LINTER = {
    "mypy": ("mypy.ini", ".mypy.ini"),
    "pyright": ("pyrightconfig.json",),
    "ruff": ("ruff.toml", ".ruff.toml"),
    "flake8": (".flake8",),
    "black": (),
    "isort": (".isort.cfg",),
}
_SETTINGS_BY_PLUGIN = {"pytest-cov": r"--cov\b", "pytest-asyncio": "asyncio_mode", "pytest-timeout": "--timeout"}
"""The settings with which pytest does not start, or skips tests, unless a plugin is installed."""


def list_declared_packages(files: ProjectFiles) -> set[str]:
    """Return the names of the packages that the project's own manifests ask for, in any group."""
    paths = [path for path in files.texts if "/" not in path or path.startswith("requirements/")]
    names = {item.name for path in paths for item in list_requirements(path, files.texts[path])}
    return names | {normalize_name(name) for group in list_poetry_groups(files).values() for name in group}


def list_poetry_groups(files: ProjectFiles) -> dict[str, Table]:
    """Return the dependencies in Poetry's own tables, by their group."""
    poetry = as_table(_parse_pyproject(files), "tool", "poetry")
    groups = {name: as_table(group, "dependencies") for name, group in as_table(poetry, "group").items()}
    dev = {**as_table(poetry, "dev-dependencies"), **groups.get("dev", {})}
    return groups | {"main": as_table(poetry, "dependencies"), "dev": dev}


def list_test_packages(files: ProjectFiles) -> list[str]:
    """Return the packages without which the tests cannot start, whether or not the project declares them."""
    settings = "\n".join(files.texts.get(name, "") for name in PYTEST_SETTINGS_FILES)
    plugins = [name for name, pattern in _SETTINGS_BY_PLUGIN.items() if re.search(pattern, settings)]
    # FastAPI's client for tests needs httpx, but does not ask for it.
    needs_client = "fastapi" in list_declared_packages(files) and has_python_tests(files)
    return ["pytest", *plugins, *(["httpx"] if needs_client else [])]


def list_linters(files: ProjectFiles) -> list[str]:
    """Return the linters that the project has settings for, calls in its tasks, or lists for its development."""
    if not any(path.endswith(".py") for path in files.paths):
        return []
    sections = as_table(_parse_pyproject(files), "tool")
    ini_text = "\n".join(files.texts.get(name, "") for name in ("setup.cfg", "tox.ini"))
    # A `requirements.txt` is often a copy of all that somebody had installed.
    manifests = [
        path for path in files.texts if re.fullmatch(r"pyproject\.toml|[^/]*(?:dev|lint|test)[^/]*\.txt", path)
    ]
    declared = list_declared_packages(ProjectFiles(texts={path: files.texts[path] for path in manifests}))
    return [
        linter
        for linter, settings_files in _SETTINGS_FILES_BY_LINTER.items()
        if linter in sections
        or linter in declared
        or f"[{linter}]" in ini_text
        or any(name in files.names for name in settings_files)
        or _is_in_tasks(files, linter)
    ]


def list_python_checks(
    files: ProjectFiles,
    *,
    test_python: Command,
    lint_python: Command,
    is_installed: bool,
    members: Collection[str] = (),
) -> tuple[Check, ...]:
    """Return the checks of a project, whose tests ``test_python`` starts, and whose linters ``lint_python`` starts."""
    checks = [(kind, (*lint_python, "-m", *words)) for kind, words in _list_linter_calls(files)]
    declared = list_declared_packages(files)
    if "manage.py" in files.names and "django" in declared and "pytest-django" not in declared:
        checks.append((CheckKind.TESTS, (*test_python, "manage.py", "test", "--noinput")))
    elif has_python_tests(files, members):
        arguments = build_pytest_arguments(files, is_installed=is_installed, members=members)
        checks.append((CheckKind.TESTS, (*test_python, *arguments)))
    return tuple(Check(kind, words, is_default=True) for kind, words in checks)


def _list_linter_calls(files: ProjectFiles) -> Iterator[tuple[CheckKind, Command]]:
    linters = list_linters(files)
    sections = as_table(_parse_pyproject(files), "tool")
    if "mypy" in linters:
        names_its_files = {"files", "packages", "modules"} & as_table(sections, "mypy").keys()
        yield CheckKind.TYPES, ("mypy",) if names_its_files else ("mypy", "src" if "src" in files.names else ".")
    if "pyright" in linters:
        yield CheckKind.TYPES, ("pyright",)
    if "ruff" in linters:
        yield CheckKind.LINT, ("ruff", "check", "--no-fix", ".")
        if "format" in as_table(sections, "ruff") or _is_in_tasks(files, "ruff[ -]format"):
            yield CheckKind.FORMAT, ("ruff", "format", "--check", ".")
    if "flake8" in linters:
        yield CheckKind.LINT, ("flake8", "--extend-exclude=.venv", ".")
    if "black" in linters:
        yield CheckKind.FORMAT, ("black", "--check", ".")
    if "isort" in linters:
        yield CheckKind.FORMAT, ("isort", "--check-only", ".")


def _is_in_tasks(files: ProjectFiles, pattern: str) -> bool:
    """Return whether a task file or pre-commit's settings have the word ``pattern`` outside of a comment."""
    text = "\n".join(files.texts.get(name, "") for name in TASK_FILE_NAMES)
    return re.search(rf"(?<![\w.]){pattern}(?!\w)", re.sub("#.*", "", text)) is not None


def _parse_pyproject(files: ProjectFiles) -> Table:
    return parse_toml(files.texts.get("pyproject.toml", ""))
