"""Lists the packages that the build of a Python library would install, apart from the usual build tools."""

import ast
import re

from bot.toolchains.python.pins import select_manifests
from bot.toolchains.python.requirements import NAME_PATTERN, find_setup_arguments, normalize_name
from bot.toolchains.toolchain import UnmergedLibrary
from bot.toolchains.unchecked import Table, as_list, as_table, parse_toml

_BUILD_TOOLS = {
    *("setuptools", "setuptools-scm", "setuptools-rust", "setuptools-git-versioning", "wheel", "pbr", "versioneer"),
    *("hatchling", "hatch-vcs", "hatch-fancy-pypi-readme", "hatch-requirements-txt", "flit", "flit-core", "flit-scm"),
    *("poetry", "poetry-core", "poetry-dynamic-versioning", "pdm-backend", "uv-build", "uv-dynamic-versioning"),
    *("maturin", "meson-python", "scikit-build", "scikit-build-core", "cmake", "ninja", "cython", "pybind11", "cffi"),
    *("nanobind", "numpy", "packaging", "pytest-runner", "tomli"),
}
"""The packages whose names no stranger can have, and without which no library could be built."""
_COMPUTED = "what setup_requires names"


def list_unusual_build_requirements(unmerged_library: UnmergedLibrary) -> set[str]:
    """Return the names of those that have no address of their own."""
    manifests = select_manifests(unmerged_library.library.files, unmerged_library.pin.folder)
    pyproject = parse_toml(manifests["pyproject.toml"])
    lines = [
        *as_list(as_table(pyproject, "build-system").get("requires")),
        *_list_dependencies(as_table(pyproject, "tool", "hatch", "build")),
    ]
    for value in re.findall(r"(?m)^setup_requires\s*[=:](.*(?:\n[ \t].*)*)", manifests["setup.cfg"]):
        lines += re.split(r"[\n;]", value)
    names = set()
    for argument in find_setup_arguments(manifests["setup.py"], ("setup_requires",)):
        try:
            lines += ast.literal_eval(argument)
        except ValueError, TypeError:
            names.add(_COMPUTED)
    for line in map(str, lines):
        if "@" not in line and (name := re.match(NAME_PATTERN, line.strip())):
            names.add(normalize_name(name[0]))
    return names - _BUILD_TOOLS


def _list_dependencies(table: Table) -> list[object]:
    """List the ``dependencies`` at any depth of ``table``, such as those of hatch's hooks."""
    nested = (item for value in table.values() for item in _list_dependencies(as_table(value)))
    return [*as_list(table.get("dependencies")), *nested]
