"""Decides which siblings stand in for pinned packages, and what links them."""

from collections.abc import Iterable, Mapping, Sequence
from copy import replace
from dataclasses import dataclass
from pathlib import Path

from bot.basics.vocabulary import PinKind
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.git.project_files import read_project_files
from bot.runner.libraries.history import LibraryHistory
from bot.runner.libraries.siblings import Sibling
from bot.runner.libraries.source_settings import read_source_settings
from bot.runner.parts import RunnerParts
from bot.toolchains.project_command import Command, list_root_commands
from bot.toolchains.table import TOOLCHAINS, find_pins, get_toolchain
from bot.toolchains.toolchain import Library, Link, LinkRequest, Pin, ProjectFiles, UnmergedLibrary


@dataclass(frozen=True, slots=True)
class PinnedSibling:
    """A sibling with work that the project's pin of it lacks."""

    sibling: Sibling
    library: Library
    pin: Pin


def map_pins(
    profile: AgentLaunchProfile, repository: str, files: ProjectFiles, libraries: Sequence[Library]
) -> dict[str, list[Pin]]:
    """Map the name of each of ``libraries`` to its pins in ``repository``, and to those that other libraries bring."""
    pins = {library.repository: find_pins(files, library) for library in libraries}
    waiting = [(library, pin) for library in libraries for pin in pins[library.repository]]
    while waiting:
        user, user_pin = waiting.pop()
        for library in libraries:
            known = {pin.package for pin in pins[library.repository]}
            for pin in list_required_pins(user, user_pin, library):
                if pin.package not in known:
                    indirect = replace(pin, toolchain=user_pin.toolchain, is_indirect=True)
                    pins[library.repository].append(indirect)
                    waiting.append((library, indirect))
    return {name: _fit_to_profile(found, name, profile, repository) for name, found in pins.items()}


def list_required_pins(user: Library, user_pin: Pin, library: Library) -> list[Pin]:
    """List the pins of ``library`` that a project gets along with the package ``user_pin`` of ``user``."""
    toolchain = get_toolchain(user_pin.toolchain)
    if toolchain is None or user.repository == library.repository:
        return []
    return toolchain.find_required_pins(user.files, user_pin.folder, library)


def _fit_to_profile(pins: list[Pin], library: str, profile: AgentLaunchProfile, repository: str) -> list[Pin]:
    """Return the ``pins`` of one library as the profile's own commands see them."""
    if not pins and profile.link_commands_for(repository):
        pins = [Pin("", library.partition("/")[2], PinKind.COMMIT)]
    own_commands = profile.pin_commands_for(repository)
    if not own_commands:
        return pins
    needs_version = any("{version}" in word for command in own_commands for word in command)
    kind = PinKind.RELEASE if needs_version else PinKind.COMMIT
    return [pin if pin.kind is kind or pin.is_indirect else replace(pin, kind=kind, current="", ref="") for pin in pins]


async def list_sibling_pins(
    profile: AgentLaunchProfile, repository: str, files: ProjectFiles, siblings: Iterable[Sibling]
) -> list[PinnedSibling]:
    """List the pins that the project with ``files`` has of ``siblings``, outdated or not. Raises Outage."""
    pairs = [
        (sibling, Library(sibling.repository, await read_project_files(sibling.clone.git, sibling.commit)))
        for sibling in siblings
    ]
    pins = map_pins(profile, repository, files, [library for _, library in pairs])
    pinned: list[PinnedSibling] = []
    for sibling, library in pairs:
        if own := pins[library.repository]:
            setup = profile.setup_commands_for(library.repository)
            settings = await read_source_settings(sibling, {pin.folder for pin in own}, setup)
            pinned += (PinnedSibling(sibling, replace(library, settings=settings), pin) for pin in own)
    return pinned


async def find_pinned_siblings(
    parts: RunnerParts, repository: str, files: ProjectFiles, siblings: Iterable[Sibling]
) -> list[PinnedSibling]:
    """Find the siblings that must stand in for a package of the project with ``files``. Raises Outage.

    Without a test command there are none, since ecos could not test a moved pin.
    """
    profile = parts.profile
    if not profile.test_commands_for(repository) or profile.link_commands_for(repository) == ():
        return []
    with_work = [sibling for sibling in siblings if sibling.pull_numbers]
    return [
        row
        for row in await list_sibling_pins(profile, repository, files, with_work)
        if row.sibling.is_unmerged or await _lacks_merged_work(parts, row.sibling, row.pin)
    ]


async def _lacks_merged_work(parts: RunnerParts, sibling: Sibling, pin: Pin) -> bool:
    history = await LibraryHistory.fetch(parts, sibling.repository, sibling.remote, sibling.pull_numbers)
    return await history.lacks_merged_work(pin)


def prepare_link(
    profile: AgentLaunchProfile,
    repository: str,
    tree: Path,
    files: ProjectFiles,
    pinned: Sequence[PinnedSibling],
    *,
    is_like_pins: bool = False,
) -> Link:
    """Return what lets the siblings beside the working tree ``tree`` stand in for their packages."""
    unmerged_libraries = [
        UnmergedLibrary(row.pin, row.library, tree.with_name(row.sibling.name), row.sibling.commit) for row in pinned
    ]
    if own_commands := profile.link_commands_for(repository):
        commands: tuple[Command, ...] = ()
        for unmerged_library in unmerged_libraries:
            values = {
                "sibling": str(unmerged_library.folder),
                "package": unmerged_library.pin.package,
                "commit": unmerged_library.commit,
            }
            commands += fill_placeholders(own_commands, values)
        return Link(commands=commands)
    link = Link()
    setup = list_root_commands(profile.setup_commands_for(repository))
    for toolchain in TOOLCHAINS:
        if own := [
            unmerged_library
            for unmerged_library in unmerged_libraries
            if unmerged_library.pin.toolchain == toolchain.name
        ]:
            part = toolchain.prepare_link(LinkRequest(tree, files, setup, own, is_like_pins))
            link = Link(
                files={**link.files, **part.files},
                commands=link.commands + part.commands,
                variables={**link.variables, **part.variables},
                replaced_setup={**link.replaced_setup, **part.replaced_setup},
                builds={**link.builds, **part.builds},
                may_lose_sources=link.may_lose_sources or part.may_lose_sources,
            )
    return link


def fill_placeholders(commands: Iterable[Command], values: Mapping[str, str]) -> tuple[Command, ...]:
    """Return a profile's ``commands`` with each ``{name}`` of ``values`` replaced."""

    def fill(word: str) -> str:
        for name, value in values.items():
            word = word.replace(f"{{{name}}}", value)
        return word

    return tuple(tuple(map(fill, command)) for command in commands)
