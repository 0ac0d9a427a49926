"""Says whether a Python project can be installed as a package. Many have a manifest that was never tried."""

import posixpath
import re

from bot.toolchains.python.requirements import read_package_name
from bot.toolchains.toolchain import ProjectFiles
from bot.toolchains.unchecked import Table, as_table, get_text, parse_toml

_FOLDERS_WITHOUT_PACKAGE = re.compile(r"tests?|docs?|examples?|scripts|tools|utils?|bin|ci|build|dist|benchmarks?|_.*")
"""The usual ones of the folders that setuptools skips when it looks for a project's package."""
_PACKAGE_SETTINGS_BY_BACKEND = {
    "hatchling": ("hatch", "build"),
    "poetry": ("poetry", "packages"),
    "flit_core": ("flit", "module"),
    "uv_build": ("uv", "build-backend"),
}
"""The backends that look for a package with the project's name, unless it has this setting below ``tool``."""


def is_installable(files: ProjectFiles) -> bool:
    """Return whether ``pip install -e .`` can install the project, and tell which files are its package."""
    pyproject = parse_toml(files.texts.get("pyproject.toml", ""))
    if re.search(r"(?:import|from) (?:setuptools|distutils)", files.texts.get("setup.py", "")):
        return True
    name = read_package_name(files.texts)
    tools = as_table(pyproject, "tool")
    if not name or as_table(tools, "poetry").get("package-mode") is False or _lacks_readme(files, pyproject):
        return False
    backend = get_text(as_table(pyproject, "build-system"), "build-backend") or "setuptools.build_meta"
    if setting := _PACKAGE_SETTINGS_BY_BACKEND.get(backend.partition(".")[0]):
        own_package = re.compile(rf"(?:src/)?{name.replace('-', '_')}(?:/.+)?\.py", re.IGNORECASE)
        return setting[1] in as_table(tools, setting[0]) or any(map(own_package.fullmatch, files.paths))
    if not backend.startswith("setuptools"):
        return True
    # Any other `setup.py` is a script that prepares an application, and setuptools would run it.
    is_usable = backend.startswith("setuptools.build_meta") and "setup.py" not in files.names
    return is_usable and _can_setuptools_find_package(files, tools)


def _lacks_readme(files: ProjectFiles, pyproject: Table) -> bool:
    tables = (as_table(pyproject, "project"), as_table(pyproject, "tool", "poetry"))
    paths = [posixpath.normpath(readme) for table in tables if (readme := get_text(table, "readme"))]
    return any(path not in files.paths for path in paths)


def _can_setuptools_find_package(files: ProjectFiles, tools: Table) -> bool:
    if {"packages", "py-modules"} & as_table(tools, "setuptools").keys():
        return True
    if "src" in files.names or "packages" in files.texts.get("setup.cfg", ""):
        return True
    folders = {path.split("/")[0] for path in files.paths if "/" in path}
    packages = [name for name in folders if name.isidentifier() and not _FOLDERS_WITHOUT_PACKAGE.fullmatch(name)]
    modules = [name for name in files.names if name.endswith(".py") and name != "conftest.py"]
    return len(packages or modules) == 1
