"""Writes the packages of a graph in Python or for Node, and names the commands of their real tools.

Each module has a ``report`` with its ``edition``, and in ``uses`` the reports of what it has imported.
"""

import json
from dataclasses import dataclass
from pathlib import Path

from tests.runner.pins.graphs.graph import GIT_PINS
from tests.toolchains.kits import python_backend
from tests.toolchains.kits.npm import NpmKit, format_manifest
from tests.toolchains.kits.pip import VENV_PYTHON, PipKit
from tests.toolchains.kits.python import format_library_manifest
from tests.toolchains.kits.uv import UvKit


@dataclass(frozen=True)
class Requirement:
    name: str
    kind: str
    """A kind of pin, "major" for a range with an upper bound, or "shared" for one that allows no second copy."""
    value: str
    """The version or the ref."""
    url: str = ""


@dataclass(frozen=True)
class Project:
    """A package at one commit."""

    name: str
    version: str
    edition: str
    requirements: tuple[Requirement, ...] = ()
    tested_libraries: tuple[str, ...] = ()
    """The libraries whose new edition its test needs."""


class PythonProjects:
    kit_classes = (UvKit, PipKit)
    registry_variables = ("UV_DEFAULT_INDEX", "PIP_INDEX_URL")
    cache_variables = ("UV_CACHE_DIR", "PIP_CACHE_DIR")
    manifest = "pyproject.toml"
    lock_file = "uv.lock"
    lock_command = ("uv", "lock")

    def __init__(self, graph):
        self._has_sources = graph.has_uv_sources
        self._plain_app = None if graph.app.has_lock else graph.app.name

    def list_setup(self, package):
        if package.has_lock:
            return UvKit.setup
        if package.name == self._plain_app:
            return PipKit.setup
        return PipKit.setup[0], (VENV_PYTHON, "-m", "pip", "install", "-e", ".")

    def get_test(self, package):
        return ("uv", "run", "python", "check.py") if package.has_lock else (VENV_PYTHON, "check.py")

    def build_files(self, project):
        names = [requirement.name for requirement in project.requirements]
        code = "".join(f"import acme_{name}\n" for name in names)
        uses = ", ".join(f"'{name}': acme_{name}.report" for name in names)
        code += f"report = {{'edition': '{project.edition}', 'uses': {{{uses}}}}}\n"
        check = f"import json\nfrom acme_{project.name} import report\nprint(json.dumps(report))\n"
        check += "".join(f"assert report['uses']['{name}']['edition'] == 'new'\n" for name in project.tested_libraries)
        files = {f"acme_{project.name}/__init__.py": code, "check.py": check, ".gitignore": ".venv/\n__pycache__/\n"}
        lines = [f"acme-{needed.name}{self._format_specifier(needed)}" for needed in project.requirements]
        if project.name == self._plain_app:
            return files | {"requirements.txt": "\n".join(lines) + "\n"}
        manifest = format_library_manifest(project.version, lines, f"acme-{project.name}")
        keys = {"commit": "rev", "tag": "tag", "branch": "branch"}
        sources = "".join(
            f'acme-{needed.name} = {{ git = "{needed.url}", {keys[needed.kind]} = "{needed.value}" }}\n'
            for needed in project.requirements
            if needed.kind in GIT_PINS
        )
        if sources and self._has_sources:
            manifest += f"\n[tool.uv.sources]\n{sources}"
        return files | {self.manifest: manifest, "backend.py": Path(python_backend.__file__).read_text("utf-8")}

    def _format_specifier(self, needed):
        if needed.kind in GIT_PINS:
            return "" if self._has_sources else f" @ git+{needed.url}@{needed.value}"
        return {"exact": "==", "major": "~="}.get(needed.kind, ">=") + needed.value


class NodeProjects:
    kit_classes = (NpmKit,)
    registry_variables = ("npm_config_registry",)
    cache_variables = ("npm_config_cache",)
    manifest = "package.json"
    lock_file = "package-lock.json"
    lock_command = NpmKit.write_lock

    def list_setup(self, package):
        return NpmKit.setup if package.has_lock else (("npm", "install", "--no-package-lock"),)

    def get_test(self, package):
        return "node", "test.js"

    def build_files(self, project):
        uses = ", ".join(f"{needed.name}: require('acme-{needed.name}')" for needed in project.requirements)
        check = "const report = require('./index.js');\nconsole.log(JSON.stringify(report));\n"
        for name in project.tested_libraries:
            check += f"require('assert').equal(report.uses.{name}.edition, 'new');\n"
        fields = {}
        for needed in project.requirements:
            field = "peerDependencies" if needed.kind == "shared" else "dependencies"
            prefix = {"exact": "", "shared": ">=", "range": "^", "major": "^"}.get(needed.kind, f"git+{needed.url}#")
            fields.setdefault(field, {})[f"acme-{needed.name}"] = prefix + needed.value
        return {
            self.manifest: format_manifest(f"acme-{project.name}", project.version, **fields),
            "index.js": f"module.exports = {{edition: {json.dumps(project.edition)}, uses: {{{uses}}}}};\n",
            "test.js": check,
            ".gitignore": "node_modules\n",
        }
