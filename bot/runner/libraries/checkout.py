"""Prepares a checkout in which a repository's code will run. Workspaces, tests, pins and scripts all begin here."""

from collections.abc import Awaitable, Callable, Mapping, Sequence
from copy import replace
from dataclasses import dataclass
from pathlib import Path
from typing import Protocol

from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.local_sources import describe_unplaced_file
from bot.runner.agents.log import add_to_log
from bot.runner.git.local_files import LocalFiles, UnplacedFile, write_local_files
from bot.runner.git.served import ServedCopy
from bot.runner.git.tree import WorkingTree
from bot.runner.libraries.surroundings import Surroundings

type BuildProvider = Callable[[LaunchSpec], Awaitable[Mapping[str, bytes]]]
"""Returns the archives of libraries that a launch needs, each by its path from the working tree."""


class Checkout(Protocol):
    """A working tree that takes what git does not bring. A ``Workspace`` is one, and remembers what it has got."""

    @property
    def needs_setup(self) -> bool: ...

    async def place_local_files(self, files: LocalFiles) -> UnplacedFile | None: ...

    async def write_dependency_files(self, served: Sequence[ServedCopy], link_files: Mapping[str, str]) -> None: ...

    async def write_builds(self, archives: Mapping[str, bytes]) -> None: ...


@dataclass(frozen=True, slots=True)
class PlainCheckout:
    """The working ``tree`` at ``path``, of which the runner keeps no record."""

    tree: WorkingTree
    path: Path
    needs_setup = True

    async def place_local_files(self, files: LocalFiles) -> UnplacedFile | None:
        return await write_local_files(self.tree, self.path, files.given)

    async def write_dependency_files(self, served: Sequence[ServedCopy], link_files: Mapping[str, str]) -> None:
        self.tree.write_dependency_files(served, link_files)

    async def write_builds(self, archives: Mapping[str, bytes]) -> None:
        self.tree.write_builds(archives)


async def prepare_checkout(
    checkout: Checkout,
    launch_spec: LaunchSpec,
    surroundings: Surroundings,
    local_files: LocalFiles,
    provide_builds: BuildProvider | None = None,
) -> LaunchSpec:
    """Give ``checkout`` its local files, dependencies, links and builds, and return the launch spec for its programs.

    That is ``launch_spec`` with the links' commands and variables, the paths that its wrapper must show, and what is
    withheld. ``run_set_up`` comes next. Raises BuildFailed, Outage, OSError and CannotStart.
    """
    # This comes first, since a workspace that gets other local files loses its links and what it has installed.
    unplaced = await checkout.place_local_files(local_files)
    launch_spec = replace(
        surroundings.add_to_launch_spec(launch_spec),
        withheld_files=local_files.withheld,
        withheld_variables=local_files.withheld_variables,
        local_files_failure=describe_unplaced_file(unplaced) if unplaced else None,
    )
    await checkout.write_dependency_files(surroundings.served_copies, launch_spec.link.files)
    if launch_spec.local_files_failure:
        add_to_log(launch_spec.log, f"--- {launch_spec.local_files_failure.output}")
    elif provide_builds and checkout.needs_setup and (archives := await provide_builds(launch_spec)):
        await checkout.write_builds(archives)
    return launch_spec
