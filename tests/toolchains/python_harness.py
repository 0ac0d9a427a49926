"""Uses a row for Python as the runner does, on the projects of a kit."""

import os
import shutil
import subprocess
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from bot.toolchains.project_command import Command
from bot.toolchains.source_files import SET_UP, select_source_files
from bot.toolchains.table import find_pins, get_toolchain, is_manifest
from bot.toolchains.toolchain import (
    Library,
    LinkRequest,
    MoveRequest,
    MoveTarget,
    ProjectFiles,
    UnmergedLibrary,
    locate_build,
)
from tests.toolchains.kits.kit import write_files
from tests.toolchains.kits.python import UNITTEST, PythonKit
from tests.toolchains.kits.python_backend import write_wheel
from tests.toolchains.kits.uv import APP_MANIFEST

COMMIT = "c" * 40
PRINT_VERSIONS = """\
import importlib.metadata, sys
print(*(importlib.metadata.version(f"acme-{name}") for name in sys.argv[1:]))
"""


def build_files(texts: Mapping[str, str]) -> ProjectFiles:
    """Return what toolchains read of a commit with the files ``texts``."""
    return ProjectFiles(
        names={path.split("/")[0] for path in texts},
        texts={path: text for path, text in texts.items() if is_manifest(path)},
        paths=[*texts],
    )


def build_library(name: str, texts: Mapping[str, str], folder: str = "", setup: str = "") -> Library:
    """Return what the runner reads of a library with the files ``texts``, whose package is in ``folder``."""
    settings = {SET_UP: setup}
    while unread := select_source_files(texts, [folder], settings) - settings.keys():
        settings |= {path: texts[path] for path in sorted(unread)}
    return Library(f"acme/{name}", build_files(texts), settings)


def read_texts(folder: Path) -> dict[str, str]:
    paths = (file.relative_to(folder) for file in folder.rglob("*") if file.is_file())
    return {
        path.as_posix(): (folder / path).read_bytes().decode(errors="replace")
        for path in paths
        if path.parts[0] not in (".git", ".venv", "node_modules")
    }


def read_files(folder: Path) -> ProjectFiles:
    return build_files(read_texts(folder))


@dataclass
class Projects:
    """The working tree ``app`` and its sibling ``numbers``, in one folder."""

    kit: PythonKit
    folder: Path
    variables: Mapping[str, str] = field(default_factory=dict)
    """The variables of the last link or move."""

    @property
    def app(self) -> Path:
        return self.folder / "app"

    @property
    def library(self) -> Path:
        return self.folder / "numbers"

    def commit(self, folder: Path) -> str:
        self.kit.run(folder, "git", "init", "--quiet", "--initial-branch=main")
        self.kit.run(folder, "git", "add", "--all")
        identity = ("-c", "user.name=Ada", "-c", "user.email=ada@example.com")
        self.kit.run(folder, "git", *identity, "commit", "--quiet", "--message=Change")
        return self.kit.run(folder, "git", "rev-parse", "HEAD").strip()

    def run(self, *commands: Command) -> subprocess.CompletedProcess[str]:
        """Run ``commands`` in the app until one fails, and return how the last one ended."""
        environment = os.environ | self.kit.environment | dict(self.variables)
        environment.pop("VIRTUAL_ENV", None)
        result = subprocess.CompletedProcess((), 0, "")
        for name, *arguments in commands:
            program = self.app / name if "/" in name else shutil.which(name, path=environment["PATH"])
            result = subprocess.run(
                [program, *arguments],
                cwd=self.app,
                env=environment,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                text=True,
                check=False,
            )
            if result.returncode:
                break
        return result

    def check(self, *commands: Command) -> str:
        """Run ``commands``, which must succeed, and return the output of the last one."""
        result = self.run(*commands)
        assert result.returncode == 0, result.stdout
        return result.stdout

    def link(self, setup: Sequence[Command], siblings: Sequence[str] = ("numbers",), *, is_like_pins=False) -> None:
        files = read_files(self.app)
        unmerged_libraries = []
        for name in siblings:
            library = build_library(name, read_texts(self.folder / name))
            unmerged_libraries += (
                UnmergedLibrary(pin, library, self.folder / name, COMMIT) for pin in find_pins(files, library)
            )
        toolchain = get_toolchain(unmerged_libraries[0].pin.toolchain)
        link = toolchain.prepare_link(LinkRequest(self.app, files, setup, unmerged_libraries, is_like_pins))
        write_files(self.app, link.files)
        self.variables = link.variables
        self.check(*setup, *link.commands)

    def move(
        self, target: str | None, *, tried_locks: Mapping[str, str] | None = None, **other_targets: str
    ) -> subprocess.CompletedProcess[str]:
        """Move the pins of the library, and of other siblings by their names. An empty target is a local build.

        If a move without local builds succeeds, each pin must be at its target, and the row's guard must accept that.
        """
        before = read_files(self.app)
        targets = []
        for name, goal in (other_targets if target is None else {"numbers": target, **other_targets}).items():
            library = Library(f"acme/{name}", read_files(self.folder / name))
            for pin in find_pins(before, library):
                targets.append(MoveTarget(pin, library, goal, follows_branch=pin.ref in ("HEAD", "main")))
                if not goal:
                    (self.app / locate_build(pin.package)).mkdir(parents=True)
                    write_wheel(self.folder / name / pin.folder, self.app / locate_build(pin.package))
        toolchain = get_toolchain(targets[0].pin.toolchain)
        move = toolchain.prepare_moves(MoveRequest(self.app, before, self.kit.setup, targets, tried_locks or {}))
        if obstacle := move.conflict or "".join(move.refusals.values()):
            return subprocess.CompletedProcess((), 1, obstacle)
        write_files(self.app, {**move.edits, **move.files})
        self.variables = move.variables
        result = self.run(*move.commands)
        if result.returncode == 0 and all(item.target for item in targets):
            after = read_files(self.app)
            for item in targets:
                if {pin.current for pin in find_pins(after, item.library)} != {item.target}:
                    return subprocess.CompletedProcess((), 1, f"{item.pin.package} has not moved")
            assert toolchain.moves_only_pins(before, after, [item.pin.package for item in targets])
        return result

    def serve(self, name: str) -> str:
        """Let git find the sibling ``name`` at an address, and return that."""
        address = f"{self.kit.index_url}acme/{name}.git"
        self.kit.environment["GIT_CONFIG_PARAMETERS"] += f" 'url.{(self.folder / name).as_uri()}.insteadOf={address}'"
        return address


def create_projects(kit: PythonKit, folder: Path) -> Projects:
    """Write and commit the kit's library and app. The library's address is served from its folder."""
    projects = Projects(kit, folder)
    kit.environment["GIT_CONFIG_PARAMETERS"] = "'protocol.file.allow=always'"
    address = projects.serve("numbers")
    kit.write_library(projects.library)
    kit.release(projects.library)
    kit.write_app(projects.app, address, projects.commit(projects.library))
    projects.commit(projects.app)
    return projects


def with_kits(*kits):
    """Run the test with each of ``kits``, all in the long suite."""
    return pytest.mark.parametrize(
        "projects", [pytest.param(kit, marks=pytest.mark.long) for kit in kits], indirect=True
    )


def read_versions(projects, *names):
    python = projects.kit.test[0][: -len(UNITTEST)]
    return projects.check((*python, "-c", PRINT_VERSIONS, *names)).splitlines()[-1].split()


def require(projects, *requirements, more=""):
    """Give the app these requirements instead of its own, and commit that."""
    if (projects.app / "uv.lock").exists():
        manifest = APP_MANIFEST.replace('["acme-numbers>=1.0"]', str([*requirements]))
        write_files(projects.app, {"pyproject.toml": manifest + more})
        projects.check(("uv", "lock"))
    else:
        write_files(projects.app, {"requirements.txt": "\n".join(requirements)})
    projects.commit(projects.app)
