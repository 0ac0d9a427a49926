"""Uses a row for Python as the runner does, on the projects of a kit."""

import os
import shutil
import subprocess
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from bot.toolchains.project_command import Command
from bot.toolchains.table import find_pin, get_toolchain, is_manifest
from bot.toolchains.toolchain import Library, LinkRequest, ProjectFiles, StandIn
from tests.toolchains.kits.kit import write_files
from tests.toolchains.kits.python import PythonKit

COMMIT = "c" * 40


def build_files(texts: Mapping[str, str]) -> ProjectFiles:
    """Return what toolchains read of a commit with the files ``texts``."""
    return ProjectFiles(
        names={path.split("/")[0] for path in texts},
        texts={path: text for path, text in texts.items() if is_manifest(path)},
        paths=[*texts],
    )


def read_files(folder: Path) -> ProjectFiles:
    paths = (file.relative_to(folder) for file in folder.rglob("*") if file.is_file())
    return build_files(
        {
            path.as_posix(): (folder / path).read_bytes().decode(errors="replace")
            for path in paths
            if path.parts[0] not in (".git", ".venv")
        }
    )


@dataclass
class Projects:
    """The working tree ``app`` and its sibling ``numbers``, in one folder."""

    kit: PythonKit
    folder: Path
    variables: Mapping[str, str] = field(default_factory=dict)
    """The variables of the last link."""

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

    def link(self, setup: Sequence[Command], siblings: Sequence[str] = ("numbers",)) -> None:
        files = read_files(self.app)
        stand_ins = []
        for name in siblings:
            library = Library(f"acme/{name}", read_files(self.folder / name))
            stand_ins.append(StandIn(find_pin(files, library), library, self.folder / name, COMMIT))
        toolchain = get_toolchain(stand_ins[0].pin.toolchain)
        link = toolchain.plan_link(LinkRequest(self.app, files, setup, stand_ins))
        write_files(self.app, link.files)
        self.variables = link.variables
        self.check(*setup, *link.commands)

    def move(self, target: str) -> subprocess.CompletedProcess[str]:
        """Move the library's pin. If that succeeds, the row's guard must accept the change."""
        self.variables = {}
        before = read_files(self.app)
        library = Library("acme/numbers", read_files(self.library))
        pin = find_pin(before, library)
        toolchain = get_toolchain(pin.toolchain)
        move = toolchain.plan_move(before, pin, target)
        if move.refusal:
            return subprocess.CompletedProcess((), 1, move.refusal)
        write_files(self.app, move.edits)
        result = self.run(*move.commands)
        if result.returncode == 0:
            after = read_files(self.app)
            assert find_pin(after, library).current == target
            assert toolchain.moves_only_pins(before, after, [pin.package])
        return result


def create_projects(kit: PythonKit, folder: Path) -> Projects:
    """Write and commit the kit's library and app. The library's address is served from its folder."""
    projects = Projects(kit, folder)
    address = f"{kit.index_url}acme/numbers.git"
    rewrite = f"'url.{projects.library.as_uri()}.insteadOf={address}' 'protocol.file.allow=always'"
    kit.environment["GIT_CONFIG_PARAMETERS"] = rewrite
    kit.write_library(projects.library)
    kit.release(projects.library)
    kit.write_app(projects.app, address, projects.commit(projects.library))
    projects.commit(projects.app)
    return projects
