"""Uses a row as the runner does, on a kit's library and app, which are served as private repositories are."""

import shutil
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from copy import replace
from pathlib import Path

from bot.toolchains.lock_files import may_have_tried_versions
from bot.toolchains.package_changes import list_package_changes
from bot.toolchains.project_command import list_root_commands, place_in_root
from bot.toolchains.table import add_link_to_setup, find_pins, get_toolchain, is_manifest
from bot.toolchains.toolchain import Library, LinkRequest, MoveRequest, MoveTarget, Pin, ProjectFiles, UnmergedLibrary
from tests.toolchains.kits.kit import Kit, write_files
from tests.toolchains.python_harness import build_library, read_texts

HOST = "git.example.test"
"""The host of the repositories. It is never asked, since git rewrites its addresses to folders."""


class Workbench:
    """The repositories of the owner ``acme``, and checkouts of the one named ``app``."""

    def __init__(self, kit: Kit, folder: Path) -> None:
        self.kit = kit
        self.folder = folder
        self.origins = folder / "origins"
        self.checkout_count = 0
        settings = {
            f"url.{self.origins.as_uri()}/.insteadOf": f"https://{HOST}/acme/",
            "protocol.file.allow": "always",
            "user.name": "Ada",
            "user.email": "ada@example.test",
            "commit.gpgsign": "false",
        }
        kit.environment["GIT_CONFIG_PARAMETERS"] = " ".join(f"'{key}={value}'" for key, value in settings.items())

    def locate(self, name: str) -> Path:
        """Return the folder of the repository ``name``, which is created if it is new."""
        folder = self.origins / f"{name}.git"
        if not folder.exists():
            folder.mkdir(parents=True)
            self.kit.run(folder, "git", "init", "--initial-branch=main")
        return folder

    def commit(self, name: str, files: Mapping[str, str]) -> str:
        folder = self.locate(name)
        write_files(folder, files)
        self.kit.run(folder, "git", "add", "--all")
        self.kit.run(folder, "git", "commit", "--allow-empty", "--message=Change")
        return self.kit.run(folder, "git", "rev-parse", "HEAD").strip()

    def seed_library(self) -> str:
        """Commit and release the kit's library, and return its commit."""
        self.kit.write_library(self.locate("lib"))
        commit = self.commit("lib", {})
        self.kit.release(self.locate("lib"))
        return commit

    def seed(self) -> None:
        """Commit the kit's library, and its app, which already uses what the library still lacks."""
        commit = self.seed_library()
        self.kit.write_app(self.locate("app"), f"https://{HOST}/acme/lib.git", commit)
        self.commit("app", self.kit.app_change)

    def read_files(self, folder: Path) -> ProjectFiles:
        """Return the files that are in the index of ``folder``."""
        names = set()
        texts = {}
        submodules = {}
        for line in self.kit.run(folder, "git", "ls-files", "--stage").splitlines():
            mode, commit, _, path = line.split(maxsplit=3)
            names.add(path.partition("/")[0])
            if mode == "160000":
                submodules[path] = commit
            elif is_manifest(path):
                texts[path] = (folder / path).read_bytes().decode()
        return ProjectFiles(names, texts, submodules)

    def read_library(self, name: str) -> Library:
        settings = build_library(name, read_texts(self.locate(name))).settings
        return Library(f"acme/{name}", self.read_files(self.locate(name)), settings)

    def find_pins(self, name: str = "lib") -> list[Pin]:
        return find_pins(self.read_files(self.locate("app")), self.read_library(name))

    def find_pin(self, name: str = "lib") -> Pin:
        return self.find_pins(name)[0]

    def list_targets(self, target: str, name: str = "lib", **options: bool) -> list[MoveTarget]:
        """Return a target for each pin of the library ``name``. An empty ``target`` stands for a local build."""
        library = self.read_library(name)
        sibling_name = "" if target else name
        return [MoveTarget(pin, library, target, sibling_name=sibling_name, **options) for pin in self.find_pins(name)]

    def copy_sibling(self, name: str, tree: Path) -> Path:
        sibling = tree.parent / name
        shutil.rmtree(sibling, ignore_errors=True)
        return shutil.copytree(self.locate(name), sibling, ignore=shutil.ignore_patterns(".git"))

    @contextmanager
    def add_variables(self, variables: Mapping[str, str]) -> Iterator[None]:
        environment = self.kit.environment
        self.kit.environment = environment | dict(variables)
        try:
            yield
        finally:
            self.kit.environment = environment

    def check_out(self) -> Path:
        self.checkout_count += 1
        tree = self.folder / f"checkout {self.checkout_count}" / "app"
        self.kit.run(self.folder, "git", "clone", f"https://{HOST}/acme/app.git", str(tree))
        return tree

    def test_with_link(self, *names: str, tree: Path | None = None, is_like_pins: bool = False) -> Path:
        """Set up and test the app with the newest commits of the libraries ``names``, and return its checkout."""
        tree = tree or self.check_out()
        unmerged_libraries = []
        for name in names:
            sibling = self.copy_sibling(name, tree)
            commit = self.kit.run(self.locate(name), "git", "rev-parse", "HEAD").strip()
            unmerged_libraries += (
                UnmergedLibrary(pin, self.read_library(name), sibling, commit) for pin in self.find_pins(name)
            )
        row = get_toolchain(unmerged_libraries[0].pin.toolchain)
        link = row.prepare_link(
            LinkRequest(tree, self.read_files(tree), self.kit.setup, unmerged_libraries, is_like_pins)
        )
        write_files(tree, link.files)
        with self.add_variables(link.variables):
            for command in (
                *list_root_commands(add_link_to_setup(place_in_root(*self.kit.setup), link)),
                *self.kit.test,
            ):
                self.kit.run(tree, *command)
        assert self.kit.run(tree, "git", "status", "--porcelain", "--ignore-submodules") == ""
        return tree

    def run_moves(
        self, tree: Path, targets: Sequence[MoveTarget], tried_locks: Mapping[str, str], **options: bool
    ) -> Mapping[str, str]:
        """Move the pins in the checkout ``tree``, and stage the result. Return the variables of the move."""
        row = get_toolchain(targets[0].pin.toolchain)
        move = row.prepare_moves(
            MoveRequest(tree, self.read_files(tree), self.kit.setup, targets, tried_locks, **options)
        )
        assert not move.conflict, f"The move failed: {move.conflict}"
        assert not move.refusals, f"The move failed: {move.refusals}"
        write_files(tree, {**move.edits, **move.files})
        with self.add_variables(move.variables):
            for command in move.commands:
                self.kit.run(tree, *command)
        self.kit.run(tree, "git", "add", "--all")
        return move.variables

    def try_moves(self, targets: Sequence[MoveTarget], tree: Path | None = None) -> ProjectFiles:
        """Move the pins in a scratch checkout, set it up and test it, as a rehearsal does. Return its files."""
        tree = tree or self.check_out()
        for name in {target.sibling_name for target in targets} - {""}:
            self.copy_sibling(name, tree)
        with self.add_variables(self.run_moves(tree, targets, {})):
            for command in (*self.kit.setup, *self.kit.test):
                self.kit.run(tree, *command)
        return self.read_files(tree)

    def move(self, target: str, name: str = "lib") -> tuple[ProjectFiles, ProjectFiles]:
        return self.move_together(self.list_targets(target, name))

    def move_together(
        self, targets: Sequence[MoveTarget], tried: ProjectFiles | None = None
    ) -> tuple[ProjectFiles, ProjectFiles]:
        """Move the app's pins and commit that. Return the files that differ, as the guard gets them."""
        tree = self.check_out()
        before = self.read_files(tree)
        tried_texts = tried.texts if tried else {}
        self.run_moves(
            tree, targets, {path: text for path, text in tried_texts.items() if may_have_tried_versions(path)}
        )
        self.kit.run(tree, "git", "commit", "--message=Move the pin")
        self.kit.run(self.locate("app"), "git", "pull", "--no-recurse-submodules", str(tree))
        after = self.read_files(tree)
        assert {*after.names} - {*before.names} <= {"pnpm-workspace.yaml"}
        assert not any(self.origins.name in text for text in after.texts.values())
        same = {path for path, text in before.texts.items() if after.texts.get(path) == text}
        return tuple(
            replace(files, texts={path: files.texts[path] for path in files.texts.keys() - same})
            for files in (before, after)
        )

    def move_as_tried(self, targets: Sequence[MoveTarget], tried: ProjectFiles) -> ProjectFiles:
        """Move the pins, and return the changed files. Apart from the libraries, all must be as in ``tried``."""
        shown = list_package_changes(self.read_files(self.locate("app")), tried)
        before, after = self.move_together(targets, tried)
        libraries = {target.pin.package for target in targets}
        assert {change.package for change in list_package_changes(before, after) ^ shown} <= libraries
        assert get_toolchain(targets[0].pin.toolchain).moves_only_pins(before, after, libraries)
        self.test_fresh_checkout()
        return after

    def move_and_test(self, target: str, name: str = "lib") -> tuple[ProjectFiles, ProjectFiles]:
        """Move the pin. It must reach ``target``, pass the guard, and pass the tests in a fresh checkout."""
        before, after = self.move(target, name)
        pins = self.find_pins(name)
        assert all(target.startswith(pin.current) for pin in pins)
        assert get_toolchain(pins[0].toolchain).moves_only_pins(before, after, [pin.package for pin in pins])
        self.test_fresh_checkout()
        return before, after

    def test_fresh_checkout(self) -> None:
        tree = self.check_out()
        for command in (*self.kit.setup, *self.kit.test):
            self.kit.run(tree, *command)
        assert self.kit.run(tree, "git", "status", "--porcelain") == ""
