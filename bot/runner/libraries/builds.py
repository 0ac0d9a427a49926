"""Builds the archive of a sibling once for each commit, where the work of no agent can change it.

A build runs in a fresh checkout of the program's base, which chooses the Python and the registries. Programs share no
builds, since each may read other private dependencies.
"""

import asyncio
from collections.abc import Iterable, Mapping, Sequence
from copy import replace
from dataclasses import dataclass
from pathlib import Path

from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.log import add_to_log
from bot.runner.agents.set_up_failure import SetUpFailure
from bot.runner.agents.variables.gathering import list_command_conditions
from bot.runner.git.fresh_checkout import BaseCommit, CheckoutTarget, check_out_fresh
from bot.runner.libraries.checkout import PlainCheckout, prepare_checkout
from bot.runner.libraries.kept_builds import Archive, KeptBuild
from bot.runner.libraries.set_up import run_set_up_command
from bot.runner.libraries.siblings import Sibling
from bot.runner.libraries.surroundings import Surroundings
from bot.runner.libraries.unmerged import PinnedSibling, list_sibling_pins
from bot.runner.parts import RunnerParts
from bot.toolchains.project_command import ProjectCommand, list_root_commands
from bot.toolchains.table import TOOLCHAINS, add_link_to_setup
from bot.toolchains.toolchain import Build, Link, LinkRequest, Toolchain, UnmergedLibrary, locate_build


class BuildFailed(Exception):
    """A sibling's archive cannot be built."""

    def __init__(self, failure: SetUpFailure) -> None:
        super().__init__(failure.detail)
        self.failure = failure


@dataclass(frozen=True, slots=True)
class _PreparedBuild:
    package: str
    sibling: Sibling
    files: Mapping[str, str]
    preparation: Sequence[ProjectCommand]
    """The set-up commands before the install. They may make the environment, or bring the package manager."""
    command: ProjectCommand
    needs: Sequence[_PreparedBuild]
    kept: KeptBuild


@dataclass(frozen=True, slots=True)
class SiblingBuilder:
    """Provides the archives for a working tree whose work builds on ``base``."""

    parts: RunnerParts
    base: BaseCommit
    surroundings: Surroundings

    async def provide_archives(self, launch_spec: LaunchSpec) -> dict[str, bytes]:
        """Return the archive of each unmerged library and local build, by its path from the working tree.

        Raises BuildFailed, Outage, OSError and CannotStart.
        """
        if launch_spec.grant_variables(
            agent=False
        ).withheld_sources:  # The set-up, which would need them, does not run.
            return {}
        linked = self.surroundings.unmerged_libraries if launch_spec.link.builds else ()
        wanted = (*linked, *self.surroundings.local_builds)
        prepared: list[_PreparedBuild] = []
        for toolchain in TOOLCHAINS:
            if own := [row for row in wanted if row.pin.toolchain == toolchain.name]:
                prepared += await self._prepare_builds(launch_spec, toolchain, own)
        return await self._provide(launch_spec, prepared)

    async def _prepare_builds(
        self, launch_spec: LaunchSpec, toolchain: Toolchain, wanted: Sequence[PinnedSibling]
    ) -> list[_PreparedBuild]:
        profile = self.parts.profile
        tree = launch_spec.workspace
        rows = await self._add_own_libraries(toolchain, wanted)
        unmerged_libraries = [
            UnmergedLibrary(row.pin, row.library, tree.with_name(row.sibling.name), row.sibling.commit)
            for row in rows.values()
        ]
        setup = profile.setup_commands_for(self.base.repository)
        request = LinkRequest(tree, self.surroundings.files, list_root_commands(setup), unmerged_libraries)
        builds = toolchain.prepare_link(request).builds
        preparation = _list_preparation(toolchain, setup)
        conditions = list_build_conditions(launch_spec, self.base)
        prepared: dict[str, _PreparedBuild] = {}

        def prepare(package: str, users: tuple[str, ...]) -> _PreparedBuild:
            if package not in prepared:
                build = builds[package]
                sibling = rows[package].sibling
                command = _add_install_variables(build, setup)
                # In a circle of dependencies, one package is built against the pinned version of its user.
                needs = [prepare(name, (*users, package)) for name in build.needs if name not in users]
                inputs = (package, sibling.commit, build.files, [need.kept.key for need in needs])
                kept = KeptBuild.locate(self._clone_folder, (inputs, preparation, command, conditions))
                prepared[package] = _PreparedBuild(package, sibling, build.files, preparation, command, needs, kept)
            return prepared[package]

        return [prepare(row.pin.package, ()) for row in wanted if row.pin.package in builds]

    async def _add_own_libraries(
        self, toolchain: Toolchain, wanted: Sequence[PinnedSibling]
    ) -> dict[str, PinnedSibling]:
        """Return ``wanted`` and the siblings that they pin, by package. A build may bundle one that no user gets."""
        same_language = {row.name for row in TOOLCHAINS if row.suite == toolchain.suite}
        with_work = [sibling for sibling in self.surroundings.list_copies() if sibling.pull_numbers]
        rows = {row.pin.package: row for row in wanted}
        waiting = list(wanted)
        while waiting:
            user = waiting.pop().library
            others = [sibling for sibling in with_work if sibling.repository != user.repository]
            for row in await list_sibling_pins(self.parts.profile, user.repository, user.files, others):
                if row.pin.package not in rows and row.pin.toolchain in same_language:
                    rows[row.pin.package] = replace(row, pin=replace(row.pin, is_indirect=True))
                    waiting.append(row)
        return rows

    @property
    def _clone_folder(self) -> Path:
        return self.parts.workspaces.get_clone(self.base.remote).folder

    async def _provide(self, launch_spec: LaunchSpec, builds: Iterable[_PreparedBuild]) -> dict[str, bytes]:
        contents = {}
        for build in builds:
            archive = await asyncio.to_thread(build.kept.read) or await self._build_and_keep(launch_spec, build)
            contents[f"{locate_build(build.package)}/{archive.name}"] = archive.content
        return contents

    async def _build_and_keep(self, launch_spec: LaunchSpec, build: _PreparedBuild) -> Archive:
        needed = await self._provide(launch_spec, build.needs)
        async with self.parts.workspaces.git.take_lock(self._clone_folder / "builds.lock"):
            archive = await asyncio.to_thread(build.kept.read)  # Another slot may have built it meanwhile.
            if archive is None:
                archive = await self._build(launch_spec, build, needed)
                await asyncio.to_thread(build.kept.write, archive)
            return archive

    async def _build(self, launch_spec: LaunchSpec, build: _PreparedBuild, needed: Mapping[str, bytes]) -> Archive:
        base = self.base
        add_to_log(launch_spec.log, f"=== a build of {build.package} at {build.sibling.commit[:12]}")
        surroundings = replace(self.surroundings, unmerged_libraries=(), move_variables={})
        target = CheckoutTarget("build", base.branch, base.commit, base)
        copies = {row.sibling.name: row.sibling for row in (build, *build.needs)}
        async with check_out_fresh(self.parts.workspaces, target, [*copies.values()]) as checkout:
            tree = checkout.folder.tree
            # An agent may write into the folder of its issue.
            scratch = self._clone_folder / "build-scratch"
            launch_spec = replace(launch_spec, workspace=tree, folder=scratch, siblings=checkout.folder.list_copies())
            # A local file may name the index. Without it, the build would take a stranger's package of the same name.
            launch_spec = await prepare_checkout(
                PlainCheckout(checkout.tree, tree), launch_spec, surroundings, base.local_files
            )
            checkout.write_files({path: text.encode() for path, text in build.files.items()} | {**needed})
            for command in build.preparation:
                # It may fail for lack of a file that only the work has, and the build may not need it.
                await run_set_up_command(launch_spec, surroundings, command)
            failure = await run_set_up_command(launch_spec, surroundings, build.command)
            if not failure and (archive := await asyncio.to_thread(_read_archive, tree, build.package)):
                return archive
        label = launch_spec.format_for_people(build.command)
        failure = failure or SetUpFailure(build.command, label, "the set-up command has built no archive")
        raise BuildFailed(replace(failure, is_link=True, has_unmerged_libraries=True))


def list_build_conditions(launch_spec: LaunchSpec, base: BaseCommit) -> tuple[object, ...]:
    """Return what a kept build must share with ``launch_spec``. A build may contain its secret variables and files."""
    profile = launch_spec.profile
    variables = list_command_conditions(profile, launch_spec.environment, base.repository)
    return profile.name, variables, base.local_files.digest, profile.wrapper, profile.bubblewrap


def _list_preparation(toolchain: Toolchain, setup: Iterable[ProjectCommand]) -> list[ProjectCommand]:
    in_root = [command for command in setup if not command.folder]
    installs = (position for position, command in enumerate(in_root) if toolchain.is_install_command(command.words))
    return in_root[: max(installs, default=0)]


def _add_install_variables(build: Build, setup: Sequence[ProjectCommand]) -> ProjectCommand:
    """Return the command of ``build`` with the variables that a link gets."""
    commands = add_link_to_setup(setup, Link(commands=(build.command,)))
    return next(command for command in commands if command.words == build.command)


def _read_archive(tree: Path, package: str) -> Archive | None:
    """Return the only file that a build has left. A symbolic link could lead out of its wrapper."""
    match [*(tree.resolve() / locate_build(package)).glob("*")]:
        case [file] if file.is_file() and file.resolve() == file:
            return Archive(file.name, file.read_bytes())
    return None
