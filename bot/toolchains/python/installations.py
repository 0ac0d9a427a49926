"""Chooses what pip installs for a project's tests, and finds the lists that have its other tools."""

import re
from collections.abc import Iterable, Sequence
from copy import replace
from itertools import pairwise

from bot.toolchains.checks import ToolSource
from bot.toolchains.project_command import Command
from bot.toolchains.python.checks import list_declared_packages, list_poetry_groups, list_test_packages
from bot.toolchains.python.installable import is_installable
from bot.toolchains.python.pytest_command import has_python_tests, list_separate_projects, list_subprojects
from bot.toolchains.python.requirements import (
    Requirement,
    is_project_manifest,
    list_requirements,
    normalize_name,
    parse_requirement,
)
from bot.toolchains.python.stated_tests import StatedTests
from bot.toolchains.toolchain import ProjectFiles
from bot.toolchains.unchecked import Table, as_list, as_table, parse_toml


def read_requirements(files: ProjectFiles) -> dict[str, list[Requirement]]:
    """Return the requirements of each manifest of the project in the root."""
    paths = filter(is_project_manifest, sorted(files.texts))
    return {path: list_requirements(path, files.texts[path]) for path in paths}


def find_tool_sources(files: ProjectFiles, install: Command, installations: Sequence[Command]) -> dict[str, ToolSource]:
    """Return each package that the project lists, with the command for its list unless ``installations`` have that."""
    installed = {pair for arguments in installations for pair in pairwise(arguments)}
    extras = (extra for _, word in installed if word.startswith(".[") for extra in word[2:-1].split(","))
    installed |= {("-e", f".[{extra}]") for extra in extras}
    tools: dict[str, ToolSource] = {}
    for arguments, names in sorted(_map_package_lists(files).items(), key=lambda item: item[0] not in installed):
        source = ToolSource() if arguments in installed else ToolSource(setup=((*install, *arguments),))
        tools = dict.fromkeys(names, source) | tools
    return tools


def _map_package_lists(files: ProjectFiles) -> dict[tuple[str, str], set[str]]:
    """Return the names in each file of requirements, extra and group, by the arguments with which pip installs it."""

    def list_names(items: Iterable[object]) -> set[str]:
        return {found.name for item in items if isinstance(item, str) and (found := parse_requirement(item))}

    pyproject = _parse_pyproject(files)
    extras = as_table(pyproject, "project", "optional-dependencies") if is_installable(files) else {}
    lists = {
        ("-r", path): {item.name for item in items}
        for path, items in read_requirements(files).items()
        if path.endswith(".txt") and "constraints" not in path
    }
    lists |= {
        ("-e", f".[{name}]"): list_names(as_list(items)) for name, items in extras.items() if normalize_name(name)
    }
    groups = as_table(pyproject, "dependency-groups")
    return lists | {("--group", name): list_names(as_list(groups[name])) for name in groups if normalize_name(name)}


def _parse_pyproject(files: ProjectFiles) -> Table:
    return parse_toml(files.texts.get("pyproject.toml", ""))


def list_installations(files: ProjectFiles, stated: StatedTests, *, uses_uv: bool) -> list[Command] | None:
    """Return the arguments of each ``pip install`` that the tests need, or ``None`` if pip cannot install that."""
    project = as_table(_parse_pyproject(files), "project")
    lists = _complete_lists(files, stated)
    from_files = tuple(word for path in lists.requirement_files for word in ("-r", path))
    from_project: Command = ()
    if is_installable(files):
        from_project = ("-e", f".[{','.join(lists.extras)}]" if lists.extras else ".")
    elif uses_uv and project and "dependencies" not in as_list(project.get("dynamic")):
        known = {*map(normalize_name, as_table(project, "optional-dependencies"))}
        extras = (name for name in lists.extras if normalize_name(name) in known)
        from_project = ("-r", "pyproject.toml", *(word for name in extras for word in ("--extra", name)))
    elif project.get("dependencies") and not from_files:
        return None
    from_project += tuple(word for name in lists.groups for word in ("--group", name))
    if not from_files and not stated.packages and _needs_other_packages(files, installs_project=bool(from_project)):
        return None
    declared = list_declared_packages(files)
    tools = [name for name in list_test_packages(files, stated) if name == "pytest" or name not in declared]
    constraints = (word for path in stated.constraint_files for word in ("-c", path))
    others = (*from_project, *constraints, *stated.packages, *tools)
    if any("--hash" in files.texts.get(path, "") for path in lists.requirement_files):
        # With hashes, pip takes nothing else in the same command.
        return [*filter(None, (*(("-r", path) for path in lists.requirement_files), others))]
    return [(*from_files, *others)] if from_files or others else []


def _complete_lists(files: ProjectFiles, stated: StatedTests) -> StatedTests:
    """Return ``stated``, with the files, extra and group that are named for tests unless it has lists of its own."""
    main_files = (
        ["requirements.txt"]
        if "requirements.txt" in files.texts
        else _find_requirement_file(files, "base|main|prod|production")
    )
    names_pytest = any(text.startswith("pytest") for text in stated.packages)
    if names_pytest or stated.requirement_files or stated.extras or stated.groups:
        # An installed project brings what it needs itself.
        paths = [*([] if is_installable(files) else main_files), *stated.requirement_files]
        return replace(stated, requirement_files=tuple(dict.fromkeys(paths)))
    pyproject = _parse_pyproject(files)
    extra = _choose_test_list(as_table(pyproject, "project", "optional-dependencies"))
    if extra is None and "pyproject.toml" not in files.names:
        setup_text = files.texts.get("setup.py", "") + files.texts.get("setup.cfg", "")
        extra_match = re.search(r"""\b(tests?|testing|dev)["']?\s*[:=][^\]]*?pytest""", setup_text)
        extra = extra_match[1] if extra_match else None
    paths = main_files + (_find_requirement_file(files, "tests?|testing") or _find_requirement_file(files, "dev"))
    if not paths and not as_table(pyproject, "project") and has_python_tests(files):
        paths = _list_requirements_of_subfolder(files)
    group = _choose_test_list(as_table(pyproject, "dependency-groups"))
    return replace(
        stated, requirement_files=tuple(paths), extras=(extra,) if extra else (), groups=(group,) if group else ()
    )


def _needs_other_packages(files: ProjectFiles, *, installs_project: bool) -> bool:
    """Return whether the project lists packages that only Poetry or Pipenv installs."""
    groups = list_poetry_groups(files)
    of_poetry = {name for group, names in groups.items() if group != "main" or not installs_project for name in names}
    return "Pipfile" in files.names or bool(of_poetry - {"python", "pytest"})


def _choose_test_list(lists: Table) -> str | None:
    """Return the name of the extra or group that has the tests' dependencies."""

    def has_pytest(name: str) -> bool:
        requirements = (parse_requirement(str(item)) for item in as_list(lists[name]))
        return any(item and item.name.startswith("pytest") for item in requirements)

    names = [name for name in lists if normalize_name(name)]
    for_tests = (name for name in names if name in ("test", "tests", "testing"))
    return next(for_tests, None) or next(filter(has_pytest, names), "dev" if "dev" in names else None)


def _list_requirements_of_subfolder(files: ProjectFiles) -> list[str]:
    """Return the requirements of the code in a folder such as ``backend``, whose tests are in the root."""
    others = ("doc", "docs", *list_separate_projects(files))
    paths = (f"{folder}/requirements.txt" for folder in list_subprojects(files) if folder not in others)
    # The requirements of two folders may not fit together.
    return [path for path in paths if path in files.texts][:1]


def _find_requirement_file(files: ProjectFiles, words: str) -> list[str]:
    """Return the first file of requirements that has one of ``words`` in its name, if there is one."""
    pattern = rf"requirements[/_.-]({words})\.txt|({words})[/_-]requirements\.txt"
    return [path for path in sorted(files.texts) if is_project_manifest(path) and re.fullmatch(pattern, path)][:1]
