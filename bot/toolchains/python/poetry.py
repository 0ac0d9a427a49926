"""The row of Poetry."""

import json
from collections.abc import Callable
from hashlib import sha256

from bot.toolchains.checks import Proposal, ToolSource
from bot.toolchains.project_command import Command
from bot.toolchains.python.checks import (
    list_declared_packages,
    list_poetry_groups,
    list_python_checks,
    list_test_packages,
    select_missing_requirements,
)
from bot.toolchains.python.installable import is_installable
from bot.toolchains.python.pins import find_requirement_pins
from bot.toolchains.python.requirements import (
    GIT_REF_KEYS,
    Requirement,
    get_program_name,
    normalize_folder,
    normalize_name,
)
from bot.toolchains.python.stated_tests import StatedTests, find_stated_tests
from bot.toolchains.python.suite import PYTHON_SUITE
from bot.toolchains.toolchain import BasicToolchain, Library, Pin, ProjectFiles
from bot.toolchains.unchecked import Table, as_list, as_table, get_text, parse_toml

_LOCK_FILE = "poetry.lock"
_PYTHON = ("poetry", "run", "python")


class Poetry(BasicToolchain):
    name = "poetry"
    suite = PYTHON_SUITE
    manifests = ("pyproject.toml", _LOCK_FILE)

    def is_used(self, files: ProjectFiles) -> bool:
        pyproject = _parse_pyproject(files)
        return bool(as_table(pyproject, "tool", "poetry") or (pyproject and _LOCK_FILE in files.names))

    def propose_commands(self, files: ProjectFiles, has_program: Callable[[str], bool]) -> Proposal | None:
        if not has_program("poetry"):
            return None
        pyproject = _parse_pyproject(files)
        is_installed = is_installable(files)
        stated = find_stated_tests(files)
        install = (
            "poetry",
            "install",
            *_list_optional_parts(pyproject, stated),
            *(() if is_installed else ("--no-root",)),
        )
        lock = parse_toml(files.texts.get(_LOCK_FILE, ""))
        is_outdated = lock and as_table(lock, "metadata").get("content-hash") != _hash_dependencies(pyproject)
        declared = list_declared_packages(files)
        setup = [("poetry", "lock"), install] if is_outdated else [install]
        undeclared = [name for name in list_test_packages(files, stated) if name not in declared]
        undeclared += select_missing_requirements(stated, declared)
        if undeclared:
            setup.append((*_PYTHON, "-m", "pip", "install", *undeclared))
        return Proposal(
            setup=tuple(setup),
            checks=list_python_checks(files, stated, _PYTHON, is_installed=is_installed),
            tools=dict.fromkeys(declared, ToolSource()),
            task_prefix=("poetry", "run"),
            # Otherwise each checkout would leave an environment in the user's cache.
            variables=(("POETRY_VIRTUALENVS_IN_PROJECT", "true"),),
        )

    def is_install_command(self, command: Command) -> bool:
        return get_program_name(command) == "poetry" and not {"install", "sync"}.isdisjoint(command)


def find_poetry_pins(files: ProjectFiles, library: Library) -> list[Pin]:
    """List the pins of ``library`` in Poetry's own tables, without their versions. ecos cannot move them."""
    requirements = [
        Requirement(
            name=normalize_name(name),
            wanted=next((get_text(source, key) for key in GIT_REF_KEYS if key in source), ""),
            address=get_text(source, "git"),
            folder=normalize_folder(get_text(source, "subdirectory")),
        )
        for group in list_poetry_groups(files).values()
        for name, wanted in group.items()
        for source in map(as_table, as_list(wanted) or [wanted])
        if name != "python" and source.keys().isdisjoint(("path", "url"))
    ]
    return find_requirement_pins(Poetry.name, requirements, files.texts, library) if requirements else []


def _parse_pyproject(files: ProjectFiles) -> Table:
    return parse_toml(files.texts.get("pyproject.toml", ""))


def _list_optional_parts(pyproject: Table, stated: StatedTests) -> list[str]:
    """Return the options that install the optional groups and extras for tests and linters."""
    groups = as_table(pyproject, "tool", "poetry", "group")
    extras = {
        *as_table(pyproject, "project", "optional-dependencies"),
        *as_table(pyproject, "tool", "poetry", "extras"),
    }
    names = ("dev", "test", "tests", "testing", "lint", "typing")
    return [
        *(f"--with={name}" for name in names if as_table(groups, name).get("optional")),
        *(
            f"--extras={name}"
            for name in dict.fromkeys((*names, *stated.extras))
            if name in map(normalize_name, extras)
        ),
    ]


def _hash_dependencies(pyproject: Table) -> str:
    """Return the digest by which Poetry tells whether its lock file is outdated. It then refuses to install."""
    poetry = as_table(pyproject, "tool", "poetry")
    project = as_table(pyproject, "project")
    standard = {
        "project": {
            key: project[key] for key in ("requires-python", "dependencies", "optional-dependencies") if key in project
        },
        "dependency-groups": as_table(pyproject, "dependency-groups"),
    }
    content: dict[str, object] = {key: value for key, value in standard.items() if value}
    keys = ("dependencies", "source", "extras", "dev-dependencies")
    own = {key: poetry.get(key) for key in (*keys, "group") if key in poetry or (key in keys and not content)}
    content = content | {"tool": {"poetry": own}} if content else own
    return sha256(json.dumps(content, sort_keys=True, default=str).encode()).hexdigest()
