"""Decides which siblings stand in for pinned packages, and what links them."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from bot.runner.agents.profiles import AgentLaunchProfile
from bot.runner.git.project_files import read_project_files
from bot.runner.libraries.history import LibraryHistory
from bot.runner.libraries.siblings import Sibling
from bot.runner.parts import RunnerParts
from bot.toolchains.project_command import Command, list_root_commands
from bot.toolchains.table import TOOLCHAINS, find_pin
from bot.toolchains.toolchain import Library, Link, LinkRequest, Pin, ProjectFiles, StandIn
from bot.vocabulary import PinKind


@dataclass(frozen=True, slots=True)
class PinnedSibling:
    """A sibling with work that the project's pin of it lacks."""

    sibling: Sibling
    library: Library
    pin: Pin


def find_pin_for_profile(
    profile: AgentLaunchProfile, repository: str, files: ProjectFiles, library: Library
) -> Pin | None:
    """Return how ``repository`` pins ``library``, as the table of toolchains or the profile's own commands see it."""
    pin = find_pin(files, library)
    if pin is None and profile.link_commands_for(repository):
        pin = Pin("", library.repository.partition("/")[2], PinKind.COMMIT)
    own_commands = profile.pin_commands_for(repository)
    if pin is None or not own_commands:
        return pin
    needs_version = any("{version}" in word for command in own_commands for word in command)
    kind = PinKind.RELEASE if needs_version else PinKind.COMMIT
    return pin if pin.kind is kind else replace(pin, kind=kind, current="")


async def find_pinned_siblings(
    parts: RunnerParts, repository: str, files: ProjectFiles, siblings: Iterable[Sibling]
) -> list[PinnedSibling]:
    """Find the siblings that must stand in for a package of the project with ``files``. Raises Outage.

    Without a test command there are none, since ecos could not tell later whether a pin must move.
    """
    profile = parts.profile
    if not profile.test_commands_for(repository) or profile.link_commands_for(repository) == ():
        return []
    pinned = []
    for sibling in siblings:
        if not sibling.pull_numbers:
            continue
        library_files = await read_project_files(sibling.clone.git, sibling.commit)
        library = Library(sibling.repository, library_files)
        pin = find_pin_for_profile(profile, repository, files, library)
        if pin and (sibling.is_unmerged or await _lacks_merged_work(parts, sibling, pin)):
            pinned.append(PinnedSibling(sibling, library, pin))
    return pinned


async def _lacks_merged_work(parts: RunnerParts, sibling: Sibling, pin: Pin) -> bool:
    history = await LibraryHistory.fetch(parts, sibling.repository, sibling.remote, sibling.pull_numbers)
    return await history.lacks_merged_work(pin)


def plan_link(
    profile: AgentLaunchProfile, repository: str, tree: Path, files: ProjectFiles, pinned: Sequence[PinnedSibling]
) -> Link:
    """Return what lets the siblings beside the working tree ``tree`` stand in for their packages."""
    stand_ins = [StandIn(row.pin, row.library, tree.with_name(row.sibling.name), row.sibling.commit) for row in pinned]
    if own_commands := profile.link_commands_for(repository):
        commands: tuple[Command, ...] = ()
        for stand_in in stand_ins:
            values = {"sibling": str(stand_in.folder), "package": stand_in.pin.package, "commit": stand_in.commit}
            commands += fill_placeholders(own_commands, values)
        return Link(commands=commands)
    link = Link()
    setup = list_root_commands(profile.setup_commands_for(repository))
    for toolchain in TOOLCHAINS:
        if own := [stand_in for stand_in in stand_ins if stand_in.pin.toolchain == toolchain.name]:
            part = toolchain.plan_link(LinkRequest(tree, files, setup, own))
            link = Link(
                files={**link.files, **part.files},
                commands=link.commands + part.commands,
                variables={**link.variables, **part.variables},
                replaced_setup={**link.replaced_setup, **part.replaced_setup},
            )
    return link


def fill_placeholders(commands: Iterable[Command], values: Mapping[str, str]) -> tuple[Command, ...]:
    """Return a profile's ``commands`` with each ``{name}`` of ``values`` replaced."""

    def fill(word: str) -> str:
        for name, value in values.items():
            word = word.replace(f"{{{name}}}", value)
        return word

    return tuple(tuple(map(fill, command)) for command in commands)
